import { type EventCalls, libc } from './libc.ts';
import { NativeMemory } from './native-memory.ts';
import { hasFilter } from './time-slice.ts';

const CALLS =
  process.arch === 'arm64'
    ? { setup: 0, destroy: 1, submit: 2, getEvents: 4 }
    : { setup: 206, destroy: 207, submit: 209, getEvents: 208 };
/** Further syncs go to the C library. */
const CAPACITY = 16;
const CLOSE_ON_EXEC = 0x80000;
const FSYNC = 2;
const FDSYNC = 3;
const SIGNALS_DESCRIPTOR = 1;

/*
 * Indexes of 32-bit words:
 *
 *     0    4         5    14      15        16         18   22       26
 *     +----+---------+----+-------+---------+----------+----+--------+
 *     | id | opcode  | fd | flags | eventfd | list of  | id | result |
 *     +--------- struct iocb ---------------+ one iocb +- io_event --+
 */
const ID = 0;
const OPCODE = 4;
const FILE = 5;
const FLAGS = 14;
const EVENT_DESCRIPTOR = 15;
const LIST = 16;
const EVENT = 18;
const RESULT = 22;
const WORDS = 26;

/** The context is the address of a ring. As in libaio, comparing its head and tail saves a system call while it is empty. */
const RING_HEAD = 2;
const RING_TAIL = 3;
const RING_MAGIC = 4;
const MAGIC = 0xa10a10a1 | 0;

export interface QueuedSync {
  /** The error number; 0 after success, and undefined while the sync is in progress. */
  errno: number | undefined;
}

/** Syncs files with the asynchronous I/O of Linux 4.18 and later. Unlike `aio_fsync`, it can wake a thread that sleeps on sockets. */
export class SyncQueue {
  /** Signalled at the end of each sync. Nobody reads it, so wait for it edge-triggered. */
  readonly descriptor: number;
  readonly #calls: EventCalls;
  readonly #context: bigint;
  readonly #ring: Int32Array;
  readonly #memory = new NativeMemory(4 * WORDS);
  readonly #words = new Int32Array(this.#memory.arrayBuffer);
  readonly #pending: Array<QueuedSync | undefined> = Array(CAPACITY).fill(undefined);

  private constructor(calls: EventCalls, context: bigint, descriptor: number) {
    this.#calls = calls;
    this.#context = context;
    this.descriptor = descriptor;
    this.#ring = new Int32Array(libc().view(Number(context), 32));
    this.#words[FLAGS] = SIGNALS_DESCRIPTOR;
    this.#words[EVENT_DESCRIPTOR] = descriptor;
    new DataView(this.#memory.arrayBuffer).setBigUint64(4 * LIST, BigInt(this.#memory.address), true);
  }

  /** Returns undefined if the system refuses. */
  static open(calls: EventCalls): SyncQueue | undefined {
    // A filter of systemd kills the process for a forbidden call. Those of container runtimes return an error.
    if (process.env['INVOCATION_ID'] !== undefined && hasFilter(libc().prctl)) {
      return undefined;
    }
    const descriptor = calls.eventfd(0, CLOSE_ON_EXEC);
    if (descriptor < 0) {
      return undefined;
    }
    const context = new NativeMemory(8);
    if (calls.syscall(CALLS.setup, CAPACITY, context.address, 0, 0, 0) !== 0) {
      libc().close(descriptor);
      return undefined;
    }
    const queue = new SyncQueue(calls, new BigUint64Array(context.arrayBuffer)[0]!, descriptor);
    if (queue.#ring[RING_MAGIC] !== MAGIC) {
      queue.close();
      return undefined;
    }
    return queue;
  }

  /** Returns false if the queue is full, or the system refuses. */
  begin(sync: QueuedSync, fd: number, metadata: boolean): boolean {
    const id = this.#pending.indexOf(undefined);
    this.#words[ID] = id;
    this.#words[OPCODE] = metadata ? FSYNC : FDSYNC;
    this.#words[FILE] = fd;
    if (id < 0 || this.#calls.syscall(CALLS.submit, this.#context, 1, this.#memory.address + 4 * LIST, 0, 0) !== 1) {
      return false;
    }
    sync.errno = undefined;
    this.#pending[id] = sync;
    return true;
  }

  hasEnded(sync: QueuedSync): boolean {
    while (sync.errno === undefined && Atomics.load(this.#ring, RING_TAIL) !== this.#ring[RING_HEAD]) {
      this.#takeResult();
    }
    return sync.errno !== undefined;
  }

  /** Waits for a sync, and returns its error number. */
  end(sync: QueuedSync): number {
    while (sync.errno === undefined) {
      this.#takeResult();
    }
    return sync.errno;
  }

  /** Waits for the syncs in progress, whose results stay available. */
  close(): void {
    while (this.#pending.some((sync) => sync !== undefined)) {
      this.#takeResult();
    }
    this.#calls.syscall(CALLS.destroy, this.#context, 0, 0, 0, 0);
    libc().close(this.descriptor);
  }

  /** Blocks until there is one, or a signal arrives. */
  #takeResult(): void {
    if (this.#calls.syscall(CALLS.getEvents, this.#context, 1, 1, this.#memory.address + 4 * EVENT, 0) === 1) {
      const id = this.#words[EVENT]!;
      this.#pending[id]!.errno = Math.abs(this.#words[RESULT]!);
      this.#pending[id] = undefined;
    }
  }
}
