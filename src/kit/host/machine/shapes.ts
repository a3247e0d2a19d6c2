import { kindOf } from '../../encoding/mod.ts';

const TYPES = {
  object: 'an object',
  array: 'an array',
  map: 'a Map',
  set: 'a Set',
  date: 'a Date',
  bytes: 'bytes',
  table: 'a table',
};

export type Fields = Readonly<Record<string, unknown>>;

/** The type of an initial state, or that of each of its fields. Undefined stands for one that is unknown. */
export type Shape = string | ReadonlyMap<string, string | undefined> | undefined;

export function shapeOf(initial: unknown): Shape {
  return isObject(initial)
    ? new Map(Object.entries(initial).map(([field, value]) => [field, typeOf(value)]))
    : typeOf(initial);
}

/** Snapshots contain these words. */
export function typeOf(value: unknown): string {
  if (value === null || value === undefined) {
    return String(value);
  }
  return typeof value === 'object' ? TYPES[kindOf(value)] : `a ${typeof value}`;
}

export function isObject(value: unknown): value is Fields {
  return typeOf(value) === TYPES.object;
}
