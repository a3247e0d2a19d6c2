import {
  ARRAY,
  BYTES,
  FALSE,
  FLOAT64,
  MAP,
  MAX_LENGTH,
  MAX_STATE_LENGTH,
  NEGATIVE,
  NULL,
  TAG,
  TAG_BIGINT,
  TAG_DATE,
  TAG_MAP,
  TAG_NEGATIVE_BIGINT,
  TAG_SET,
  TAG_WTF8,
  TEXT,
  TRUE,
  UINT,
  UNDEFINED,
} from './format.ts';
import { isOwn } from './keys.ts';
import { checkBigint, checkDepth, elementAt, kindOf, misplacedTable, notPlain, propertiesOf } from './kinds.ts';
import { explained, keyStep, NotPlain, propertyStep, valueStep, within } from './not-plain.ts';
import { shortLivedCopy } from './short-lived.ts';
import { endOfFrozen, MIN_STORED_ROWS, type StoredRow, storedRowsOf } from './stored-rows.ts';
import { encodeWtf8 } from './wtf8.ts';

const INITIAL_LENGTH = 4096;
/** Buffers larger than this are released after use. */
const KEPT_LENGTH = 1 << 20;
/** Up to this length, copying character by character is faster than a TextEncoder. */
const SHORT = 48;
const MAX_HEAD_LENGTH = 9;
/** Leaves room for the result that contains a row. */
const FIELD_DEPTH = 16;

const textEncoder = new TextEncoder();
/** A 64-bit integer, and its lower and upper half. */
const word = new BigInt64Array(1);
const halves = new Int32Array(word.buffer);

// One buffer for all encodings. Module variables are faster than the fields of an object.
let bytes = new Uint8Array(INITIAL_LENGTH);
let view = new DataView(bytes.buffer);
let position = 0;
let maxLength = MAX_LENGTH;

/**
 * Encodes plain data. Equal values have equal encodings, on every member and every release of Node.js. The order of
 * keys, entries and elements is part of the value. An object that is referenced twice is written twice.
 *
 * @param name the name of the value in error messages
 * @param from the path in the value at which the data begins, such as '[1]'
 * @returns a new array
 * @throws AeronError NOT_PLAIN_DATA, which names the path to what cannot be encoded
 */
export function encode(value: unknown, name = 'value', from = ''): Uint8Array {
  return encoded(undefined, value, name, from, COPY);
}

/** Encodes the whole state of a service as `encode` does. It may be longer than other values. */
export function encodeState(value: unknown): Uint8Array {
  maxLength = MAX_STATE_LENGTH;
  try {
    return encoded(undefined, value, 'value', '', COPY_UNLESS_RELEASED);
  } finally {
    maxLength = MAX_LENGTH;
  }
}

/** Encodes `[first, value]` as `encode` does. Error messages contain the path in `value`. */
export function encodePair(first: number, value: unknown, name: string): Uint8Array {
  return encoded(first, value, name, '', COPY);
}

/** Encodes `[name, input]`. The input may be nested one level less deeply, because a batch of calls is decoded as a whole. */
export function encodeCall(name: string | readonly unknown[], input: unknown): Uint8Array {
  return encoded(name, input, 'input', '', COPY, 2);
}

/** Appends the encoding of `[first, value]` to other bytes, which is faster than creating an array for it. */
export function encodePairInto(target: BytesTarget, first: number, value: unknown, name: string): void {
  encoded(first, value, name, '', target);
}

/** Receives the bytes from `start` (inclusive) to `end` (exclusive), which it must copy. */
export interface BytesTarget<Result = void> {
  add(source: Uint8Array, start: number, end: number): Result;
}

const COPY: BytesTarget<Uint8Array> = { add: (source, start, end) => source.slice(start, end) };
const COPY_UNLESS_RELEASED: BytesTarget<Uint8Array> = {
  add: (source, start, end) => (start === 0 && end > KEPT_LENGTH ? source.subarray(0, end) : source.slice(start, end)),
};

function encoded<Result>(
  first: unknown,
  value: unknown,
  name: string,
  from: string,
  target: BytesTarget<Result>,
  depthOfPair = 1,
): Result {
  // A getter of the value may call `encode` in the meantime.
  const start = position;
  try {
    if (first === undefined) {
      write(value, 0);
    } else {
      writeHead(ARRAY, 2);
      write(first, depthOfPair);
      write(value, depthOfPair);
    }
    return target.add(bytes, start, position);
  } catch (error) {
    throw explained(error, name, from);
  } finally {
    position = start;
    if (start === 0 && bytes.length > KEPT_LENGTH) {
      releaseBuffer();
    }
  }
}

