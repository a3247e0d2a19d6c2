import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { changesOf } from '../../../src/kit/history/differences.ts';
import { writtenPart } from '../../../src/kit/history/index-paths.ts';
import { look, pathIn } from '../../../src/kit/history/look.ts';
import type { Grid, GridOptions, LookOptions, Page } from '../../../src/kit/history/mod.ts';
import { literalOf } from '../../../src/kit/history/path.ts';
import { Values } from '../../../src/kit/history/values.ts';
import { table } from '../../../src/kit/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { RowCodec } from '../../../src/kit/table/row-codec.ts';

type Field = string | number | bigint | boolean | null | Date | Uint8Array;

interface Seat {
  row: string;
  number: number;
  owner: string;
  ticket: bigint | null;
  pin: string;
  card?: { pin: string };
}

const AT = { position: 0, timeMs: 0 };
const values = new Values([{ hidden: ['pin'] }], true);
const seats = table((row: Seat) => row, {
  key: ['row', 'number'],
  indexes: { byOwner: ['owner', 'number'], byOwnerAndPin: ['owner', 'pin'] },
  unique: { byTicket: 'ticket', byPin: 'pin' },
});
const hall = () => ({
  seats: seats.from([
    { row: 'A', number: 2, owner: 'ada', ticket: 7n, pin: 'secret1', card: { pin: 'secret2' } },
    { row: 'A', number: 3, owner: 'adam', ticket: null, pin: 'secret3' },
    { row: 'B', number: 1, owner: 'ada', ticket: null, pin: 'secret4' },
  ]),
});
const [A2, A3, B1] = ['["A", 2]', '["A", 3]', '["B", 1]'].map((key) => `seats.get(${key})`);
const mixed = table((row: { id: Field; a: Field; b: Field }) => row, { key: 'id', indexes: { byA: ['a', 'b'] } });

const at = (path: string, state: unknown = hall(), options: LookOptions = {}): Page =>
  look(values, state, path, AT, options);
const rowsAt = (...given: Parameters<typeof at>): string[] => at(...given).children.map(({ path }) => path);
const gridAt = (path: string, state: unknown, options: Partial<GridOptions> = {}): Grid =>
  at(path, state, { grid: { by: '', find: [], offset: 0, limit: 25, ...options } }).grid!;

function changedBy<State>(initial: State, text: string, handler: (state: State) => unknown): string[] {
  const state = new TrackedState(initial);
  const path = pathIn(values, state.raw, text);
  handler(state.writable);
  const notes = state.notesAbout(writtenPart(state.raw, path));
  state.commit();
  const changed: string[] = [];
  if (notes !== undefined) {
    changesOf(values, state.raw, notes, path, (each) => changed.push(each));
  }
  return changed;
}

