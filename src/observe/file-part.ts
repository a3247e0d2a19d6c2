import { AtomicBuffer } from '../agrona/internal.ts';
import type { OpenFile } from '../platform/mod.ts';

const FIRST_LENGTH = 4096;
const END_LENGTH = 128;

/** Reads a part of a file into a buffer, which is reused: each read overwrites the previous result. */
export class FilePart {
  #buffer = AtomicBuffer.allocate(0);

  /** Reads `length` bytes. Bytes beyond the end of the file are zero. */
  read(file: OpenFile, position: number, length: number): AtomicBuffer {
    if (this.#buffer.capacity < length) {
      this.#buffer = AtomicBuffer.allocate(length);
    }
    const { u8 } = this.#buffer;
    u8.fill(0, file.read(u8, 0, length, position), length);
    return this.#buffer.slice(0, length);
  }

  /**
   * Reads an area of at most `limit` bytes of which only the beginning is used. It reads as much as the last time, and
   * then doubles the length until the end of the data is unused.
   */
  readUsed(file: OpenFile, position: number, limit: number, isUnused = endsWithZeros): AtomicBuffer {
    let length = Math.min(limit, Math.max(FIRST_LENGTH, this.#buffer.capacity));
    for (;;) {
      const part = this.read(file, position, length);
      if (length === limit || isUnused(part)) {
        return part;
      }
      length = Math.min(limit, 2 * length);
    }
  }
}

/** Whether the data ends with 128 zeros. Error logs and loss reports do not contain that many before their end. */
function endsWithZeros({ u8 }: AtomicBuffer): boolean {
  return u8.subarray(-END_LENGTH).every((byte) => byte === 0);
}
