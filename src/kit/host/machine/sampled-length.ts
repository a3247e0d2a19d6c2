import { roughLength } from '../../encoding/mod.ts';
import { storeOf } from '../../table/mod.ts';

/** The number of values that an estimate looks at, roughly. */
const BUDGET = 2000;
/** The number of entries that stand for a Map, a Set or an array. */
const SAMPLE = 32;

/**
 * Estimates the encoded length of plain data from the first entries of each collection, so that the time does not depend on
 * the number of entries. Only the keys of a plain object have to be listed completely.
 */
export function sampledLength(value: unknown, budget = BUDGET): number {
  if (
    typeof value !== 'object' ||
    value === null ||
    value instanceof Uint8Array ||
    value instanceof Date ||
    storeOf(value)
  ) {
    return roughLength(value);
  }
  const own = roughLength([]);
  if (value instanceof Map) {
    const lengthOf = ([key, entry]: [unknown, unknown], left: number) => roughLength(key) + sampledLength(entry, left);
    return own + sumOf(value, value.size, Math.min(SAMPLE, budget), budget, lengthOf);
  }
  if (value instanceof Set || Array.isArray(value)) {
    const size = value instanceof Set ? value.size : value.length;
    return own + sumOf(value, size, Math.min(SAMPLE, budget), budget, sampledLength);
  }
  // Fields differ from each other, so up to a whole sample of them is looked at while any budget is left.
  const keys = Object.keys(value);
  const lengthOf = (key: string, left: number) =>
    roughLength(key) + sampledLength((value as Record<string, unknown>)[key], left);
  return own + sumOf(keys, keys.length, budget < 1 ? 1 : Math.max(SAMPLE, budget / SAMPLE), budget, lengthOf);
}

function sumOf<T>(
  entries: Iterable<T>,
  size: number,
  wanted: number,
  budget: number,
  lengthOf: (entry: T, budget: number) => number,
): number {
  const count = Math.min(size, Math.ceil(wanted));
  let sum = 0;
  let seen = 0;
  for (const entry of entries) {
    sum += lengthOf(entry, budget / count);
    if (++seen === count) {
      return Math.round((sum * size) / count);
    }
  }
  return 0;
}
