import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isDeepStrictEqual, types } from 'node:util';
import * as fc from 'fast-check';
import { produce, setAutoFreeze } from 'immer';
// @ts-expect-error It has no types here, and a test of every function of it needs none.
import _ from 'lodash';
import { decode, encode } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { plainValue } from '../encoding/plain-values.ts';
import { hasSharedObject } from './plain-state.ts';

/** `STATE_PROGRAMS=100000 node --test build/test/kit/state/handlers.property.test.js` tries more. */
const PROGRAMS = Number(process.env['STATE_PROGRAMS'] ?? 1000);

/**
 * One step of a handler. It goes from the state to an object by the way of `path`, and looks at nothing else: what was not read before
 * has to be written as well as what was.
 */
interface Step {
  readonly path: readonly number[];
  readonly action: number;
  readonly key: number;
  readonly value: number;
  readonly fresh: unknown;
  /** Another part of the state, to be put or compared. */
  readonly other: readonly number[];
}

const path = fc.array(fc.nat(20), { maxLength: 4 });
const step: fc.Arbitrary<Step> = fc.record({
  path,
  action: fc.nat(1000),
  key: fc.nat(1000),
  value: fc.nat(7),
  fresh: plainValue,
  other: path,
});

/** A handler: what it does, and before which of its steps it throws, if it does. */
const handler = fc.record({
  steps: fc.array(step, { maxLength: 8 }),
  throwsAt: fc.oneof({ arbitrary: fc.constant(undefined), weight: 3 }, { arbitrary: fc.nat(8), weight: 1 }),
});

const KEYS = ['a', 'b', '1.5', '0', '101.25', 'toString', '-1', '3'] as const;
const pick = <T>(values: readonly T[], index: number): T => values[index % values.length]!;
const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** The keys at which an object has others. */
function placesOf(object: object): unknown[] {
  if (object instanceof Map) {
    return [...object.keys()].filter((key) => !isObject(key));
  }
  return Array.isArray(object)
    ? [...object.keys()]
    : object instanceof Set || isBinary(object)
      ? []
      : Object.keys(object);
}

const isBinary = (object: object) => object instanceof Uint8Array || object instanceof Date;
const at = (object: object, key: unknown): unknown =>
  object instanceof Map
    ? object.get(key)
    : Object.hasOwn(object, key as string)
      ? (object as never)[key as string]
      : undefined;

function reach(state: object, way: readonly number[]): object {
  let object = state;
  for (const hop of way) {
    const places = placesOf(object);
    const next = places.length === 0 ? undefined : at(object, pick(places, hop));
    if (!isObject(next)) {
      return object;
    }
    object = next;
  }
  return object;
}

/** More objects than a call reads without keeping their views: one which reads all of them keeps their views for the next one. */
const many = fc
  .array(fc.record({ a: plainValue, b: fc.nat(3) }), { minLength: 9, maxLength: 12 })
  .chain((objects) => fc.constantFrom<unknown>(objects, new Map(objects.map((object, index) => [index, object]))));

type Action<T> = (target: T, key: unknown, value: unknown, other: object) => unknown;

const ANY: ReadonlyArray<Action<object>> = [
  (target, _key, _value, other) => _.isEqual(target, other),
  (target) => _.cloneDeep(target),
  (target) => [
    _.size(target),
    _.isEmpty(target),
    _.isMap(target),
    _.isSet(target),
    _.isPlainObject(target),
    _.isArray(target),
  ],
  (target) => [types.isMap(target), types.isSet(target), types.isDate(target), types.isUint8Array(target)],
  (target, key, value) => _.set(_.isPlainObject(target) ? target : {}, [`${key}_`, 'x'], value) === target,
  (target, _key, value) => [Array.isArray(target) && _.includes(target, value), Object.keys(target)],
];

const ARRAY: ReadonlyArray<Action<unknown[]>> = [
  (array, key, value) => void (array[(Math.abs(Number(key)) % (array.length + 1)) | 0] = value),
  (array) => Array.prototype.pop.call(array),
  (array) => Array.prototype.shift.call(array),
  (array, _key, value) => Array.prototype.unshift.call(array, value, 1),
  (array, key, value) => Array.prototype.splice.call(array, Number(key) | 0, 2, value),
  (array, key) => Array.prototype.splice.call(array, Number(key) | 0, 1),
  (array) => _.remove(array, (element: unknown) => typeof element === 'number'),
  (array, _key, value) => _.pull(array, value, undefined, null),
  (array) => _.pullAt(array, [0]),
  (array, _key, value) => array.fill(value),
  (array) => array.push(...array.splice(1, 2)),
  (array) => array.sort((a, b) => (typeof a < typeof b ? -1 : 1)).length,
  (array, _key, value) => _.uniq(array.concat([value])),
  (array) => array.filter(isObject).map((element) => Object.keys(element)),
  (array) => _.reverse(array),
  (array, _key, value) => (array.length = 0) + array.push(value),
  (array) => {
    delete array[array.length - 1];
    array.length = Math.max(0, array.length - 1);
  },
];

