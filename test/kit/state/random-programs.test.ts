import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { decode, encode, type LogFormat, NEWEST_FORMAT, roughLength } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { plainValue } from '../encoding/plain-values.ts';
import { hasSharedObject } from './plain-state.ts';

/** One step of a program. It looks only at what it is given, so it does the same with a state and with a copy of it. */
interface Step {
  /** Chooses the object that it uses, and one that it finds there. */
  readonly target: number;
  readonly other: number;
  readonly action: number;
  readonly key: number;
  readonly value: unknown;
}

const step: fc.Arbitrary<Step> = fc.record({
  target: fc.nat(1000),
  other: fc.nat(1000),
  action: fc.nat(1000),
  key: fc.nat(5),
  value: plainValue,
});

const KEYS = ['a', 'b', '1', '0', 'toString', 'constructor'] as const;

/** All objects that can be reached, in the order in which a program finds them. */
function objectsOf(value: unknown, found: object[] = []): object[] {
  if (typeof value !== 'object' || value === null || found.includes(value)) {
    return found;
  }
  found.push(value);
  if (value instanceof Map) {
    for (const [key, element] of value) {
      objectsOf(key, found);
      objectsOf(element, found);
    }
  } else if (value instanceof Set || Array.isArray(value)) {
    for (const element of value) {
      objectsOf(element, found);
    }
  } else if (!(value instanceof Date || value instanceof Uint8Array)) {
    for (const element of Object.values(value)) {
      objectsOf(element, found);
    }
  }
  return found;
}

const pick = <T>(values: readonly T[], index: number): T => values[index % values.length]!;

/** Values that the step may write: a new one, one that exists already, or an object that contains one. */
function writtenValue({ value, other }: Step, objects: readonly object[]): unknown {
  const fresh = decode(encode(value));
  return pick([fresh, fresh, pick(objects, other), { inner: pick(objects, other), fresh }], other);
}

/** Actions by the kind of the object. What they return is a result that the program can see. */
const MAP_ACTIONS: ReadonlyArray<(map: Map<unknown, unknown>, key: unknown, value: unknown) => unknown> = [
  (map, key, value) => map.set(key, value).size,
  (map, key, value) => map.set(value, key).has(value),
  (map, key) => map.delete(key),
  (map, key, value) => map.delete(key) && map.set(key, value).size,
  (map) => map.delete([...map.keys()][0]),
  (map, _, value) => map.set([...map.keys()][0], value).size,
  (map) => map.clear(),
  (map, key) => map.get(key),
  (map) => {
    const seen: unknown[] = [];
    for (const [key, value] of map) {
      seen.push([key, value]);
      map.delete(key);
      if (seen.length < 8) {
        map.set(seen.length % 2 === 0 ? key : seen.length, value);
      }
    }
    return seen;
  },
];

const SET_ACTIONS: ReadonlyArray<(set: Set<unknown>, key: unknown, value: unknown) => unknown> = [
  (set, key) => set.add(key).size,
  (set, _, value) => set.add(value).has(value),
  (set, key) => set.delete(key),
  (set) => set.delete([...set][0]),
  (set) => set.add([...set][0]).size,
  (set, key) => set.delete(key) && set.add(key).size,
  (set) => set.clear(),
  (set) => [...set.entries()],
];

const ARRAY_ACTIONS: ReadonlyArray<(array: unknown[], key: number, value: unknown) => unknown> = [
  (array, _, value) => array.push(value),
  (array, key, value) => array.unshift(key, value),
  (array) => array.pop(),
  (array) => array.shift(),
  (array, key, value) => array.splice(key - 3, 2, value, key),
  (array, key) => array.splice(key),
  (array, key, value) => {
    array[key % (array.length + 1)] = value;
  },
  (array) => {
    array.length >>= 1;
  },
  (array) => array.reverse().length,
  (array) => array.sort().length,
  (array) => array.sort((a, b) => (typeof a < typeof b ? -1 : 1)).length,
  (array, key) => array.copyWithin(0, key).length,
  (array, _, value) => array.fill(value, 1).length,
  (array, key) => {
    const other = array.length - 1 - (key % (array.length || 1));
    if (other >= 0) {
      [array[0], array[other]] = [array[other], array[0]];
    }
  },
  (array, _, value) => [
    array.indexOf(value),
    array.includes(value),
    array.at(-1),
    array.map((element) => typeof element),
  ],
];