/**
 * Encodes one byte, followed by the values of some fields without their names. The result is a `shortLivedCopy`.
 * @throws as `encode`
 */
export function encodeFields(
  first: number,
  values: readonly unknown[],
  fields: readonly string[],
  name: string,
): Uint8Array {
  const start = position;
  let i = 0;
  try {
    writeByte(first);
    for (; i < fields.length; i++) {
      write(values[i], FIELD_DEPTH);
    }
    return shortLivedCopy(bytes, start, position);
  } catch (error) {
    throw explained(within(error, propertyStep(fields[i] ?? '')), name);
  } finally {
    position = start;
  }
}

/**
 * Like `encodeFields`, for the next version of encoded values. It copies the bytes of those that are unchanged.
 * @throws as `encode`
 */
export function encodeChangedFields(
  old: { readonly bytes: Uint8Array; readonly values: readonly unknown[] },
  values: readonly unknown[],
  fields: readonly string[],
  name: string,
): Uint8Array {
  const start = position;
  const source = old.bytes;
  let i = 0;
  try {
    writeEncoded(source);
    for (let at = start + 1; i < fields.length; i++) {
      const found = bytes[at]! < 24 ? at + 1 : endOfFrozen(bytes, at);
      const isKept = found >= 0 && Object.is(values[i], old.values[i]);
      at = isKept ? found : replaceField(at, found < 0 ? ~found : found, values[i]);
    }
    return shortLivedCopy(bytes, start, position);
  } catch (error) {
    throw explained(within(error, propertyStep(fields[i] ?? '')), name);
  } finally {
    position = start;
  }
}

/** Writes a value in place of a range of the buffer, and returns its end. */
function replaceField(start: number, end: number, value: unknown): number {
  const last = position;
  write(value, FIELD_DEPTH);
  const length = position - last;
  const shift = length - (end - start);
  // A longer value moves along with the bytes before it, which would overwrite it.
  const from = last + Math.max(0, shift);
  if (shift !== 0) {
    reserve(from - last);
    bytes.copyWithin(end + shift, end, shift > 0 ? position : last);
  }
  const target = bytes;
  for (let i = 0; i < length; i++) {
    target[start + i] = target[from + i]!;
  }
  position = last + shift;
  return start + length;
}

function releaseBuffer(): void {
  position = 0;
  bytes = new Uint8Array(INITIAL_LENGTH);
  view = new DataView(bytes.buffer);
}

/** Encodes an array whose elements are already encoded. */
export function encodeList(elements: readonly Uint8Array[]): Uint8Array {
  const start = position;
  writeHead(ARRAY, elements.length);
  for (const element of elements) {
    writeEncoded(element);
  }
  return listFrom(start);
}

/** Returns what precedes the encoded elements of an array. Must not be called while another value is being encoded. */
export function encodeListHead(count: number): Uint8Array {
  if (position > 0) {
    // A query was interrupted while its result was encoded, which skips `finally` blocks.
    releaseBuffer();
  }
  writeHead(ARRAY, count);
  return listFrom(0);
}

function writeEncoded(encoded: Uint8Array): void {
  reserve(encoded.length);
  bytes.set(encoded, position);
  position += encoded.length;
}

function listFrom(start: number): Uint8Array {
  const list = bytes.slice(start, position);
  position = start;
  return list;
}

function write(value: unknown, depth: number): void {
  // Faster than `switch (typeof value)`, for which V8 first looks up the name of the type.
  if (typeof value === 'string') {
    writeText(value);
  } else if (typeof value === 'number') {
    writeNumber(value);
  } else if (typeof value === 'bigint') {
    writeBigint(value);
  } else if (typeof value === 'boolean') {
    writeByte(value ? TRUE : FALSE);
  } else if (value === undefined) {
    writeByte(UNDEFINED);
  } else if (value === null) {
    writeByte(NULL);
  } else if (typeof value === 'object') {
    writeObject(value, depth + 1);
  } else {
    throw notPlain(value);
  }
}

