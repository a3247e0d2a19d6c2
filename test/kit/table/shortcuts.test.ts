import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { z } from 'zod';
import { defineService } from '../../../src/kit/definition/mod.ts';
import { encode } from '../../../src/kit/encoding/mod.ts';
import { withUnreadRows } from '../../../src/kit/host/machine/returned-range.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { holdPages, table, withDeclaredTables } from '../../../src/kit/table/mod.ts';
import { plainValue } from '../encoding/plain-values.ts';
import { ScriptedService } from '../host/core-script.ts';
import { zodRows } from './zod-rows.ts';

type Row = { id: number; value?: unknown; more?: unknown };
const rows = table((row: Row) => row, { key: 'id' });
const stateOf = (values: readonly unknown[]) =>
  new TrackedState({ rows: rows.from(values, (value, id) => (id % 3 ? { id, value } : { value, id, more: [value] })) });
/** A new array, of which the encoder knows nothing. */
const assertEncodes = (array: readonly unknown[]) => assert.deepEqual(encode(array), encode([...array]));

describe('The rows that a query returns', () => {
  it('are encoded like any other objects', async () => {
    await fc.assert(
      fc.property(fc.array(plainValue, { minLength: 4 }), (values) =>
        assertEncodes(stateOf(values).readable.rows.range()),
      ),
      { seed: 3 },
    );
    assertEncodes(stateOf(['x'.repeat(300), 'é'.repeat(10_000), Array(300).fill(2 ** 40), -1.5]).readable.rows.range());
  });

  it('have what the query has changed in them, or in their array', () => {
    const all = stateOf([0, [new Date(0)], { in: Uint8Array.of(1) }, 3, new Map(), 5, 6, 7]).readable.rows.range();
    (all[1]!.value as Date[])[0]!.setTime(5);
    (all[2]!.value as { in: Uint8Array }).in[0] = 2;
    all[5] = { id: -1 };
    all.splice(6, 1);
    assertEncodes(all);
    (all[4]!.value as Map<unknown, unknown>).set('f', () => {});
    assert.throws(() => encode(all), { code: 'NOT_PLAIN_DATA', message: /\[4\]\.value\.get\('f'\)/ });
  });

  it('keep their values if they outlive the query', () => {
    const state = stateOf([0, 1, 2, 3, 4]);
    const all = state.readable.rows.range();
    const before = encode(all);
    state.writable.rows.update(1, { value: 9 });
    state.writable.rows.delete(0);
    state.commit();
    assert.deepEqual(encode(all), before);
  });
});

describe('A query that only returns a range', () => {
  const indexed = table((row: Row & { odd: number }) => row, { key: 'id', indexes: { byOdd: ['odd'] } });
  const answersOf = (values: readonly unknown[]) => {
    const service = defineService({
      name: 'rows',
      state: () => ({
        rows: indexed.from(values, (value, id) => ({ id, odd: id % 2, value })),
        list: new Map([[1, 2]]),
      }),
      commands: {},
      queries: {
        range: (state, limit: number) => state.rows.range({ limit }),
        rangeSeen: (state, limit: number) => structuredClone(state.rows.range({ limit })),
        page: {
          input: z.number(),
          handle(state, limit) {
            return state.rows.byOdd.page({ reverse: true, limit: Math.min(limit, 9) });
          },
        },
        pageSeen: (state, limit: number) =>
          structuredClone(state.rows.byOdd.page({ reverse: true, limit: Math.min(limit, 9) })),
        noTable: (state) => (state as unknown as { list: typeof indexed }).list.range(),
      },
    });
    const scripted = new ScriptedService(service);
    return (name: string, input?: unknown) => scripted.call(scripted.open(), 1, [[name, input]])[0] as unknown[];
  };

  it('has the answer of one that looks at the rows', async () => {
    await fc.assert(
      fc.property(fc.array(plainValue, { minLength: 4 }), fc.integer({ min: 1, max: 12 }), (values, limit) => {
        const answer = answersOf(values);
        assert.deepEqual(encode(answer('range', limit)), encode(answer('rangeSeen', limit)));
        assert.deepEqual(encode(answer('page', limit)), encode(answer('pageSeen', limit)));
      }),
      { seed: 4, numRuns: 50 },
    );
  });

  it('fails like any other', () => {
    assert.match(String(answersOf([])('range', -1)), /INVALID_RANGE/);
    assert.match(String(answersOf([])('noTable')), /HANDLER_FAILED/);
  });

  it('is recognized only if its source leaves no doubt', () => {
    const isRecognized = (source: string): boolean => {
      const handle = new Function(`return Object.values({ ${source} })[0]`)();
      return withUnreadRows(handle) !== handle;
    };
    const certain = [
      'q: s=>s.t.range()',
      "q: (s, { a }, c) =>\n s.t.i\n.page({ prefix: ['x', f(c.user?.id)], limit: a ?? -1 })",
      'q: function (s) { return s.t.range({}); }',
      'q(s, a) { return s.t.i.range(a) }',
    ];
    const doubtful = [
      'q: (s) => s.t.range().map(f)',
      'q: (s) => s.t.range(f(1))[0]',
      'q: (s) => f(s.t.range())',
      'q: (s) => s.t.range(s.t.range()[0])',
      'q: (s) => other.t.range(s)',
      'q: (s, a = s) => s.t.range(a)',
      "q: (s) => s.t.range('(').map(f + ')')",
      'q: (s) => s.t.range(/* ( */).map(/* ) */ f)',
      'q: (s) => s.t.range(<!-- (\n).map(f\n--> )\n)',
      'q: (s) => s.t.range(\\u0073)',
      'q: (s) => s.t.range(eval(a))',
      'q: async (s) => s.t.range()',
      'q(s) { return s.t.range(arguments[0]); }',
      'q(s) { return s.t.range(), 1; }',
      'q(s) { return\ns.t.range(); }',
      '*q(s) { return s.t.range(); }',
    ];
    assert.deepEqual([...certain, ...doubtful].filter(isRecognized), certain);
  });
});

