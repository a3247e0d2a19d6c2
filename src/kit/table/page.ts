import { AeronError } from '../../platform/mod.ts';

/*
 * A page holds sorted entries. Snapshots store these bytes, so the layout can never change. Numbers are little-endian.
 *
 *     0       2     4                                top                         length
 *     ┌───────┬─────┬────────────────────────┬───────┬───────────────────────────┐
 *     │ count │ top │ offsets, in key order  │ zeros │ entries, without gaps     │
 *     └───────┴─────┴────────────────────────┴───────┴───────────────────────────┘
 *
 *     entry:   length, key, length, value
 *     length:  one byte below 255, or 255 and two bytes. These are 0 for a value above 65,535 bytes, which ends with its page.
 *
 * A page has `PAGE_LENGTH` bytes, or exactly as many more as its only entry needs.
 */
export const PAGE_LENGTH = 8192;
/** The longest value whose length is stored. */
export const MAX_COUNTED_LENGTH = 0xffff;
export const MAX_VALUE_LENGTH: number = 1024 ** 2;
export const MAX_PAGE_LENGTH: number = PAGE_LENGTH + MAX_VALUE_LENGTH;

const HEADER = 4;
const SLOT = 2;
const LONG = 255;
/** A search moves away from a wrong guess in growing steps, until they have this number of slots. It then bisects. */
const FAR = 16;
/** From this length on, entries in shared memory move faster by way of `unshared`. */
const LONG_MOVE = 768;

/** A key in the encoding of `keys.ts`: one character for each byte. */
export type Key = string;

/** A part of a `PageArena`: shared memory with slots of one length. */
export interface Chunk {
  readonly buffer: SharedArrayBuffer;
  readonly slotLength: number;
  readonly pages: Array<Page | undefined>;
  readonly freeSlots: number[];
  /** Whether it takes no further pages, so that it can be given up. */
  isDraining: boolean;
}

export class Page {
  /** The bytes of all pages that trees of this thread have created or copied. */
  static createdLength: number = 0;
  bytes: Uint8Array;
  /** Undefined outside an arena. */
  readonly chunk: Chunk | undefined;
  /** The last sweep of its arena that found it in use. */
  sweepNumber: number = 0;
  /** The number of trees and snapshots that hold this page. It may be changed only while there is one. */
  holders: number = 1;

  constructor(bytes: Uint8Array, chunk?: Chunk) {
    this.bytes = bytes;
    this.chunk = chunk;
  }

  /** Returns an empty page that has room for an entry of this length. */
  static create(entryLength: number = 0): Page {
    const length = Math.max(PAGE_LENGTH, HEADER + entryLength);
    Page.createdLength += length;
    return new Page(new Uint8Array(length));
  }

  /**
   * Takes over stored bytes.
   * @throws AeronError MALFORMED_DATA
   */
  static load(bytes: Uint8Array): Page {
    const page = new Page(bytes);
    const { count, top } = page;
    let isValid =
      bytes.length === PAGE_LENGTH
        ? count > 0 && page.free >= 0
        : bytes.length > PAGE_LENGTH && count === 1 && page.free === 0;
    // Entries must tile the space exactly: `remove` relies on that.
    starts.fill(0);
    let end = top;
    for (let i = 0; isValid && i < count; i++) {
      starts[end] = 1;
      end = after(bytes, end);
      isValid = end < bytes.length;
      end = after(bytes, end);
    }
    isValid &&= end === bytes.length;
    for (let slot = 0, previous = 0; isValid && slot < count; slot++) {
      const offset = page.offsetOf(slot);
      isValid = starts[offset] === 1 && (slot === 0 || precedes(bytes, previous, bytes, offset));
      previous = offset;
    }
    if (!isValid) {
      throw new AeronError('MALFORMED_DATA', `a page of ${bytes.length} bytes does not hold ${count} sorted entries`);
    }
    return page;
  }

  copy(): Page {
    Page.createdLength += this.bytes.length;
    return new Page(this.bytes.slice());
  }

  /** Makes any further use throw, instead of reading another page. */
  invalidate(): void {
    this.bytes = undefined as never;
  }

