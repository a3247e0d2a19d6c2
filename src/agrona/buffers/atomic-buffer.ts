import { AeronError, type Memory } from '../../platform/mod.ts';
import { acquireFence, releaseFence, storesAreOrdered } from './memory-order.ts';

/** One 64-bit word as three types, which allow loading or storing a long atomically without a BigInt. */
const scratchF64 = new Float64Array(1);
const scratchI32 = new Int32Array(scratchF64.buffer);
const scratchI64 = new BigInt64Array(scratchF64.buffer);

const utf8Decoder = new TextDecoder();
const utf8Encoder = new TextEncoder();

/**
 * A bounds-checked, little-endian view of shared or private memory, with the ordered accesses that Aeron's shared data
 * structures need.
 *
 * - `get*` and `put*` are plain accesses with any alignment. Unlike Java's, they may be torn even when they are aligned,
 * so do not use them for a value that another thread reads or writes at the same time.
 * - `*Volatile`, `*Release`, `getAndAdd*` and `compareAndSet*` need an index that is a multiple of 4, or of 8 for 64
 * bits. The buffer itself must start at a multiple of 8.
 * - 64-bit accesses use `number`, and throw when the value is not a safe integer. Those with `BigInt64` use `bigint`.
 *
 * The typed arrays are public for loops that check their bounds themselves. `release()` replaces them with empty ones,
 * so that later accesses throw instead of touching unmapped memory. So always take them from the buffer (`buffer.i32`),
 * and never keep them from one call to the next.
 */
export class AtomicBuffer {
  u8: Uint8Array;
  i32: Int32Array;
  i64: BigInt64Array;
  f64: Float64Array;
  view: DataView;
  /** The length in bytes; 0 after `release()`. */
  capacity: number;

  /** @throws AeronError OUT_OF_BOUNDS, UNALIGNED when `byteOffset` is not a multiple of 8 */
  constructor(memory: ArrayBuffer | SharedArrayBuffer, byteOffset = 0, length = memory.byteLength - byteOffset) {
    if (byteOffset < 0 || length < 0 || byteOffset + length > memory.byteLength) {
      throw new AeronError(
        'OUT_OF_BOUNDS',
        `a buffer of ${length} bytes from offset ${byteOffset} exceeds its memory of ${memory.byteLength} bytes`,
      );
    }
    if ((byteOffset & 7) !== 0) {
      throw new AeronError('UNALIGNED', `a buffer must start at a multiple of 8 bytes, not at ${byteOffset}`);
    }
    const bytes = memory as ArrayBuffer;
    this.u8 = new Uint8Array(bytes, byteOffset, length);
    this.i32 = new Int32Array(bytes, byteOffset, length >>> 2);
    this.i64 = new BigInt64Array(bytes, byteOffset, Math.floor(length / 8));
    this.f64 = new Float64Array(bytes, byteOffset, Math.floor(length / 8));
    this.view = new DataView(bytes, byteOffset, length);
    this.capacity = length;
  }

  static allocate(length: number): AtomicBuffer {
    return new AtomicBuffer(new ArrayBuffer(length));
  }

  static over(memory: Memory, byteOffset = 0, length: number = memory.length - byteOffset): AtomicBuffer {
    return new AtomicBuffer(memory.arrayBuffer, memory.byteOffset + byteOffset, length);
  }

  /** Returns a buffer with a copy of the bytes. */
  static copyOf(bytes: Uint8Array): AtomicBuffer {
    const buffer = AtomicBuffer.allocate(bytes.length);
    buffer.u8.set(bytes);
    return buffer;
  }

  static ofString(text: string): AtomicBuffer {
    return AtomicBuffer.copyOf(utf8Encoder.encode(text));
  }

  /** Returns a buffer over a part of this one. It stays usable when this one is released. */
  slice(offset: number, length: number): AtomicBuffer {
    this.boundsCheck(offset, length);
    return new AtomicBuffer(this.u8.buffer as ArrayBuffer, this.u8.byteOffset + offset, length);
  }

  /** Releases the memory. Every later access throws. */
  release(): void {
    const empty = new ArrayBuffer(0);
    this.u8 = new Uint8Array(empty);
    this.i32 = new Int32Array(empty);
    this.i64 = new BigInt64Array(empty);
    this.f64 = new Float64Array(empty);
    this.view = new DataView(empty);
    this.capacity = 0;
  }

  boundsCheck(offset: number, length: number): void {
    if (offset < 0 || length < 0 || offset + length > this.capacity) {
      throw outOfBounds(offset, length, this.capacity);
    }
  }

  getInt8(offset: number): number {
    return this.view.getInt8(offset);
  }

  getUint8(offset: number): number {
    return this.view.getUint8(offset);
  }

  putInt8(offset: number, value: number): void {
    this.view.setInt8(offset, value);
  }

  getInt16(offset: number): number {
    return this.view.getInt16(offset, true);
  }

  getUint16(offset: number): number {
    return this.view.getUint16(offset, true);
  }

  putInt16(offset: number, value: number): void {
    this.view.setInt16(offset, value, true);
  }

