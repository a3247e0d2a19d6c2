import { constants as fileConstants } from 'node:fs';
import { constants } from 'node:os';
import { type AsynchronousCalls, libc } from './libc.ts';
import { allocateLasting } from './native-memory.ts';
import { performanceNow } from './originals.ts';
import { type QueuedSync, SyncQueue } from './sync-queue.ts';

const LIST_OFFSET = 256;
const NOTIFY_OFFSET = 44;
const SIGEV_NONE = 1;
const { EINPROGRESS } = constants.errno;

/**
 * While a sync is in progress, a sleeping thread wakes regularly to check for its end: first after this time, then
 * after a fraction of the elapsed time. On a busy machine, shorter sleeps take processor time from the thread that
 * syncs: with 20 us, syncs took several times as long.
 */
const SHORTEST_SLEEP_NS = 100_000;
const SLEEPS_PER_SYNC = 8;

/** The syncs started by this thread that have not been found to be complete. */
const inProgress: BackgroundSync[] = [];

let listenerCount = 0;
/** Opened at the first sync of a thread that has a listener; null if the system has refused it. */
let queue: SyncQueue | null | undefined;

/** Called by a poller that waits for `syncDescriptor`. It calls the result when it closes. */
export function listenForSyncs(): () => void {
  listenerCount++;
  return () => {
    if (--listenerCount === 0) {
      queue?.close();
      queue = undefined;
    }
  };
}

/** See `SyncQueue.descriptor`; negative while there is none. */
export function syncDescriptor(): number {
  return queue?.descriptor ?? -1;
}

/** Whether all syncs in progress will signal `syncDescriptor`. */
export function areSyncsQueued(): boolean {
  return inProgress.every(isQueued);
}

function isQueued(sync: BackgroundSync): boolean {
  return sync.queue !== undefined;
}

/** The maximum time for which this thread may sleep before it has to call `hasSyncEnded`. */
export function longestSleepNs(): number {
  return inProgress.length === 0
    ? Number.POSITIVE_INFINITY
    : Math.max(SHORTEST_SLEEP_NS, ((performanceNow() - inProgress.at(-1)!.beginMs) * 1e6) / SLEEPS_PER_SYNC);
}

/** Whether a sync started by this thread has ended. Returns true only once for each sync. */
export function hasSyncEnded(): boolean {
  for (let i = 0; i < inProgress.length; i++) {
    if (inProgress[i]!.hasEnded) {
      inProgress.splice(i, 1);
      return true;
    }
  }
  return false;
}

function forget(sync: BackgroundSync): void {
  const index = inProgress.indexOf(sync);
  if (index >= 0) {
    inProgress.splice(index, 1);
  }
}

/**
 * Syncs a file again and again: through the thread's `SyncQueue`, or else in a thread of the C library (aio_fsync).
 *
 *     struct aiocb    0      4        8          16       24       32      40       44       48            256
 *     on Linux        +------+--------+----------+--------+--------+-------+--------+--------+-------------+---------+
 *                     |  fd  | opcode | priority | buffer | length | value | signal | notify | what the C  | list of |
 *                     +------+--------+----------+--------+--------+-------+--------+--------+ library adds+ one     |
 */
export class BackgroundSync implements QueuedSync {
  beginMs = 0;
  errno: number | undefined = 0;
  /** The queue that has taken the last sync. */
  queue: SyncQueue | undefined;
  private readonly calls: AsynchronousCalls;
  private readonly request: Int32Array;
  private readonly address: number;

  private constructor(calls: AsynchronousCalls) {
    const memory = allocateLasting(LIST_OFFSET + 8);
    new DataView(memory.arrayBuffer).setBigUint64(LIST_OFFSET, BigInt(memory.address), true);
    this.calls = calls;
    this.request = new Int32Array(memory.arrayBuffer, 0, LIST_OFFSET / 4);
    this.address = memory.address;
  }

  /** undefined when the system has no such threads. */
  static create(): BackgroundSync | undefined {
    const calls = libc().asynchronousCalls;
    return calls === undefined ? undefined : new BackgroundSync(calls);
  }

  /** Begins a sync. Returns false when the system refuses it, for example because it has too many. */
  begin(fd: number, metadata: boolean): boolean {
    const { eventCalls } = libc();
    if (queue === undefined && listenerCount > 0 && eventCalls !== undefined) {
      queue = SyncQueue.open(eventCalls) ?? null;
    }
    this.queue = eventCalls !== undefined && queue?.begin(this, fd, metadata) ? queue : undefined;
    if (this.queue === undefined && !this.beginInLibrary(fd, metadata)) {
      return false;
    }
    this.beginMs = performanceNow();
    inProgress.push(this);
    return true;
  }

  private beginInLibrary(fd: number, metadata: boolean): boolean {
    const { calls, request } = this;
    request.fill(0);
    request[0] = fd;
    request[NOTIFY_OFFSET / 4] = SIGEV_NONE;
    return calls.aio_fsync(metadata ? fileConstants.O_SYNC : fileConstants.O_DSYNC, this.address) === 0;
  }

  get hasEnded(): boolean {
    return this.queue?.hasEnded(this) ?? this.calls.aio_error(this.address) !== EINPROGRESS;
  }

  /** Returns the error number of the sync, 0 when it was successful. Waits for its end, if necessary. */
  end(): number {
    const { address, calls } = this;
    if (this.queue !== undefined) {
      forget(this);
      return this.queue.end(this);
    }
    while (!this.hasEnded) {
      calls.aio_suspend(address + LIST_OFFSET, 1, 0);
    }
    forget(this);
    const errno = calls.aio_error(address);
    calls.aio_return(address);
    return errno;
  }

  /** Frees the memory of the request. No sync may be in progress, and none can be started afterwards. */
  free(): void {
    libc().free(this.address);
  }
}
