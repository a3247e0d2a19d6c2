import { AtomicBuffer, ManyToOneRingBuffer } from '../agrona/internal.ts';
import type { Memory, NotedDatagram, Platform, ReceiveBatch, StandInNotes, UdpSocket } from '../platform/mod.ts';
import { CncFile } from './cnc-file.ts';
import { alignFrameLength } from './frame-descriptor.ts';
import * as DataHeaderFlyweight from './frames/data-header-flyweight.ts';
import { FrameRefusal, validateFrame } from './frames/frame-validation.ts';
import * as HeaderFlyweight from './frames/header-flyweight.ts';
import * as NakFlyweight from './frames/nak-flyweight.ts';
import * as SetupFlyweight from './frames/setup-flyweight.ts';
import { TERM_MIN_LENGTH } from './log-buffer-descriptor.ts';
import { Lane, OVERHEAD, PacketCipher } from './security/packets.ts';
import { NO_DATAGRAM, type SealedSocket } from './security/sealed-socket.ts';
import { loadKeyring, sealSocket } from './security/standalone.ts';

/** The interval at which the stand-in checks whether the thread is busy, in milliseconds. */
const LOOK_INTERVAL_MS = 50;
/** The number of checks without a beat after which the thread is considered busy. An idle thread beats every 25 ms. */
const LOOKS_UNTIL_BUSY = 3;
/**
 * The number of checks without a beat after which the thread is considered dead: one minute. Its messages until then
 * fit into one term.
 */
const LOOKS_UNTIL_DEAD = 60_000 / LOOK_INTERVAL_MS;
/** The time without a beat that `run` reports. */
const BLOCKED_MS = 10_000;
const LOOKS_PER_TURN = 2;
/**
 * The number of turns in which each message is sent. A lost message holds back all later ones, and a lossy link can lose the
 * NAKs and retransmissions of a whole second, after which followers elect another leader.
 */
const TURNS_PER_MESSAGE = 4;
const MTU = 1408;
const TERM_ID = 0;
const RECEIVE_SLOTS = 64;
const RECEIVE_SLOT_LENGTH = 2048;

/**
 * A stream from the stand-in to the receiver of a publication. All messages have the same length, and follow each other
 * directly.
 */
interface OwnStream {
  readonly sessionId: number;
  /** The position after the last message. */
  position: number;
  /** The position from which the receiver misses messages; undefined when it has not sent a NAK. */
  missing: number | undefined;
}

/**
 * Sends heartbeats for a busy thread, from a thread of its own: it repeats the datagrams that the busy thread has
 * noted, from the same sockets, so that its streams stay alive. It adds no data to these streams. Messages of
 * components are sent in separate streams, from a separate socket, where it also receives NAKs for them.
 */
export class StandIn {
  readonly #platform: Platform;
  readonly #notes: StandInNotes;
  readonly #memory: Memory;
  readonly #buffer: AtomicBuffer;
  readonly #batch: ReceiveBatch;
  readonly #received: AtomicBuffer;
  readonly #aeronDirectoryName: string;
  /**
   * Contains the driver's heartbeat for clients in other processes; undefined before the thread was busy for the first
   * time.
   */
  #toDriver: ManyToOneRingBuffer | undefined;
  /** The stand-in's own sockets, by the address from which the thread sends. */
  readonly #sockets = new Map<string, UdpSocket>();
  /** The secured sides of these sockets. They are dropped with the streams, so their sessions last a minute at most. */
  readonly #sealed = new Map<UdpSocket, SealedSocket>();
  #cipher: PacketCipher | undefined;
  /** The stand-in's own streams, by the session id of the publication. */
  readonly #streams = new Map<number, OwnStream>();
  #beats = 0;
  /**
   * The number of checks since the last beat of the thread. Unlike a duration, it does not increase while the process
   * is stopped.
   */
  #looks = 0;

  /** @param aeronDirectoryName the directory of the media driver that the thread runs */
  constructor(platform: Platform, notes: StandInNotes, aeronDirectoryName: string) {
    this.#platform = platform;
    this.#aeronDirectoryName = aeronDirectoryName;
    this.#notes = notes;
    this.#memory = platform.allocate(MTU);
    this.#buffer = AtomicBuffer.over(this.#memory);
    this.#batch = platform.network.createReceiveBatch(RECEIVE_SLOTS, RECEIVE_SLOT_LENGTH);
    this.#received = AtomicBuffer.over(this.#batch.memory);
  }

