import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService, table } from '../../../src/kit/mod.ts';
import { NO_VALUE, ReadIndex, Reads, TrackedState } from '../../../src/kit/state/mod.ts';
import { SpanTree } from '../../../src/kit/state/span-tree.ts';
import { holdPages } from '../../../src/kit/table/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { capture, randomOf, SEED } from './model.ts';

type Row = { id: number; group: number; text: string; extra?: number };
const rows = table((row: Row) => row, { key: 'id', indexes: { byGroup: 'group' } });
/** Long rows reach the limit for notes after about 500 writes. */
const rowOf = (id: number, group = id % 7): Row => ({ id, group, text: 'x'.repeat(1000) });
const stateOf = (size: number) => new TrackedState({ rows: rows.from(Array(size).keys(), (id) => rowOf(id)) });
const sorted = (model: Map<number, Row>) => [...model.values()].sort((a, b) => a.id - b.id);

describe('A call that writes many rows', () => {
  it('is committed or undone like a model, and leaves snapshots and history as they were', () => {
    const random = randomOf(SEED);
    let state = stateOf(1500);
    let model = new Map(state.raw.rows.range().map((row) => [row.id, row]));
    for (let round = 0; round < 12; round++) {
      const next = new Map(model);
      const restore = round % 3 === 0 ? capture(state, { rows }) : undefined;
      const written = state.writable.rows;
      for (let count = 1 + random(2500); count > 0; count--) {
        const row = { ...rowOf(random(3000), random(7)), ...(random(50) === 0 && { [`extra${round}`]: 1 }) };
        if (random(3) === 0) {
          assert.equal(written.delete(row.id), next.delete(row.id));
        } else {
          next.set(row.id, next.has(row.id) ? written.update(row.id, () => row) : written.insert(row));
        }
      }
      const earlier = new Map(next);
      const store = state.tables.get('rows')!;
      for (const [key, old] of state.notesAbout(['rows', 5])?.replaced.get(state.raw.rows) ?? []) {
        const { id } = (old === NO_VALUE ? (store.get(key as string) ?? { id: -1 }) : old) as Row;
        assert.ok(old === NO_VALUE ? earlier.delete(id) || id < 0 : earlier.set(id, old as Row));
      }
      assert.deepEqual(earlier.get(5), model.get(5));
      if (restore) {
        assert.deepEqual(restore().raw.rows.range(), sorted(model));
      }
      if (random(2) === 0) {
        state.commit();
        model = next;
      } else {
        state.rollback();
      }
      const expected = new TrackedState({ rows: rows.from(sorted(model)) });
      assert.deepEqual(state.raw.rows.byGroup.range(), expected.raw.rows.byGroup.range());
      assert.equal(store.hash, expected.tables.get('rows')!.hash);
      state = round % 4 === 3 ? capture(state, { rows })() : state;
    }
  });

  it('leaves no page shared, so that later writes copy none', () => {
    const state = capture(stateOf(3000), { rows })();
    state.writable.rows.deleteRange({ lt: 2000 });
    state.commit();
    assert.deepEqual(new Set(holdPages(state.tables.values()).map(({ holders }) => holders)), new Set([2]));
  });

  it('gives a digest that depends on its last row', () => {
    const digestWith = (last: number) => {
      const state = stateOf(2000);
      for (let id = 0; id < 2000; id++) {
        state.writable.rows.update(id, { extra: id === 1999 ? last : 0 });
      }
      state.commit();
      return state.hash;
    };
    assert.equal(digestWith(1), digestWith(1));
    assert.notEqual(digestWith(1), digestWith(2));
  });

  it('reruns a live query that has read its last row', () => {
    const state = stateOf(3000);
    const changed = new Set<object>();
    const index = new ReadIndex((reader) => changed.add(reader));
    const reads = new Reads();
    state.recordReads(reads);
    state.readable.rows.get(2999);
    state.recordReads(undefined);
    index.add(reads, reads);
    state.reportCommits(index);
    state.writable.rows.deleteRange({});
    state.commit();
    assert.deepEqual([...changed], [reads]);
  });

  it('fails as soon as it has outgrown the limit of the state', () => {
    let count = 0;
    const service = mockCluster(
      defineService({
        name: 'endless',
        limits: { maxStateLength: 1_000_000 },
        state: () => ({ rows }),
        commands: {
          fill(state) {
            for (count = 0; count < 5000; count++) {
              state.rows.insert(rowOf(count));
            }
          },
        },
      }),
    );
    assert.throws(() => service.fill(), { code: 'STATE_TOO_LARGE' });
    assert.deepEqual([count < 1000, service.state.rows.size], [true, 0]);
  });
});

