import { table } from '../../../../src/kit/mod.ts';
import { type Dice, inHandlers, list, type Program } from '../program.ts';

/** Consecutive seeds go through all pairs of these. Each hundredth seed has many more rows. */
const COUNTS = [1, 10, 100, 300, 1500];
const WIDTHS = [0, 30, 1000, 20_000];
const MAX_LENGTH = 20e6;

const SCHEMAS =
  list(`(row) => row | (row) => ({ ...row, extra: row.extra ?? 0 }) | (row) => { row.tags?.reverse(); return row; }
  (row) => { row.extra ??= 0; return row; } | (row) => { row.n += 1; return row; }
  z.looseObject({ n: z.number().default(0), text: z.string().trim() }) | z.looseObject({ n: z.number().transform((n) => n > 1e6 ? n / 2 : n) })`);
const IDS = list(`i | i / 4 - 2 | 'k' + i | BigInt(i) << 60n | new Date(i) | Uint8Array.of(i >> 16, i >> 8, i)
  'é'.repeat(100) + i | [i, String(i), BigInt(i)][i % 3]`);

const CALLS = list(`s.t.get(#key) | s.t.has(#key) | s.t.size | s.t.byGroup.get([#group, #i]) | s.t.byName.get(#name)
  #index.range() | #index.page() | #index.count() | [...#index] | #range | #range | #range | #range | #range | #range
  #index.page({ limit: #limit }) | s.t.range({ after: #index.page({ limit: 1 }).next, limit: 3 })
  { const page = s.t.byGroup.page({ limit: 3, after: s.cursor }); s.cursor = page.next; return page; }
  s.t.insert(row(#i)) | s.t.insert({ ...row(count + s.t.size), #change }) | s.t.insert({ ...row(-1), id: #scalar }) | s.t.insert(#value)
  s.t.update(#key, { #change }) | s.t.update(key(#small), { #change }) | s.t.delete(#key)
  { try { s.t.insert({ ...row(-2), name: #name }); } catch (error) { return [error.code, s.t.byGroup.count()]; } }
  { for (const r of #index.scan({ limit: #many })) s.t.update(keyOf(r), { extra: #small }); }
  { for (const r of #index.scan({ limit: #many })) if (r.n % 8 === #small) s.t.delete(keyOf(r)); }
  { for (const r of s.t.byGroup.scan({ limit: 20 })) s.t.update(keyOf(r), { group: #group }); }
  { const rows = Array.from({ length: #batch }, (_, i) => s.t.insert(row(-9 - i))); for (const r of rows) s.t.delete(keyOf(r)); }
  { const r = s.t.get(key(0)); s.t.delete(key(0)); return s.t.insert(r); }
  s.t.get(key(#small)).n = 1 | s.t.get(key(0)) === s.t.get(key(0)) | s.kept = s.t.get(#key)
  { const r = { ...row(count + s.t.size), extra: [1] }; s.t.insert(r); r.extra.push(2); return [r, s.t.get(keyOf(r))]; }`);

/** Each program has one of these. */
const RARE =
  list(`t.#read | t.insert(row(1)) | s.t = t.from([row(1)]) | t.from([row(1), row(2)]).#read | s.kept = s.t | delete s.t
  [Object.keys(s.t), JSON.stringify(s.t.byName)?.length] | s.t.deleteRange({ #bound: #id, #options })
  s.t.byGroup.deleteRange({ prefix: [#group] }) | s.t.update(key(0), ({ extra, ...r }) => ({ ...r, n: #small }))`);

/** A new method takes a name that a program may have given to an index. */
function methodsOf(value: object): string[] {
  const prototype = Object.getPrototypeOf(value);
  return prototype === Object.prototype ? [] : [...Object.getOwnPropertyNames(prototype), ...methodsOf(prototype)];
}