/** Changes an element if it has properties. */
function touch(element: unknown, value: unknown): void {
  if (_.isPlainObject(element)) {
    (element as Record<string, unknown>)['b'] = value;
  }
}

/** What reads an array, with callbacks that change it or its elements meanwhile, or throw. */
const READING: ReadonlyArray<Action<unknown[]>> = [
  (array, _key, value) => touch(array.find(isObject), value),
  (array, _key, value) => touch(array.findLast(isObject), value),
  (array, _key, value) => array.filter(isObject).forEach((each) => void touch(each, value)),
  (array, key, value) =>
    array.map((each, index, all) => {
      touch(all[Number(key)], value);
      return [shown(each), index, index === 1 && all.splice(2, 1).length, all === array];
    }),
  (array, _key, value) => {
    array.forEach((each, index) => void (index < 3 && array.push(value, isObject(each))));
    return array.some((each, index) => index > 1 && array.indexOf(each) !== index);
  },
  (array) => [
    array.reduce((before, each) => shown([before, each]), 0),
    array.length && array.reduce((before) => before),
  ],
  (array) => array.length && array.reduceRight((before, each, index) => shown([before, each, index])),
  (array, _key, value) => {
    try {
      return array.findIndex((each, index) => {
        touch(each, value);
        if (index === 2) {
          throw new Thrown();
        }
        return false;
      });
    } catch (error) {
      return error instanceof Thrown;
    }
  },
  (array, _key, value) => {
    const seen: unknown[] = [];
    for (const [index, each] of array.entries()) {
      seen.push(index, shown(each));
      if (index < 2) {
        array.unshift(value);
      } else if (index > 8) {
        break;
      }
    }
    return seen;
  },
  (array, key, value) => {
    const copy = array.slice(Number(key));
    touch(copy.at(-1), value);
    return [copy, array.slice(-3, -1), array.concat(copy, 1), array.includes(copy[0]), array.includes(value, 1)];
  },
  (array, _key, value) =>
    array.sort((a, b) => {
      touch(a, value);
      return typeof a < typeof b ? -1 : 1;
    }).length,
  (array) => [array.every(isObject), array.flatMap((each) => [each, 1]), array.findLastIndex(isObject)],
];

const OBJECT: ReadonlyArray<Action<Record<string, unknown>>> = [
  (object, key, value) => void (object[key as string] = value),
  (object, key) => delete object[key as string],
  (object, key, value) => delete object[key as string] && void (object[key as string] = value),
  (object, key, value) => Object.assign(object, { [String(key)]: value, a: undefined }) === object,
  (object, key) => _.merge(object, { [`_${key}`]: { [String(key)]: key } }) === object,
  (object, key) => _.unset(object, String(key)),
  (object, _key, value) => _.defaults(object, { a: value }) === object,
  (object) => _.omit(object, ['a']),
  (object) => Object.entries(object).length,
  (object, key) => [(key as string) in object, { ...object }],
  // What remains of a replaced part gets another place, perhaps two, or is changed as well.
  (object, key, value) => {
    for (const [name, part] of Object.entries(object)) {
      if (Array.isArray(part)) {
        object[name] = [...part.slice(1), part[0], value, ...part.filter(isObject).slice(-2)];
        touch(part[Number(key)], value);
      } else if (part instanceof Map) {
        object[name] = new Map([...part].reverse());
      } else if (_.isPlainObject(part)) {
        object[name] = { part, deeper: { ...(part as object), x: Object.values(part as object)[0] } };
      }
    }
  },
  (object, _key, _value, other) => isDeepStrictEqual(object, other),
];

const MAP: ReadonlyArray<Action<Map<unknown, unknown>>> = [
  (map, key, value) => map.set(key, value).size,
  (map, key, value) => map.set(value, key).size,
  (map, key) => map.delete(key),
  (map, key, value) => map.delete(key) && map.set(key, value).size,
  (map) => map.clear(),
  (map, _key, value) => map.forEach((_old, key) => void (isObject(key) || map.set(key, value))),
  (map) => new Map(map),
  (map) => [...map].length,
  (map, key) => map.get(key),
  (map) => [...map.values()].filter((value) => isObject(value) && isObject(at(value, 'a'))).length,
  // A loop that adds, changes and removes entries, and may end early.
  (map, key, value) => {
    const seen: unknown[] = [];
    for (const [each, old] of map) {
      seen.push(each, shown(old));
      map.delete(seen.length % 4 === 0 ? each : seen[0]);
      if (seen.length < 20) {
        map.set(seen.length % 3 === 0 ? key : seen.length, value);
      } else if (each === key) {
        break;
      }
    }
    return seen;
  },
];

