import { isPrivileged, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import type { KeyPair, SocketAddress, UdpSocket } from '../../platform/mod.ts';
import { CREDENTIAL_ID, MEMBER_ID, peerOf } from './credentials.ts';
import type { ClusterKey } from './keyring.ts';
import { initiate, KEY_LENGTH, readInitiation, type TransportKeys } from './noise.ts';
import {
  HANDSHAKE_LENGTH,
  HEADER_LENGTH,
  MAC_OFFSET,
  NO_INDEX,
  PAYLOAD_LENGTH,
  PacketType,
  SENDER_OFFSET,
  TYPE_OFFSET,
} from './packets.ts';
import { PeerLink, type Session } from './peer-link.ts';
import { ReplayWindow } from './replay-window.ts';
import type { SecurityContext } from './security-context.ts';

/** Just below the interval of setup frames and heartbeats, which drive the retries. */
const RETRY_NS = 90 * MILLISECOND_NS;
/** How long a member waits for the confirmation of its response before it invites the other side again. */
const CONFIRMATION_NS: number = 500 * MILLISECOND_NS;
const ATTEMPT_NS = 10 * SECOND_NS;
/** Longer than a stand-in sends for a busy thread. */
const IDLE_NS = 120 * SECOND_NS;
const EXPIRY_NS = 3600 * SECOND_NS;
const MAX_LINKS = 16_384;
/** Limits the time that replayed packets can take. It is per socket, so that a flood of one port spares the others. */
const AGREEMENTS_PER_PERIOD = 50;
const PERIOD_NS = 100 * MILLISECOND_NS;
const Verdict = { ACCEPTED: 0, REVOKED: 1, FORBIDDEN: 2 } as const;

/**
 * Establishes the sessions of one socket. The responder is always a member, and the initiator names its credential.
 * A member cannot know who is at an address, so it invites the other side to initiate.
 *
 *     any credential                       member
 *           <------- invitation -----------   only if the member sends first
 *           -------- initiation ---------->   the credential's id
 *           <------- response -------------   proves the members' private key; the verdict
 *           -------- data ---------------->   proves the credential's key; now the member uses the session
 */
export class Handshakes {
  /** By the key of the address. */
  readonly links = new Map<string, PeerLink>();
  readonly #socket: UdpSocket;
  readonly #context: SecurityContext;
  readonly #admit: string | undefined;
  #periodEndNs = Number.NEGATIVE_INFINITY;
  #agreementCount = 0;

  constructor(socket: UdpSocket, context: SecurityContext, admit: string | undefined) {
    this.#socket = socket;
    this.#context = context;
    this.#admit = admit;
  }

  /** Returns undefined when there are too many links. */
  linkTo(address: SocketAddress): PeerLink | undefined {
    let link = this.links.get(address.key);
    if (link === undefined && this.links.size < MAX_LINKS) {
      link = new PeerLink(address, this.#nowNs);
      this.links.set(address.key, link);
    } else if (link === undefined) {
      this.#context.onRefusal('overload', address);
    }
    return link;
  }

  /** Asks for a new session; with `doubted`, only if the other side has forgotten that one. @throws PlatformError */
  ask(link: PeerLink, doubted?: Session): void {
    if (this.#nowNs - link.askedNs < RETRY_NS) {
      return;
    }
    link.askedNs = this.#nowNs;
    const { keys, canRespond } = this.#context.keyring;
    const [newest] = link.sessions;
    if (newest?.response !== undefined && !newest.isConfirmed && this.#nowNs - newest.startNs < CONFIRMATION_NS) {
      // An invitation would arrive after the response, and start a second handshake.
      this.#send(newest.response, link.address);
    } else if (canRespond || doubted !== undefined) {
      const type = canRespond ? PacketType.INVITATION : PacketType.PROBE;
      for (const key of keys) {
        this.#send(this.#packet(key, type, doubted?.remoteIndex ?? NO_INDEX), link.address);
      }
    } else {
      this.#initiate(link, keys[link.askCount++ % keys.length]!);
    }
  }

  /** Returns the session that the packet creates. One with a `response` has yet to be confirmed. @throws PlatformError */
  onPacket(packet: Uint8Array, source: SocketAddress): Session | undefined {
    const { cryptography, keyring } = this.#context;
    const key = keyring.keys.find((each) =>
      cryptography.areEqual(this.#mac(each, packet), packet.subarray(MAC_OFFSET)),
    );
    if (key === undefined) {
      this.#context.onRefusal('unknownKey', source);
      return undefined;
    }
    const view = new DataView(packet.buffer, packet.byteOffset);
    const index = view.getInt32(0, true);
    const type = view.getInt32(TYPE_OFFSET, true);
    const message = packet.subarray(HEADER_LENGTH, MAC_OFFSET);
    const link = this.links.get(source.key);
    if (type === PacketType.RESPONSE) {
      return link && this.#onResponse(link, index, message);
    }
    if (type === PacketType.INITIATION) {
      return this.#onInitiation(key, view.getInt32(SENDER_OFFSET, true), message, source);
    }
    if (link?.find(index) === undefined) {
      this.#onUnknownSession(key, type, source);
    }
    return undefined;
  }

  /** Forgets what has expired, or what the current credentials do not allow. */
  sweep(): void {
    const nowNs = this.#nowNs;
    const { keyring } = this.#context;
    const { keys } = keyring;
    const isKnown = ({ name }: ClusterKey) => keys.some((key) => key.name === name);
    const isValid = ({ key, peerId, startNs, isConfirmed }: Session) =>
      isKnown(key) && !keyring.isRevoked(peerId) && nowNs - startNs < (isConfirmed ? EXPIRY_NS : ATTEMPT_NS);
    for (const [address, link] of this.links) {
      link.retain(isValid);
      link.attempts = link.attempts.filter(({ key, startNs }) => isKnown(key) && nowNs - startNs < ATTEMPT_NS);
      const isEmpty = link.sessions.length + link.attempts.length === 0;
      if (nowNs - link.heardNs > (isEmpty ? ATTEMPT_NS : IDLE_NS)) {
        this.links.delete(address);
      }
    }
  }

  get #nowNs(): number {
    return this.#context.clock.nanoTime();
  }

  #onUnknownSession(key: ClusterKey, type: number, source: SocketAddress): void {
    if (type === PacketType.PROBE && key.responder !== undefined) {
      this.#send(this.#packet(key, PacketType.INVITATION, NO_INDEX), source);
    } else if (type === PacketType.INVITATION && this.#mayAgree(source)) {
      const link = this.linkTo(source);
      if (link !== undefined) {
        this.#initiate(link, key);
      }
    }
  }

  #initiate(link: PeerLink, key: ClusterKey): void {
    const startNs = this.#nowNs;
    const { cryptography, keyring } = this.#context;
    // An invitation comes once for each secret. Only the first is answered.
    if (link.attempts[0]?.key === key || startNs - link.initiatedNs >= RETRY_NS / 2 || link.attempts.length === 0) {
      let attempt = link.attempts.find((each) => each.key === key);
      if (attempt === undefined) {
        const localIndex = this.#newIndex();
        const payload = new TextEncoder().encode(keyring.id.padEnd(PAYLOAD_LENGTH));
        const initiation = initiate(cryptography, prologueOf(localIndex), key.members, this.#newKeyPair(), payload);
        const packet = this.#packet(key, PacketType.INITIATION, NO_INDEX, localIndex, initiation.message);
        attempt = { key, localIndex, initiation, packet, startNs };
        link.attempts.push(attempt);
      }
      link.initiatedNs = startNs;
      this.#send(attempt.packet, link.address);
    }
  }

  #onInitiation(key: ClusterKey, remoteIndex: number, message: Uint8Array, source: SocketAddress): Session | undefined {
    const earlier = this.links.get(source.key)?.sessions.find((session) => session.remoteIndex === remoteIndex);
    if (earlier?.response !== undefined) {
      this.#send(earlier.response, source);
      return undefined;
    }
    if (key.responder === undefined || !this.#mayAgree(source)) {
      return undefined;
    }
    const context = this.#context;
    const received = readInitiation(context.cryptography, prologueOf(remoteIndex), key.responder.keyPair, message);
    const id = new TextDecoder().decode(received?.payload).trimEnd();
    if (received === undefined || !CREDENTIAL_ID.test(id)) {
      context.onRefusal('damaged', source);
      return undefined;
    }
    const verdict = this.#judge(id, source);
    const localIndex = this.#newIndex();
    const payload = new Int32Array(PAYLOAD_LENGTH / 4);
    payload.set([verdict, localIndex]);
    const result = received.respond(this.#newKeyPair(), key.responder.pskOf(id), new Uint8Array(payload.buffer));
    const response = this.#packet(key, PacketType.RESPONSE, remoteIndex, NO_INDEX, result.message);
    const link = verdict === Verdict.ACCEPTED ? this.linkTo(source) : undefined;
    link?.add(this.#newSession(result, key, id, localIndex, remoteIndex, response));
    this.#send(response, source);
    return link?.find(localIndex);
  }

  #onResponse(link: PeerLink, localIndex: number, message: Uint8Array): Session | undefined {
    const attempt = link.attempts.find((each) => each.localIndex === localIndex);
    if (attempt === undefined || !this.#mayAgree(link.address)) {
      return undefined;
    }
    const result = attempt.initiation.finish(message, attempt.key.psk);
    if (result === undefined) {
      this.#context.onRefusal('unknownKey', link.address);
      return undefined;
    }
    link.attempts = [];
    const [verdict, remoteIndex] = new Int32Array(Uint8Array.from(result.payload).buffer);
    if (verdict !== Verdict.ACCEPTED) {
      link.askedNs = this.#nowNs + SECOND_NS;
      const refusal = verdict === Verdict.REVOKED ? 'ownRevoked' : 'ownForbidden';
      this.#context.onRefusal(refusal, link.address, peerOf(this.#context.keyring.id));
      return undefined;
    }
    if (this.#judge(MEMBER_ID, link.address) !== Verdict.ACCEPTED) {
      return undefined;
    }
    const session = this.#newSession(result, attempt.key, MEMBER_ID, localIndex, remoteIndex!, undefined);
    link.add(session);
    return session;
  }

  #judge(id: string, source: SocketAddress): number {
    const peer = peerOf(id);
    if (this.#context.keyring.isRevoked(id)) {
      this.#context.onRefusal('revoked', source, peer);
      return Verdict.REVOKED;
    }
    if (this.#admit === undefined ? isPrivileged(peer) : this.#admit === 'any' || this.#admit === peer) {
      return Verdict.ACCEPTED;
    }
    this.#context.onRefusal('forbidden', source, peer);
    return Verdict.FORBIDDEN;
  }

  #mayAgree(source: SocketAddress): boolean {
    if (this.#nowNs >= this.#periodEndNs) {
      this.#periodEndNs = this.#nowNs + PERIOD_NS;
      this.#agreementCount = 0;
    }
    if (++this.#agreementCount > AGREEMENTS_PER_PERIOD) {
      this.#context.onRefusal('overload', source);
      return false;
    }
    return true;
  }

  #newSession(
    { sendKey, receiveKey }: TransportKeys,
    key: ClusterKey,
    peerId: string,
    localIndex: number,
    remoteIndex: number,
    response: Uint8Array | undefined,
  ): Session {
    return {
      sendKey,
      receiveKey,
      key,
      peerId,
      peer: peerOf(peerId),
      localIndex,
      remoteIndex,
      response,
      startNs: this.#nowNs,
      windows: [new ReplayWindow(), new ReplayWindow()],
      sentCount: 0,
      isConfirmed: false,
    };
  }

  #newIndex(): number {
    return this.#context.random.nextInt32() || 1;
  }

  #newKeyPair(): KeyPair {
    const secret = new Uint8Array(KEY_LENGTH);
    this.#context.random.fill(secret);
    return this.#context.cryptography.keyPair(secret);
  }

  #packet(
    key: ClusterKey,
    type: number,
    receiverIndex: number,
    senderIndex = NO_INDEX,
    message?: Uint8Array,
  ): Uint8Array {
    const packet = new Uint8Array(HANDSHAKE_LENGTH);
    new Int32Array(packet.buffer).set([receiverIndex, type, senderIndex]);
    packet.set(message ?? [], HEADER_LENGTH);
    packet.set(this.#mac(key, packet), MAC_OFFSET);
    return packet;
  }

  #mac({ macKey }: ClusterKey, packet: Uint8Array): Uint8Array {
    return this.#context.cryptography
      .hmac(macKey, packet.subarray(0, MAC_OFFSET))
      .subarray(0, HANDSHAKE_LENGTH - MAC_OFFSET);
  }

  #send(packet: Uint8Array, to: SocketAddress): void {
    const { memory, buffer } = this.#context.cipher;
    buffer.u8.set(packet);
    this.#socket.send(memory, 0, packet.length, to);
  }
}

/** Binds the handshake to this protocol, and to the index that travels outside of the Noise message. */
function prologueOf(initiatorIndex: number): Uint8Array {
  return new TextEncoder().encode(`aeron-ts sealed datagrams 1 ${initiatorIndex}`);
}
