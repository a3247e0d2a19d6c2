/** A timer that has met a limit runs again after half the time that it has been overdue, within these bounds. */
const MIN_RETRY_MS = 1000;
const MAX_RETRY_MS = 300_000;

/** A pending timer of the service, which runs one of its handlers. */
export interface Timer {
  /** The timer id. Timers with the same deadline run in the order of their ids. */
  readonly id: number;
  readonly name: string;
  /** The encoded payload. */
  readonly payload: Uint8Array;
  /** The key for `cancel`. */
  readonly key: string | undefined;
  /** Cluster time in milliseconds. */
  readonly deadlineMs: number;
  /** The interval of a repeating timer; undefined if it runs once. */
  readonly intervalMs: number | undefined;
  /** Set while the timer waits for its suspended handler. Its own `deadlineMs` is then infinite. */
  readonly parked?: { readonly deadlineMs: number; readonly isSkipped: boolean };
  /** Set while the timer waits at a limit, which `code` names. Its own `deadlineMs` is then that of the retry. */
  readonly waiting?: { readonly dueMs: number; readonly code: string };
}

/** A timer and its index in the heap. */
interface Slot {
  timer: Timer;
  index: number;
}

/**
 * The pending timers: a binary heap ordered by deadline, and an index by key. A single cluster timer is set to the next
 * deadline, so a hundred thousand reminders cause no messages to the consensus module.
 */
export class Timers {
  readonly #heap: Slot[] = [];
  readonly #byKey = new Map<string, Slot>();
  /** The total length of all payloads, in bytes. */
  length = 0;
  /** The approximate memory of the timers besides their payloads, in bytes. */
  overhead = 0;
  /** The number of timers that wait at a limit, by name and error code. */
  readonly waiting: Map<string, { readonly name: string; readonly code: string; count: number }> = new Map();
  /** The repeating timer that `takeDue` has returned last. */
  #repeated: Slot | undefined;

  get size(): number {
    return this.#heap.length;
  }

  /** The next deadline, in milliseconds of cluster time; undefined without timers. */
  get nextDeadlineMs(): number | undefined {
    return this.#heap[0]?.timer.deadlineMs;
  }

  hasKey(key: string): boolean {
    return this.#byKey.has(key);
  }