  /**
   * Runs until `StandInNotes.end` is called.
   * @param onBlocked called once each time that the thread stays busy for long
   * @param isPaused whether a debugger has stopped the thread, which then never counts as dead
   */
  run(onBlocked?: (forMs: number) => void, isPaused: () => boolean = () => false): void {
    while (this.#notes.rest(this.restMs)) {
      if (this.#looks >= LOOKS_UNTIL_DEAD && isPaused()) {
        this.#beginAgain(LOOKS_UNTIL_BUSY);
      }
      this.lookAfterRest();
      if (this.#looks * LOOK_INTERVAL_MS === BLOCKED_MS && !isPaused()) {
        onBlocked?.(BLOCKED_MS);
      }
    }
  }

  /** Like `run`, with fewer wake-ups. It notices a busy thread up to 100 ms later, which a client's timeouts allow. */
  runForClient(): void {
    while (this.#notes.rest(LOOK_INTERVAL_MS * (this.#looks === 0 ? LOOKS_UNTIL_BUSY : 1))) {
      // Before the first beat, the driver is still starting.
      if (this.#notes.beats !== 0) {
        this.lookAfterRest();
      }
    }
  }

  /** The time until the next `lookAfterRest`. While the thread beats, every second check is left out. */
  get restMs(): number {
    return LOOK_INTERVAL_MS * (this.#looks === 0 ? LOOKS_UNTIL_BUSY - 1 : 1);
  }

  /** Like `look`, but a thread without a beat during a long rest is busy at once. It has been so for up to twice as long. */
  lookAfterRest(): void {
    this.#looks ||= LOOKS_UNTIL_BUSY - 1;
    this.look();
  }

  /** Sends the noted datagrams and messages if the thread is busy. Call this every 50 ms. */
  look(): void {
    const { beats } = this.#notes;
    if (beats !== this.#beats) {
      this.#beats = beats;
      this.#beginAgain(0);
      return;
    }
    const busyLooks = ++this.#looks - LOOKS_UNTIL_BUSY;
    if (busyLooks >= 0 && busyLooks < LOOKS_UNTIL_DEAD && busyLooks % LOOKS_PER_TURN === 0) {
      this.#listen();
      this.#notes.read(this.#repeat);
      this.#showLife();
    } else if (this.#sealed.size > 0 && busyLooks < LOOKS_UNTIL_DEAD) {
      // Completes the handshakes before the next turn.
      this.#listen();
    }
  }

  #beginAgain(looks: number): void {
    this.#looks = looks;
    this.#streams.clear();
    this.#sealed.clear();
  }

  /** Updates the driver's heartbeat for clients in other processes on this machine, unless the driver has ended. */
  #showLife(): void {
    if (this.#toDriver === undefined) {
      const cnc = CncFile.tryMap(this.#platform, this.#aeronDirectoryName);
      this.#toDriver = cnc instanceof CncFile ? new ManyToOneRingBuffer(cnc.toDriverBuffer) : undefined;
    }
    if (this.#toDriver !== undefined && this.#toDriver.consumerHeartbeatTime() > 0) {
      this.#toDriver.setConsumerHeartbeatTime(this.#platform.clock.epochTimeMs());
    }
  }

