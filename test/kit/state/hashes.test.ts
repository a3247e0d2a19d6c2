import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import { hashOf } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';

interface Item {
  name: string;
  count: number;
  since?: Date;
}

const item = (count: number): Item => ({
  name: `item ${count}`,
  count,
  ...(count % 4 === 0 && { since: new Date(count) }),
});

const initial = () => ({
  list: Array.from({ length: 12 }, (_, index) => item(index)),
  map: new Map(Array.from({ length: 12 }, (_, index) => [index - 3, item(index)])),
  total: 0,
});

type State = ReturnType<typeof initial>;

/** Ways to find an object and to change it. Each has its own part in the hash: whether an index was a number or text, for example. */
const HANDLERS: ReadonlyArray<(state: State) => unknown> = [
  ({ list }) => (list[3]!.count = 100),
  ({ list }) => {
    for (const each of list) {
      each.count++;
    }
  },
  ({ list }) => (list.find(({ count }) => count > 5)!.name = 'found'),
  ({ list }) => list.filter(({ count }) => count > 5).forEach((each) => void (each.count = 0)),
  ({ list }) => list.includes(list[2]!) && [...list].at(-list.indexOf(list[7]!))!.count++,
  ({ list }) => (list.slice(-3)[0]!.count = 9),
  ({ list }) => void list.sort((a, b) => b.count - a.count)[0]!.count--,
  (state) => void (state.list = [...state.list.slice(1), item(40)]),
  (state) => void (state.list = state.list.filter(({ count }) => count % 2 === 0)),
  ({ list }) => list.reduce((before, each) => Object.assign(each, { count: before.count + 1 })).count,
  ({ map }) => {
    for (const [key, each] of map) {
      each.count += key;
    }
  },
  ({ map }) => map.delete(0) && map.set(0, item(3)).get(-2)!.count++,
  (state) => void (state.total = [...state.map.values()].reduce((total, { count }) => total + count, 0)),
  ({ list }) => void list.entries().next().value![1].since?.setTime(5),
];

const variety = () => ({
  objects: { b: { count: 1 }, a: { count: 2 }, 7: { count: 3 } } as Record<string, { count: number } | undefined>,
  tags: new Set<unknown>([1, 'two', 3n]),
  points: new Map([
    [{ x: 1 }, ['one']],
    [{ x: 2 }, ['two', '2']],
    [{ x: 3 }, []],
  ]),
  rows: [[1, 2, 3], [4, 5], [6], [7, 8, 9, 10]] as unknown[][],
  pages: [Uint8Array.of(1, 2), Uint8Array.of(3, 4, 5)],
  times: [new Date(1), new Date(2)],
  last: undefined as unknown,
});

/** What a handler can do with each kind of object, several times in one call, and with what it has written itself. */
const ACTIONS: ReadonlyArray<(state: ReturnType<typeof variety>) => unknown> = [
  ({ objects }) => {
    delete objects['b'];
    objects['b'] = { count: 5 };
    objects['3'] = { count: 6 };
    delete objects['7'];
    delete objects['none'];
  },
  ({ objects }) => {
    for (const [key, each] of Object.entries(objects)) {
      each!.count += key.length;
    }
    objects['b']!.count--;
  },
  ({ tags }) => tags.delete(1) && tags.add(1).add('three').add('two').delete('two'),
  ({ tags }) => [tags.clear(), tags.add(2).add(null)],
  ({ points }) => {
    for (const [point, names] of points) {
      point.x += names.length;
      names.push(`${point.x}`);
    }
  },
  ({ points }) => {
    const [first, second] = points.keys();
    points.delete(first!);
    points.set(second!, ['replaced']).set({ x: 9 }, ['new']);
  },
  ({ rows }) => [rows[0]!.splice(1, 1, 'a', 'b'), rows[3]!.pop(), rows[3]!.shift(), rows[1]!.unshift(0, -0, NaN)],
  ({ rows }) => [rows.reverse(), rows[0]!.push(rows[1]), rows.sort((a, b) => a.length - b.length)],
  ({ rows }) => ([rows[0], rows[1]] = [rows[1]!, rows[0]!]),
  ({ rows }) => [(rows.length = 3), (rows[1]![0] = 'first'), rows.push([], [])],
  ({ rows }) => {
    const added: unknown[] = ['added'];
    rows.push(added);
    added.push('later');
    rows[0] = added;
    rows.pop();
  },
  ({ pages }) => [(pages[0]![1] = 7), pages[1]!.fill(8)],
  ({ times }) => [times[1]!.setTime(5), times.push(new Date(6))],
  (state) => (state.last = { pages: state.pages, of: [...state.points.values()], at: state.times[0] }),
  (state) => [(state.last = 'text'), (state.last = undefined), delete state.last],
  (state) => [(state.rows = state.rows.slice(1)), state.rows[0]!.push(1.5)],
  (state) => {
    state.objects = { ...state.objects, c: { count: 1 } };
    state.points = new Map([...state.points].slice(1));
  },
  () => undefined,
];

/** Returns a hash of the growth and the hash after each handler. */
function hashesIn<S>(format: 1 | 2, initial: () => S, handlers: ReadonlyArray<(state: S) => unknown>): number {
  const tracked = new TrackedState(initial(), format);
  const seen = handlers.map((handle) => {
    handle(tracked.writable);
    return [tracked.commit(), tracked.hash];
  });
  return hashOf(seen, 0) >>> 0;
}

/** Some of the actions leave an object in two places. */
function outcomeOf(tracked: TrackedState<unknown>): unknown {
  try {
    return [tracked.commit(), tracked.hash];
  } catch (error) {
    tracked.rollback();
    assert.match(String(error), /are the same object/);
    return String(error);
  }
}

describe('the hash of the changes of a handler', () => {
  it('is the same as in earlier releases, whose members compare it with ours', () => {
    assert.deepEqual([hashesIn(1, initial, HANDLERS), hashesIn(2, initial, HANDLERS)], [123_792_639, 1_112_893_762]);
    assert.deepEqual([hashesIn(1, variety, ACTIONS), hashesIn(2, variety, ACTIONS)], [525_271_827, 2_662_953_999]);
  });

  for (const format of [9, 10] as const) {
    it(`does not depend on what calls have read, or what was rolled back, in log format ${format}`, () => {
      const [plain, disturbed] = [new TrackedState(variety(), format), new TrackedState(variety(), format)];
      for (const [index, act] of ACTIONS.entries()) {
        ACTIONS[(index + 5) % ACTIONS.length]!(disturbed.writable);
        disturbed.rollback();
        inspect(disturbed.readable, { depth: 9 });
        disturbed.rollback();
        for (const { writable } of [plain, disturbed]) {
          act(writable);
        }
        assert.deepEqual(outcomeOf(disturbed), outcomeOf(plain), `${act}`);
      }
    });
  }
});