const SET: ReadonlyArray<Action<Set<unknown>>> = [
  (set, key) => set.add(key).size,
  (set, _key, value) => set.add(value).size,
  (set, key) => set.delete(key),
  (set) => set.clear(),
  (set) => new Set(set),
  (set, key) => [...set].filter((element) => !isObject(element)).concat(set.has(key)),
];

/** What a step does to the object that it finds. */
function act(state: object, { path, action, key, value, fresh, other }: Step): unknown {
  const target = reach(state, path);
  const part = reach(state, other);
  const written = [decode(encode(fresh)), decode(encode(fresh)), undefined, null, 0, part, { part }, []][value];
  const name = pick(KEYS, key);
  const run = <T>(own: ReadonlyArray<Action<T>>) =>
    action % 5 === 0
      ? pick(ANY, key)(target, name, written, part)
      : pick(own, action)(target as T, name, written, part);
  if (Array.isArray(target)) {
    return run(key % 2 === 0 ? ARRAY : READING);
  }
  if (target instanceof Map) {
    return run(MAP);
  }
  if (target instanceof Set) {
    return run(SET);
  }
  if (target instanceof Date) {
    return target.setTime(key);
  }
  return target instanceof Uint8Array ? target.fill(key).length : run(OBJECT);
}

class Thrown extends Error {}

/** Runs a handler, and returns what it has seen: results as they are at once, and the kind of its error. */
function run(state: object, { steps, throwsAt }: { steps: readonly Step[]; throwsAt: number | undefined }) {
  const seen: unknown[] = [];
  try {
    steps.forEach((step, index) => {
      if (index === throwsAt) {
        throw new Thrown();
      }
      seen.push(shown(act(state, step)));
    });
    return { seen, error: undefined };
  } catch (error) {
    return { seen, error: (error as { code?: string }).code ?? (error as Error).constructor.name };
  }
}

function shown(value: unknown): unknown {
  try {
    return encode(value);
  } catch (error) {
    return (error as { code?: string }).code;
  }
}

const outcomeOf = (work: () => unknown): unknown => {
  try {
    return work();
  } catch (error) {
    return (error as { code?: string }).code;
  }
};

describe('a handler on a tracked state', () => {
  it('sees and leaves the same as on plain data, whatever it reads, writes and throws', async () => {
    await fc.assert(
      fc.property(
        fc.dictionary(
          fc.constantFrom('a', 'b', 'c', '1.5', '7'),
          fc.oneof({ arbitrary: plainValue, weight: 3 }, { arbitrary: many, weight: 1 }),
          { maxKeys: 5 },
        ),
        fc.array(handler, { maxLength: 4 }),
        (initial, handlers) => {
          let plain = decode(encode(initial)) as object;
          const tracked = new TrackedState<object>(initial);
          for (const each of handlers) {
            const before = encode(tracked.raw);
            const expected = run(plain, each);
            const result = run(tracked.writable, each);
            assert.deepEqual(result, expected);
            const after = expected.error === undefined ? outcomeOf(() => encode(plain)) : before;
            const committed = expected.error === undefined && outcomeOf(() => tracked.commit());
            if (typeof committed !== 'number') {
              tracked.rollback();
              assert.deepEqual(encode(tracked.raw), before, 'after a rollback');
            }
            if (committed === 'NOT_PLAIN_DATA' && hasSharedObject(plain)) {
              plain = decode(before) as object;
              continue;
            }
            // A state that is put into itself doubles each time.
            if (committed === 'NOT_PLAIN_DATA' || (after as Uint8Array).length > 5000) {
              return;
            }
            assert.deepEqual(encode(tracked.raw), after, 'after the call');
            plain = decode(after as Uint8Array) as object;
          }
        },
      ),
      { numRuns: PROGRAMS },
    );
  });

  it('can use immer with setAutoFreeze(false)', () => {
    setAutoFreeze(false);
    const tracked = new TrackedState({ orders: { a: { lines: [1] }, b: { lines: [2] } } });
    tracked.writable.orders = produce(tracked.writable.orders, (draft: { a: { lines: number[] } }) => {
      draft.a.lines.push(3);
    });
    tracked.commit();
    assert.deepEqual(tracked.raw, { orders: { a: { lines: [1, 3] }, b: { lines: [2] } } });
    setAutoFreeze(true);
    assert.throws(() => produce(tracked.writable.orders, (draft: { a: unknown }) => void (draft.a = 1)), {
      code: 'NOT_PLAIN_DATA',
      message: /^state\.orders\.b cannot be frozen.*setAutoFreeze\(false\)/,
    });
  });
});