describe('A table with a Zod schema', () => {
  const keyed = { key: 'id' } as const;
  const attempt = (write: () => unknown): unknown => {
    try {
      return encode(write());
    } catch (error) {
      return String(error);
    }
  };

  it('gives the results, errors, hashes and pages that it would if Zod checked every write', async () => {
    const parses = [0, 0];
    await fc.assert(
      fc.property(zodRows, fc.constantFrom(6, 7, 9), ({ schema, stored, inserted, changes }, format) => {
        const [fast, slow] = [schema, schema.refine(() => true)].map((own, side) => {
          const safeParse = (row: unknown): unknown => {
            parses[side]!++;
            return own.safeParse(row);
          };
          const each = Object.defineProperty(own.clone(), 'safeParse', { value: safeParse });
          // The stored rows are from a looser schema.
          const initial = withDeclaredTables({ rows: rows.from(stored) }, { rows: table(each, keyed) });
          const state = new TrackedState(initial as { rows: typeof rows }, format);
          const live = state.writable.rows;
          const results = [
            ...inserted.map((row) => attempt(() => live.insert(row))),
            ...changes.map((change, i) => attempt(() => live.update(i % live.size, change))),
            ...live.range().map((row) => attempt(() => live.update(row.id, { ...row }))),
          ];
          state.commit();
          const { hash, length } = state.tables.get('rows')!;
          const again = new TrackedState({ rows: rows.from(state.readable.rows.range()) }).tables.get('rows')!;
          assert.deepEqual([hash, length], [again.hash, again.length]);
          return { results, hash: state.hash, pages: holdPages(state.tables.values()).map(({ bytes }) => bytes) };
        });
        assert.deepEqual(fast, slow);
      }),
      { seed: Number(process.env['PROPERTY_SEED'] ?? 5), numRuns: 1200 },
    );
    assert(parses[0]! < 0.85 * parses[1]!, `Zod ran ${parses.join(' instead of ')} times`);
  });

  it('runs the getters of a row as often, and in the same order, as Zod', () => {
    const schema = z.object({ id: z.number(), a: z.number().max(4), b: z.number().default(0) });
    for (const first of [0, 2, 9]) {
      const [fast, slow] = [schema, schema.refine(() => true)].map((each) => {
        let count = first;
        const get = { get: () => count++, enumerable: true };
        const live = new TrackedState({ rows: table(each, keyed) }).writable.rows;
        return [attempt(() => live.insert(Object.defineProperties({} as never, { a: get, id: get }))), count];
      });
      assert.deepEqual(fast, slow);
    }
  });
});

describe('A row that is read and then written', () => {
  it('shares nothing with the handler', () => {
    const live = stateOf([0, 1, new Date(0)]).writable.rows;
    assert.notEqual(live.get(1), live.get(1));
    (live.get(2)!.value as Date).setTime(5);
    const more = [1];
    const written = live.update(2, { more });
    more.push(2);
    assert.deepEqual(written, { id: 2, value: new Date(0), more: [1] });
    assert(Object.isFrozen(written) && Object.isFrozen(written.more) && !Object.isFrozen(more));
  });

  it('is the current one after a write or a rollback in between', () => {
    const state = stateOf([0, 1]);
    state.writable.rows.get(1);
    state.writable.rows.update(1, { value: 2 });
    assert.equal(state.writable.rows.update(1, { more: 1 }).value, 2);
    state.writable.rows.get(1);
    state.rollback();
    assert.deepEqual(state.writable.rows.update(1, { more: 3 }), { id: 1, value: 1, more: 3 });
  });
});

describe('A row with nested values', () => {
  for (const [format, expected] of [
    [7, [2, 2]],
    [8, [1, 2]],
  ] as const) {
    it(`is validated ${expected[0]} time(s) in format ${format}, and twice if its schema changes it`, () => {
      let count = 0;
      const Tagged = z.object({ id: z.number(), tags: z.array(z.string().trim()) }).refine(() => ++count);
      const { tagged } = new TrackedState({ tagged: table(Tagged, { key: 'id' }) }, format).writable;
      const counts = ['a', ' b'].map((tag, id) => {
        count = 0;
        assert.deepEqual(tagged.insert({ id, tags: [tag] }).tags, [tag.trim()]);
        return count;
      });
      assert.deepEqual(counts, expected);
    });
  }
});
