import { isOwn } from './keys.ts';
import { kindOf, summaryOf } from './kinds.ts';
import type { Layout } from './layout.ts';

const FACTOR = 0x9e37_79b1;
/** Tags that distinguish values of different kinds. They are chosen so that numbers in real programs do not cancel them out. */
const TAG = {
  NULL: 0x1b87_3593,
  UNDEFINED: 0x2f0b_4c47,
  FALSE: 0x38b3_4ae5,
  TRUE: 0x4cf5_ad43,
  INTEGER: 0x52dc_e729,
  FLOAT: 0x6a09_e667,
  BIGINT: 0x7f4a_7c15,
  TEXT: 0x85eb_ca6b,
  BYTES: 0x9b05_688c,
  DATE: 0xa1e3_8b93,
  ARRAY: 0xb492_b66f,
  SET: 0xc2b2_ae35,
  MAP: 0xd6e8_feb8,
  OBJECT: 0xe654_6b64,
  TABLE: 0x0d2a_98b3,
  END: 0xf58e_1d27,
};

const float = new Float64Array(1);
const integer = new BigInt64Array(float.buffer);
const words = new Int32Array(float.buffer);

/**
 * Adds a value of plain data to a 32-bit hash, and returns the new hash, which is the same on all members for equal values. It
 * is faster than encoding, and detects accidental differences, but is not collision-resistant against attackers.
 */
export function hashOf(value: unknown, hash: number): number {
  if (typeof value === 'number') {
    return hashOfNumber(value, hash);
  }
  if (typeof value === 'string') {
    return hashOfText(value, hash ^ TAG.TEXT);
  }
  if (typeof value === 'bigint') {
    return hashOfBigint(value, hash ^ TAG.BIGINT);
  }
  if (typeof value === 'boolean') {
    return mix(hash, value ? TAG.TRUE : TAG.FALSE);
  }
  if (typeof value !== 'object') {
    return mix(hash, TAG.UNDEFINED);
  }
  return value === null ? mix(hash, TAG.NULL) : hashOfObject(value, hash);
}

function mix(hash: number, word: number): number {
  return Math.imul(((hash << 5) | (hash >>> 27)) ^ word, FACTOR);
}

function hashOfNumber(value: number, hash: number): number {
  if ((value | 0) === value && (value !== 0 || 1 / value > 0)) {
    return mix(hash ^ TAG.INTEGER, value);
  }
  if (Number.isNaN(value)) {
    // Engines may store the same value in different ways.
    return mix(hash, TAG.FLOAT);
  }
  float[0] = value;
  return hashOfWords(hash ^ TAG.FLOAT);
}

function hashOfBigint(value: bigint, hash: number): number {
  if (BigInt.asIntN(64, value) !== value) {
    return hashOfText(value.toString(16), hash);
  }
  integer[0] = value;
  return hashOfWords(hash);
}

function hashOfWords(hash: number): number {
  return mix(mix(hash, words[0]!), words[1]!);
}

function hashOfText(text: string, hash: number): number {
  const { length } = text;
  let result = mix(hash, length);
  for (let i = 1; i < length; i += 2) {
    result = mix(result, text.charCodeAt(i - 1) | (text.charCodeAt(i) << 16));
  }
  return length % 2 === 0 ? result : mix(result, text.charCodeAt(length - 1));
}

/** Adds the bytes from `start` (inclusive) to `end` (exclusive) to a hash. */
export function hashOfBytes(bytes: Uint8Array, start: number, end: number, hash: number): number {
  let result = mix(hash, end - start);
  let i = start + 3;
  for (; i < end; i += 4) {
    result = mix(result, bytes[i - 3]! | (bytes[i - 2]! << 8) | (bytes[i - 1]! << 16) | (bytes[i]! << 24));
  }
  for (i -= 3; i < end; i++) {
    result = mix(result, bytes[i]!);
  }
  return result;
}

