import { sha256 } from '@noble/hashes/sha2.js';

const digest = new Int32Array(8);
const output = new Uint8Array(32);
const words = new DataView(output.buffer);
const units = new Uint8Array(1024);

/** Returns the SHA-256 of a key in UTF-16BE, as eight words. The next call overwrites them. */
export function keyDigest(key: string): Int32Array {
  const bytes = 2 * key.length <= units.length ? units.subarray(0, 2 * key.length) : new Uint8Array(2 * key.length);
  for (let i = 0; i < key.length; i++) {
    bytes[2 * i] = key.charCodeAt(i) >> 8;
    bytes[2 * i + 1] = key.charCodeAt(i);
  }
  sha256.create().update(bytes).digestInto(output);
  for (let i = 0; i < digest.length; i++) {
    digest[i] = words.getInt32(4 * i);
  }
  return digest;
}
