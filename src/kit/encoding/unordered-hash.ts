import { hashOf } from './hash.ts';
import { kindOf } from './kinds.ts';

/** Like `hashOf`, but the order of an object's properties does not count, as in JSON. That of arrays, Maps and Sets does. */
export function unorderedHashOf(value: unknown, hash: number): number {
  const kind = typeof value === 'object' && value !== null ? kindOf(value) : undefined;
  if (kind === undefined || kind === 'bytes' || kind === 'date' || kind === 'table') {
    return hashOf(value, hash);
  }
  let result = hashOf(kind, hash);
  let count = 0;
  if (kind === 'object') {
    for (const key of Object.keys(value as object).sort()) {
      result = unorderedHashOf((value as Record<string, unknown>)[key], hashOf(key, result));
      count++;
    }
  } else {
    for (const element of value as Iterable<unknown>) {
      result = unorderedHashOf(element, result);
      count++;
    }
  }
  return hashOf(count, result);
}
