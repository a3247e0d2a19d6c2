import { SocketAddress } from './socket-address.ts';

/*
 * The memory that a thread and its stand-in share: some words, datagrams, messages, credentials, and the port and
 * descriptor of each listening socket. Each datagram is followed by the receiver's index (0 for plain text) and the key with which
 * it is sealed.
 *
 *     datagram   0            4      8       12        16        32      36        40        56       60          128
 *                +------------+------+-------+---------+---------+-------+---------+---------+--------+-----------+
 *                | descriptor | port | scope | address | address | scope | address | address | length | bytes     |
 *                | of socket  |      |       | length  |         |       | length  |         |        |           |
 *                +------------+------+-------+---------+---------+-------+---------+---------+--------+-----------+
 *                             | to                               | from                      |
 *
 *     message    0            4           8        12                                                             128
 *                +------------+-----------+--------+--------------------------------------------------------------+
 *                | session id | stream id | length | bytes                                                        |
 *                +------------+-----------+--------+--------------------------------------------------------------+
 */
const BEATS = 0;
const LOCK = 1;
const END = 2;
const DATAGRAMS = 3;
const MESSAGES = 4;
const CREDENTIALS_LENGTH = 5;
const SEALED_COUNT_OFFSET = 32;
const HEADER_LENGTH = 64;
const INDEX_BYTES = 128;
const KEY_BYTES = 132;
const ENTRY_LENGTH = 164;
const ENTRY_WORDS = ENTRY_LENGTH / 4;
const DATAGRAM_BYTES = 60;
const MESSAGE_BYTES = 12;
/**
 * The maximum number of datagrams; further streams of a driver are not kept alive by the stand-in. The memory takes
 * space only when it is first used.
 */
const MAX_DATAGRAMS = 10_000;
/** The maximum number of messages, one for each other member of a cluster. */
const MAX_MESSAGES = 32;
const FIRST_DATAGRAM = HEADER_LENGTH / 4;
const FIRST_MESSAGE = FIRST_DATAGRAM + MAX_DATAGRAMS * ENTRY_WORDS;
const CREDENTIALS_OFFSET = HEADER_LENGTH + (MAX_DATAGRAMS + MAX_MESSAGES) * ENTRY_LENGTH;
/** The maximum number of listening sockets. Those of a member are among the first. */
const MAX_LISTENING = 64;
const FIRST_LISTENING = (CREDENTIALS_OFFSET + 1024) / 4;
const LENGTH = 4 * (FIRST_LISTENING + 2 * MAX_LISTENING);
const NO_SOCKET = -1;
/** How long the thread sleeps at a time while its stand-in reads. */
const LOCKED_MS = 1;
/**
 * The number of sleeps, about a second, after which the thread considers a stand-in dead that still reads. Unlike a
 * duration, it does not increase while the process is stopped.
 */
const MAX_SLEEPS = 1_000;

/** The part of a `UdpSocket` that the notes need. */
interface Source {
  readonly descriptor: number;
  readonly localAddress: SocketAddress;
}

/** The sending half of a secured session. */
export interface SealingKey {
  /** Identifies the session at the receiver; never 0. */
  readonly remoteIndex: number;
  readonly sendKey: Uint8Array;
}

/** A datagram that the stand-in sends repeatedly. */
export interface NotedDatagram {
  /** See `UdpSocket.descriptor`. */
  readonly descriptor: number;
  /** The address of the socket, with port 0. */
  readonly from: SocketAddress;
  readonly to: SocketAddress;
  readonly bytes: Uint8Array;
  /** Missing for plain text. */
  readonly key?: SealingKey;
}

/**
 * The datagrams and messages that a stand-in thread sends for a thread while that is busy, in memory that both share.
 * The thread keeps them up to date, and increments a counter in each duty cycle to show that it runs.
 *
 * The media driver notes the datagrams that keep its streams alive. A component may note a message for the receivers of
 * one of its publications: the stand-in sends it to them in a stream of its own.
 */
export class StandInNotes {
  /** The memory, for the other thread. */
  readonly shared: SharedArrayBuffer;
  /** Whether datagrams are currently noted instead of sent. */
  isOpen = false;
  private readonly words: Int32Array;
  private readonly bytes: Uint8Array;

  /** @param shared new memory by default: a plain buffer in a web page without SharedArrayBuffer, where stand-ins are simulated */
  constructor(shared: SharedArrayBuffer = new (globalThis.SharedArrayBuffer ?? ArrayBuffer)(LENGTH)) {
    this.shared = shared;
    this.words = new Int32Array(shared);
    this.bytes = new Uint8Array(shared);
  }

