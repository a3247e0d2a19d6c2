import { isOwn } from './keys.ts';
import { summaryOf } from './kinds.ts';

const SCALAR_LENGTH = 9;
const TEXT_OVERHEAD = 3;

/** Estimates the encoded length of a value of plain data. It is fast, and gives the same result on all members. */
export function roughLength(value: unknown): number {
  if (typeof value === 'string') {
    return value.length + TEXT_OVERHEAD;
  }
  if (typeof value === 'object') {
    return value === null ? 1 : lengthOfObject(value);
  }
  const isLong = typeof value === 'bigint' && BigInt.asIntN(64, value) !== value;
  return isLong ? value.toString(16).length / 2 + SCALAR_LENGTH : SCALAR_LENGTH;
}

function lengthOfObject(value: object): number {
  let length = SCALAR_LENGTH;
  if (Object.getPrototypeOf(value) === Object.prototype) {
    for (const key in value) {
      if (isOwn(value, key)) {
        length += key.length + TEXT_OVERHEAD + roughLength((value as Record<string, unknown>)[key]);
      }
    }
    return length;
  }
  if (value instanceof Uint8Array) {
    return length + value.length;
  }
  const table = Array.isArray(value) ? undefined : summaryOf(value);
  if (table !== undefined) {
    return length + table.length;
  }
  if (Array.isArray(value) || value instanceof Set) {
    for (const element of value) {
      length += roughLength(element);
    }
  } else {
    for (const [key, element] of value instanceof Map ? value : Object.entries(value)) {
      length += roughLength(key) + roughLength(element);
    }
  }
  return length;
}
