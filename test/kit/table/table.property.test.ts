import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { hashOf, roughLength } from '../../../src/kit/encoding/mod.ts';
import { ReadIndex, Reads, TrackedState } from '../../../src/kit/state/mod.ts';
import { encodeField } from '../../../src/kit/table/keys.ts';
import { holdPages, table } from '../../../src/kit/table/mod.ts';
import { capture, randomOf, SEED } from './model.ts';

interface Item {
  id: string;
  owner: string;
  at: number;
  code: bigint | null;
  text?: string;
}

const items = table((row: Item) => row, {
  key: 'id',
  indexes: { byOwner: ['owner', 'at'] },
  unique: { byCode: 'code' },
});
const NAMES = ['', 'a', 'a\0', 'ab', 'é', '日本', '😀', '\ud83d', '\uffff', 'ÿ'.repeat(150)];
const order = <T>(a: T, b: T) => (a < b ? -1 : a > b ? 1 : 0);

/** A read of the table, and the same read of an array that is sorted by id. */
interface Query {
  ofTable(rows: typeof items): unknown;
  ofArray(rows: Item[]): unknown;
}

function generators(seed: number) {
  const random = randomOf(seed);
  const name = () => NAMES[random(NAMES.length)]!;
  const id = () => name() + random(50);
  const at = () => (random(40) - 10) / 2;
  const fields = () => ({
    owner: name(),
    at: at(),
    code: random(3) ? null : BigInt(random(900) - 450),
    ...(random(4) > 0 && { text: 'x'.repeat(random(random(30) ? 400 : 20_000)) }),
  });
  const query = (): Query => {
    const [key, owner, gt, lte, limit, reverse] = [id(), name(), at() - 3, at() + 3, 1 + random(12), random(2) === 0];
    const options = { prefix: [owner], gt, lte, reverse } as const;
    const directed = (rows: Item[]) => (reverse ? rows.reverse() : rows);
    const matching = (rows: Item[]) =>
      directed(rows.filter((row) => row.owner === owner && row.at > gt && row.at <= lte).sort((a, b) => a.at - b.at));
    const all: Query[] = [
      { ofTable: (rows) => rows.get(key), ofArray: (rows) => rows.find((row) => row.id === key) },
      { ofTable: (rows) => rows.has(key), ofArray: (rows) => rows.some((row) => row.id === key) },
      { ofTable: (rows) => rows.size, ofArray: (rows) => rows.length },
      { ofTable: (rows) => rows.byOwner.count(options), ofArray: (rows) => matching(rows).length },
      { ofTable: (rows) => [...rows.byOwner.scan(options)], ofArray: matching },
      {
        ofTable: (rows) => rows.range({ gte: owner, lt: key, limit, reverse }),
        ofArray: (rows) => directed(rows.filter((row) => row.id >= owner && row.id < key)).slice(0, limit),
      },
      {
        ofTable(rows) {
          const first = rows.byOwner.page({ ...options, limit });
          const last = first.next === null ? undefined : rows.byOwner.page({ ...options, limit, after: first.next });
          return [[...first.rows, ...(last?.rows ?? [])], typeof last?.next === 'string'];
        },
        ofArray: (rows) => [matching(rows).slice(0, 2 * limit), matching(rows).length > 2 * limit],
      },
    ];
    return all[random(all.length)]!;
  };
  /** Makes the same write to both, and returns the new array. */
  const write = (rows: typeof items, array: Item[], isShrinking: boolean) => {
    const [key, changes] = [id(), fields()];
    const old = array.find((row) => row.id === key);
    const others = array.filter((row) => row !== old);
    if (random(10) < (isShrinking ? 9 : 1)) {
      assert.equal(rows.delete(key), old !== undefined);
      return others;
    }
    const isInsert = random(10) < (old ? 1 : 9);
    const run = () => (isInsert ? rows.insert({ id: key, ...changes }) : rows.update(key, changes));
    const isTaken = changes.code !== null && others.some(({ code }) => code === changes.code);
    if (isInsert === (old !== undefined) || isTaken) {
      assert.throws(run, { code: isInsert || old ? 'DUPLICATE_KEY' : 'ROW_NOT_FOUND' });
      return array;
    }
    const row = { id: key, ...old, ...changes };
    assert.deepEqual(run(), row);
    return [...others, row].sort((a, b) => order(a.id, b.id));
  };
  return { random, query, write };
}