  // ---- Called by the thread ----

  /** Shows that the thread is not busy; called in each duty cycle. */
  beat(): void {
    this.words[BEATS]!++;
  }

  /**
   * Calls `send`, and notes its datagrams instead of sending them.
   * @param isAnew whether they replace all earlier ones
   */
  note(isAnew: boolean, send: () => void): void {
    this.lock();
    this.isOpen = true;
    if (isAnew) {
      this.words[DATAGRAMS] = 0;
    }
    try {
      send();
    } finally {
      this.isOpen = false;
      this.unlock();
    }
  }

  /** The number of datagrams that are noted. */
  get datagramCount(): number {
    return this.words[DATAGRAMS]!;
  }

  /** Notes a datagram of at most 68 bytes, while `isOpen`. */
  add(
    socket: Source,
    memory: { arrayBuffer: ArrayBuffer; byteOffset: number },
    offset: number,
    length: number,
    to: SocketAddress,
    key?: SealingKey,
  ): void {
    const { words, bytes } = this;
    const index = words[DATAGRAMS]!;
    if (index === MAX_DATAGRAMS || length > INDEX_BYTES - DATAGRAM_BYTES) {
      return;
    }
    words[DATAGRAMS] = index + 1;
    const word = FIRST_DATAGRAM + index * ENTRY_WORDS;
    const from = socket.localAddress;
    words[word] = socket.descriptor;
    words[word + 1] = to.port;
    words[word + 2] = to.scopeId;
    words[word + 3] = to.bytes.length;
    bytes.set(to.bytes, word * 4 + 16);
    words[word + 8] = from.scopeId;
    words[word + 9] = from.bytes.length;
    bytes.set(from.bytes, word * 4 + 40);
    words[word + 14] = length;
    words[word + INDEX_BYTES / 4] = key?.remoteIndex ?? 0;
    if (key !== undefined) {
      bytes.set(key.sendKey, word * 4 + KEY_BYTES);
    }
    bytes.set(new Uint8Array(memory.arrayBuffer, memory.byteOffset + offset, length), word * 4 + DATAGRAM_BYTES);
  }

  /** Notes a socket with a fixed port, for `lend`. */
  addListening({ descriptor, localAddress }: Source): void {
    this.lock();
    const word = this.listeningWordOf(0);
    if (word >= 0) {
      this.words.set([localAddress.port, descriptor], word);
    }
    this.unlock();
  }

  /** Removes a socket that is about to be closed, with its datagrams. */
  forget(socket: Source): void {
    this.lock();
    const { words } = this;
    const listening = this.listeningWordOf(socket.localAddress.port);
    if (listening >= 0 && words[listening + 1] === socket.descriptor) {
      words[listening] = 0;
    }
    const end = FIRST_DATAGRAM + words[DATAGRAMS]! * ENTRY_WORDS;
    for (let word = FIRST_DATAGRAM; word < end; word += ENTRY_WORDS) {
      if (words[word] === socket.descriptor) {
        words[word] = NO_SOCKET;
      }
    }
    this.unlock();
  }

  /** Notes the latest message of at most 116 bytes for the receivers of a publication. */
  say(sessionId: number, streamId: number, message: Uint8Array, length: number): void {
    this.lock();
    const { words, bytes } = this;
    let index = this.indexOf(sessionId, streamId);
    if (index < 0) {
      index = words[MESSAGES]! % MAX_MESSAGES;
      words[MESSAGES] = index + 1;
    }
    const word = FIRST_MESSAGE + index * ENTRY_WORDS;
    words[word] = sessionId;
    words[word + 1] = streamId;
    words[word + 2] = length;
    const start = word * 4 + MESSAGE_BYTES;
    for (let i = 0; i < length; i++) {
      bytes[start + i] = message[i]!;
    }
    this.unlock();
  }

  /** Removes all messages. */
  hush(): void {
    this.lock();
    this.words[MESSAGES] = 0;
    this.unlock();
  }

  /** Sets the credentials for the stand-in's own sockets, at most 1 KiB. */
  setCredentials(text: string): void {
    const encoded = new TextEncoder().encode(text);
    this.lock();
    this.bytes.set(encoded, CREDENTIALS_OFFSET);
    this.words[CREDENTIALS_LENGTH] = encoded.length;
    this.unlock();
  }

