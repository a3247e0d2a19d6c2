const BLOCK_LENGTH = 32 * 1024;
const WORD_LENGTH = 8;

let block = new ArrayBuffer(0);
let used = 0;

/**
 * Copies bytes into a block that other copies share, because allocating memory outside the heap takes much longer than the copy.
 * The result keeps the whole block alive, so it must not be stored.
 */
export function shortLivedCopy(source: Uint8Array, start: number, end: number): Uint8Array {
  const length = end - start;
  if (length > BLOCK_LENGTH / 8) {
    return source.slice(start, end);
  }
  if (used + length + WORD_LENGTH > block.byteLength) {
    block = new ArrayBuffer(BLOCK_LENGTH);
    used = 0;
  }
  // V8 reads shared memory byte by byte, unless the source and the target are aligned alike.
  used += (start - used) & (WORD_LENGTH - 1);
  const copy = new Uint8Array(block, used, length);
  used += length;
  if (length > 32) {
    copy.set(source.subarray(start, end));
  } else {
    for (let i = 0; i < length; i++) {
      copy[i] = source[start + i]!;
    }
  }
  return copy;
}
