import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { hashOf, roughLength } from '../../../src/kit/encoding/mod.ts';
import { ReadIndex, Reads, TrackedState } from '../../../src/kit/state/mod.ts';
import { encodeField } from '../../../src/kit/table/keys.ts';
import { each, holdPages, table } from '../../../src/kit/table/mod.ts';
import { capture, randomOf, SEED } from './model.ts';

interface Item {
  id: string;
  owner: string;
  at: number;
  code: bigint | null;
  text?: string;
  tags?: string[];
  aliases: Array<number | null>;
}

const items = table((row: Item) => row, {
  key: 'id',
  indexes: { byOwner: ['owner', 'at'], byTag: [each('tags'), 'at'], byOwnTag: ['owner', each('tags')] },
  unique: { byCode: 'code', byAlias: each('aliases') },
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
  const longLength = () => [random(20_000), 65_400 + random(200), random(1_040_000)][random(3)]!;
  const fields = () => ({
    owner: name(),
    at: at(),
    code: random(3) ? null : BigInt(random(900) - 450),
    aliases: Array.from({ length: random(3) }, () => (random(5) ? random(4000) : null)),
    ...(random(5) > 0 && { tags: Array.from({ length: random(4) }, name) }),
    ...(random(4) > 0 && { text: 'x'.repeat(random(30) ? random(400) : longLength()) }),
  });
  const query = (): Query => {
    const [key, owner, gt, lte, limit, reverse] = [id(), name(), at() - 3, at() + 3, 1 + random(12), random(2) === 0];
    const options = { prefix: [owner], gt, lte, reverse } as const;
    const directed = (rows: Item[]) => (reverse ? rows.reverse() : rows);
    const matching = (rows: Item[]) =>
      directed(rows.filter((row) => row.owner === owner && row.at > gt && row.at <= lte).sort((a, b) => a.at - b.at));
    const [offset, alias] = [random(random(4) ? 12 : 500), random(4000)];
    const tagged = (rows: Item[]) =>
      directed(
        rows.filter((row) => row.tags?.includes(owner) && row.at > gt && row.at <= lte).sort((a, b) => a.at - b.at),
      );
    const byOwnTag = (rows: Item[]) =>
      rows
        .flatMap((row) => (row.owner === owner ? [...new Set(row.tags)].map((tag) => ({ tag, row })) : []))
        .sort((a, b) => order(a.tag, b.tag))
        .map(({ row }) => row);
    const all: Query[] = [
      { ofTable: (rows) => rows.byTag.range(options), ofArray: tagged },
      { ofTable: (rows) => rows.byTag.count(options), ofArray: (rows) => tagged(rows).length },
      {
        ofTable: (rows) => rows.byAlias.get(alias),
        ofArray: (rows) => rows.find((row) => row.aliases.includes(alias)),
      },
      {
        ofTable: (rows) => rows.byOwnTag.range({ prefix: [owner], reverse, offset, limit }),
        ofArray: (rows) => directed(byOwnTag(rows)).slice(offset, offset + limit),
      },
      {
        ofTable: (rows) => [...rows.scan({ reverse, offset, limit })],
        ofArray: (rows) => directed([...rows]).slice(offset, offset + limit),
      },
      {
        ofTable: (rows) => rows.byOwner.count({ ...options, offset }),
        ofArray: (rows) => matching(rows).slice(offset).length,
      },
      {
        ofTable(rows) {
          const first = rows.byTag.page({ ...options, limit, offset: offset % 3 });
          return [first.rows, first.next && rows.byTag.range({ ...options, offset: 1, after: first.next })];
        },
        ofArray(rows) {
          const rest = tagged(rows).slice(offset % 3);
          return [rest.slice(0, limit), rest.length > limit ? rest.slice(limit + 1) : null];
        },
      },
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
    if (random(150) === 0) {
      const gte = name();
      const rest = array.filter((row) => row.owner !== changes.owner || !row.tags?.some((tag) => tag >= gte));
      assert.equal(rows.byOwnTag.deleteRange({ prefix: [changes.owner], gte }), array.length - rest.length);
      return rest;
    }
    const method = random(5) === 0 ? 'upsert' : random(10) < (old ? 1 : 9) ? 'insert' : 'update';
    const run = () => (method === 'update' ? rows.update(key, changes) : rows[method]({ id: key, ...changes }));
    const isTaken = others.some(
      ({ code, aliases }) =>
        (code !== null && code === changes.code) ||
        aliases.some((one) => one !== null && changes.aliases.includes(one)),
    );
    if (method === (old ? 'insert' : 'update') || isTaken) {
      assert.throws(run, { code: method === 'update' && !old ? 'ROW_NOT_FOUND' : 'DUPLICATE_KEY' });
      return array;
    }
    const row = { id: key, ...(method === 'update' && old), ...changes };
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
          assert.deepEqual(state.raw.items.byOwnTag.range(), items.from(array).byOwnTag.range());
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