describe('A path through an index', () => {
  it('lists all matching rows in its order, each with the path of its key', () => {
    assert.deepEqual(rowsAt('seats.byOwner'), [B1, A2, A3]);
    assert.deepEqual(rowsAt('state.seats.byOwner.get("ada")'), [B1, A2]);
    assert.deepEqual(rowsAt('seats.byOwner.get(["ada", 2])'), [A2]);
    assert.deepEqual(rowsAt('seats.byTicket.get(null)'), [A3, B1]);
    assert.deepEqual(rowsAt('seats.get("A")'), [A2, A3]);
    assert.deepEqual(rowsAt('seats.byOwner', hall(), { search: 'adam' }), [A3]);
    assert.deepEqual(rowsAt('seats.byOwner.get("ada")', hall(), { search: '2' }), [A2]);
    const { path, value, next } = at('seats.byOwner.get(["ada"])', hall(), { limit: 1 });
    assert.deepEqual([path, value.size, (value.data as Seat[]).length, next], ['seats.byOwner.get("ada")', 2, 2, 1]);
  });

  it('leads into a row only if there is no other', () => {
    assert.equal(at('seats.byTicket.get(7n)').path, A2);
    assert.equal(at('seats.byOwner.get("adam").number').value.text, '3');
    assert.throws(
      () => at('seats.byOwner.get("ada").number'),
      /get\("ada"\) has 2 rows; .* such as seats.get\(\["B", 1\]\)/,
    );
    assert.throws(() => at('none.byA.x.y', { none: mixed }), { code: 'UNKNOWN_STATE_PATH' });
  });

  it('is corrected if a value has another type, and otherwise names the indexes', () => {
    for (const [path, corrected] of [
      ['seats.byTicket.get(7)', 'seats.byTicket.get(7n)'],
      ['seats.get(["A", "2"])', A2],
    ] as const) {
      assert.throws(
        () => at(path),
        ({ message }: Error) => message.endsWith(`; did you mean ${corrected}?`),
      );
      assert.equal(at(corrected!).path, A2);
    }
    const ways = 'at seats.get([row, number]), seats.byOwner.get([owner, number]), seats.byTicket.get(ticket)';
    for (const path of [
      'seats.byOwnr',
      'seats.byOwner.get("bob")',
      'seats.byTicket.get([7n, "A"])',
      'seats.byOwner.get(NaN)',
    ]) {
      assert.throws(
        () => at(path),
        ({ message }: Error) => message.includes('does not exist') && message.endsWith(ways),
      );
    }
  });

  it('does not take the place of a row whose key is its name', () => {
    const state = { t: mixed.from([{ id: 'byA', a: 1, b: 2 }]) };
    assert.equal(at(`${rowsAt('t', state)[0]}.b`, state).value.text, '2');
    assert.equal(at('t.byA', state).value.type, 'table');
    assert.deepEqual(
      changedBy(state, 't.get("byA").b', ({ t }) => t.update('byA', { b: 3 })),
      ['t.get("byA").b'],
    );
  });

  it('has the history of the rows that matched before a call, or match after it', () => {
    const handler = ({ seats }: ReturnType<typeof hall>): void => {
      seats.update(['A', 2], { owner: 'bob' });
      seats.update(['A', 3], { ticket: 8n });
      seats.delete(['B', 1]);
    };
    for (const [path, changed] of Object.entries({
      'seats.byOwner.get("ada")': [`${A2}.owner`, B1],
      'seats.byOwner.get("bob")': [`${A2}.owner`],
      'seats.byOwner.get("ada").number': [`${B1}.number`],
      'seats.byTicket.get(8n)': [`${A3}.ticket`],
      'seats.get("B")': [B1],
      'seats.byOwner.get("eve")': [],
    })) {
      assert.deepEqual(changedBy(hall(), path, handler), changed, path);
    }
    const state = { t: mixed.from([{ id: 1, a: 1, b: 2 }]) };
    assert.deepEqual(
      changedBy(state, 't.byA.get(1)', ({ t }) => t.update(1, { b: 3 })),
      ['t.get(1).b'],
    );
  });
});

describe('A grid', () => {
  it('finds a value of any type as a person types it', () => {
    const date = new Date('2026-01-31T14:03:20.725Z');
    const ids = [
      null,
      true,
      -1.5,
      2 ** 53,
      42,
      42n,
      2n ** 53n + 1n,
      date,
      '',
      '42',
      '421',
      'ada',
      Uint8Array.of(0x42, 0xff),
    ];
    const state = { t: mixed.from(ids.map((id) => ({ id, a: 0, b: 0 }))) };
    for (const [typed, expected] of Object.entries({
      ' 42 ': [42, 42n, '42', '421', ids.at(-1)],
      '"42"': ['42'],
      '42n': [42n],
      '""': [''],
      '-1.50': [-1.5],
      '9007199254740993': [2n ** 53n + 1n],
      TRUE: [true],
      null: [null],
      ad: ['ada'],
      '0x42FF': [ids.at(-1)],
      '2026': [date],
      '2026-01-31': [date],
      '2026-01-31 14:03': [date],
      '2026-01-31T15:03:20.7+01:00': [date],
      '2026-01-31T14:03:20.724Z': [],
      '2026-01-30': [],
      '2025-13-31': [],
      '2025-12': [],
      ['9'.repeat(2000)]: [],
    })) {
      assert.deepEqual(
        gridAt('t', state, { find: [typed] }).rows.map(({ cells }) => cells[0]!.data),
        expected,
        typed,
      );
    }
  });

  it('finds every row by what it shows of it, once, and pages like the index', async () => {
    const field = fc.oneof(
      fc.constantFrom<Field>(null, true, 'true', 10, 10n, '10', '100', Uint8Array.of(16)),
      fc.string({ unit: 'binary', maxLength: 3 }),
      fc.double({ noNaN: true }),
      fc.bigInt(),
      fc.date({ noInvalidDate: true }),
      fc.uint8Array({ maxLength: 3 }),
    );
    const typedAs = (value: Field): string =>
      value instanceof Uint8Array || value === '' || (value instanceof Date && value.toJSON().length > 24)
        ? literalOf(value)
        : value instanceof Date
          ? value.toJSON()
          : String(value);
    await fc.assert(
      fc.property(fc.array(fc.tuple(field, field), { minLength: 1, maxLength: 12 }), (pairs) => {
        const state = { t: mixed.from(pairs, ([a, b], id) => ({ id, a, b })) };
        const idsOf = (path: string, find: string[]): unknown[] => {
          const pageAt = (offset: number): Grid => gridAt(path, state, { by: 'byA', find, offset, limit: 3 });
          const pages = Array.from({ length: Math.ceil(pageAt(0).count / 3) }, (_, i) => pageAt(3 * i));
          return pages.flatMap(({ rows }) => rows.map(({ cells }) => cells[0]!.data));
        };
        const all = state.t.byA.range().map(({ id }) => id);
        const [a, b] = pairs[0]!;
        assert.deepEqual(
          idsOf(`t.byA.get(${literalOf(a)})`, []),
          state.t.byA.range({ prefix: [a] }).map(({ id }) => id),
        );
        for (const find of [[], [typedAs(a)], [typedAs(a), typedAs(b)], [literalOf(a), literalOf(b)]]) {
          const found = idsOf('t', find);
          assert.ok(found.includes(0), `${find}`);
          assert.deepEqual(
            found,
            all.filter((id) => found.includes(id)),
          );
        }
      }),
    );
  });

  it('reads only the rows of its page, wherever that is', (test) => {
    const state = { t: mixed.from(Array.from({ length: 20_000 }, (_, id) => ({ id, a: `${id % 2}`, b: id }))) };
    const { mock } = test.mock.method(RowCodec.prototype, 'decode');
    const grid = { by: 'byA', find: ['1'], offset: 50_000, limit: 25 };
    const { count, offset, rows } = look(new Values(), state, 't', AT, { grid }).grid!;
    assert.deepEqual([count, offset, rows.at(-1)!.path], [10_000, 9975, 't.get(19999)']);
    assert.ok(mock.callCount() < 60, `${mock.callCount()} rows`);
  });

  it('keeps its columns from page to page, up to a limit', () => {
    assert.deepEqual(gridAt('seats.get("B")', hall()).columns, ['row', 'number', 'owner', 'ticket', 'card']);
    assert.equal(gridAt('seats.get("B")', hall()).rows[0]!.cells[4], null);
    const fields = Object.fromEntries(Array.from({ length: 150 }, (_, i) => [`\x1b${i}`, i]));
    const { columns, moreColumns } = gridAt('t', { t: mixed.from([{ ...fields, id: 1, a: 1, b: 1 }]) });
    assert.deepEqual([...columns.slice(0, 2), columns.length, moreColumns], ['id', '"\\u001b0"', 100, 53]);
  });
});