const METHODS = methodsOf(table((row: { id: number }) => row, { key: 'id' }));
const INDEX_NAMES = METHODS.flatMap((name) => [name, `${name}By`]).map(
  (name) => `typeof kit.table((row) => row, { key: 'id', indexes: { ${name}: 'n' } })`,
);

/** Programs declare their tables when they load, before any log entry. */
export function declarations(dice: Dice): Program {
  return { host: 'module', setup: "import * as kit from 'aeron-ts/kit';", steps: dice.steps(INDEX_NAMES) };
}

export function tables(dice: Dice, seed: number): Program {
  const width = WIDTHS[seed % WIDTHS.length]!;
  const count = Math.min(seed % 100 === 0 ? 200_000 : COUNTS[seed % COUNTS.length]!, Math.floor(MAX_LENGTH / width));
  const isCompound = dice.below(3) === 0;
  const grammar = {
    i: list(`#small | ${count >> 1} | ${count - 1} | ${count}`),
    id: list('row(#i).id | row(#i).id | #scalar'),
    key: list('key(#i) | key(#i) | key(#i) | #value'),
    group: list('#small | #small | null | #scalar'),
    name: list('row(#i).name | row(#i).name | #scalar'),
    index: list('s.t | s.t.byGroup | s.t.byName'),
    bound: list('gt | gte | lt | lte'),
    limit: list('#small | #size | #size | #number | undefined'),
    many: list('1 | 10 | 100 | 500'),
    batch: list('3 | 30 | 100'),
    options: list('reverse: false | reverse: true | limit: #limit | reverse: true, limit: #small | after: #scalar'),
    method: list('range | page | count | scan'),
    range:
      list(`s.t.#method({ #bound: #id, #options }) | s.t.#method({ gte: #id, lt: #id }) | s.t.#method({ prefix: [#id] })
      s.t.byGroup.#method({ prefix: [#group], #bound: #i, #options }) | s.t.byGroup.#method({ #bound: #group, #options })
      s.t.byName.#method({ #bound: #name, #options }) | #index.#method(#value)`),
    change:
      list(`n: #number | group: #group | name: #name | text: #text | extra: #value | extra: #value | id: #id | tags: [#small, #scalar]
      text: 'x'.repeat(65400 + #size) | name: 'x'.repeat(1020 + #small)`),
    read: list('size | get(key(1)) | range() | byGroup.count()'),
  };
  const setup = `import { z } from 'zod';
const t = kit.table(${SCHEMAS[seed % SCHEMAS.length]},
  { key: ${isCompound ? "['id', 'part']" : "'id'"}, indexes: { byGroup: ['group', 'n'] }, unique: { byName: 'name' } });
const count = ${count}, text = '${dice.pick(['x', 'x', width > 1000 ? 'x' : '€'])}'.repeat(${width});
const row = (i) => ({ id: ${dice.pick(IDS)}, part: i % 2, group: i % 7 ? i % 4 : null, name: i % 5 ? 'n' + i : null, n: i, text });
const keyOf = (r) => ${isCompound ? '[r.id, r.part]' : 'r.id'}, key = (i) => keyOf(row(i));
const limits = { ${seed % 3 === 0 ? `maxStateLength: ${2000 + 4 * count * (width + 100)}` : ''} };
const state = () => ({ t${dice.oneIn(4, ': t.from([row(0), row(1)])')} });`;
  const order = dice.pick(['j', 'count - 1 - j', '(j * 7919) % count']);
  const fill = `{ for (let j = 0; j < count; j++) { const i = ${order}; if (!s.t.has(key(i))) s.t.insert(row(i)); } }`;
  const steps = [
    { name: 'many inserts', code: fill },
    ...inHandlers(dice, dice.steps(CALLS, grammar)),
    ...dice.steps([RARE[(seed >> 1) % RARE.length]!], grammar),
    ...dice.steps(['checksum(#index.range())'], grammar),
  ];
  return { host: 'kit', setup, steps };
}
