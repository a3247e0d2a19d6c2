import { AeronError } from '../../../platform/mod.ts';

const EMPTY: Readonly<Record<string, unknown>> = {};
const NONE: readonly string[] = [];

/**
 * Counts the inherited keys that a `for...in` loop finds on any object: none, unless the program has
 * extended `Object.prototype`.
 */
export function countInheritedKeys(): number {
  let count = 0;
  for (const _ in EMPTY) {
    count++;
  }
  return count;
}

/**
 * Reverts additions of a handler to `Object.prototype`, and returns their keys. `table[a][b] = value` causes them when a
 * client sends names such as 'constructor'.
 * @param before the result of `countInheritedKeys` before the handler ran
 */
export function removeInheritedKeys(before: number): readonly string[] {
  if (countInheritedKeys() <= before) {
    return NONE;
  }
  const keys: string[] = [];
  for (const key in EMPTY) {
    keys.push(key);
  }
  const added = keys.slice(before);
  for (const key of added) {
    delete (Object.prototype as Record<string, unknown>)[key];
  }
  return added;
}

/**
 * Does the same as `removeInheritedKeys`, and throws if there were any additions.
 * @throws AeronError NOT_DETERMINISTIC, because snapshots do not contain the prototype
 */
export function refuseInheritedKeys(before: number): void {
  const added = removeInheritedKeys(before);
  if (added.length > 0) {
    throw new AeronError(
      'NOT_DETERMINISTIC',
      `it has added ${added.join(', ')} to all objects of the process, by a key such as '__proto__' or 'constructor'; use a Map ` +
        'for keys that clients choose',
    );
  }
}
