import type { Key } from './page.ts';

/*
 * Encodes the fields of a key so that the order of the bytes is that of the values, and no encoding is a prefix of another.
 * Snapshots and cursors contain these bytes, so they can never change.
 *
 *     01, 02, 03   null, false, true
 *     10           a negative number: its 64 bits, inverted
 *     11 to 17     a number below 2^52: 1 to 7 bytes of twice its integer part, plus 1 and then its 64 bits if it has a fraction
 *     18           a larger number: its 64 bits
 *     20, 21       a negative or other bigint: two bytes of length and its magnitude, both inverted if it is negative
 *     30           a date: its milliseconds as a number
 *     40, 41       a string or bytes: its units and 00. Units 0 and 1 follow 01, and those from 0x80 take two or three bytes.
 */

/** The maximum length of the encoded fields of a key, in bytes. */
export const MAX_KEY_LENGTH = 1024;
export const NULL: Key = '\x01';
/** No stored field begins like this. */
export const NO_VALUE: Key = '\0';
/** Appended to whole fields, it sorts after every key that begins with them. */
export const END: Key = '\xff';

const { fromCharCode } = String;
const float = new DataView(new ArrayBuffer(8));
/** For each number of bytes, an array of its tag and room for them. */
const DIGITS: number[][] = Array.from({ length: 8 }, (_, count) =>
  Array.from({ length: count + 1 }, () => 0x10 + count),
);
/** The encodings of the integers that take one byte. */
const SMALL: readonly Key[] = Array.from({ length: 0x80 }, (_, value) => fromCharCode(0x11, 2 * value));
const PLAIN = /^[ -~]*$/;

/** Returns undefined for a value that cannot be in a key. The result of an overlong one is cut, but still too long. */
export function encodeField(value: unknown): Key | undefined {
  if (typeof value === 'string') {
    return `\x40${PLAIN.test(value) ? value : escaped(value)}\0`;
  }
  if (typeof value === 'number') {
    return Number.isNaN(value) ? undefined : encodeNumber(value);
  }
  if (typeof value === 'bigint') {
    return encodeBigint(value);
  }
  if (value === null || typeof value === 'boolean') {
    return value === null ? NULL : value ? '\x03' : '\x02';
  }
  const type = Object.prototype.toString.call(value);
  if (type === '[object Uint8Array]') {
    return `\x41${escaped(fromCharCode(...(value as Uint8Array).subarray(0, MAX_KEY_LENGTH)))}\0`;
  }
  const time = type === '[object Date]' ? encodeField((value as Date).getTime()) : undefined;
  return time && `\x30${time}`;
}

/** Whether a value is NaN or an invalid date, which is what parsing bad input gives. */
export function isUnordered(value: unknown): boolean {
  return Number.isNaN(Object.prototype.toString.call(value) === '[object Date]' ? (value as Date).getTime() : value);
}

function encodeNumber(value: number): Key {
  if ((value & 0x7f_ffff) === value) {
    return encodeShort(value & 0x7f_ffff);
  }
  if (value < 0 || value >= 2 ** 52) {
    return value < 0 ? `\x10${bitsOf(value, 0xff)}` : `\x18${bitsOf(value, 0)}`;
  }
  const whole = Math.floor(value);
  const doubled = 2 * whole + (whole === value ? 0 : 1);
  const high = Math.floor(doubled / 2 ** 32);
  const low = doubled >>> 0;
  const count = high === 0 ? 4 - (Math.clz32(low | 1) >> 3) : 8 - (Math.clz32(high) >> 3);
  const codes = DIGITS[count]!;
  for (let i = 0; i < count; i++) {
    codes[count - i] = ((i < 4 ? low : high) >>> (8 * (i & 3))) & 0xff;
  }
  const digits = fromCharCode.apply(undefined, codes);
  return whole === value ? digits : digits + bitsOf(value, 0);
}

/** Most numbers in keys are integers below 2^23, which need no array of digits. */
function encodeShort(value: number): Key {
  if (value < SMALL.length) {
    return SMALL[value]!;
  }
  const last = (value << 1) & 0xff;
  return value < 0x8000
    ? fromCharCode(0x12, value >> 7, last)
    : fromCharCode(0x13, value >> 15, (value >> 7) & 0xff, last);
}

function bitsOf(value: number, mask: number): Key {
  float.setFloat64(0, value);
  let bits = '';
  for (let i = 0; i < 8; i++) {
    bits += fromCharCode(float.getUint8(i) ^ mask);
  }
  return bits;
}

function encodeBigint(value: bigint): Key {
  const mask = value < 0n ? 0xff : 0;
  let digits = '';
  for (let rest = mask ? -value : value; rest > 0n && digits.length < MAX_KEY_LENGTH; rest >>= 8n) {
    digits = fromCharCode(Number(rest & 0xffn) ^ mask) + digits;
  }
  return fromCharCode(mask ? 0x20 : 0x21, (digits.length >> 8) ^ mask, (digits.length & 0xff) ^ mask) + digits;
}

function escaped(text: string): Key {
  const codes: number[] = [];
  for (let i = 0; i < text.length && i < MAX_KEY_LENGTH; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 2) {
      codes.push(1, unit);
    } else if (unit < 0x80) {
      codes.push(unit);
    } else if (unit < 0x4000) {
      codes.push(0x80 | (unit >> 8), unit & 0xff);
    } else {
      codes.push(0xc0, unit >> 8, unit & 0xff);
    }
  }
  return fromCharCode(...codes);
}
