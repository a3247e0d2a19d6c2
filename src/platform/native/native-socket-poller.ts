import { constants } from 'node:os';
import { PlatformError, type SocketPoller, type UdpSocket } from '../mod.ts';
import { hasSyncEnded, longestSleepNs } from './background-sync.ts';
import { type Libc, libc } from './libc.ts';
import { NativeMemory } from './native-memory.ts';
import type { NativeUdpSocket } from './native-udp-socket.ts';
import { systemError } from './system-error.ts';
import { Timespec } from './timespec.ts';

const POLLIN = 1;
const INITIAL_CAPACITY = 16;
const NS_PER_MS = 1_000_000;
const LONGEST_MS = 0x7fff_ffff;

/** Lets another thread end a wait. */
export interface Waker {
  /** Becomes readable to end the wait; negative while there is none. */
  readonly descriptor: number;
  /** Returns false if the thread must not sleep. `afterSleep` follows in either case. */
  beforeSleep(): boolean;
  afterSleep(isReadable: boolean): void;
}

/**
 *     struct pollfd      0        4         6         8
 *                        +--------+---------+---------+
 *                        |   fd   | events  | revents |
 *                        +--------+---------+---------+
 */
export class NativeSocketPoller implements SocketPoller {
  waker: Waker | undefined;
  private readonly lib: Libc = libc();
  private readonly indexes = new Map<UdpSocket, number>();
  private readonly sockets: NativeUdpSocket[] = [];
  private readonly timeout = new Timespec();
  private words = new Int32Array(0);
  /** Addresses of the descriptors and of the timeout, as bigints for the reason given at `MessageHeaders.addresses`. */
  private descriptorsAddress = 0n;
  private readonly timeoutAddress = BigInt(this.timeout.address);
  private isClosed = false;
  private readonly hasBatchCalls: boolean;

  constructor(hasBatchCalls: boolean) {
    this.hasBatchCalls = hasBatchCalls;
  }

  add(socket: UdpSocket): void {
    if (this.indexes.has(socket)) {
      return;
    }
    const native = socket as NativeUdpSocket;
    if (this.isClosed || !native.isOpen) {
      const closed = this.isClosed ? 'poller' : 'socket';
      throw new PlatformError('EBADF', 'add', `cannot add a socket to a poller: the ${closed} was closed (EBADF)`);
    }
    this.ensureCapacity(this.sockets.length + 1);
    this.place(native, this.sockets.length);
    native.watchers.add(this);
  }

  remove(socket: UdpSocket): void {
    const index = this.indexes.get(socket);
    if (index === undefined) {
      return;
    }
    (socket as NativeUdpSocket).watchers.delete(this);
    this.indexes.delete(socket);
    const last = this.sockets.pop()!;
    if (last !== socket) {
      const events = this.words[this.sockets.length * 2 + 1]!;
      this.place(last, index);
      this.words[index * 2 + 1] = events;
    }
  }

  wait(timeoutNs: number): number {
    if (this.isClosed) {
      throw new PlatformError('EBADF', 'wait', 'cannot wait with a poller that was closed (EBADF)');
    }
    const { waker } = this;
    return timeoutNs > 0 && waker !== undefined && waker.descriptor >= 0
      ? this.waitWith(waker, timeoutNs)
      : this.waitFor(this.sockets.length, timeoutNs);
  }

  /** The descriptor of the waker follows those of the sockets. */
  private waitWith(waker: Waker, timeoutNs: number): number {
    const index = this.sockets.length;
    this.ensureCapacity(index + 1);
    this.words[index * 2] = waker.descriptor;
    this.words[index * 2 + 1] = POLLIN;
    const count = waker.beforeSleep() ? this.waitFor(index + 1, timeoutNs) : 1;
    waker.afterSleep(((this.words[index * 2 + 1]! >>> 16) & POLLIN) !== 0);
    return count;
  }

  private waitFor(descriptorCount: number, timeoutNs: number): number {
    let count: number;
    let leftNs = timeoutNs;
    do {
      const sleepNs = Math.min(leftNs, longestSleepNs());
      count = this.poll(descriptorCount, sleepNs);
      leftNs -= sleepNs;
    } while (count === 0 && leftNs > 0 && !hasSyncEnded());
    if (count >= 0) {
      return count;
    }
    const errno = this.lib.errno[0]!;
    for (let i = 0; i < descriptorCount; i++) {
      this.words[i * 2 + 1] = POLLIN;
    }
    // macOS answers EAGAIN while it has no memory for the call (XNU: `poll_nocancel`).
    if (errno !== constants.errno.EINTR && errno !== constants.errno.EAGAIN) {
      throw systemError('wait for', `${this.sockets.length} sockets`, errno);
    }
    return 0;
  }

  isReadable(socket: UdpSocket): boolean {
    const index = this.indexes.get(socket);
    return index !== undefined && this.words[index * 2 + 1]! >>> 16 !== 0;
  }

  close(): void {
    this.isClosed = true;
    for (const socket of this.sockets) {
      socket.watchers.delete(this);
    }
    this.sockets.length = 0;
    this.indexes.clear();
  }

  private poll(descriptorCount: number, timeoutNs: number): number {
    if (this.hasBatchCalls) {
      this.timeout.set(timeoutNs);
      return this.lib.ppoll(this.descriptorsAddress, descriptorCount, this.timeoutAddress, 0);
    }
    const timeoutMs = Math.min(Math.ceil(Math.max(0, timeoutNs) / NS_PER_MS), LONGEST_MS);
    return this.lib.poll(this.descriptorsAddress, descriptorCount, timeoutMs);
  }

  private place(socket: NativeUdpSocket, index: number): void {
    this.sockets[index] = socket;
    this.indexes.set(socket, index);
    this.words[index * 2] = socket.fd;
    this.words[index * 2 + 1] = POLLIN;
  }

  private ensureCapacity(count: number): void {
    if (count * 2 <= this.words.length) {
      return;
    }
    const memory = new NativeMemory(Math.max(INITIAL_CAPACITY, count * 2) * 8);
    const words = new Int32Array(memory.arrayBuffer);
    words.set(this.words);
    this.words = words;
    this.descriptorsAddress = BigInt(memory.address);
  }
}
