import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { types } from 'node:util';
import type { LogFormat } from '../../../src/kit/encoding/mod.ts';
import { KeptNodes, keptNodeOf } from '../../../src/kit/state/kept-nodes.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { collectGarbage } from '../../collect-garbage.ts';

const rows = (length: number) => Array.from({ length }, (_, n) => ({ n }));

function command<S, Result>(tracked: TrackedState<S>, handler: (state: S) => Result): Result {
  const result = handler(tracked.writable);
  tracked.commit();
  return result;
}

function query<S, Result>(tracked: TrackedState<S>, handler: (state: S) => Result): Result {
  try {
    return tracked.query(handler);
  } finally {
    tracked.rollback();
  }
}

/** Returns a list that a call has passed over. It counts as the first object of each pass. */
function passedOver<T>(list: T[], format?: LogFormat): TrackedState<T[]> {
  const tracked = new TrackedState(list, format);
  command(tracked, (state) => [...state]);
  return tracked;
}

describe('a call that reads the objects of an earlier one', () => {
  it('gets new views of the first hundred, and of all in format 1', () => {
    const firstOld = ([1, 2] as const).map((format) => {
      const tracked = passedOver(rows(120), format);
      const before = command(tracked, (list) => [...list]);
      return command(tracked, (list) => list.findIndex((row, index) => row === before[index]));
    });
    assert.deepEqual(firstOld, [-1, 99]);
    const small = new TrackedState({ n: 1 });
    assert.notEqual(
      command(small, (state) => state),
      command(small, (state) => state),
    );
  });

  it('gets new views of collections, of changed objects and of those that have led to others', () => {
    const tracked = new TrackedState<object[]>([
      ...rows(100),
      { n: 1, none: null },
      { n: 1 },
      { inner: {} },
      [1],
      new Set(),
    ]);
    const before = command(tracked, (list) => {
      Object.assign(list[101]!, { n: 2 });
      return list.filter((each) => Object.values(each));
    });
    const isOld = command(tracked, (list) => list.map((each, index) => each === before[index]));
    assert.deepEqual(isOld.slice(100), [true, false, false, false, false]);
  });

  it('gets frozen copies of those with up to 64 fields in a query, and views of anything else', () => {
    const wide = (length: number) => ({ ...new Array(length).fill(null) });
    const tracked = passedOver<object>([...rows(100), wide(64), wide(65), []]);
    assert.deepEqual(
      query(tracked, (list) => list.map(types.isProxy).slice(98)),
      [true, false, false, true, true],
    );
  });

  it('is repeated only if it is a query whose TypeError may come from a frozen copy', () => {
    const runsOf = (length: number, error: Error) => {
      let runs = 0;
      const fail = (list: object[]) => {
        runs += [...list].length / length;
        throw error;
      };
      assert.throws(() => query(passedOver(rows(length)), fail), error);
      return runs;
    };
    assert.deepEqual([runsOf(99, new TypeError()), runsOf(100, new TypeError()), runsOf(100, new Error())], [1, 2, 1]);
  });

  it('has one view of an object from which that has deleted, and changes nothing by writing it back', () => {
    const tracked = passedOver<{ n?: number }>(rows(20));
    command(tracked, (list) => delete list[15]!.n);
    const list = tracked.writable;
    const row = list[15]!;
    list[15] = row;
    assert.deepEqual([list[15] === row, tracked.changes().size], [true, 0]);
  });

  it('cannot leave a hole where that has filled one', () => {
    const tracked = new TrackedState([1, 2]);
    command(tracked, (list) => [delete list[0], (list[0] = 3)]);
    assert.throws(() => command(tracked, (list) => delete list[1]), { code: 'NOT_PLAIN_DATA' });
  });

  it('does not find an entry by the object that was given as its key, like a member that has restarted', () => {
    const key = { id: 1 };
    const tracked = new TrackedState(new Set<object>());
    assert.deepEqual(
      [command(tracked, (set) => set.add(key).has(key)), command(tracked, (set) => set.has(key))],
      [true, false],
    );
  });

  it('sees nothing of a command that was not committed, which has had one view of the state', () => {
    const tracked = new TrackedState({ n: 1 });
    tracked.writable.n = 2;
    assert.equal(tracked.writable, tracked.writable);
    assert.equal(tracked.readable.n, 1);
  });
});

describe('the memory for the views of later calls', () => {
  const cachedOf = (objects: readonly object[]) => objects.filter((each) => keptNodeOf(each) !== undefined).length;

  it('is used only by calls that read more than eight objects', () => {
    const tracked = new TrackedState(rows(20));
    const cached = [7, 7, 8].map(
      (count) => command(tracked, (list) => list.slice(0, count)) && cachedOf([tracked.raw, ...tracked.raw]),
    );
    assert.deepEqual(cached, [0, 0, 9]);
  });

  it('is released whenever more than an eighth of its objects were removed', () => {
    const tracked = new TrackedState(rows(40));
    for (const round of [1, 2]) {
      command(tracked, (list) => list.slice(0, 15));
      const cached = [1, 2, 3].map(() => command(tracked, (list) => list.length--) && cachedOf(tracked.raw));
      assert.deepEqual(cached, [15, 15, 0], `round ${round}`);
    }
  });

  it('is released when it has 131,072 objects, of which each counts once', () => {
    const kept = new KeptNodes();
    const nodes = rows(131_072).map((source) => ({ source, transaction: kept }));
    const [first] = nodes.splice(0, 1, nodes[1]!);
    for (const node of nodes) {
      kept.add(node);
    }
    kept.limit();
    assert.deepEqual([kept.isEmpty, kept.isFull], [false, false]);
    kept.add(first!);
    kept.limit();
    assert.deepEqual([kept.isEmpty, keptNodeOf(first!.source)], [true, undefined]);
    kept.add(first!);
    kept.removed++;
    kept.limit();
    assert(kept.isEmpty);
  });

  it('does not keep an object alive that a small call has removed', async () => {
    const tracked = new TrackedState(rows(2));
    const removed = new WeakRef(tracked.raw[1]!);
    command(tracked, (list) => void list.pop());
    await setImmediate();
    collectGarbage();
    assert.deepEqual([removed.deref(), tracked.raw.length], [undefined, 1]);
  });
});