describe('A hidden field', () => {
  const outcomeOf = (read: () => unknown): string => {
    try {
      return JSON.stringify(read(), (_, value) => (typeof value === 'bigint' ? `${value}` : value));
    } catch (error) {
      return (error as Error).message;
    }
  };

  it('is in no column, index or error', () => {
    const { indexes, hiddenColumns } = gridAt('seats', hall());
    assert.deepEqual([indexes.map(({ name }) => name), hiddenColumns], [['', 'byOwner', 'byTicket'], ['pin']]);
    for (const path of ['seats', 'seats.byOwner.get("ada")', 'seats.byTicket.get(7n)', 'seats.byOwner.get(1)']) {
      assert.doesNotMatch(outcomeOf(() => at(path)) + outcomeOf(() => gridAt(path, hall())), /secret|Pin/);
    }
  });

  it('cannot be guessed or ordered through an index', () => {
    for (const guess of ['secret1', 'wrong']) {
      for (const read of [
        () => at('seats.byPin', hall(), { search: guess }),
        () => at(`seats.byPin.get("${guess}").owner`),
        () => at('seats.byOwnerAndPin.get("ada")'),
        () => gridAt('seats', hall(), { by: 'byPin', find: [guess] }),
      ]) {
        assert.match(outcomeOf(read), /^seats.by\w*Pin is hidden, because it would reveal a field[a-z ]+$/);
      }
      assert.deepEqual(
        changedBy(hall(), `seats.byPin.get("${guess}")`, ({ seats }) => seats.delete(['A', 2])),
        [],
      );
    }
  });

  it('masks a row whose key is its name, which no index then finds', () => {
    const state = { t: mixed.from(['other', 'pin', 'z'].map((id) => ({ id, a: id === 'pin' ? 'secret' : id, b: 0 }))) };
    assert.deepEqual(
      gridAt('t', state).rows[1]!.cells.map((cell) => cell!.text),
      ['"pin"', '(hidden)', '(hidden)'],
    );
    assert.deepEqual(rowsAt('t.byA', state), ['t.get("other")', 't.get("z")']);
    assert.equal(gridAt('t', state, { by: 'byA', find: ['secret'] }).count, 0);
    assert.deepEqual(
      changedBy(state, 't.byA.get("secret")', ({ t }) => t.delete('pin')),
      [],
    );
  });
});
