import { setProperty } from './keys.ts';
import { checkBigint, checkDepth, elementAt, kindOf, misplacedTable, notPlain, propertiesOf } from './kinds.ts';
import { keyStep, NotPlain, propertyStep, valueStep, within } from './not-plain.ts';

/**
 * Creates an empty object of the same kind, for `fillCopy`.
 *
 * @throws NotPlain
 */
export function emptyCopy(value: object): object {
  switch (kindOf(value)) {
    case 'object':
      return {};
    case 'array':
      return [];
    case 'map':
      return new Map();
    case 'set':
      return new Set();
    case 'date':
      return new Date(0);
    case 'bytes':
      return new Uint8Array((value as Uint8Array).length);
    case 'table':
      throw misplacedTable();
  }
}

/** Returns an object to use instead of a copy of the given one, or undefined. */
export type Take = (value: object, depth: number) => object | undefined;

/**
 * Copies the contents of an object into an empty one of the same kind. The result is the same as after encoding and decoding.
 *
 * @param depth the nesting depth of the object in the data
 * @param take called for each object within the source
 * @throws NotPlain
 */
export function fillCopy(target: object, source: object, depth: number, take?: Take): void {
  checkDepth(depth);
  switch (kindOf(source)) {
    case 'object':
      fillObject(target as Record<string, unknown>, propertiesOf(source), depth, take);
      return;
    case 'array':
      fillArray(target as unknown[], source as unknown[], depth, take);
      return;
    case 'map':
      fillMap(target as Map<unknown, unknown>, source as Map<unknown, unknown>, depth, take);
      return;
    case 'set':
      fillSet(target as Set<unknown>, source as Set<unknown>, depth);
      return;
    case 'date':
      (target as Date).setTime((source as Date).getTime());
      return;
    case 'bytes':
      (target as Uint8Array).set(source as Uint8Array);
      return;
  }
}

/** @throws NotPlain if a primitive value is a symbol or too large a bigint, or if the value is a function */
export function checkPrimitive(value: unknown): void {
  if (typeof value === 'bigint') {
    checkBigint(value);
  } else if (typeof value === 'function' || typeof value === 'symbol') {
    throw notPlain(value);
  }
}

/** @throws NotPlain if the buffer of a byte array was transferred or resized after the array had this length */
export function checkByteLength(bytes: Uint8Array, length: number): void {
  if (bytes.length !== length || (length === 0 && (bytes.buffer as ArrayBuffer).detached)) {
    throw new NotPlain('is a byte array whose buffer was transferred or resized; assign a new array to it afterwards');
  }
}

function copyOf(value: unknown, depth: number, take: Take | undefined): unknown {
  if (typeof value !== 'object' || value === null) {
    checkPrimitive(value);
    return value;
  }
  const taken = take?.(value, depth + 1);
  if (taken !== undefined) {
    return taken;
  }
  const copy = emptyCopy(value);
  fillCopy(copy, value, depth + 1, take);
  return copy;
}

function fillObject(
  target: Record<string, unknown>,
  source: Record<string, unknown>,
  depth: number,
  take: Take | undefined,
): void {
  for (const key of Object.keys(source)) {
    try {
      setProperty(target, key, copyOf(source[key], depth, take));
    } catch (error) {
      throw within(error, propertyStep(key));
    }
  }
}

function fillArray(target: unknown[], source: readonly unknown[], depth: number, take: Take | undefined): void {
  for (let i = 0; i < source.length; i++) {
    try {
      target.push(copyOf(elementAt(source, i), depth, take));
    } catch (error) {
      throw within(error, `[${i}]`);
    }
  }
}

function fillMap(
  target: Map<unknown, unknown>,
  source: ReadonlyMap<unknown, unknown>,
  depth: number,
  take: Take | undefined,
): void {
  for (const [key, value] of source) {
    const copiedKey = copyOfKey(key, target.size, depth);
    try {
      target.set(copiedKey, copyOf(value, depth, take));
    } catch (error) {
      throw within(error, valueStep(key));
    }
  }
}

function fillSet(target: Set<unknown>, source: ReadonlySet<unknown>, depth: number): void {
  for (const element of source) {
    target.add(copyOfKey(element, target.size, depth));
  }
}

function copyOfKey(key: unknown, index: number, depth: number): unknown {
  try {
    return copyOf(key, depth, undefined);
  } catch (error) {
    throw within(error, keyStep(index));
  }
}
