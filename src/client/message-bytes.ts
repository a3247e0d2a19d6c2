const SLAB_LENGTH = 16 * 1024;
/** UTF-8 needs at most three bytes for a UTF-16 code unit. */
const MAX_BYTES_PER_UNIT = 3;

const utf8 = new TextEncoder();
let free = new Uint8Array(0);

/**
 * Returns the bytes of a message, a string as UTF-8. Short strings share an array buffer: to allocate one for each takes longer
 * than to send them.
 */
export function bytesOf(message: Uint8Array | string): Uint8Array {
  if (typeof message !== 'string') {
    return message;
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