  /** Adds a timer, replacing any with the same key. */
  add(timer: Timer): void {
    const slot = { timer, index: this.#heap.length };
    if (timer.key !== undefined) {
      this.cancel(timer.key);
      slot.index = this.#heap.length;
      this.#byKey.set(timer.key, slot);
    }
    this.length += timer.payload.length;
    this.overhead += overheadOf(timer);
    this.#countWaiting(timer, 1);
    this.#heap.push(slot);
    this.#up(slot);
  }

  cancel(key: string): void {
    const slot = this.#byKey.get(key);
    if (slot !== undefined) {
      this.#remove(slot);
    }
  }

  /** Returns the next timer that is due. Removes it, or moves it to its next run if it repeats. */
  takeDue(nowMs: number): Timer | undefined {
    const slot = this.#heap[0];
    if (slot === undefined || slot.timer.deadlineMs > nowMs) {
      return undefined;
    }
    const { timer } = slot;
    if (timer.intervalMs === undefined) {
      this.#remove(slot);
    } else {
      // If several runs were missed while the cluster had no leader, the timer runs only once.
      const { waiting, ...regular } = timer;
      const dueMs = waiting?.dueMs ?? timer.deadlineMs;
      const missed = Math.floor((nowMs - dueMs) / timer.intervalMs);
      slot.timer = { ...regular, deadlineMs: dueMs + (missed + 1) * timer.intervalMs };
      this.#countWaiting(timer, -1);
      this.#repeated = slot;
      this.#down(slot);
    }
    return timer;
  }

  /** Schedules a retry of the timer that `takeDue` has just returned. One that repeats keeps its rhythm. */
  retry(timer: Timer, code: string, nowMs: number): void {
    const dueMs = timer.waiting?.dueMs ?? timer.deadlineMs;
    let deadlineMs = nowMs + Math.min(MAX_RETRY_MS, Math.max(MIN_RETRY_MS, Math.floor((nowMs - dueMs) / 2)));
    if (timer.intervalMs !== undefined) {
      deadlineMs = Math.min(deadlineMs, this.#repeated!.timer.deadlineMs);
      this.#remove(this.#repeated!);
    }
    this.add({ ...timer, deadlineMs, waiting: { dueMs, code } });
  }

  /** Parks the next timer if it is due and has to wait. Returns whether it did. */
  parkDue(nowMs: number, mustWait: (timer: Timer) => boolean): boolean {
    const slot = this.#heap[0];
    if (slot === undefined || slot.timer.deadlineMs > nowMs || !mustWait(slot.timer)) {
      return false;
    }
    this.#remove(slot);
    this.addParked(slot.timer, false);
    return true;
  }

  /** Adds a timer that can be cancelled or replaced, but does not expire before `unpark`. */
  addParked(timer: Timer, isSkipped: boolean): void {
    this.add({ ...timer, deadlineMs: Infinity, parked: { deadlineMs: timer.deadlineMs, isSkipped } });
  }

  /** Restores the deadlines of parked timers, and removes obsolete timers, whether parked or not. */
  unpark(isObsolete: (timer: Timer) => boolean): void {
    for (const slot of this.#heap.filter(({ timer }) => timer.parked !== undefined || isObsolete(timer))) {
      const { parked, ...timer } = slot.timer;
      this.#remove(slot);
      if (!isObsolete(slot.timer)) {
        this.add({ ...timer, deadlineMs: parked!.deadlineMs });
      }
    }
  }

  /**
   * Iterates in an order from which `add` rebuilds the same heap, so that members stay identical whether or
   * not they have restarted.
   */
  *[Symbol.iterator](): Generator<Timer> {
    for (const { timer } of this.#heap) {
      yield timer;
    }
  }

  #countWaiting({ name, waiting }: Timer, change: number): void {
    if (waiting !== undefined) {
      const key = `${waiting.code} ${name}`;
      const entry = this.waiting.get(key) ?? { name, code: waiting.code, count: 0 };
      entry.count += change;
      entry.count === 0 ? this.waiting.delete(key) : this.waiting.set(key, entry);
    }
  }

  #remove(slot: Slot): void {
    this.#countWaiting(slot.timer, -1);
    this.length -= slot.timer.payload.length;
    this.overhead -= overheadOf(slot.timer);
    if (slot.timer.key !== undefined) {
      this.#byKey.delete(slot.timer.key);
    }
    const last = this.#heap.pop()!;
    if (last !== slot) {
      last.index = slot.index;
      this.#up(last);
      this.#down(last);
    }
  }

  #up(slot: Slot): void {
    while (slot.index > 0) {
      const parent = this.#heap[(slot.index - 1) >>> 1]!;
      if (!isBefore(slot.timer, parent.timer)) {
        break;
      }
      const { index } = parent;
      this.#place(parent, slot.index);
      slot.index = index;
    }
    this.#place(slot, slot.index);
  }

  #down(slot: Slot): void {
    for (;;) {
      const left = this.#heap[2 * slot.index + 1];
      const right = this.#heap[2 * slot.index + 2];
      const child = left !== undefined && right !== undefined && isBefore(right.timer, left.timer) ? right : left;
      if (child === undefined || !isBefore(child.timer, slot.timer)) {
        break;
      }
      const { index } = child;
      this.#place(child, slot.index);
      slot.index = index;
    }
    this.#place(slot, slot.index);
  }

  #place(slot: Slot, index: number): void {
    this.#heap[index] = slot;
    slot.index = index;
  }
}

function overheadOf({ key }: Timer): number {
  return 300 + (key?.length ?? 0);
}

function isBefore(a: Timer, b: Timer): boolean {
  return a.deadlineMs < b.deadlineMs || (a.deadlineMs === b.deadlineMs && a.id < b.id);
}