  get count(): number {
    return uint16At(this.bytes, 0);
  }

  get top(): number {
    return this.count === 0 ? this.bytes.length : uint16At(this.bytes, 2);
  }

  /** The number of zeros before `top`. */
  get free(): number {
    return this.top - HEADER - SLOT * this.count;
  }

  /** The sum of `entryLength` for all entries. */
  get used(): number {
    return this.bytes.length - HEADER - this.free;
  }

  /**
   * Returns the slot of a key. If it is missing, the result is `~slot` for the place where it belongs.
   * @param codes begins with the `length` bytes of the key
   * @param guess a slot that is probably near the key, or -1. Each step of a bisection would miss the processor's cache.
   */
  find(codes: Uint8Array, length: number, guess: number): number {
    const { bytes } = this;
    let low = 0;
    let high = this.count;
    // All keys between the bounds begin with the bytes that the key shares with both of them.
    let sharedBelow = 0;
    let sharedAbove = 0;
    let step = guess < 0 ? FAR : 1;
    for (let middle = guess < 0 ? high >> 1 : Math.min(guess, high - 1); low < high;) {
      const offset = uint16At(bytes, HEADER + SLOT * middle);
      const start = contentOf(bytes, offset);
      const ownLength = after(bytes, offset) - start;
      const common = Math.min(ownLength, length);
      let i = Math.min(sharedBelow, sharedAbove);
      while (i < common && bytes[start + i] === codes[i]) {
        i++;
      }
      const order = i < common ? bytes[start + i]! - codes[i]! : ownLength - length;
      if (order === 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
        sharedBelow = i;
      } else {
        high = middle;
        sharedAbove = i;
      }
      if (step < FAR && high - low > step) {
        middle += order < 0 ? step : -step;
        step *= 4;
      } else {
        middle = (low + high) >> 1;
        step = FAR;
      }
    }
    return ~low;
  }

  /** Returns the key of a slot, without its first `skipped` bytes. */
  keyAt(slot: number, skipped: number = 0): Key {
    const { bytes } = this;
    const offset = this.offsetOf(slot);
    const start = contentOf(bytes, offset) + skipped;
    const length = Math.max(0, after(bytes, offset) - start);
    const codes = CODES[length] ?? new Array<number>(length);
    for (let i = 0; i < length; i++) {
      codes[i] = bytes[start + i]!;
    }
    return String.fromCharCode.apply(undefined, codes);
  }

  /** Whether the key of a slot is lower than one of another page. */
  precedes(slot: number, other: Page, otherSlot: number): boolean {
    return precedes(this.bytes, this.offsetOf(slot), other.bytes, other.offsetOf(otherSlot));
  }

  valueStart(slot: number): number {
    return contentOf(this.bytes, after(this.bytes, this.offsetOf(slot)));
  }

  valueEnd(slot: number): number {
    return after(this.bytes, after(this.bytes, this.offsetOf(slot)));
  }

  /** Returns the `entryLength` of a slot. */
  lengthAt(slot: number): number {
    return SLOT + this.valueEnd(slot) - this.offsetOf(slot);
  }

  /** The entry must fit. Writing the count comes last, after which nothing can fail. */
  insert(slot: number, key: Key, value: Uint8Array): void {
    const { bytes, count } = this;
    const top = this.top - entryLength(key, value) + SLOT;
    const start = putLength(bytes, top, key.length);
    for (let i = 0; i < key.length; i++) {
      bytes[start + i] = key.charCodeAt(i);
    }
    bytes.set(value, putLength(bytes, start + key.length, value.length));
    this.addSlot(slot, top, count);
  }

