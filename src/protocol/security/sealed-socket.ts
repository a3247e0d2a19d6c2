import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import {
  type Memory,
  PlatformError,
  type ReceiveBatch,
  type SealingKey,
  type SocketAddress,
  type UdpSocket,
} from '../../platform/mod.ts';
import { HDR_TYPE_SETUP, TYPE_FIELD_OFFSET } from '../frames/header-flyweight.ts';
import { Handshakes } from './handshakes.ts';
import {
  counterOf,
  HANDSHAKE_LENGTH,
  HEADER_LENGTH,
  isSealed,
  Lane,
  NONCE_OFFSET,
  OVERHEAD,
  PacketType,
  TYPE_OFFSET,
} from './packets.ts';
import type { PeerLink, Session } from './peer-link.ts';
import type { SecurityContext } from './security-context.ts';

/** The length of a received slot that has no datagram for the caller. */
export const NO_DATAGRAM = -1;

/** After this silence, the other side may have restarted. It is just above the default interval of status messages. */
const DOUBT_NS = 250 * MILLISECOND_NS;
/** While plain text is allowed, a peer that is silent for this time may have restarted without credentials. */
const FALL_BACK_NS = 3 * SECOND_NS;
const REKEY_NS = 1800 * SECOND_NS;
const REKEY_COUNT = 2 ** 24;
const MAX_COUNT = 2 ** 26;
/** Setup frames and status messages wait for a session. Longer datagrams count as lost, and are retransmitted. */
const MAX_HELD_LENGTH = 64;
const MAX_HELD = 8;
const MAX_BATCH = 64;

const sealedOffsets = new Float64Array(MAX_BATCH);
const sealedLengths = new Int32Array(MAX_BATCH);

/** Encrypts and authenticates the datagrams of a unicast socket. Its methods are otherwise those of `UdpSocket`. */
export class SealedSocket {
  /** The 'role:name' of the sender of each slot of the last `receive`; undefined for plain text. */
  readonly peers: (string | undefined)[] = [];
  /** Called when an answer to a received datagram cannot be sent. */
  onSendError: ((error: PlatformError, to: SocketAddress) => void) | undefined;
  readonly #socket: UdpSocket;
  readonly #context: SecurityContext;
  readonly #handshakes: Handshakes;
  readonly #isForOnePeer: boolean;
  #batch: ReceiveBatch | undefined;
  #received!: AtomicBuffer;

  /** @param admit 'any' credential, or one 'role:name'; by default, members and operators */
  constructor(socket: UdpSocket, context: SecurityContext, admit?: string) {
    this.#socket = socket;
    this.#context = context;
    this.#handshakes = new Handshakes(socket, context, admit);
    this.#isForOnePeer = admit !== undefined && admit !== 'any';
  }

  get allowsPlaintext(): boolean {
    return this.#context.keyring.allowsPlaintext && !this.#isForOnePeer;
  }

  /** The key with which a stand-in can send to an address; undefined without a session. */
  keyFor(to: SocketAddress): SealingKey | undefined {
    return this.#handshakes.links.get(to.key)?.current;
  }

  /** The 'role:name' that can read what is sent to an address; undefined if it might be sent as plain text, or not at all. */
  peerAt(to: SocketAddress): string | undefined {
    return this.#sessionFor(to)?.peer;
  }

  /** Call this every few seconds, and when the credentials have changed. */
  sweep(): void {
    this.#handshakes.sweep();
  }

  send(memory: Memory, offset: number, length: number, to: SocketAddress): boolean {
    const session = this.#sessionFor(to);
    if (session !== undefined) {
      return this.#sendSealed(session, memory, offset, length, to);
    }
    if (this.allowsPlaintext) {
      return this.#socket.send(memory, offset, length, to);
    }
    this.#hold(memory, offset, length, to);
    return true;
  }

  sendBatch(memory: Memory, offsets: Float64Array, lengths: Int32Array, count: number, to: SocketAddress): number {
    const session = this.#sessionFor(to);
    if (session === undefined) {
      if (this.allowsPlaintext) {
        return this.#socket.sendBatch(memory, offsets, lengths, count, to);
      }
      this.#hold(memory, offsets[0]!, lengths[0]!, to);
      return count;
    }
    const { cipher } = this.#context;
    let sent = 0;
    while (sent < count) {
      let sealed = 0;
      let at = 0;
      do {
        const i = sent + sealed;
        sealedOffsets[sealed] = at;
        sealedLengths[sealed] = cipher.seal(
          session,
          Lane.OWNER,
          session.sentCount++,
          memory,
          offsets[i]!,
          lengths[i]!,
          at,
        );
        at += sealedLengths[sealed++]!;
      } while (
        sent + sealed < count &&
        sealed < MAX_BATCH &&
        at + lengths[sent + sealed]! + OVERHEAD <= cipher.memory.length
      );
      const accepted = this.#socket.sendBatch(cipher.memory, sealedOffsets, sealedLengths, sealed, to);
      sent += accepted;
      if (accepted < sealed) {
        break;
      }
    }
    return sent;
  }

  /** Handshakes and refused packets leave slots with the length `NO_DATAGRAM`. */
  receive(batch: ReceiveBatch): number {
    if (batch !== this.#batch) {
      this.#batch = batch;
      this.#received = AtomicBuffer.over(batch.memory);
    }
    const count = this.#socket.receive(batch);
    for (let slot = 0; slot < count; slot++) {
      this.peers[slot] = undefined;
      try {
        batch.lengths[slot] = this.#onPacket(batch, slot);
      } catch (error) {
        // A source that cannot be answered must not cost the others their datagrams.
        if (!(error instanceof PlatformError)) {
          throw error;
        }
        batch.lengths[slot] = NO_DATAGRAM;
        this.onSendError?.(error, batch.source(slot));
      }
    }
    return count;
  }

