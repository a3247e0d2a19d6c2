import { AtomicBuffer } from '../../agrona/internal.ts';
import type { Cryptography, Memory, Platform, SealingKey } from '../../platform/mod.ts';

/*
 *                0                4      5      6     8                16
 *                +----------------+------+------+-----+----------------+----------------------+--------------+
 *     data       | receiver index | 0xA5 | type |  0  | nonce          | encrypted datagram   | tag (16)     |
 *                +----------------+------+------+-----+-------+--------+----------------------+--------------+
 *     handshake  | receiver index | 0xA5 | type |  0  | sender|   0    | Noise message (112)  | MAC (16)     |
 *                +----------------+------+------+-----+-------+--------+----------------------+--------------+
 *
 * Byte 4 is the version in Aeron's frames, so an unsecured driver drops these packets. The nonce is big-endian: a lane
 * in the first byte, then a counter. All handshake packets have one length, so that no answer amplifies traffic.
 */
export const HEADER_LENGTH = 16;
export const OVERHEAD = HEADER_LENGTH + 16;
export const PAYLOAD_LENGTH = 64;
export const MAC_OFFSET = HEADER_LENGTH + 32 + PAYLOAD_LENGTH + 16;
export const HANDSHAKE_LENGTH = MAC_OFFSET + 16;
export const TYPE_OFFSET = 4;
export const SENDER_OFFSET = 8;
export const NONCE_OFFSET = 8;
export const NO_INDEX = 0;
const MARK = 0xa5;

/** The values of the word at `TYPE_OFFSET`. */
export const PacketType = {
  /** From a member: 'initiate a handshake, unless you know this index'. */
  INVITATION: 0x100 | MARK,
  /** From others: 'invite me, unless you know this index'. */
  PROBE: 0x200 | MARK,
  INITIATION: 0x300 | MARK,
  RESPONSE: 0x400 | MARK,
  DATA: 0x500 | MARK,
} as const;

/** Two threads seal with the key of a session. Each counts in its own lane, so their nonces never collide. */
export const Lane = { OWNER: 0, STAND_IN: 1 } as const;

/** Whether a datagram looks like that of a secured driver. */
export function isSealed(buffer: AtomicBuffer, offset: number, length: number): boolean {
  return length >= OVERHEAD && buffer.u8[offset + TYPE_OFFSET] === MARK;
}

export function counterOf({ view }: AtomicBuffer, offset: number): number {
  return (view.getUint32(offset + NONCE_OFFSET) & 0xff_ffff) * 2 ** 32 + view.getUint32(offset + NONCE_OFFSET + 4);
}

/** Seals and opens data packets. Outgoing ones are written to `memory`, because their source may be a shared log. */
export class PacketCipher {
  readonly memory: Memory;
  readonly buffer: AtomicBuffer;
  readonly #cryptography: Cryptography;
  readonly #nonce = new Uint8Array(12);

  constructor(platform: Platform, cryptography: Cryptography, capacity: number) {
    this.memory = platform.allocate(capacity);
    this.buffer = AtomicBuffer.over(this.memory);
    this.#cryptography = cryptography;
  }

  /** Writes a packet to `memory` at `at`, and returns its length. */
  seal(
    key: SealingKey,
    lane: number,
    counter: number,
    from: Memory,
    offset: number,
    length: number,
    at: number,
  ): number {
    const { view } = this.buffer;
    view.setInt32(at, key.remoteIndex, true);
    view.setInt32(at + TYPE_OFFSET, PacketType.DATA, true);
    view.setUint32(at + NONCE_OFFSET, (lane << 24) | (counter / 2 ** 32));
    view.setUint32(at + NONCE_OFFSET + 4, counter >>> 0);
    const nonce = this.#nonceOf(this.buffer, at);
    this.#cryptography.seal(key.sendKey, nonce, from, offset, length, this.memory, at + HEADER_LENGTH);
    return length + OVERHEAD;
  }

  /** Replaces a packet with its datagram. Returns false if it is not authentic. */
  open(key: Uint8Array, memory: Memory, buffer: AtomicBuffer, offset: number, length: number): boolean {
    const start = offset + HEADER_LENGTH;
    if (!this.#cryptography.open(key, this.#nonceOf(buffer, offset), memory, start, length - OVERHEAD)) {
      return false;
    }
    buffer.u8.copyWithin(offset, start, start + length - OVERHEAD);
    return true;
  }

  #nonceOf({ u8 }: AtomicBuffer, offset: number): Uint8Array {
    for (let i = 0; i < 8; i++) {
      this.#nonce[4 + i] = u8[offset + NONCE_OFFSET + i]!;
    }
    return this.#nonce;
  }
}
