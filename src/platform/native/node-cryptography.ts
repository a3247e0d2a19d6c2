import {
  createCipheriv,
  createDecipheriv,
  createHash,
  createHmac,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  type KeyObject,
  timingSafeEqual,
} from 'node:crypto';
import type { Cryptography, KeyPair, Memory } from '../mod.ts';

export const TAG_LENGTH = 16;
const NOTHING = new Uint8Array(0);
const X25519 = { kty: 'OKP', crv: 'X25519' };
const PKCS8_PREFIX = Buffer.from('302e020100300506032b656e04220420', 'hex');

/** The primitives of node:crypto. They accept any `Memory`, so a `SimulatedWorld` can use them too. */
export class NodeCryptography implements Cryptography {
  sha256(data: Uint8Array): Uint8Array {
    return createHash('sha256').update(data).digest();
  }

  hmac(key: Uint8Array, data: Uint8Array): Uint8Array {
    return createHmac('sha256', key).update(data).digest();
  }

  areEqual(a: Uint8Array, b: Uint8Array): boolean {
    return a.length === b.length && timingSafeEqual(a, b);
  }

  keyPair(secret: Uint8Array): KeyPair {
    const privateKey = privateKeyOf(secret);
    return {
      publicKey: Buffer.from(createPublicKey(privateKey).export({ format: 'jwk' }).x!, 'base64url'),
      agree(other) {
        try {
          const publicKey = createPublicKey({ format: 'jwk', key: { ...X25519, x: base64Url(other) } });
          return diffieHellman({ privateKey, publicKey });
        } catch {
          // OpenSSL refuses points of low order.
          return undefined;
        }
      },
    };
  }

  encrypt(key: Uint8Array, nonce: Uint8Array, associated: Uint8Array, plain: Uint8Array): Uint8Array {
    const cipher = createCipheriv('aes-256-gcm', key, nonce).setAAD(associated);
    return Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  }

  decrypt(key: Uint8Array, nonce: Uint8Array, associated: Uint8Array, sealed: Uint8Array): Uint8Array | undefined {
    try {
      const decipher = createDecipheriv('aes-256-gcm', key, nonce, { authTagLength: TAG_LENGTH });
      decipher.setAAD(associated).setAuthTag(sealed.subarray(-TAG_LENGTH));
      const plain = decipher.update(sealed.subarray(0, -TAG_LENGTH));
      decipher.final();
      return plain;
    } catch {
      return undefined;
    }
  }

  seal(key: Uint8Array, nonce: Uint8Array, from: Memory, offset: number, length: number, to: Memory, at: number): void {
    view(to, at, length + TAG_LENGTH).set(this.encrypt(key, nonce, NOTHING, view(from, offset, length)));
  }

  open(key: Uint8Array, nonce: Uint8Array, memory: Memory, offset: number, length: number): boolean {
    const bytes = view(memory, offset, length + TAG_LENGTH);
    const plain = this.decrypt(key, nonce, NOTHING, bytes);
    bytes.set(plain ?? NOTHING);
    return plain !== undefined;
  }
}

/** Importing a JWK is much faster than decoding DER, but a runtime may insist on its public part. */
function privateKeyOf(secret: Uint8Array): KeyObject {
  try {
    return createPrivateKey({ format: 'jwk', key: { ...X25519, d: base64Url(secret), x: '' } });
  } catch {
    return createPrivateKey({ format: 'der', type: 'pkcs8', key: Buffer.concat([PKCS8_PREFIX, secret]) });
  }
}

function base64Url(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64url');
}

function view(memory: Memory, offset: number, length: number): Uint8Array {
  return new Uint8Array(memory.arrayBuffer, memory.byteOffset + offset, length);
}