  #onPacket(batch: ReceiveBatch, slot: number): number {
    const buffer = this.#received;
    const offset = batch.offsets?.[slot] ?? slot * batch.slotLength;
    const length = batch.lengths[slot]!;
    const source = batch.source(slot);
    if (!isSealed(buffer, offset, length)) {
      if (this.allowsPlaintext) {
        this.#context.onPlaintext();
        return length;
      }
      this.#context.onRefusal('plaintext', source);
    } else if (buffer.getInt32(offset + TYPE_OFFSET) === PacketType.DATA && length <= batch.slotLength) {
      return this.#onData(batch.memory, slot, offset, length, source);
    } else if (length === HANDSHAKE_LENGTH) {
      const session = this.#handshakes.onPacket(buffer.u8.subarray(offset, offset + length), source);
      if (session?.response !== undefined) {
        this.#sendSetupEarly(this.#handshakes.linkTo(source)!, session);
      } else if (session !== undefined) {
        this.#sendSealed(session, batch.memory, 0, 0, source);
        this.#confirm(this.#handshakes.linkTo(source)!, session);
      }
    } else {
      this.#context.onRefusal('damaged', source);
    }
    return NO_DATAGRAM;
  }

  #onData(memory: Memory, slot: number, offset: number, length: number, source: SocketAddress): number {
    const buffer = this.#received;
    const context = this.#context;
    const link = this.#handshakes.links.get(source.key);
    const session = link?.find(buffer.getInt32(offset));
    const window = session?.windows[buffer.u8[offset + NONCE_OFFSET]!];
    const counter = counterOf(buffer, offset);
    // Duplicates, and packets for the socket that had this port before, are normal.
    if (link === undefined || session === undefined || window === undefined || !window.isFresh(counter)) {
      return NO_DATAGRAM;
    }
    if (!context.cipher.open(session.receiveKey, memory, buffer, offset, length)) {
      context.onRefusal('damaged', source);
      return NO_DATAGRAM;
    }
    window.add(counter);
    link.heardNs = context.clock.nanoTime();
    if (!session.isConfirmed) {
      this.#confirm(link, session);
    }
    this.peers[slot] = session.peer;
    return length === OVERHEAD ? NO_DATAGRAM : length - OVERHEAD;
  }

  /**
   * Sends the setup frame of a client's egress right behind the response, which saves a round trip. Only the holder of the
   * credential can read it. Data still waits for the confirmation, without which a session has only weak forward secrecy.
   * The frame stays held, since the initiation may have been a replay.
   */
  #sendSetupEarly({ held, address }: PeerLink, session: Session): void {
    const { cipher, clock } = this.#context;
    const setup = held.findLast(({ bytes }) => bytes[TYPE_FIELD_OFFSET] === HDR_TYPE_SETUP);
    if (this.#isForOnePeer && setup !== undefined && clock.nanoTime() - setup.timeNs < DOUBT_NS) {
      cipher.buffer.u8.set(setup.bytes, HEADER_LENGTH);
      this.#sendSealed(session, cipher.memory, HEADER_LENGTH, setup.bytes.length, address);
    }
  }

  #confirm(link: PeerLink, session: Session): void {
    const { cipher, clock } = this.#context;
    session.isConfirmed = true;
    link.current = session;
    link.heardNs = clock.nanoTime();
    link.askCount = 0;
    for (const { bytes, timeNs } of link.held.splice(0)) {
      if (link.heardNs - timeNs < DOUBT_NS) {
        cipher.buffer.u8.set(bytes, HEADER_LENGTH);
        this.#sendSealed(session, cipher.memory, HEADER_LENGTH, bytes.length, link.address);
      }
    }
  }

  /** Also starts a handshake if one is needed. */
  #sessionFor(to: SocketAddress): Session | undefined {
    const link = this.#handshakes.linkTo(to);
    if (link === undefined) {
      return undefined;
    }
    const nowNs = this.#context.clock.nanoTime();
    const silenceNs = nowNs - link.heardNs;
    if ((link.current?.sentCount ?? 0) >= MAX_COUNT || (silenceNs > FALL_BACK_NS && this.allowsPlaintext)) {
      link.current = undefined;
    }
    const session = link.current;
    if (session === undefined || session.sentCount >= REKEY_COUNT || nowNs - session.startNs >= REKEY_NS) {
      this.#handshakes.ask(link);
    } else if (silenceNs > DOUBT_NS) {
      this.#handshakes.ask(link, session);
    }
    return session;
  }

  #sendSealed(session: Session, memory: Memory, offset: number, length: number, to: SocketAddress): boolean {
    const { cipher } = this.#context;
    const sealedLength = cipher.seal(session, Lane.OWNER, session.sentCount++, memory, offset, length, 0);
    return this.#socket.send(cipher.memory, 0, sealedLength, to);
  }

  #hold(memory: Memory, offset: number, length: number, to: SocketAddress): void {
    const held = this.#handshakes.links.get(to.key)?.held;
    if (held !== undefined && length <= MAX_HELD_LENGTH) {
      const bytes = new Uint8Array(memory.arrayBuffer, memory.byteOffset + offset, length).slice();
      if (held.push({ bytes, timeNs: this.#context.clock.nanoTime() }) > MAX_HELD) {
        held.shift();
      }
    }
  }
}