  getInt32(offset: number): number {
    return this.view.getInt32(offset, true);
  }

  putInt32(offset: number, value: number): void {
    this.view.setInt32(offset, value, true);
  }

  /** Reads a long. @throws AeronError UNSAFE_INTEGER when it is not a safe integer */
  getInt64(offset: number): number {
    return toSafeInteger(this.view.getInt32(offset, true), this.view.getInt32(offset + 4, true));
  }

  putInt64(offset: number, value: number): void {
    this.view.setInt32(offset + 4, Math.floor(value / 2 ** 32), true);
    this.view.setInt32(offset, value | 0, true);
  }

  getBigInt64(offset: number): bigint {
    return this.view.getBigInt64(offset, true);
  }

  putBigInt64(offset: number, value: bigint): void {
    this.view.setBigInt64(offset, value, true);
  }

  getFloat64(offset: number): number {
    return this.view.getFloat64(offset, true);
  }

  putFloat64(offset: number, value: number): void {
    this.view.setFloat64(offset, value, true);
  }

  getInt32Volatile(offset: number): number {
    const index = this.index32(offset);
    return storesAreOrdered ? this.i32[index]! : Atomics.load(this.i32, index);
  }

  putInt32Release(offset: number, value: number): void {
    const index = this.index32(offset);
    if (storesAreOrdered) {
      this.i32[index] = value;
    } else {
      Atomics.store(this.i32, index, value);
    }
  }

  getAndAddInt32(offset: number, delta: number): number {
    return Atomics.add(this.i32, this.index32(offset), delta);
  }

  /** Replaces the value with `update` if it is `expected`. Returns whether it did. */
  compareAndSetInt32(offset: number, expected: number, update: number): boolean {
    return Atomics.compareExchange(this.i32, this.index32(offset), expected, update) === expected;
  }

  /** Reads a long atomically. @throws AeronError UNSAFE_INTEGER */
  getInt64Volatile(offset: number): number {
    const index = this.index64(offset);
    const value = this.f64[index]!;
    acquireFence();
    scratchF64[0] = value;
    // A copy need not preserve the bits of a NaN, so such a value is read again as a BigInt.
    if (Number.isNaN(value)) {
      scratchI64[0] = Atomics.load(this.i64, index);
    }
    return toSafeInteger(scratchI32[0]!, scratchI32[1]!);
  }

  getBigInt64Volatile(offset: number): bigint {
    return Atomics.load(this.i64, this.index64(offset));
  }

  /** Writes a long atomically, after all earlier stores. */
  putInt64Release(offset: number, value: number): void {
    const index = this.index64(offset);
    if (value < 0) {
      Atomics.store(this.i64, index, BigInt(value));
      return;
    }
    scratchI32[1] = (value / 2 ** 32) | 0;
    scratchI32[0] = value | 0;
    releaseFence();
    this.f64[index] = scratchF64[0]!;
  }

  putBigInt64Release(offset: number, value: bigint): void {
    Atomics.store(this.i64, this.index64(offset), value);
  }

  /** Adds to a long atomically. Returns the previous value. @throws AeronError UNSAFE_INTEGER */
  getAndAddInt64(offset: number, delta: number): number {
    scratchI64[0] = Atomics.add(this.i64, this.index64(offset), BigInt(delta));
    return toSafeInteger(scratchI32[0]!, scratchI32[1]!);
  }

  /** Replaces the long with `update` if it is `expected`. Returns whether it did. */
  compareAndSetInt64(offset: number, expected: number, update: number): boolean {
    const wanted = BigInt(expected);
    return Atomics.compareExchange(this.i64, this.index64(offset), wanted, BigInt(update)) === wanted;
  }

  compareAndSetBigInt64(offset: number, expected: bigint, update: bigint): boolean {
    return Atomics.compareExchange(this.i64, this.index64(offset), expected, update) === expected;
  }

  /** Copies `length` bytes of `source` from `sourceOffset` to `offset` here. */
  putBytes(offset: number, source: AtomicBuffer | Uint8Array, sourceOffset: number, length: number): void {
    this.boundsCheck(offset, length);
    // Reads the typed array of the source, because the buffer may belong to another copy of this package.
    const available = source instanceof Uint8Array ? source.length : source.capacity;
    if (sourceOffset < 0 || sourceOffset + length > available) {
      throw outOfBounds(sourceOffset, length, available);
    }
    if (source instanceof Uint8Array) {
      this.copyBytesFrom(source, offset, sourceOffset, length);
    } else {
      this.putBytesUnchecked(offset, source, sourceOffset, length);
    }
  }

  /** Copies like `putBytes`, for hot loops that have already checked both ranges. */
  putBytesUnchecked(offset: number, source: AtomicBuffer, sourceOffset: number, length: number): void {
    if (length === source.capacity && length >= COPY_WHOLE_MIN) {
      this.u8.set(source.u8, offset);
    } else if (((offset | sourceOffset) & 7) === 0 && length <= COPY_WORDS_MAX && source !== this) {
      this.copyWords(offset, source, sourceOffset, length);
    } else {
      this.copyBytesFrom(source.u8, offset, sourceOffset, length);
    }
  }

