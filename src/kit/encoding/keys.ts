import type { LogRules } from './log-format.ts';

/** Sets an own property of a plain object, even if the key is `__proto__`. */
export function setProperty(object: object, key: string, value: unknown): void {
  if (key === '__proto__') {
    Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  } else {
    (object as Record<string, unknown>)[key] = value;
  }
}

const hasOwn = Object.prototype.hasOwnProperty;

/**
 * Like `Object.hasOwn`. V8 removes the call from a `for...in` loop over the same object, and such a loop creates no array,
 * as one over `Object.keys` does.
 */
export function isOwn(object: object, key: string): boolean {
  return hasOwn.call(object, key);
}

/** Returns the number of a key that the language treats as an array index, otherwise -1. */
function arrayIndexOf(key: string): number {
  const index = numberOf(key);
  return Number.isInteger(index) ? index : -1;
}

/** Returns the function for logs with these rules. */
export function arrayIndexIn(rules: LogRules): (key: string) => number {
  return rules.decimalKeys ? arrayIndexOf : numberOf;
}

function numberOf(key: string): number {
  const first = key.charCodeAt(0);
  if (!(first >= 0x30 && first <= 0x39) || key.length > 10) {
    return -1;
  }
  const index = Number(key);
  return index < 0xffffffff && String(index) === key ? index : -1;
}
