import { AeronError, type Memory } from '../mod.ts';
import { loadFromProcess } from './libc.ts';
import { NativeMemory } from './native-memory.ts';
import { NodeCryptography, TAG_LENGTH } from './node-cryptography.ts';

const DEFINITIONS = [
  'uintptr_t EVP_CIPHER_CTX_new()',
  'uintptr_t EVP_aes_256_gcm()',
  'int EVP_CipherInit_ex(uintptr_t, uintptr_t, uintptr_t, uintptr_t, uintptr_t, int)',
  'int EVP_CipherUpdate(uintptr_t, uintptr_t, uintptr_t, uintptr_t, int)',
  'int EVP_CipherFinal_ex(uintptr_t, uintptr_t, uintptr_t)',
  'int EVP_CIPHER_CTX_ctrl(uintptr_t, int, int, uintptr_t)',
] as const;
type NameOf<Definition> = Definition extends `${string} ${infer Name}(${string}` ? Name : never;
type Evp = Record<NameOf<(typeof DEFINITIONS)[number]>, (...parameters: number[]) => number>;

const GET_TAG = 0x10;
const SET_TAG = 0x11;
const NONCE_OFFSET = 32;
const RESULT_OFFSET = 48;

/** One cipher context of OpenSSL, which serves all keys of a thread, so that sessions own no native memory. */
class CipherContext {
  readonly #evp: Evp;
  readonly #context: number;
  readonly #parameters = new NativeMemory(64);
  readonly #bytes = new Uint8Array(this.#parameters.arrayBuffer);
  readonly #isSealing: boolean;
  #key: Uint8Array | undefined;

  constructor(evp: Evp, isSealing: boolean) {
    this.#evp = evp;
    this.#isSealing = isSealing;
    this.#context = evp.EVP_CIPHER_CTX_new();
    evp.EVP_CipherInit_ex(this.#context, evp.EVP_aes_256_gcm(), 0, 0, 0, Number(isSealing));
  }

  /** The tag follows the `length` bytes at the address `to`. */
  run(key: Uint8Array, nonce: Uint8Array, from: number, length: number, to: number): boolean {
    const evp = this.#evp;
    const context = this.#context;
    const { address } = this.#parameters;
    const isNewKey = key !== this.#key;
    if (isNewKey) {
      this.#bytes.set(key);
    }
    this.#bytes.set(nonce, NONCE_OFFSET);
    const isDone =
      evp.EVP_CipherInit_ex(context, 0, 0, isNewKey ? address : 0, address + NONCE_OFFSET, -1) === 1 &&
      evp.EVP_CipherUpdate(context, to, address + RESULT_OFFSET, from, length) === 1 &&
      (this.#isSealing || evp.EVP_CIPHER_CTX_ctrl(context, SET_TAG, TAG_LENGTH, to + length) === 1) &&
      evp.EVP_CipherFinal_ex(context, to + length, address + RESULT_OFFSET) === 1 &&
      (!this.#isSealing || evp.EVP_CIPHER_CTX_ctrl(context, GET_TAG, TAG_LENGTH, to + length) === 1);
    this.#key = isDone ? key : undefined;
    return isDone;
  }
}

/**
 * Seals datagrams by calling Node's OpenSSL directly, because node:crypto creates a context and several buffers for each.
 * Only on Linux: elsewhere, the symbols of the process may be those of another library.
 */
export class NativeCryptography extends NodeCryptography {
  #contexts: { readonly sealing?: CipherContext; readonly opening?: CipherContext } | undefined;

  override seal(
    key: Uint8Array,
    nonce: Uint8Array,
    from: Memory,
    offset: number,
    length: number,
    to: Memory,
    at: number,
  ): void {
    const { sealing } = this.#contexts ?? this.#load();
    if (sealing === undefined) {
      super.seal(key, nonce, from, offset, length, to, at);
    } else if (
      !sealing.run(key, nonce, addressOf(from, offset, length), length, addressOf(to, at, length + TAG_LENGTH))
    ) {
      throw new AeronError('ILLEGAL_STATE', 'OpenSSL failed to encrypt a datagram with AES-256-GCM');
    }
  }

  override open(key: Uint8Array, nonce: Uint8Array, memory: Memory, offset: number, length: number): boolean {
    const { opening } = this.#contexts ?? this.#load();
    const address = addressOf(memory, offset, length + TAG_LENGTH);
    return opening?.run(key, nonce, address, length, address) ?? super.open(key, nonce, memory, offset, length);
  }

  #load() {
    const evp = process.platform === 'linux' ? (loadFromProcess(DEFINITIONS) as Evp | undefined) : undefined;
    this.#contexts = evp ? { sealing: new CipherContext(evp, true), opening: new CipherContext(evp, false) } : {};
    return this.#contexts;
  }
}

function addressOf(memory: Memory, offset: number, length: number): number {
  if (offset < 0 || length < 0 || offset + length > memory.length) {
    throw new RangeError(`${length} bytes at ${offset} are outside of a block of ${memory.length}`);
  }
  return memory.address + offset;
}