  private copyBytesFrom(source: Uint8Array, offset: number, sourceOffset: number, length: number): void {
    // Within one buffer, the loop could overwrite bytes before it has read them.
    if (length <= COPY_BYTES_MAX && source !== this.u8) {
      const to = this.u8;
      for (let i = 0; i < length; i++) {
        to[offset + i] = source[sourceOffset + i]!;
      }
    } else {
      // A view of a short array would make V8 allocate an array buffer for it.
      this.u8.set(length === source.length ? source : source.subarray(sourceOffset, sourceOffset + length), offset);
    }
  }

  /** Copies bytes. Both offsets must be multiples of 8, and the caller must have checked both ranges. */
  private copyWords(offset: number, source: AtomicBuffer, sourceOffset: number, length: number): void {
    const from = source.i64;
    const to = this.i64;
    const fromEnd = (sourceOffset >>> 3) + (length >>> 3);
    let f = sourceOffset >>> 3;
    let t = offset >>> 3;
    for (; f + 4 <= fromEnd; f += 4, t += 4) {
      to[t] = from[f]!;
      to[t + 1] = from[f + 1]!;
      to[t + 2] = from[f + 2]!;
      to[t + 3] = from[f + 3]!;
    }
    for (; f < fromEnd; f++, t++) {
      to[t] = from[f]!;
    }
    for (let i = length & ~7; i < length; i++) {
      this.u8[offset + i] = source.u8[sourceOffset + i]!;
    }
  }

  /** Copies `length` bytes from `offset` here to `targetOffset` of `target`. */
  getBytes(offset: number, target: AtomicBuffer | Uint8Array, targetOffset: number, length: number): void {
    this.boundsCheck(offset, length);
    const to = target instanceof Uint8Array ? target : target.u8;
    if (targetOffset < 0 || targetOffset + length > to.length) {
      throw outOfBounds(targetOffset, length, to.length);
    }
    to.set(this.u8.subarray(offset, offset + length), targetOffset);
  }

  /** Returns a copy of the range. */
  copyBytes(offset: number, length: number): Uint8Array {
    this.boundsCheck(offset, length);
    return this.u8.slice(offset, offset + length);
  }

  setMemory(offset: number, length: number, value: number): void {
    this.boundsCheck(offset, length);
    this.u8.fill(value, offset, offset + length);
  }

  /** Reads a UTF-8 string of `length` bytes. */
  getStringWithoutLength(offset: number, length: number): string {
    this.boundsCheck(offset, length);
    return utf8Decoder.decode(this.u8.slice(offset, offset + length));
  }

  /** Writes a string without its length. Returns the number of bytes written. */
  putStringWithoutLength(offset: number, text: string): number {
    const bytes = utf8Encoder.encode(text);
    this.putBytes(offset, bytes, 0, bytes.length);
    return bytes.length;
  }

  /** Reads a string that follows an int32 with its length in bytes. */
  getString(offset: number): string {
    return this.getStringWithoutLength(offset + 4, this.getInt32(offset));
  }

  /** Writes the length of a string as an int32, and then the string. Returns the number of bytes written. */
  putString(offset: number, text: string): number {
    const length = this.putStringWithoutLength(offset + 4, text);
    this.putInt32(offset, length);
    return length + 4;
  }

  private index32(offset: number): number {
    if (offset < 0 || offset + 4 > this.capacity || (offset & 3) !== 0) {
      throw outOfBounds(offset, 4, this.capacity);
    }
    return offset >>> 2;
  }

  private index64(offset: number): number {
    if (offset < 0 || offset + 8 > this.capacity || (offset & 7) !== 0) {
      throw outOfBounds(offset, 8, this.capacity);
    }
    return offset >>> 3;
  }
}

/** The length from which `set` is faster than a loop, provided that it needs no subarray. */
const COPY_WHOLE_MIN = 128;
/** The length up to which a loop over words or bytes is faster than `set`, or avoids allocating a subarray. */
const COPY_WORDS_MAX = 1536;
const COPY_BYTES_MAX = 32;

/** Converts the two words of a long to a number. @throws AeronError UNSAFE_INTEGER when it is not a safe integer */
export function toSafeInteger(low: number, high: number): number {
  const value = high * 2 ** 32 + (low >>> 0);
  if (value > Number.MAX_SAFE_INTEGER || value < Number.MIN_SAFE_INTEGER) {
    const exact = (BigInt(high) << 32n) | BigInt(low >>> 0);
    throw new AeronError('UNSAFE_INTEGER', `${exact} is too large for a number; read it as a bigint`);
  }
  return value;
}

function outOfBounds(offset: number, length: number, capacity: number): AeronError {
  const why = capacity === 0 ? '; the buffer may have been released' : '';
  return new AeronError(
    'OUT_OF_BOUNDS',
    `${length} bytes from offset ${offset} exceed the buffer of ${capacity} bytes, or are not aligned${why}`,
  );
}
