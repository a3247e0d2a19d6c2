import type { Cryptography } from '../../src/platform/mod.ts';
import { NodeCryptography } from '../../src/platform/native/mod.ts';
import type { TraceEvent } from '../../src/platform/simulated/mod.ts';

export const MARKER = 'confidential';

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
    const use = Buffer.concat([key, nonce]).toString('latin1');
    this.repeatedNonces += Number(this.#used.has(use));
    this.#used.add(use);
    this.standInCount += nonce[4]!;
    return super.encrypt(key, nonce, associated, plain);
  }
}