function hashOfObject(value: object, hash: number): number {
  switch (kindOf(value)) {
    case 'bytes':
      return hashOfBytes(value as Uint8Array, 0, (value as Uint8Array).length, mix(hash, TAG.BYTES));
    case 'date':
      return hashOfNumber((value as Date).getTime(), mix(hash, TAG.DATE));
    case 'array':
      return hashOfElements(value as unknown[], mix(hash, TAG.ARRAY));
    case 'set':
      return hashOfElements(value as Set<unknown>, mix(hash, TAG.SET));
    case 'map':
      return hashOfEntries(value as Map<unknown, unknown>, mix(hash, TAG.MAP));
    case 'table':
      return mix(mix(mix(hash, TAG.TABLE), summaryOf(value)!.size), summaryOf(value)!.hash);
    case 'object':
      return hashOfProperties(value as Record<string, unknown>, mix(hash, TAG.OBJECT));
  }
}

/** Does not index arrays, for the reason that `elementAt` gives. */
function hashOfElements(elements: Iterable<unknown>, hash: number): number {
  let result = hash;
  for (const element of elements) {
    result = hashOf(element, result);
  }
  return mix(result, TAG.END);
}

function hashOfEntries(map: ReadonlyMap<unknown, unknown>, hash: number): number {
  let result = hash;
  for (const [key, element] of map) {
    result = hashOf(element, hashOf(key, result));
  }
  return mix(result, TAG.END);
}

/** Like `hashOf` for the object that a layout makes of these values. */
export function hashOfFields(layout: Layout, values: readonly unknown[], hash: number): number {
  layout.hashedWords ??= wordsOf(layout.names);
  const { hashedWords } = layout;
  let result = mix(hash, TAG.OBJECT);
  for (let i = 0, at = 0; at < hashedWords.length; i++) {
    for (const end = at + 1 + ((hashedWords[at]! + 1) >> 1); at < end; at++) {
      result = mix(result, hashedWords[at]!);
    }
    result = hashOf(values[i], result);
  }
  return mix(result, TAG.END);
}

/**
 * Writes `hashOfFields` of two versions of an object to `hashes`. Each step of a hash waits for the one before, so the processor
 * computes two of them in the time of one.
 */
export function hashVersions(
  layout: Layout,
  old: readonly unknown[],
  values: readonly unknown[],
  hashes: Int32Array,
): void {
  layout.hashedWords ??= wordsOf(layout.names);
  const { hashedWords } = layout;
  let first = mix(0, TAG.OBJECT);
  let second = first;
  for (let i = 0, at = 0; at < hashedWords.length; i++) {
    for (const end = at + 1 + ((hashedWords[at]! + 1) >> 1); at < end; at++) {
      first = mix(first, hashedWords[at]!);
      second = mix(second, hashedWords[at]!);
    }
    const value = values[i];
    if (typeof value !== 'string' || value !== old[i]) {
      first = hashOf(old[i], first);
      second = hashOf(value, second);
      continue;
    }
    const { length } = value;
    first = mix(first ^ TAG.TEXT, length);
    second = mix(second ^ TAG.TEXT, length);
    for (let j = 0; j < length; j += 2) {
      const pair = j + 1 < length ? value.charCodeAt(j) | (value.charCodeAt(j + 1) << 16) : value.charCodeAt(j);
      first = mix(first, pair);
      second = mix(second, pair);
    }
  }
  hashes[0] = mix(first, TAG.END);
  hashes[1] = mix(second, TAG.END);
}

/** What `hashOfText` mixes for each text: its length, and pairs of characters. */
function wordsOf(texts: readonly string[]): Int32Array {
  const words: number[] = [];
  for (const text of texts) {
    words.push(text.length);
    for (let i = 0; i < text.length; i += 2) {
      words.push(text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16));
    }
  }
  return Int32Array.from(words);
}

function hashOfProperties(object: Readonly<Record<string, unknown>>, hash: number): number {
  let result = hash;
  for (const key in object) {
    if (isOwn(object, key)) {
      result = hashOf(object[key], hashOfText(key, result));
    }
  }
  return mix(result, TAG.END);
}
