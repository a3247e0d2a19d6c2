import { AeronError } from '../../platform/mod.ts';
import type { AtomicBuffer } from './atomic-buffer.ts';

/** A 32-bit checksum. Upstream: `io.aeron.archive.checksum.Checksum`. */
export interface Checksum {
  /** 'CRC-32' or 'CRC-32C'. */
  readonly name: string;
  /**
   * Returns the checksum of `length` bytes from `offset`, as a signed int32. `previous` is the checksum of the bytes
   * before them.
   */
  compute(buffer: AtomicBuffer, offset: number, length: number, previous?: number): number;
}

/** The number of bytes that the loop processes in each step, with one table for each of them. */
const SLICES = 8;

/** From this length on, the runtime's function repays its call and the view that it needs. */
const MIN_NATIVE_LENGTH = 4096;

type NativeCrc = (bytes: Uint8Array, previous: number) => number;
interface Runtime {
  readonly process?: { getBuiltinModule?(name: string): Partial<Record<'crc32' | 'crc32c', NativeCrc>> };
}

/** Browsers have neither function, and Bun and Deno lack `crc32c`. */
const zlib = (globalThis as Runtime).process?.getBuiltinModule?.('node:zlib');

/** The polynomials, with reflected bits. */
const CRC_32_POLYNOMIAL = 0xedb8_8320;
const CRC_32C_POLYNOMIAL = 0x82f6_3b78;

const CRC_32 = createCrc('CRC-32', CRC_32_POLYNOMIAL, zlib?.crc32);
const CRC_32C = createCrc('CRC-32C', CRC_32C_POLYNOMIAL, zlib?.crc32c);

/** Returns the checksum that zlib and Ethernet use. */
export function crc32(): Checksum {
  return CRC_32;
}

/** Returns the checksum with Castagnoli's polynomial, for which processors have an instruction. */
export function crc32c(): Checksum {
  return CRC_32C;
}

/**
 * Returns a checksum by a name that upstream accepts: 'CRC-32', 'CRC-32C', or the name of a class.
 * @throws AeronError CONFIGURATION for any other name
 */
export function newChecksum(name: string): Checksum {
  switch (name.trim()) {
    case 'CRC-32':
    case 'io.aeron.archive.checksum.Crc32':
    case 'org.agrona.checksum.Crc32':
      return CRC_32;
    case 'CRC-32C':
    case 'io.aeron.archive.checksum.Crc32c':
    case 'org.agrona.checksum.Crc32c':
      return CRC_32C;
    default:
      throw new AeronError('CONFIGURATION', `unknown checksum '${name}'; use CRC-32 or CRC-32C`);
  }
}

function createCrc(name: string, polynomial: number, native: NativeCrc | undefined): Checksum {
  const table = createTables(polynomial);
  return {
    name,
    compute(buffer, offset, length, previous = 0) {
      buffer.boundsCheck(offset, length);
      if (length >= MIN_NATIVE_LENGTH && native !== undefined) {
        return native(buffer.u8.subarray(offset, offset + length), previous >>> 0) | 0;
      }
      return (offset & 3) === 0
        ? computeByWords(table, buffer, offset, length, ~previous)
        : ~continueByBytes(table, ~previous, buffer.u8, offset, offset + length);
    },
  };
}

/** Processes whole words. Frames and descriptors start at multiples of 4, so two loads are enough for a step. */
function computeByWords(
  table: Int32Array,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  initial: number,
): number {
  const words = buffer.i32;
  const wordsEnd = (offset >>> 2) + ((length >>> 3) << 1);
  let crc = initial;
  for (let i = offset >>> 2; i < wordsEnd; i += 2) {
    const low = words[i]! ^ crc;
    const high = words[i + 1]!;
    crc =
      table[0x700 | (low & 0xff)]! ^
      table[0x600 | ((low >>> 8) & 0xff)]! ^
      table[0x500 | ((low >>> 16) & 0xff)]! ^
      table[0x400 | (low >>> 24)]! ^
      table[0x300 | (high & 0xff)]! ^
      table[0x200 | ((high >>> 8) & 0xff)]! ^
      table[0x100 | ((high >>> 16) & 0xff)]! ^
      table[high >>> 24]!;
  }
  return ~continueByBytes(table, crc, buffer.u8, offset + (length & -SLICES), offset + length);
}

function continueByBytes(table: Int32Array, crc: number, bytes: Uint8Array, from: number, to: number): number {
  let result = crc;
  for (let i = from; i < to; i++) {
    result = table[(result ^ bytes[i]!) & 0xff]! ^ (result >>> 8);
  }
  return result;
}

/** Creates the tables. Table n, at 256 * n, contains the effect of a byte that is followed by n more bytes. */
function createTables(polynomial: number): Int32Array {
  const table = new Int32Array(256 * SLICES);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) {
      crc = (crc & 1) === 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
    }
    table[byte] = crc;
  }
  for (let i = 256; i < table.length; i++) {
    const crc = table[i - 256]!;
    table[i] = (crc >>> 8) ^ table[crc & 0xff]!;
  }
  return table;
}
