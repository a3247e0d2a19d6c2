import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect, isDeepStrictEqual } from 'node:util';
import { reportLines } from '../../../src/kit/host/mod.ts';
import { table } from '../../../src/kit/mod.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { migrate } from './report-of.ts';

const FIRST_SEED = Number(process.env['PROPERTY_SEED'] ?? 1);
const RUNS = Number(process.env['PROPERTY_RUNS'] ?? 400);
const KINDS = ['table', 'Map', 'array', 'object'] as const;
const KEY_CHANGES = ['keep', 'keep', 'rename', 'retype', 'merge'] as const;

type Kind = (typeof KINDS)[number];
type Row = Record<string, unknown>;

/** What a migration does to a field, and how a reader gets the old value back. */
interface Conversion {
  readonly write: (value: never, rank: number) => unknown;
  readonly read?: (value: never) => unknown;
}

interface Field extends Conversion {
  readonly from: string;
  readonly to: string;
  readonly draw: (rank: number) => unknown;
}

interface Plan {
  readonly names: readonly [from: string, to: string];
  readonly kinds: readonly [from: Kind, to: Kind];
  readonly key: (typeof KEY_CHANGES)[number];
  readonly fields: readonly Field[];
  readonly rows: readonly Row[];
  readonly keeps: (rank: number) => boolean;
  readonly isReversed: boolean;
  readonly addedCount: number;
}

const same = (value: unknown) => value;

function drawField(draw: Draw, index: number, size: number, isLossy: boolean): Field {
  const number = () => draw.between(2, 99_999);
  const constant = number();
  const text = () => `Text ${number()}`;
  const [value, harmless, harmful] = draw.pick<[Field['draw'], Conversion[], Conversion[]]>([
    [
      number,
      [
        { write: BigInt, read: Number },
        { write: String, read: Number },
        // One value alone cannot show that it was multiplied.
        ...(size > 1 ? [{ write: (n: number) => n * 100, read: (n: number) => n / 100 }] : []),
      ],
      [{ write: () => 0 }, { write: (n: number) => n - (n % 7) }, { write: () => Number.NaN }],
    ],
    [() => constant, [], [{ write: () => 0 }]],
    [() => constant + draw.between(1, 3), [], [{ write: () => constant + 1 }]],
    [
      text,
      [],
      [{ write: () => 'free' }, { write: (it: string) => it.toLowerCase() }, { write: (it: string) => it.slice(0, 8) }],
    ],
    [(rank) => (rank % 37 === 5 || index === 0 ? text() : undefined), [], []],
    [
      () => new Date(1e12 + number()),
      [{ write: (at: Date) => at.toISOString(), read: (at: string) => new Date(at) }],
      [],
    ],
    [
      () => Array.from({ length: draw.between(1, 3) }, (_, i) => `${text()}/${i}`),
      [{ write: (all: string[]) => new Set(all), read: (all: Set<string>) => [...all] }],
      [{ write: (all: string[]) => all.slice(0, 1) }],
    ],
    [() => new Map([[text(), 1e6 + number()]]), [], [{ write: () => new Map() }]],
  ]);
  const victim = draw.between(0, 40);
  const general: Conversion[] = [{ write: () => undefined }, { write: (it, rank) => (rank === victim ? null : it) }];
  const from = `${draw.pick(['', '', 'a.', 'a.b.'])}f${index}`;
  return {
    from,
    to: draw.pick([from, from, `${draw.pick(['', 'a.', 'c.'])}g${index}`]),
    draw: value,
    ...draw.pick(isLossy && draw.chance(0.4) ? [...harmful, ...general] : [{ write: same }, ...harmless]),
  };
}

function drawPlan(draw: Draw, index: number, isLossy: boolean): Plan {
  const size = draw.pick([0, 1, 2, 5, 20, 90]);
  const fields = Array.from({ length: draw.between(1, 5) }, (_, i) => drawField(draw, i, size, isLossy));
  const rows = Array.from({ length: size }, (_, rank) =>
    rowOf([['id', rank + 1], ...fields.map((field) => [field.from, field.draw(rank)] as const)]),
  );
  const from = draw.pick(KINDS);
  const victim = draw.between(0, rows.length);
  const filters = [() => false, (rank: number) => rank % 2 === 0, (rank: number) => rank !== victim];
  return {
    names: [`old${index}`, draw.pick([`old${index}`, `new${index}`])],
    kinds: [from, draw.chance(0.5) ? from : draw.pick(KINDS)],
    key: draw.pick(isLossy ? KEY_CHANGES : KEY_CHANGES.slice(0, -1)),
    fields,
    rows,
    keeps: isLossy && draw.chance(0.3) ? draw.pick(filters) : () => true,
    isReversed: draw.chance(0.2),
    addedCount: draw.pick([0, 0, 0, 1, 3]),
  };
}

function rowOf(values: ReadonlyArray<readonly [path: string, value: unknown]>): Row {
  const row: Row = {};
  for (const [path, value] of values.filter(([, each]) => each !== undefined)) {
    const steps = path.split('.');
    const last = steps.pop()!;
    steps.reduce((parent, step) => (parent[step] ??= {}) as Row, row)[last] = value;
  }
  return row;
}

function valueAt(row: Row, path: string): unknown {
  return path.split('.').reduce<unknown>((parent, step) => Object(parent)[step], row);
}

