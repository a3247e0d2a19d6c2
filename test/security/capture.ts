import type { Cryptography, Memory } from '../../src/platform/mod.ts';
import { nativePlatform } from '../../src/platform/native/internal.ts';
import { NodeCryptography, TAG_LENGTH } from '../../src/platform/native/node-cryptography.ts';
import type { TraceEvent } from '../../src/platform/simulated/mod.ts';

export const MARKER = 'confidential';

/** Datagrams are copied here for the cipher of real drivers, which is several times faster than that of node:crypto. */
const scratch = nativePlatform().allocate(128 * 1024);
const cipher = nativePlatform().cryptography!;
const view = (memory: Memory, offset: number, length: number) =>
  new Uint8Array(memory.arrayBuffer, memory.byteOffset + offset, length);

/** Watches all datagrams of a simulated world, and the key and nonce of every encryption in it. */
export class Capture extends NodeCryptography {
  plainCount = 0;
  sealedCount = 0;
  markerCount = 0;
  standInCount = 0;
  repeatedNonces = 0;
  readonly #used = new Set<string>();

  readonly worldOptions = {
    cryptography: this as Cryptography,
    onTrace: ({ kind, bytes }: TraceEvent) => {
      if (kind === 'send') {
        this[bytes![4] === 0xa5 ? 'sealedCount' : 'plainCount']++;
        this.markerCount += Number(Buffer.from(bytes!).includes(MARKER));
      }
    },
  };

  override encrypt(key: Uint8Array, nonce: Uint8Array, associated: Uint8Array, plain: Uint8Array): Uint8Array {
    this.#count(key, nonce);
    return super.encrypt(key, nonce, associated, plain);
  }

  override seal(
    key: Uint8Array,
    nonce: Uint8Array,
    from: Memory,
    offset: number,
    length: number,
    to: Memory,
    at: number,
  ): void {
    this.#count(key, nonce);
    const bytes = view(scratch, 0, length + TAG_LENGTH);
    bytes.set(view(from, offset, length));
    cipher.seal(key, nonce, scratch, 0, length, scratch, 0);
    view(to, at, bytes.length).set(bytes);
  }

  override open(key: Uint8Array, nonce: Uint8Array, memory: Memory, offset: number, length: number): boolean {
    const bytes = view(memory, offset, length + TAG_LENGTH);
    const copy = view(scratch, 0, bytes.length);
    copy.set(bytes);
    const isAuthentic = cipher.open(key, nonce, scratch, 0, length);
    bytes.set(copy);
    return isAuthentic;
  }

  #count(key: Uint8Array, nonce: Uint8Array): void {
    const use = Buffer.concat([key, nonce]).toString('latin1');
    this.repeatedNonces += Number(this.#used.has(use));
    this.#used.add(use);
    this.standInCount += nonce[4]!;
  }
}