describe('An array of rows', () => {
  const large = rows.from(Array(400).keys(), (id) => ({ ...rowOf(id), text: 'x'.repeat(60_000) }));
  const tooLong = { code: 'INVALID_RANGE', message: /it has 400 rows, and only 279 of them fit.*use scan\(\)/ };

  it('has the same limit in a command on every member, which a scan does not have', () => {
    const state = new TrackedState({ rows: large });
    assert.throws(() => state.writable.rows.range(), tooLong);
    assert.equal(state.writable.rows.range({ limit: 279 }).length, 279);
    assert.equal([...state.writable.rows.scan()].length, 400);
    assert.equal(new TrackedState({ rows: large }, 6).writable.rows.range().length, 400);
  });

  it('ends early in a page, and the next page continues there', () => {
    const state = new TrackedState({ rows: large });
    state.tableLimits.heapLength = 1024 ** 3;
    for (const open of [() => state.readable.rows, () => state.writable.rows, () => state.writable.rows.byGroup]) {
      state.rollback();
      const view = open() as typeof large;
      for (const reverse of [false, true]) {
        const first = view.page({ limit: 1000, reverse });
        const second = view.page({ limit: 1000, reverse, after: first.next });
        assert.deepEqual([first.rows.length, second.next], [279, null]);
        assert.deepEqual(
          [...first.rows, ...second.rows].map(({ id }) => id),
          Array.from(view.scan({ reverse }), ({ id }) => id),
        );
      }
    }
    assert.throws(() => new TrackedState({ rows: large }, 9).writable.rows.page({ limit: 1000 }), tooLong);
  });

  it('does not limit deleteRange', () => {
    const long = rows.from(Array(45).keys(), (id) => ({ ...rowOf(id), text: 'x'.repeat(1_000_000) }));
    const { writable } = new TrackedState({ rows: long });
    assert.equal(writable.rows.byGroup.deleteRange({ limit: 40 }), 40);
    assert.deepEqual(
      writable.rows.range().map(({ id }) => id),
      [13, 20, 27, 34, 41],
    );
    assert.throws(() => new TrackedState({ rows: long }, 9).writable.rows.deleteRange({}), { code: 'INVALID_RANGE' });
  });

  it('is limited by the heap in a query', () => {
    const state = new TrackedState({ rows: large });
    state.tableLimits.heapLength = 1024 ** 3;
    assert.equal(state.readable.rows.range().length, 400);
    state.tableLimits.heapLength = 128 * 1024 ** 2;
    assert.throws(() => state.readable.rows.range(), tooLong);
  });
});

it('The index of watched ranges finds exactly those that contain a key', () => {
  const random = randomOf(SEED);
  const key = () => String(random(300)).padStart(3, '0');
  const tree = new SpanTree();
  const nodes: ReturnType<SpanTree['add']>[] = [];
  for (let step = 0; step < 2000; step++) {
    if (nodes.length > 0 && random(3) === 0) {
      tree.delete(nodes.splice(random(nodes.length), 1)[0]!);
    } else {
      const low = key();
      nodes.push(tree.add(low, random(2) ? key() : `${low}\0`));
    }
    const at = key();
    assert.deepEqual(
      tree
        .containing(at)
        .map(({ id }) => id)
        .sort((a, b) => a - b),
      nodes.filter(({ low, high }) => low <= at && at < high).map(({ id }) => id),
    );
  }
});
