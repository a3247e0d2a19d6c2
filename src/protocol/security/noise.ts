import type { Cryptography, KeyPair } from '../../platform/mod.ts';

/*
 * The handshake of the Noise Protocol Framework, revision 34, with the pattern NKpsk2:
 *
 *     <- s
 *     ...
 *     -> e, es
 *     <- e, ee, psk
 */
const PROTOCOL_NAME = 'Noise_NKpsk2_25519_AESGCM_SHA256';
export const KEY_LENGTH = 32;
/** Each key of this pattern encrypts only one payload. */
const FIRST_NONCE = new Uint8Array(12);

export interface TransportKeys {
  readonly sendKey: Uint8Array;
  readonly receiveKey: Uint8Array;
}

export interface Initiation {
  readonly message: Uint8Array;
  /** Returns undefined for a forged response, after which the real one can still be read. */
  finish(response: Uint8Array, psk: Uint8Array): (TransportKeys & { readonly payload: Uint8Array }) | undefined;
}

interface ReceivedInitiation {
  /** Not authenticated: the initiator proves that it has the pre-shared key with its first transport message. */
  readonly payload: Uint8Array;
  respond(ephemeral: KeyPair, psk: Uint8Array, payload: Uint8Array): TransportKeys & { readonly message: Uint8Array };
}

/** Writes the first message. `responder` must be a valid public key. */
export function initiate(
  cryptography: Cryptography,
  prologue: Uint8Array,
  responder: Uint8Array,
  ephemeral: KeyPair,
  payload: Uint8Array,
): Initiation {
  const first = SymmetricState.start(cryptography, prologue, responder);
  first.mixAgreement(ephemeral.publicKey, ephemeral.agree(responder)!);
  return {
    message: concat(ephemeral.publicKey, first.encrypt(payload)),
    finish(response, psk) {
      const remote = response.subarray(0, KEY_LENGTH);
      const shared = ephemeral.agree(remote);
      if (shared === undefined) {
        return undefined;
      }
      const state = first.copy();
      state.mixAgreement(remote, shared);
      state.mixPsk(psk);
      const answer = state.decrypt(response.subarray(KEY_LENGTH));
      const [sendKey, receiveKey] = state.split();
      return answer && { payload: answer, sendKey, receiveKey };
    },
  };
}

/** Reads the first message. Returns undefined if it was not written for this key. */
export function readInitiation(
  cryptography: Cryptography,
  prologue: Uint8Array,
  own: KeyPair,
  message: Uint8Array,
): ReceivedInitiation | undefined {
  const remote = message.subarray(0, KEY_LENGTH);
  const shared = own.agree(remote);
  if (shared === undefined) {
    return undefined;
  }
  const state = SymmetricState.start(cryptography, prologue, own.publicKey);
  state.mixAgreement(remote, shared);
  const payload = state.decrypt(message.subarray(KEY_LENGTH));
  return (
    payload && {
      payload,
      respond(ephemeral, psk, answer) {
        state.mixAgreement(ephemeral.publicKey, ephemeral.agree(remote)!);
        state.mixPsk(psk);
        const response = concat(ephemeral.publicKey, state.encrypt(answer));
        const [receiveKey, sendKey] = state.split();
        return { message: response, sendKey, receiveKey };
      },
    }
  );
}

class SymmetricState {
  readonly #cryptography: Cryptography;
  #chainingKey: Uint8Array;
  #hash: Uint8Array;
  #key: Uint8Array = new Uint8Array(0);

  private constructor(cryptography: Cryptography, chainingKey: Uint8Array, hash: Uint8Array) {
    this.#cryptography = cryptography;
    this.#chainingKey = chainingKey;
    this.#hash = hash;
  }

  static start(cryptography: Cryptography, prologue: Uint8Array, responder: Uint8Array): SymmetricState {
    // The name has exactly the length of a hash.
    const name = new TextEncoder().encode(PROTOCOL_NAME);
    const state = new SymmetricState(cryptography, name, name);
    state.#mixHash(prologue);
    state.#mixHash(responder);
    return state;
  }

  copy(): SymmetricState {
    return new SymmetricState(this.#cryptography, this.#chainingKey, this.#hash);
  }

  /** Processes the token 'e', and the 'es' or 'ee' after it. */
  mixAgreement(ephemeral: Uint8Array, shared: Uint8Array): void {
    this.#mixHash(ephemeral);
    this.#chainingKey = this.#derive(ephemeral)();
    const next = this.#derive(shared);
    this.#chainingKey = next();
    this.#key = next();
  }

  mixPsk(psk: Uint8Array): void {
    const next = this.#derive(psk);
    this.#chainingKey = next();
    this.#mixHash(next());
    this.#key = next();
  }

  encrypt(plain: Uint8Array): Uint8Array {
    const sealed = this.#cryptography.encrypt(this.#key, FIRST_NONCE, this.#hash, plain);
    this.#mixHash(sealed);
    return sealed;
  }

  decrypt(sealed: Uint8Array): Uint8Array | undefined {
    const plain = this.#cryptography.decrypt(this.#key, FIRST_NONCE, this.#hash, sealed);
    this.#mixHash(sealed);
    return plain;
  }

  split(): [fromInitiator: Uint8Array, fromResponder: Uint8Array] {
    const next = this.#derive(new Uint8Array(0));
    return [next(), next()];
  }

  #mixHash(data: Uint8Array): void {
    this.#hash = this.#cryptography.sha256(concat(this.#hash, data));
  }

  /** HKDF. Each call of the result returns the next output. */
  #derive(material: Uint8Array): () => Uint8Array {
    const key = this.#cryptography.hmac(this.#chainingKey, material);
    let output: Uint8Array = new Uint8Array(0);
    let count = 0;
    return () => {
      output = this.#cryptography.hmac(key, concat(output, Uint8Array.of(++count)));
      return output;
    };
  }
}

function concat(first: Uint8Array, second: Uint8Array): Uint8Array {
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
}