function writeObject(value: object, depth: number): void {
  checkDepth(depth);
  switch (kindOf(value)) {
    case 'object':
      writeProperties(propertiesOf(value), depth);
      return;
    case 'array':
      writeArray(value as unknown[], depth);
      return;
    case 'map':
      writeMap(value as Map<unknown, unknown>, depth);
      return;
    case 'set':
      writeSet(value as Set<unknown>, depth);
      return;
    case 'date':
      writeHead(TAG, TAG_DATE);
      writeNumber((value as Date).getTime() / 1000);
      return;
    case 'bytes':
      writeBytes(value as Uint8Array);
      return;
    case 'table':
      throw misplacedTable();
  }
}

function writeProperties(object: Record<string, unknown>, depth: number): void {
  // The head is written last, since `for...in` reads properties faster than a loop over `Object.keys`.
  writeByte(MAP);
  const start = position;
  let count = 0;
  for (const key in object) {
    if (isOwn(object, key)) {
      count++;
      try {
        writeText(key);
        write(object[key], depth);
      } catch (error) {
        throw within(error, propertyStep(key));
      }
    }
  }
  if (count < 24) {
    bytes[start - 1] = MAP | count;
  } else {
    widenHead(start, count);
  }
}

/** Replaces the byte before `start` by the head of an object with 24 properties or more. */
function widenHead(start: number, count: number): void {
  const more = count < 0x100 ? 1 : count < 0x10000 ? 2 : 4;
  reserve(more);
  const end = position + more;
  bytes.copyWithin(start + more, start, position);
  position = start - 1;
  writeHead(MAP, count);
  position = end;
}

function writeArray(array: readonly unknown[], depth: number): void {
  const length = array.length;
  writeHead(ARRAY, length);
  const stored = length >= MIN_STORED_ROWS && depth < FIELD_DEPTH ? storedRowsOf(array) : undefined;
  let i = 0;
  try {
    for (; i < length; i++) {
      const element = elementAt(array, i);
      const known = stored?.[i];
      if (known !== undefined && (known.row ?? known) === element) {
        writeStored(known, depth + 1);
      } else {
        write(element, depth);
      }
    }
  } catch (error) {
    throw within(error, `[${i}]`);
  }
}

/** Gives the same bytes as `writeProperties`, because each value has only one encoding. */
function writeStored({ row, layout, bytes: source, start }: StoredRow, depth: number): void {
  const { names } = layout;
  layout.encodedNames ??= names.map((name) => encode(name));
  const { encodedNames } = layout;
  writeHead(MAP, names.length);
  for (let i = 0, at = start; i < names.length; i++) {
    const end = endOfFrozen(source, at);
    writeRange(encodedNames[i]!, 0, encodedNames[i]!.length);
    const next = end >= 0 ? end : ~end;
    if (end >= 0 || row === undefined) {
      writeRange(source, at, next);
    } else {
      try {
        write(row[names[i]!], depth);
      } catch (error) {
        throw within(error, propertyStep(names[i]!));
      }
    }
    at = next;
  }
}

function writeRange(source: Uint8Array, start: number, end: number): void {
  reserve(end - start);
  const target = bytes;
  const shift = position - start;
  if (end - start > SHORT) {
    target.set(source.subarray(start, end), position);
  } else {
    for (let i = start; i < end; i++) {
      target[i + shift] = source[i]!;
    }
  }
  position = end + shift;
}

function writeMap(map: ReadonlyMap<unknown, unknown>, depth: number): void {
  writeHead(TAG, TAG_MAP);
  writeHead(MAP, map.size);
  let index = 0;
  for (const [key, value] of map) {
    writeKey(key, index++, depth);
    try {
      write(value, depth);
    } catch (error) {
      throw within(error, valueStep(key));
    }
  }
}

function writeSet(set: ReadonlySet<unknown>, depth: number): void {
  writeHead(TAG, TAG_SET);
  writeHead(ARRAY, set.size);
  let index = 0;
  for (const element of set) {
    writeKey(element, index++, depth);
  }
}

function writeKey(key: unknown, index: number, depth: number): void {
  try {
    write(key, depth);
  } catch (error) {
    throw within(error, keyStep(index));
  }
}

function writeNumber(value: number): void {
  if (!Number.isSafeInteger(value) || Object.is(value, -0)) {
    reserve(MAX_HEAD_LENGTH);
    bytes[position] = FLOAT64;
    view.setFloat64(position + 1, value);
    if (Number.isNaN(value)) {
      // The bits of NaN differ between processors.
      view.setUint32(position + 1, 0x7ff80000);
      view.setUint32(position + 5, 0);
    }
    position += 9;
  } else if (value >= 0) {
    writeHead(UINT, value);
  } else {
    writeHead(NEGATIVE, -1 - value);
  }
}