/** Of rows with the same key, the last one stays. A Map has the key outside the row. */
function pack(kind: Kind, key: string, rows: readonly Row[]): unknown {
  const byKey = new Map(rows.map((row) => [row[key], row]));
  switch (kind) {
    case 'table':
      return table((row: Row) => row, { key: key as never }).from([...byKey.values()]);
    case 'Map':
      return new Map([...byKey].map(([id, { [key]: _, ...rest }]) => [id, rest]));
    case 'array':
      return [...byKey.values()];
    default:
      return Object.fromEntries(byKey);
  }
}

function unpack(kind: Kind, key: string, collection: unknown): Row[] {
  if (kind === 'Map') {
    return [...(collection as Map<unknown, Row>)].map(([id, rest]) => ({ [key]: id, ...rest }));
  }
  return kind === 'object' ? Object.values(collection as Record<string, Row>) : [...(collection as Row[])];
}

const keyNameOf = ({ key }: Plan) => (key === 'rename' ? 'number' : 'id');

function run(plan: Plan, stored: unknown): unknown {
  const { kinds, key, fields, keeps, isReversed, addedCount } = plan;
  const keyOf = (id: number) => (key === 'retype' ? String(id) : key === 'merge' ? id + (id % 2) : id);
  const rows = unpack(kinds[0], 'id', stored).flatMap((row, rank) => {
    const values = fields.map(({ from, to, write }) => {
      const value = valueAt(row, from);
      return [to, value === undefined ? undefined : write(value as never, rank)] as const;
    });
    return keeps(rank) ? [rowOf([[keyNameOf(plan), keyOf(row['id'] as number)], ...values, ['extra', 0]])] : [];
  });
  const added = Array.from({ length: addedCount }, (_, i) => ({ [keyNameOf(plan)]: keyOf(-2 * i - 2), extra: 0 }));
  return pack(kinds[1], keyNameOf(plan), [...added, ...(isReversed ? rows.reverse() : rows)]);
}

/** The oracle. It knows where each value should be, and reads it back. */
function readBack(plan: Plan, migrated: unknown): { lostRows: number; lostFields: string[] } {
  const key = keyNameOf(plan);
  const byId = new Map(unpack(plan.kinds[1], key, migrated).map((row) => [Number(row[key]), row]));
  const stayed = plan.rows.filter(({ id }) => byId.has(id as number));
  const isKept = ({ from, to, read = same }: Field, row: Row): boolean => {
    const [was, is] = [valueAt(row, from), valueAt(byId.get(row['id'] as number)!, to)];
    return was === undefined || (is !== undefined && isDeepStrictEqual(was, read(is as never)));
  };
  return {
    lostRows: plan.rows.length - stayed.length,
    lostFields: plan.fields.filter((field) => !stayed.every((row) => isKept(field, row))).map(({ from }) => from),
  };
}

describe('A generated migration', () => {
  it('keeps every value or has its loss reported, and is accused of none if it keeps all', () => {
    const counts = { clean: 0, rows: 0, fields: 0 };
    for (let seed = FIRST_SEED; seed < FIRST_SEED + RUNS; seed++) {
      const draw = Draw.seeded(seed, 'migration');
      const isLossy = draw.chance(0.6);
      const plans = Array.from({ length: draw.between(1, 2) }, (_, i) => drawPlan(draw, i, isLossy));
      const stateOf = (side: 0 | 1, each: (plan: Plan) => unknown) =>
        Object.fromEntries(plans.map((plan) => [plan.names[side], each(plan)]));
      const { state, report } = migrate({
        initial: stateOf(0, ({ kinds }) => pack(kinds[0], 'id', [])),
        stored: stateOf(0, ({ kinds, rows }) => pack(kinds[0], 'id', rows)),
        next: stateOf(1, (plan) => pack(plan.kinds[1], keyNameOf(plan), [])),
        step: (old) => stateOf(1, (plan) => run(plan, old[plan.names[0]])),
      });
      const verdicts = plans.map((plan) => ({ plan, ...readBack(plan, state[plan.names[1]]) }));
      const check = (holds: boolean, problem: string) =>
        holds || assert.fail([`seed ${seed}: ${problem}`, ...reportLines(report)].join('\n'));
      for (const { plan, lostRows, lostFields } of verdicts) {
        const [name] = plan.names;
        const losses = report.losses.filter(({ path }) => path.startsWith(name));
        const reportedRows = losses.find(({ unit }) => unit === 'rows')?.count ?? 0;
        const names = (field: string) => losses.some(({ path }) => `${path}.`.startsWith(`${name}.${field}.`));
        // A row whose place another one has taken may be described as the loss of its key, and of other values.
        const keyCount = Math.max(
          0,
          ...losses.filter(({ path }) => /\.(id|\$key)$/.test(path)).map(({ count }) => count),
        );
        // So may one whose key another collection has too.
        const isEmptied = plans.length > 1 && names(plan.fields[0]!.from);
        check(reportedRows + keyCount >= lostRows || isEmptied, `${lostRows} rows of ${name} are lost`);
        for (const field of keyCount > 0 && lostRows > 0 ? [] : lostFields) {
          check(names(field) || reportedRows > lostRows, `${name}.${field} is lost`);
        }
        counts.rows += Math.sign(lostRows);
        counts.fields += lostFields.length;
      }
      if (verdicts.every(({ lostRows, lostFields }) => lostRows + lostFields.length === 0)) {
        check(report.losses.length === 0, 'nothing is lost');
        counts.clean++;
      }
    }
    assert(Math.min(...Object.values(counts)) >= RUNS / 10, inspect(counts));
  });
});