  // ---- Called by the stand-in ----

  /** Only valid within `read`. */
  get credentials(): string {
    const end = CREDENTIALS_OFFSET + this.words[CREDENTIALS_LENGTH]!;
    return new TextDecoder().decode(this.bytes.slice(CREDENTIALS_OFFSET, end));
  }

  /** Returns a counter for sealing a noted datagram. It is stored with the keys, so that it never repeats for one of them. */
  nextCounter(): number {
    return new Float64Array(this.shared, SEALED_COUNT_OFFSET, 1)[0]!++;
  }

  /** Changes with each duty cycle of the thread. */
  get beats(): number {
    return this.words[BEATS]!;
  }

  /** Returns the bytes of the message for the receivers of a publication; undefined when there is none. */
  messageFor(sessionId: number, streamId: number): Uint8Array | undefined {
    const index = this.indexOf(sessionId, streamId);
    if (index < 0) {
      return undefined;
    }
    const word = FIRST_MESSAGE + index * ENTRY_WORDS;
    const start = word * 4 + MESSAGE_BYTES;
    return this.bytes.subarray(start, start + this.words[word + 2]!);
  }

  /** Calls back with each datagram until the thread runs again. The thread changes nothing meanwhile. */
  read(onDatagram: (datagram: NotedDatagram) => void): void {
    const { beats, bytes, words } = this;
    // The thread may be busy for any time while it changes the notes.
    this.lock(Number.POSITIVE_INFINITY);
    try {
      for (let index = 0; index < words[DATAGRAMS]! && words[BEATS] === beats; index++) {
        const word = FIRST_DATAGRAM + index * ENTRY_WORDS;
        if (words[word] !== NO_SOCKET) {
          const start = word * 4;
          const toEnd = start + 16 + words[word + 3]!;
          const fromEnd = start + 40 + words[word + 9]!;
          const bytesStart = start + DATAGRAM_BYTES;
          const remoteIndex = words[word + INDEX_BYTES / 4]!;
          onDatagram({
            descriptor: words[word]!,
            from: SocketAddress.fromBytes(bytes.subarray(start + 40, fromEnd), 0, words[word + 8]!),
            to: SocketAddress.fromBytes(bytes.subarray(start + 16, toEnd), words[word + 1]!, words[word + 2]!),
            bytes: bytes.subarray(bytesStart, bytesStart + words[word + 14]!),
            ...(remoteIndex !== 0 && {
              key: { remoteIndex, sendKey: bytes.slice(start + KEY_BYTES, start + ENTRY_LENGTH) },
            }),
          });
        }
      }
    } finally {
      this.unlock();
    }
  }

  /** Calls back with the descriptor of the socket that listens on a port, if there is one. The thread does not close it meanwhile. */
  lend(port: number, use: (descriptor: number) => void): void {
    this.lock();
    try {
      const word = this.listeningWordOf(port);
      if (word >= 0) {
        use(this.words[word + 1]!);
      }
    } finally {
      this.unlock();
    }
  }

  /** Sleeps. Returns false when the stand-in has to end. */
  rest(durationMs: number): boolean {
    return Atomics.wait(this.words, END, 0, durationMs) === 'timed-out';
  }

  /** Stops the stand-in. */
  end(): void {
    Atomics.store(this.words, END, 1);
    Atomics.notify(this.words, END);
  }

  private listeningWordOf(port: number): number {
    for (let word = FIRST_LISTENING; word < LENGTH / 4; word += 2) {
      if (this.words[word] === port) {
        return word;
      }
    }
    return -1;
  }

  private indexOf(sessionId: number, streamId: number): number {
    const { words } = this;
    for (let index = 0; index < words[MESSAGES]!; index++) {
      const word = FIRST_MESSAGE + index * ENTRY_WORDS;
      if (words[word] === sessionId && words[word + 1] === streamId) {
        return index;
      }
    }
    return -1;
  }

  /** Takes the lock, after `maxSleeps` also from the other thread, because a dead one never releases it. */
  private lock(maxSleeps = MAX_SLEEPS): void {
    for (let sleeps = 0; sleeps < maxSleeps && Atomics.compareExchange(this.words, LOCK, 0, 1) !== 0; sleeps++) {
      Atomics.wait(this.words, LOCK, 1, LOCKED_MS);
    }
  }

  private unlock(): void {
    Atomics.store(this.words, LOCK, 0);
  }
}