function writeBigint(value: bigint): void {
  if (BigInt.asIntN(64, value) === value) {
    word[0] = value;
    writeWord();
    return;
  }
  checkBigint(value);
  const negative = value < 0n;
  const digits = (negative ? -1n - value : value).toString(16);
  const length = (digits.length + 1) >>> 1;
  writeHead(TAG, negative ? TAG_NEGATIVE_BIGINT : TAG_BIGINT);
  writeHead(BYTES, length);
  reserve(length);
  for (let end = digits.length, i = position + length - 1; i >= position; i--, end -= 2) {
    bytes[i] = Number.parseInt(digits.slice(Math.max(0, end - 2), end), 16);
  }
  position += length;
}

/** Writes the bigint in `word` without leading zeros. The bits of a negative one are inverted. */
function writeWord(): void {
  reserve(2 + 8);
  const sign = halves[1]! >> 31;
  const low = halves[0]! ^ sign;
  const high = halves[1]! ^ sign;
  const length = high === 0 ? 4 - (Math.clz32(low) >> 3) : 8 - (Math.clz32(high) >> 3);
  const target = bytes;
  let end = position;
  target[end++] = TAG | (sign === 0 ? TAG_BIGINT : TAG_NEGATIVE_BIGINT);
  target[end++] = BYTES | length;
  for (let i = length - 1; i >= 0; i--) {
    target[end++] = (i < 4 ? low : high) >> (8 * (i & 3));
  }
  position = end;
}

function writeText(text: string): void {
  const length = text.length;
  if (length > SHORT || !writeShortAscii(text, length)) {
    writeLongText(text);
  }
}

function writeShortAscii(text: string, length: number): boolean {
  reserve(MAX_HEAD_LENGTH + length);
  const target = bytes;
  let end = position;
  if (length < 24) {
    target[end++] = TEXT | length;
  } else {
    target[end++] = TEXT | 24;
    target[end++] = length;
  }
  let all = 0;
  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i);
    target[end + i] = code;
    all |= code;
  }
  if (all >= 0x80) {
    return false;
  }
  position = end + length;
  return true;
}

function writeLongText(text: string): void {
  if (!text.isWellFormed()) {
    writeHead(TAG, TAG_WTF8);
    writeBytes(encodeWtf8(text));
    return;
  }
  // The length of the head depends on that of the encoded text. Reserve space for the largest head, and
  // close the gap afterwards.
  reserve(MAX_HEAD_LENGTH + text.length * 3);
  const start = position + MAX_HEAD_LENGTH;
  const { written } = textEncoder.encodeInto(text, bytes.subarray(start));
  writeHead(TEXT, written);
  bytes.copyWithin(position, start, start + written);
  position += written;
}

function writeBytes(value: Uint8Array): void {
  writeHead(BYTES, value.length);
  writeEncoded(value);
}

function writeByte(byte: number): void {
  reserve(1);
  bytes[position++] = byte;
}

/** Writes the head of an item: its major type (`TEXT`, `ARRAY`, ...) with a number or length, in the fewest bytes. */
function writeHead(major: number, value: number): void {
  reserve(MAX_HEAD_LENGTH);
  if (value < 24) {
    bytes[position++] = major | value;
  } else if (value < 0x100) {
    bytes[position++] = major | 24;
    bytes[position++] = value;
  } else if (value < 0x10000) {
    bytes[position] = major | 25;
    view.setUint16(position + 1, value);
    position += 3;
  } else if (value < 0x100000000) {
    bytes[position] = major | 26;
    view.setUint32(position + 1, value);
    position += 5;
  } else {
    bytes[position] = major | 27;
    view.setUint32(position + 1, value / 0x100000000);
    view.setUint32(position + 5, value);
    position += 9;
  }
}

function reserve(length: number): void {
  if (position + length > bytes.length) {
    grow(position + length);
  }
}

function grow(length: number): void {
  if (length > maxLength) {
    throw new NotPlain(`makes the data larger than ${maxLength} bytes; keep less, or fewer copies of the same object`);
  }
  const larger = new Uint8Array(Math.min(maxLength, Math.max(length, bytes.length * 2)));
  larger.set(bytes.subarray(0, position));
  bytes = larger;
  view = new DataView(larger.buffer);
}
