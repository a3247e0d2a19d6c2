import { constants } from 'node:os';
import { PlatformError, type SocketPoller, type UdpSocket } from '../mod.ts';
import { areSyncsQueued, hasSyncEnded, listenForSyncs, longestSleepNs, syncDescriptor } from './background-sync.ts';
import { type EventCalls, libc } from './libc.ts';
import { NativeMemory } from './native-memory.ts';
import type { Waker } from './native-socket-poller.ts';
import type { NativeUdpSocket } from './native-udp-socket.ts';
import { ReadableAlarm } from './readable-alarm.ts';
import { ReadableWatch } from './readable-watch.ts';
import { systemError } from './system-error.ts';
import { Timespec } from './timespec.ts';

const CLOSE_ON_EXEC = 0x80000;
const ADD = 1;
const DELETE = 2;
const READABLE = 1;
const EDGE_TRIGGERED = 1 << 31;
const NONE = -1;
const NS_PER_MS = 1_000_000;
const LONGEST_MS = 0x7fff_ffff;

/** struct epoll_event { u32 events; u64 data }, in 32-bit words. It is packed on x64. */
const EVENT_WORDS = process.arch === 'x64' ? 3 : 4;
const DATA = EVENT_WORDS - 2;

/** The poller on Linux. A wait costs the same however many sockets are silent, and ends as soon as a sync does. */
export class EpollPoller implements SocketPoller {
  waker: Waker | undefined;
  readonly #calls: EventCalls;
  #epoll: number;
  readonly #sockets = new Map<number, NativeUdpSocket>();
  /** The sockets that the last wait has found, followed by `undefined`. */
  readonly #readable: Array<NativeUdpSocket | undefined> = [undefined];
  /** The number of the last wait that has found a socket, by its descriptor. */
  #foundBy = new Float64Array(64);
  #waitNumber = 1;
  #events = new Int32Array(0);
  #eventsAddress = 0n;
  /** An epoll_event for changes, or a pollfd for short sleeps. */
  readonly #argument = new NativeMemory(16);
  readonly #argumentWords = new Int32Array(this.#argument.arrayBuffer);
  readonly #argumentAddress = BigInt(this.#argument.address);
  readonly #timeout = new Timespec();
  readonly #timeoutAddress = BigInt(this.#timeout.address);
  readonly #stopListening = listenForSyncs();
  #syncDescriptor = NONE;
  #wakerDescriptor = NONE;
  #isWakerReadable = false;
  #alarm: ReadableWatch | ReadableAlarm | undefined;

  private constructor(calls: EventCalls, epoll: number) {
    this.#calls = calls;
    this.#epoll = epoll;
    this.#makeRoom(0);
  }

  /** Returns undefined if the system has no epoll, or the process no descriptor left. */
  static open(): EpollPoller | undefined {
    const calls = libc().eventCalls;
    const epoll = calls?.epoll_create1(CLOSE_ON_EXEC) ?? NONE;
    return epoll < 0 ? undefined : new EpollPoller(calls!, epoll);
  }

  add(socket: UdpSocket): void {
    const native = socket as NativeUdpSocket;
    if (this.#epoll === NONE || !native.isOpen) {
      const closed = native.isOpen ? 'poller' : 'socket';
      throw new PlatformError('EBADF', 'add', `cannot add a socket to a poller: the ${closed} was closed (EBADF)`);
    }
    if (!this.#sockets.has(native.fd)) {
      this.#change(ADD, native.fd, READABLE);
      this.#sockets.set(native.fd, native);
      this.#makeRoom(native.fd);
      native.watchers.add(this);
    }
  }

  remove(socket: UdpSocket): void {
    const { fd, watchers } = socket as NativeUdpSocket;
    if (this.#sockets.delete(fd)) {
      watchers.delete(this);
      this.#foundBy[fd] = 0;
      this.#change(DELETE, fd, 0);
    }
  }

