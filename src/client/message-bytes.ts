import { AtomicBuffer } from '../agrona/internal.ts';
import type { SbeBuffer } from '../sbe/mod.ts';

/** What `offer` accepts. Anything but an `AtomicBuffer` costs one more copy. */
export type MessageBytes = AtomicBuffer | SbeBuffer | Uint8Array;

const SLAB_LENGTH = 16 * 1024;
/** UTF-8 needs at most three bytes for a UTF-16 code unit. */
const MAX_BYTES_PER_UNIT = 3;

const utf8 = new TextEncoder();
let free = new Uint8Array(0);
let scratch: AtomicBuffer = AtomicBuffer.allocate(4096);

/**
 * Returns the bytes of a message, a string as UTF-8. Short strings share an array buffer: to allocate one for each takes longer
 * than to send them.
 */
export function bytesOf(message: MessageBytes | string): Uint8Array {
  if (typeof message !== 'string') {
    return (message as SbeBuffer).u8 ?? message;
  }
  const maxLength = message.length * MAX_BYTES_PER_UNIT;
  if (maxLength > SLAB_LENGTH / 2) {
    return utf8.encode(message);
  }
  if (maxLength > free.length) {
    free = new Uint8Array(SLAB_LENGTH);
  }
  const bytes = free.subarray(0, utf8.encodeInto(message, free).written);
  free = free.subarray(bytes.length);
  return bytes;
}

/**
 * Not `instanceof`, because the buffer may belong to another copy of this package. Also true for what is no buffer at
 * all, which `checkRange` then refuses with advice.
 */
export const isAtomic = (message: MessageBytes): message is AtomicBuffer =>
  (message as AtomicBuffer).i64 !== undefined || !ArrayBuffer.isView((message as SbeBuffer).u8 ?? message);

export const lengthOf = (message: MessageBytes): number =>
  (message as AtomicBuffer).capacity ?? bytesOf(message).length;

/** Copies a range to the start of a buffer that is valid until the next call. @throws AeronError OUT_OF_BOUNDS */
export function staged(message: MessageBytes, offset: number, length: number): AtomicBuffer {
  const bytes = bytesOf(message);
  if (length > scratch.capacity) {
    scratch = AtomicBuffer.allocate(Math.min(length, bytes.length));
  }
  scratch.putBytes(0, bytes, offset, length);
  return scratch;
}
