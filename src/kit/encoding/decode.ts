import { AeronError } from '../../platform/mod.ts';
import { asciiAt } from './ascii.ts';
import { Collisions } from './collisions.ts';
import {
  ARRAY,
  BYTES,
  FALSE,
  FLOAT64,
  MAP,
  MAX_BIGINT_BYTES,
  MAX_DEPTH,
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
import { arrayIndexIn, setProperty } from './keys.ts';
import { emptyLayout, MAX_LAYOUT_LENGTH } from './layout.ts';
import { type LogRules, NEWEST_LOG_RULES } from './log-format.ts';
import { decodeWtf8, encodeWtf8 } from './wtf8.ts';

/** The maximum length of the strings that are cached. */
const SHORT = 12;

/**
 * Arrays up to this length are preallocated. When an empty array grows, V8 allocates space for 17 elements, which
 * dominates time and memory if there are many small arrays.
 */
const MAX_PREPARED = 1 << 16;

const textDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/**
 * A cache of short strings, indexed by a hash of their bytes. Command names and keys occur again and again, and a
 * lookup is faster than creating a string.
 */
const KNOWN_TEXTS = 1 << 14;
const knownTexts: string[] = new Array(KNOWN_TEXTS).fill('');
/** The bytes of the cached strings, in three words for each, which is faster to compare than the characters of a string. */
const knownWords = new Int32Array(3 * KNOWN_TEXTS);
const FACTOR = 0x9e37_79b1;
/** Masks for the bytes of a word that belong to a text, for -8 to 12 remaining bytes. */
const MASKS = Int32Array.from({ length: 21 }, (_, index) =>
  index <= 8 ? 0 : index >= 12 ? -1 : (1 << (8 * (index - 8))) - 1,
);

// The state of the decoder. Module variables are faster than the fields of an object.
let bytes = new Uint8Array(0);
let position = 0;
let isFromClient = false;
/** Whether to validate only: all data is read by the same rules, but no values are created. */
let isCheck = false;
let arrayIndexOf = arrayIndexIn(NEWEST_LOG_RULES);

/**
 * Decodes the output of `encode`. Only canonical encodings are accepted: encoding the result gives the same bytes
 * again. Objects have the ordinary prototype, and `__proto__` is a normal key. With `fromClient`, time and memory are
 * linear in the number of bytes, even for malicious data.
 *
 * @param fromClient whether to refuse keys with too many hash collisions; a state may have accumulated some legitimately
 * @param rules those of the log that contains the data, which determine whether such keys are refused
 * @throws AeronError MALFORMED_DATA
 */
export function decode(data: Uint8Array, fromClient = false, rules: LogRules = NEWEST_LOG_RULES): unknown {
  bytes = data as Uint8Array<ArrayBuffer>;
  isFromClient = fromClient;
  arrayIndexOf = arrayIndexIn(rules);
  position = 0;
  try {
    const value = read(0);
    if (position !== data.length) {
      throw malformed('ends before');
    }
    return value;
  } catch (error) {
    // For lengths that exceed the limits of the language, and for text that is not UTF-8.
    throw AeronError.is(error) ? error : malformed('cannot be read at', error);
  } finally {
    bytes = EMPTY;
  }
}

/**
 * Decodes the values that `encodeFields` has written.
 * @param onObject called with each value that is an object
 * @param given the values that were encoded, whose strings then need no decoding
 * @throws AeronError MALFORMED_DATA
 */
export function decodeFields(
  data: Uint8Array,
  start: number,
  end: number,
  names: readonly string[],
  onObject: (value: unknown) => void,
  given?: readonly unknown[],
): unknown[] {
  bytes = data as Uint8Array<ArrayBuffer>;
  isFromClient = false;
  arrayIndexOf = arrayIndexIn(NEWEST_LOG_RULES);
  position = start;
  // Unlike `new Array`, a copy is never allocated in the old generation: see `Layout`.
  const values: unknown[] = names.slice();
  try {
    for (let i = 0; i < values.length; i++) {
      const head = data[position]!;
      if ((head & 0xe0) === UINT) {
        position++;
        values[i] = head < 24 ? head : readLength(head);
        continue;
      }
      if ((head & 0xe0) === TEXT) {
        position++;
        values[i] = readFieldText(head, given?.[i]);
        continue;
      }
      const value = read(1);
      values[i] = value;
      if (typeof value === 'object') {
        onObject(value);
      }
    }
  } catch (error) {
    throw AeronError.is(error) ? error : malformed('cannot be read at', error);
  }
  if (position !== end) {
    throw malformed('ends before');
  }
  return values;
}

/**
 * Checks whether `decode` would accept the data, in a fraction of the time and without allocating memory.
 * Duplicate keys are not detected.
 * @throws AeronError MALFORMED_DATA
 */
export function checkEncoded(data: Uint8Array): void {
  isCheck = true;
  try {
    decode(data);
  } finally {
    isCheck = false;
  }
}

const EMPTY = new Uint8Array(0);
const float = new DataView(new ArrayBuffer(8));
/** A 64-bit integer and its bytes in little-endian order. */
const word = new BigUint64Array(1);
const octets = new Uint8Array(word.buffer);

function malformed(problem: string, cause?: unknown): AeronError {
  const message = `The encoded value ${problem} byte ${position} of ${bytes.length}. Make sure that the sender uses the same release.`;
  return new AeronError('MALFORMED_DATA', message, { cause });
}

function read(depth: number): unknown {
  const head = position < bytes.length ? bytes[position++]! : 0xff;
  switch (head & 0xe0) {
    case UINT:
      return readLength(head);
    case NEGATIVE:
      return readNegative(head);
    case BYTES:
      return readBytes(head);
    case TEXT:
      return readText(head);
    case ARRAY:
      return readArray(head, depth + 1);
    case MAP:
      return readProperties(head, depth + 1);
    case TAG:
      return readTagged(readLength(head), depth);
    default:
      return readSimple(head);
  }
}

/** Reads the number or length of an item's head, which must be encoded in the shortest form. */
function readLength(head: number): number {
  const size = head & 0x1f;
  if (size < 24) {
    return size;
  }
  let value = -1;
  let least = 0;
  if (size === 24 && position < bytes.length) {
    value = bytes[position]!;
    least = 24;
    position += 1;
  } else if (size === 25 && position + 2 <= bytes.length) {
    value = uint16At(position);
    least = 0x100;
    position += 2;
  } else if (size === 26 && position + 4 <= bytes.length) {
    value = uint32At(position);
    least = 0x10000;
    position += 4;
  } else if (size === 27 && position + 8 <= bytes.length) {
    value = uint32At(position) * 0x100000000 + uint32At(position + 4);
    least = 0x100000000;
    position += 8;
  }
  if (value < least || value > Number.MAX_SAFE_INTEGER) {
    throw malformed('has a wrong number before');
  }
  return value;
}

function uint16At(index: number): number {
  return (bytes[index]! << 8) | bytes[index + 1]!;
}

function uint32At(index: number): number {
  return uint16At(index) * 0x10000 + uint16At(index + 2);
}

function readNegative(head: number): number {
  const value = -1 - readLength(head);
  if (value < Number.MIN_SAFE_INTEGER) {
    throw malformed('has a wrong number before');
  }
  return value;
}

/** Reads the number of items that follow. Each has at least one byte, so a wrong number cannot cause a large allocation. */
function readCount(head: number, bytesEach: number, depth: number): number {
  const count = readLength(head);
  if (count * bytesEach > bytes.length - position) {
    throw malformed('announces more than there is after');
  }
  if (depth > MAX_DEPTH) {
    throw malformed('is nested too deeply at');
  }
  return count;
}

function readArray(head: number, depth: number): unknown[] {
  const count = readCount(head, 1, depth);
  if (isCheck) {
    return checkItems(count, depth);
  }
  // With `new`, V8 may allocate all later arrays in the old generation: see `Layout`.
  const array = Array<unknown>(Math.min(count, MAX_PREPARED));
  for (let i = 0; i < count; i++) {
    array[i] = read(depth);
  }
  return typeof array[0] === 'number' && array.every((element) => typeof element === 'number') ? unboxed(array) : array;
}

/**
 * Copies numbers into an array that needs a third of the memory. V8 chooses the layout of an array by what others from the
 * same place in the code have contained.
 */
function unboxed(numbers: readonly number[]): number[] {
  const array = new Array<number>(numbers.length);
  for (let i = 0; i < numbers.length; i++) {
    array[i] = numbers[i]!;
  }
  return array;
}

/** Validates consecutive items without returning them. */
function checkItems(count: number, depth: number): never[] {
  for (let i = 0; i < count; i++) {
    read(depth);
  }
  return NOTHING;
}

const NOTHING: never[] = [];

function readProperties(head: number, depth: number): Record<string, unknown> {
  const count = readCount(head, 2, depth);
  if (isCheck || count > MAX_LAYOUT_LENGTH) {
    return addProperties({}, 0, count, depth);
  }
  const values = new Array<unknown>(count);
  let layout = emptyLayout(depth);
  for (let i = 0; i < count; i++) {
    const start = position;
    const extended = skips(layout.next?.lastBytes) ? layout.next : layout.extended(readKey());
    if (extended === undefined) {
      position = start;
      return addProperties(layout.make(values), i, count, depth);
    }
    extended.lastBytes ??= Uint8Array.prototype.slice.call(bytes, start, position);
    layout = extended;
    const next = bytes[position]!;
    if (next < 24) {
      values[i] = next;
      position++;
    } else {
      values[i] = read(depth);
    }
  }
  return layout.make(values);
}

/** Skips these bytes if they are next. */
function skips(expected: Uint8Array | undefined): boolean {
  const data = bytes;
  const start = position;
  if (expected === undefined || start + expected.length > data.length) {
    return false;
  }
  for (let i = 0; i < expected.length; i++) {
    if (data[start + i] !== expected[i]) {
      return false;
    }
  }
  position = start + expected.length;
  return true;
}

/** Reads the properties that follow the first `from`, none of which is an array index. */
function addProperties(object: Record<string, unknown>, from: number, count: number, depth: number): typeof object {
  let lastIndex = -1;
  let indexCount = 0;
  for (let i = from; i < count; i++) {
    const key = readKey();
    if (i > 0 && !isCheck && Object.hasOwn(object, key)) {
      throw malformed('repeats a key before');
    }
    const index = arrayIndexOf(key);
    if (index >= 0) {
      // Integer keys come first in objects, in ascending order.
      if (index <= lastIndex || i > indexCount++) {
        throw malformed('has keys in an impossible order before');
      }
      lastIndex = index;
    }
    const value = read(depth);
    if (!isCheck) {
      setProperty(object, key, value);
    }
  }
  return object;
}

function readKey(): string {
  const head = position < bytes.length ? bytes[position++]! : 0xff;
  const key =
    (head & 0xe0) === TEXT ? readText(head) : (head & 0xe0) === TAG ? readTagged(readLength(head), 0) : undefined;
  if (typeof key !== 'string') {
    throw malformed('has a key that is not text before');
  }
  return key;
}

function readTagged(tag: number, depth: number): unknown {
  if (tag === TAG_DATE) {
    return readDate();
  }
  const head = position < bytes.length ? bytes[position++]! : 0xff;
  const major = head & 0xe0;
  if (tag === TAG_MAP && major === MAP) {
    return readMap(head, depth + 1);
  }
  if (tag === TAG_SET && major === ARRAY) {
    return readSet(head, depth + 1);
  }
  if ((tag === TAG_BIGINT || tag === TAG_NEGATIVE_BIGINT) && major === BYTES) {
    return readBigint(head, tag === TAG_NEGATIVE_BIGINT);
  }
  if (tag === TAG_WTF8 && major === BYTES) {
    return readIllFormedText(head);
  }
  throw malformed(`has an unexpected tag ${tag} before`);
}

const NO_ENTRIES = new Map<unknown, unknown>();
const NO_ELEMENTS = new Set<unknown>();

function readMap(head: number, depth: number): Map<unknown, unknown> {
  const count = readCount(head, 2, depth);
  if (isCheck) {
    for (let i = 0; i < count; i++) {
      readElement(depth);
      read(depth);
    }
    return NO_ENTRIES;
  }
  const map = new Map<unknown, unknown>();
  const collisions = isFromClient ? Collisions.of(count) : undefined;
  for (let i = 0; i < count; i++) {
    const key = readElement(depth);
    collisions?.add(key);
    map.set(key, read(depth));
  }
  if (map.size !== count) {
    throw malformed('repeats a key before');
  }
  return map;
}

function readSet(head: number, depth: number): Set<unknown> {
  const count = readCount(head, 1, depth);
  if (isCheck) {
    for (let i = 0; i < count; i++) {
      readElement(depth);
    }
    return NO_ELEMENTS;
  }
  const set = new Set<unknown>();
  const collisions = isFromClient ? Collisions.of(count) : undefined;
  for (let i = 0; i < count; i++) {
    const element = readElement(depth);
    collisions?.add(element);
    set.add(element);
  }
  if (set.size !== count) {
    throw malformed('repeats an element before');
  }
  return set;
}

/** Reads a key of a Map or an element of a Set. Both store -0 as 0. */
function readElement(depth: number): unknown {
  const value = read(depth);
  if (Object.is(value, -0)) {
    throw malformed('has -0 as a key before');
  }
  return value;
}

function readDate(): Date {
  // Repeated tags are refused only after their value, because the messages of errors are stored in snapshots.
  const isRepeated = bytes[position] === (TAG | TAG_DATE);
  while (bytes[position] === (TAG | TAG_DATE)) {
    position++;
  }
  if (position === bytes.length) {
    throw malformed('cannot be read at');
  }
  const seconds = read(MAX_DEPTH);
  const date = new Date(typeof seconds === 'number' ? millisecondsOf(seconds) : Number.NaN);
  if (isRepeated || !Object.is(date.getTime() / 1000, seconds)) {
    throw malformed('has an impossible date before');
  }
  return date;
}

/** Converts the fraction separately, which makes the result exact for every valid date. */
function millisecondsOf(seconds: number): number {
  const whole = Math.trunc(seconds);
  return whole * 1000 + Math.round((seconds - whole) * 1000);
}

function readBigint(head: number, negative: boolean): bigint {
  const length = readCount(head, 1, 0);
  if (length > MAX_BIGINT_BYTES || (length > 0 && bytes[position] === 0)) {
    throw malformed(`has a bigint of ${length} bytes, or with a leading zero, at`);
  }
  const end = position + length;
  let magnitude: bigint;
  if (length <= 8) {
    word[0] = 0n;
    for (let i = length - 1; i >= 0; i--) {
      octets[i] = bytes[position++]!;
    }
    magnitude = word[0]!;
  } else {
    let digits = '0x';
    while (position < end) {
      digits += HEX[bytes[position++]!];
    }
    magnitude = BigInt(digits);
  }
  return negative ? -1n - magnitude : magnitude;
}

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

function readBytes(head: number): Uint8Array {
  const length = readCount(head, 1, 0);
  position += length;
  if (isCheck) {
    return EMPTY;
  }
  // `Buffer.prototype.slice` would share the memory.
  return Uint8Array.prototype.slice.call(bytes, position - length, position);
}

function readIllFormedText(head: number): string {
  const encoded = readBytes(head);
  if (isCheck) {
    return '';
  }
  const text = decodeWtf8(encoded);
  const again = encodeWtf8(text);
  if (text.isWellFormed() || again.length !== encoded.length || again.some((byte, index) => byte !== encoded[index])) {
    throw malformed('has wrong text before');
  }
  return text;
}

function readText(head: number): string {
  const length = readCount(head, 1, 0);
  const start = position;
  position += length;
  if (isCheck && !isDigit(bytes[start])) {
    // For validation, only the order of integer keys matters.
    return '';
  }
  const isCached = length <= SHORT && start + SHORT <= bytes.length;
  return (
    (isCached ? cachedAscii(start, length) : asciiAt(bytes, start, length)) ??
    textDecoder.decode(bytes.subarray(start, position))
  );
}

/** The texts of rows rarely repeat, so a lookup in the cache would cost more than it saves. */
function readFieldText(head: number, known: unknown): unknown {
  const length = readCount(head, 1, 0);
  const start = position;
  position += length;
  return known ?? asciiAt(bytes, start, length) ?? textDecoder.decode(bytes.subarray(start, position));
}

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte >= 0x30 && byte <= 0x39;
}