  /** Overwrites the entry, so that a snapshot has no trace of it. */
  remove(slot: number): void {
    const { bytes, top } = this;
    const count = this.count - 1;
    const offset = this.offsetOf(slot);
    const length = this.valueEnd(slot) - offset;
    const slotsEnd = HEADER + SLOT * count;
    if (this.chunk !== undefined && offset - top >= LONG_MOVE) {
      // V8 moves shared memory byte by byte, unless the source and the target are aligned alike.
      unshared.set(bytes.subarray(top, offset), top);
      bytes.set(unshared.copyWithin(top + length, top, offset).subarray(top + length, offset + length), top + length);
    } else {
      bytes.copyWithin(top + length, top, offset);
    }
    bytes.fill(0, top, top + length);
    for (let at = HEADER, gap = HEADER + SLOT * slot; at < slotsEnd; at += SLOT) {
      const from = at < gap ? at : at + SLOT;
      const other = bytes[from]! | (bytes[from + 1]! << 8);
      const moved = other + (length & ((other - offset) >> 31));
      bytes[at] = moved;
      bytes[at + 1] = moved >> 8;
    }
    bytes[slotsEnd] = 0;
    bytes[slotsEnd + 1] = 0;
    bytes[0] = count;
    bytes[1] = count >> 8;
    bytes[2] = top + length;
    bytes[3] = (top + length) >> 8;
  }

  /** Appends the entries of another page, from slot `from` up to `to`. They must fit. */
  append(other: Page, from: number = 0, to: number = other.count): this {
    const { bytes } = this;
    const source = other.bytes;
    for (let slot = from; slot < to; slot++) {
      const offset = other.offsetOf(slot);
      const length = other.valueEnd(slot) - offset;
      const top = this.top - length;
      for (let i = 0; i < length; i++) {
        bytes[top + i] = source[offset + i]!;
      }
      this.addSlot(this.count, top, this.count);
    }
    return this;
  }

  private offsetOf(slot: number): number {
    return uint16At(this.bytes, HEADER + SLOT * slot);
  }

  private addSlot(slot: number, top: number, count: number): void {
    const { bytes } = this;
    const at = HEADER + SLOT * slot;
    if (slot < count) {
      bytes.copyWithin(at + SLOT, at, HEADER + SLOT * count);
    }
    bytes[at] = top;
    bytes[at + 1] = top >> 8;
    bytes[0] = count + 1;
    bytes[1] = (count + 1) >> 8;
    bytes[2] = top;
    bytes[3] = top >> 8;
  }
}

/** Returns the number of bytes that an entry takes in a page. */
export function entryLength(key: Key, value: Uint8Array): number {
  return SLOT + (key.length < LONG ? 1 : 3) + key.length + (value.length < LONG ? 1 : 3) + value.length;
}

/** Marks the offsets at which `load` has found an entry. */
const starts = new Uint8Array(PAGE_LENGTH);
const unshared = new Uint8Array(PAGE_LENGTH);
/** An array for the characters of each common key length. */
const CODES: number[][] = Array.from({ length: 64 }, (_, length) => Array.from({ length }, () => 0));

function uint16At(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8);
}

/** Returns the start of the key or value whose length is at `at`. */
function contentOf(bytes: Uint8Array, at: number): number {
  return at + (bytes[at]! < LONG ? 1 : 3);
}

/** Returns the end of the key or value whose length is at `at`. */
function after(bytes: Uint8Array, at: number): number {
  const length = bytes[at]!;
  return length < LONG ? at + 1 + length : afterLong(bytes, at);
}

function afterLong(bytes: Uint8Array, at: number): number {
  const length = uint16At(bytes, at + 1);
  return length === 0 ? bytes.length : at + 3 + length;
}

function putLength(bytes: Uint8Array, at: number, length: number): number {
  if (length < LONG) {
    bytes[at] = length;
    return at + 1;
  }
  const stored = length > MAX_COUNTED_LENGTH ? 0 : length;
  bytes[at] = LONG;
  bytes[at + 1] = stored;
  bytes[at + 2] = stored >> 8;
  return at + 3;
}

/** No key is a prefix of another one. */
function precedes(bytes: Uint8Array, first: number, other: Uint8Array, second: number): boolean {
  const firstEnd = after(bytes, first);
  const secondEnd = after(other, second);
  for (let a = contentOf(bytes, first), b = contentOf(other, second); a < firstEnd && b < secondEnd; a++, b++) {
    if (bytes[a] !== other[b]) {
      return bytes[a]! < other[b]!;
    }
  }
  return false;
}