  wait(timeoutNs: number): number {
    if (this.#epoll === NONE) {
      throw new PlatformError('EBADF', 'wait', 'cannot wait with a poller that was closed (EBADF)');
    }
    const { waker } = this;
    if (timeoutNs <= 0) {
      return this.#collect(0);
    }
    if (waker === undefined || waker.descriptor < 0) {
      return this.#sleep(timeoutNs);
    }
    if (this.#wakerDescriptor === NONE) {
      this.#change(ADD, waker.descriptor, READABLE);
      this.#wakerDescriptor = waker.descriptor;
    }
    const count = waker.beforeSleep() ? this.#sleep(timeoutNs) : 1 + this.#collect(0);
    waker.afterSleep(this.#isWakerReadable);
    return count + (this.#isWakerReadable ? 1 : 0);
  }

  isReadable(socket: UdpSocket): boolean {
    return this.#foundBy[(socket as NativeUdpSocket).fd] === this.#waitNumber;
  }

  readableAt(index: number): UdpSocket | undefined {
    return this.#readable[index];
  }

  get notifiesDirectly(): boolean {
    this.#alarm ??= ReadableWatch.open(this.#epoll);
    return this.#alarm instanceof ReadableWatch;
  }

  notify(callback: () => void): boolean {
    this.#alarm ??= ReadableWatch.open(this.#epoll) ?? new ReadableAlarm(this.#epoll);
    return this.#alarm.set(callback) && this.#hearsSyncs() && !hasSyncEnded();
  }

  close(): void {
    if (this.#epoll === NONE) {
      return;
    }
    for (const socket of this.#sockets.values()) {
      socket.watchers.delete(this);
    }
    this.#sockets.clear();
    this.#waitNumber++;
    this.#alarm?.close();
    libc().close(this.#epoll);
    this.#epoll = NONE;
    this.#stopListening();
  }

  #sleep(timeoutNs: number): number {
    // An earlier wait may have taken the signal of a sync, which is why its end is checked first.
    for (let leftNs = timeoutNs; !hasSyncEnded();) {
      const sleepNs = this.#hearsSyncs() ? leftNs : Math.min(leftNs, longestSleepNs());
      const count =
        sleepNs < NS_PER_MS ? this.#nap(sleepNs) : this.#collect(Math.min(Math.ceil(sleepNs / NS_PER_MS), LONGEST_MS));
      leftNs -= sleepNs;
      if (count > 0 || this.#isWakerReadable || leftNs <= 0) {
        return count;
      }
    }
    return this.#collect(0);
  }

  /** `epoll_wait` counts in milliseconds, and its successor needs Linux 5.11. */
  #nap(durationNs: number): number {
    this.#argumentWords[0] = this.#epoll;
    this.#argumentWords[1] = READABLE;
    this.#timeout.set(durationNs);
    return libc().ppoll(this.#argumentAddress, 1, this.#timeoutAddress, 0) === 0 ? this.#take(0) : this.#collect(0);
  }

  /** Returns the number of readable sockets. */
  #collect(timeoutMs: number): number {
    const count = this.#calls.epoll_wait(this.#epoll, this.#eventsAddress, this.#sockets.size + 2, timeoutMs);
    if (count < 0 && libc().errno[0] !== constants.errno.EINTR) {
      throw systemError('wait for', `${this.#sockets.size} sockets`, libc().errno[0]!);
    }
    return this.#take(count);
  }

  #take(eventCount: number): number {
    let count = 0;
    this.#waitNumber++;
    this.#isWakerReadable = false;
    for (let i = 0; i < eventCount; i++) {
      const fd = this.#events[i * EVENT_WORDS + DATA]!;
      if (fd === this.#wakerDescriptor) {
        this.#isWakerReadable = true;
      } else if (fd !== this.#syncDescriptor) {
        this.#foundBy[fd] = this.#waitNumber;
        this.#readable[count++] = this.#sockets.get(fd);
      }
    }
    this.#readable[count] = undefined;
    return count;
  }

  /** Whether each sync in progress will end a wait. */
  #hearsSyncs(): boolean {
    if (this.#syncDescriptor === NONE && syncDescriptor() >= 0) {
      this.#change(ADD, syncDescriptor(), READABLE | EDGE_TRIGGERED);
      this.#syncDescriptor = syncDescriptor();
    }
    return areSyncsQueued();
  }

  #change(operation: number, fd: number, events: number): void {
    this.#argumentWords[0] = events;
    this.#argumentWords[DATA] = fd;
    if (this.#calls.epoll_ctl(this.#epoll, operation, fd, this.#argument.address) !== 0) {
      throw systemError('watch', `the descriptor ${fd}`, libc().errno[0]!);
    }
  }

  #makeRoom(fd: number): void {
    if (fd >= this.#foundBy.length) {
      const grown = new Float64Array(2 * fd);
      grown.set(this.#foundBy);
      this.#foundBy = grown;
    }
    const words = (this.#sockets.size + 2) * EVENT_WORDS;
    if (words > this.#events.length) {
      const memory = new NativeMemory(2 * 4 * words);
      this.#events = new Int32Array(memory.arrayBuffer);
      this.#eventsAddress = BigInt(memory.address);
    }
  }
}