  readonly #repeat = (datagram: NotedDatagram): void => {
    const { descriptor, from, to, bytes, key } = datagram;
    this.#buffer.putBytes(0, bytes, 0, bytes.length);
    const { network, cryptography } = this.#platform;
    if (key === undefined) {
      network.sendFrom(descriptor, from.family, this.#memory, 0, bytes.length, to);
    } else {
      this.#cipher ??= new PacketCipher(this.#platform, cryptography!, MTU + OVERHEAD);
      const length = this.#cipher.seal(key, Lane.STAND_IN, this.#notes.nextCounter(), this.#memory, 0, bytes.length, 0);
      network.sendFrom(descriptor, from.family, this.#cipher.memory, 0, length, to);
    }
    if (HeaderFlyweight.headerType(this.#buffer, 0) === HeaderFlyweight.HDR_TYPE_DATA) {
      const sessionId = DataHeaderFlyweight.sessionId(this.#buffer, 0);
      const streamId = DataHeaderFlyweight.streamId(this.#buffer, 0);
      const message = this.#notes.messageFor(sessionId, streamId);
      if (message !== undefined) {
        try {
          this.#say(datagram, sessionId, streamId, message);
        } catch {
          // The receiver is unreachable at the moment. The next check tries again.
        }
      }
    }
  };

  /** Sends the next message of a stream with the last few, and retransmits the first of those that were lost. */
  #say({ from, to, key }: NotedDatagram, publicationSessionId: number, streamId: number, message: Uint8Array): void {
    const socket = key === undefined ? this.#socketOf(from, from.key) : this.#sealedSocketOf(from);
    const stream = this.#streamFor(publicationSessionId);
    const interval = alignFrameLength(DataHeaderFlyweight.HEADER_LENGTH + message.length);
    const end = stream.position + interval;
    if (stream.missing !== undefined) {
      const length = this.#putMessages(stream.missing, end, stream.sessionId, streamId, message);
      socket.send(this.#memory, 0, length, to);
      stream.missing = undefined;
    }
    // One datagram for each, because a receiver drops a datagram that starts with a message it has already reported.
    for (let start = Math.max(0, end - TURNS_PER_MESSAGE * interval); start < end; start += interval) {
      socket.send(this.#memory, 0, this.#putMessages(start, start + interval, stream.sessionId, streamId, message), to);
    }
    stream.position = end;
    // A receiver without an image of the stream creates one, which starts at the next message.
    SetupFlyweight.encode(
      this.#buffer,
      0,
      0,
      end,
      stream.sessionId,
      streamId,
      TERM_ID,
      TERM_ID,
      TERM_MIN_LENGTH,
      MTU,
      0,
    );
    socket.send(this.#memory, 0, SetupFlyweight.HEADER_LENGTH, to);
  }

  /** Writes the messages between two positions into the buffer, as many as fit. Returns their length. */
  #putMessages(start: number, end: number, sessionId: number, streamId: number, message: Uint8Array): number {
    const frameLength = DataHeaderFlyweight.HEADER_LENGTH + message.length;
    const interval = alignFrameLength(frameLength);
    let offset = 0;
    while (start + offset < end && offset + interval <= MTU) {
      DataHeaderFlyweight.encode(
        this.#buffer,
        offset,
        frameLength,
        DataHeaderFlyweight.BEGIN_AND_END_FLAGS,
        HeaderFlyweight.HDR_TYPE_DATA,
        start + offset,
        sessionId,
        streamId,
        TERM_ID,
      );
      this.#buffer.putBytes(offset + DataHeaderFlyweight.HEADER_LENGTH, message, 0, message.length);
      offset += interval;
    }
    return offset;
  }

  #streamFor(publicationSessionId: number): OwnStream {
    let stream = this.#streams.get(publicationSessionId);
    if (stream === undefined) {
      stream = { sessionId: this.#platform.random.nextInt32(), position: 0, missing: undefined };
      this.#streams.set(publicationSessionId, stream);
    }
    return stream;
  }

  #sealedSocketOf(from: NotedDatagram['from']): SealedSocket {
    const socket = this.#socketOf(from, `sealed ${from.key}`);
    let sealed = this.#sealed.get(socket);
    if (sealed === undefined) {
      sealed = sealSocket(socket, loadKeyring(this.#notes.credentials, this.#platform), this.#platform);
      this.#sealed.set(socket, sealed);
    }
    return sealed;
  }

  #socketOf(from: NotedDatagram['from'], name: string): UdpSocket {
    let socket = this.#sockets.get(name);
    if (socket === undefined) {
      socket = this.#platform.network.openUdp({ bind: from });
      this.#sockets.set(name, socket);
    }
    return socket;
  }

  /** Receives the NAKs of receivers. */
  #listen(): void {
    const { slotLength, slots, lengths } = this.#batch;
    for (const socket of this.#sockets.values()) {
      let count: number;
      do {
        count = (this.#sealed.get(socket) ?? socket).receive(this.#batch);
        for (let i = 0; i < count; i++) {
          this.#onFeedback(i * slotLength, lengths[i]!);
        }
      } while (count === slots);
    }
  }

  #onFeedback(offset: number, length: number): void {
    const buffer = this.#received;
    if (
      length === NO_DATAGRAM ||
      validateFrame(buffer, offset, length) !== FrameRefusal.NONE ||
      HeaderFlyweight.headerType(buffer, offset) !== HeaderFlyweight.HDR_TYPE_NAK
    ) {
      return;
    }
    const sessionId = NakFlyweight.sessionId(buffer, offset);
    const position = NakFlyweight.termOffset(buffer, offset);
    for (const stream of this.#streams.values()) {
      if (stream.sessionId === sessionId && position >= 0 && position < stream.position) {
        stream.missing = position;
      }
    }
  }
}