describe('A table', () => {
  for (const seed of [SEED, SEED + 1, SEED + 2]) {
    it(`equals a sorted array through rollbacks, snapshots and live queries, with seed ${seed}`, () => {
      const { random, query, write } = generators(seed);
      let state = new TrackedState({ items });
      let array: Item[] = [];
      let snapshot = { load: capture(state, { items }), array };
      const watched = new Map<Query, unknown>();
      const index: ReadIndex<Query> = new ReadIndex((reader) => {
        watched.delete(reader);
        index.delete(reader);
      });
      let spared = 0;
      for (let step = 0; step < 900; step++) {
        state.reportCommits(index);
        const [length, before] = [roughLength(state.raw), array];
        for (let writes = random(8); writes >= 0; writes--) {
          array = write(state.writable.items, array, step % 600 > 350);
        }
        if (random(4) === 0) {
          state.rollback();
          array = before;
          assert.equal(roughLength(state.raw), length);
        } else {
          assert.equal(state.commit(), roughLength(state.raw) - length);
        }
        for (const [reader, result] of watched) {
          assert.ok(isDeepStrictEqual(reader.ofArray(array), result), `a live query has missed step ${step}`);
          spared++;
        }
        const [next, reads] = [query(), new Reads()];
        state.recordReads(reads);
        assert.deepEqual(next.ofTable(state.readable.items), next.ofArray(array));
        state.recordReads(undefined);
        state.rollback();
        index.add(next, reads);
        watched.set(next, next.ofArray(array));
        if (step % 100 === 99) {
          assert.deepEqual(snapshot.load().raw.items.range(), snapshot.array);
          assert.equal(hashOf(state.raw, 0), hashOf({ items: items.from(array.toReversed()) }, 0));
          state = capture(state, { items })();
          snapshot = { load: capture(state, { items }), array };
          watched.clear();
        }
      }
      assert.ok(spared > 5000, `${spared} reruns were spared`);
    });
  }

  for (const [pattern, keyOf] of Object.entries({
    rising: (n: number) => n,
    falling: (n: number) => -n,
    random: (n: number) => Math.imul(n, 0x9e3779b1),
  })) {
    it(`keeps its order and its memory with thousands of pages of ${pattern} keys`, () => {
      const state = new TrackedState({ rows: table((row: { id: number; bytes: Uint8Array }) => row, { key: 'id' }) });
      const { rows } = state.raw;
      const kept = new Set<number>();
      for (let n = 0; n < 24_000; n++) {
        kept.add(rows.insert({ id: keyOf(n), bytes: new Uint8Array(1000) }).id);
        if (n >= 6000 && n % 97 !== 0) {
          assert.equal(rows.delete(keyOf(n - 6000)), kept.delete(keyOf(n - 6000)));
        }
      }
      const sorted = [...kept].sort(order);
      assert.deepEqual(
        rows.range().map(({ id }) => id),
        sorted,
      );
      assert.equal(rows.count({ gte: sorted[10], lt: sorted[5000] }), 4990);
      assert.ok(holdPages(state.tables.values()).length < kept.size / 3.5);
      for (const { id } of rows) {
        rows.delete(id);
      }
      assert.deepEqual([rows.size, holdPages(state.tables.values())], [0, []]);
    });
  }

  it('orders keys as the language does, and none is the beginning of another', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'\0\x01\x02 a\x7f\x80\xff\u3fff\u4000\udc00\ud800\uffff') });
    const number = fc.oneof(
      fc.double({ noNaN: true }),
      fc.maxSafeInteger(),
      fc.nat(2000).map((n) => n / 4),
    );
    for (const value of [text, number, fc.bigInt(), fc.date({ noInvalidDate: true })] as fc.Arbitrary<unknown>[]) {
      const isOrdered = (a: unknown, b: unknown) => {
        const [first, second] = [encodeField(a)!, encodeField(b)!];
        return order(first, second) === order(a, b) && first.startsWith(second) === (order(a, b) === 0);
      };
      await fc.assert(fc.property(value, value, isOrdered), { seed: SEED, numRuns: 2000 });
    }
  });
});