const OBJECT_ACTIONS: ReadonlyArray<(object: Record<string, unknown>, key: string, value: unknown) => unknown> = [
  (object, key, value) => {
    object[key] = value;
  },
  (object, key) => delete object[key],
  (object, key) => Object.hasOwn(object, key) && object[key],
  (object, key, value) => delete object[key] && Object.assign(object, { [`${key}_`]: value, c: 1 }) === object,
  (object) => Object.entries(object),
  (object, key) => [key in object, { ...object }, JSON.stringify(Object.keys(object))],
];

function run(state: unknown, program: readonly Step[]): unknown[] {
  return program.map((step) => {
    const objects = objectsOf(state);
    return outcome(() => encode(act(pick(objects, step.target), step, writtenValue(step, objects))));
  });
}

function act(target: object, { action, key }: Step, value: unknown): unknown {
  if (Array.isArray(target)) {
    return pick(ARRAY_ACTIONS, action)(target, key, value);
  }
  if (target instanceof Map) {
    return pick(MAP_ACTIONS, action)(target, KEYS[key], value);
  }
  if (target instanceof Set) {
    return pick(SET_ACTIONS, action)(target, KEYS[key], value);
  }
  if (target instanceof Date) {
    return target.setTime(key);
  }
  return target instanceof Uint8Array
    ? target.fill(key).length
    : pick(OBJECT_ACTIONS, action)(target as Record<string, unknown>, KEYS[key]!, value);
}

/** What the work returns, or the kind of error that it throws. */
function outcome(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    return (error as { code?: string }).code ?? (error as Error).name;
  }
}

describe('random programs on a tracked state', () => {
  it('have the same results as on plain data, return by how much it has grown, and change nothing after a rollback', async () => {
    let refused = 0;
    let removed = 0;
    await fc.assert(
      fc.property(
        fc.record({ root: fc.constant(null), map: plainValue, list: fc.array(plainValue) }),
        fc.array(fc.array(step, { maxLength: 12 }), { maxLength: 4 }),
        fc.constantFrom<LogFormat>(9, NEWEST_FORMAT),
        (initial, transactions, format) => {
          let plain: unknown = decode(encode(initial));
          const tracked = new TrackedState<unknown>(initial, format);
          let length = roughLength(tracked.raw);
          for (const program of transactions) {
            const before = encode(tracked.raw);
            run(tracked.writable, program);
            tracked.rollback();
            assert.deepEqual(encode(tracked.raw), before, 'after a rollback');

            assert.deepEqual(run(tracked.writable, program), run(plain, program), 'results');
            const expected = outcome(() => encode(plain));
            const committed = outcome(() => tracked.commit());
            if (committed === 'NOT_PLAIN_DATA') {
              // What was written contains itself. The state refuses it even if it was removed afterwards.
              const isShared = tracked.rules.singlePlaces && hasSharedObject(plain);
              removed += typeof expected === 'string' || isShared ? 0 : 1;
              refused++;
              tracked.rollback();
              assert.deepEqual(encode(tracked.raw), before, 'after a refused commit');
              return;
            }
            length += committed as number;
            assert.equal(length, roughLength(tracked.raw), 'length');
            assert.deepEqual(encode(tracked.raw), expected, 'after a commit');
            assert.ok(!(tracked.rules.singlePlaces && hasSharedObject(plain)), 'an object is in two places');
            // A value that was at two places in the plain data is two objects from now on, as in the state.
            plain = decode(expected as Uint8Array);
          }
        },
      ),
      { numRuns: 300 },
    );
    assert.ok(refused > 0 && removed < 10, `${refused} were refused, ${removed} of them without need`);
  });
});