/** Like `asciiAt`, with the cache. It reads up to `SHORT` bytes. */
function cachedAscii(start: number, length: number): string | undefined {
  const data = bytes;
  const first = wordAt(data, start) & MASKS[length + 8]!;
  const second = length > 4 ? wordAt(data, start + 4) & MASKS[length + 4]! : 0;
  const third = length > 8 ? wordAt(data, start + 8) & MASKS[length]! : 0;
  const slot = Math.imul(first ^ Math.imul(second ^ Math.imul(third ^ length, FACTOR), FACTOR), FACTOR) >>> 18;
  const known = knownTexts[slot]!;
  const place = 3 * slot;
  if (
    knownWords[place] === first &&
    knownWords[place + 1] === second &&
    knownWords[place + 2] === third &&
    known.length === length
  ) {
    return known;
  }
  const text = asciiAt(data, start, length);
  if (text !== undefined) {
    knownWords[place] = first;
    knownWords[place + 1] = second;
    knownWords[place + 2] = third;
    knownTexts[slot] = text;
  }
  return text;
}

function wordAt(data: Uint8Array, index: number): number {
  return data[index]! | (data[index + 1]! << 8) | (data[index + 2]! << 16) | (data[index + 3]! << 24);
}

function readSimple(head: number): unknown {
  switch (head) {
    case FALSE:
      return false;
    case TRUE:
      return true;
    case NULL:
      return null;
    case UNDEFINED:
      return undefined;
    case FLOAT64:
      return readFloat();
    default:
      throw malformed('ends early, or has an unknown kind of data, before');
  }
}

function readFloat(): number {
  if (position + 8 > bytes.length) {
    throw malformed('ends early, at');
  }
  // A shared view, because creating a DataView for each message would be slow, and most messages contain no such number.
  float.setUint32(0, uint32At(position));
  float.setUint32(4, uint32At(position + 4));
  const value = float.getFloat64(0);
  const isCanonicalNaN = float.getUint32(0) === 0x7ff80000 && float.getUint32(4) === 0;
  position += 8;
  if (Number.isNaN(value) ? !isCanonicalNaN : Number.isSafeInteger(value) && !Object.is(value, -0)) {
    throw malformed('has a wrong number before');
  }
  return value;
}
