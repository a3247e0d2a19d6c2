/** A timer that has failed runs again after half the time that it has been overdue, within these bounds. */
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
  /**
   * Set while the timer waits after a failure, which `code` names. Its own `deadlineMs` is then that of the retry.
   * `isAside` is set by the rule `keptTimers`.
   */
  readonly waiting?: { readonly dueMs: number; readonly code: string; readonly isAside?: true };
}

/** A timer and its index in its heap. */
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
  /** A second heap, with the retries for which commands do not wait. */
  readonly #aside: Slot[] = [];
  readonly #byKey = new Map<string, Slot>();
  /** The total length of all payloads, in bytes. */
  length = 0;
  /** The approximate memory of the timers besides their payloads, in bytes. */
  overhead = 0;
  /** The number of timers that wait for a retry, by name and error code. */
  readonly waiting: Map<string, { readonly name: string; readonly code: string; count: number }> = new Map();
  /** The repeating timer that was taken last. */
  #repeated: Slot | undefined;

  get size(): number {
    return this.#heap.length + this.#aside.length;
  }

  /** The next deadline, in milliseconds of cluster time; undefined without timers. */
  get nextDeadlineMs(): number | undefined {
    return this.next?.deadlineMs;
  }

  get next(): Timer | undefined {
    const first = this.#heap[0]?.timer;
    const retry = this.#aside[0]?.timer;
    return retry !== undefined && (first === undefined || isBefore(retry, first)) ? retry : first;
  }

  /** Returns the next timer that has to run before a command at this time. */
  overdue(nowMs: number): Timer | undefined {
    const timer = this.#heap[0]?.timer;
    return timer !== undefined && timer.deadlineMs < nowMs ? timer : undefined;
  }

  /** Returns the name of the timer with this key. */
  nameOf(key: string): string | undefined {
    return this.#byKey.get(key)?.timer.name;
  }

  /** Adds a timer, replacing any with the same key. */
  add(timer: Timer): void {
    this.#add(timer);
  }

  #add(timer: Timer): Slot {
    const slot = { timer, index: 0 };
    if (timer.key !== undefined) {
      this.cancel(timer.key);
      this.#byKey.set(timer.key, slot);
    }
    this.length += timer.payload.length;
    this.overhead += overheadOf(timer);
    this.#countWaiting(timer, 1);
    slot.index = this.#heapOf(timer).push(slot) - 1;
    this.#up(slot);
    return slot;
  }

  cancel(key: string): void {
    const slot = this.#byKey.get(key);
    if (slot !== undefined) {
      this.#remove(slot);
    }
  }

  /** Returns the next timer that is due, and takes it. */
  takeDue(nowMs: number): Timer | undefined {
    const timer = this.next;
    if (timer === undefined || timer.deadlineMs > nowMs) {
      return undefined;
    }
    this.take(timer, nowMs);
    return timer;
  }

  /** Removes the timer of `next` or `overdue`, or moves it to its next run if it repeats. */
  take(timer: Timer, nowMs: number): void {
    const slot = this.#heapOf(timer)[0]!;
    if (timer.intervalMs === undefined) {
      this.#remove(slot);
    } else {
      // If several runs were missed while the cluster had no leader, the timer runs only once.
      const { waiting, ...regular } = timer;
      const dueMs = waiting?.dueMs ?? timer.deadlineMs;
      const missed = Math.floor((nowMs - dueMs) / timer.intervalMs);
      const next = { ...regular, deadlineMs: dueMs + (missed + 1) * timer.intervalMs };
      if (waiting?.isAside) {
        this.#remove(slot);
        this.#repeated = this.#add(next);
      } else {
        slot.timer = next;
        this.#countWaiting(timer, -1);
        this.#repeated = slot;
        this.#down(slot);
      }
    }
  }

  /** Moves the timer of `overdue` to a later deadline. */
  postpone(timer: Timer, deadlineMs: number): void {
    this.#remove(this.#heap[0]!);
    this.add({ ...timer, deadlineMs });
  }

  /** Schedules a retry of the timer that was just taken. One that repeats keeps its rhythm. */
  retry(timer: Timer, code: string, nowMs: number, isAside: boolean): void {
    const dueMs = timer.waiting?.dueMs ?? timer.deadlineMs;
    let deadlineMs = nowMs + Math.min(MAX_RETRY_MS, Math.max(MIN_RETRY_MS, Math.floor((nowMs - dueMs) / 2)));
    if (timer.intervalMs !== undefined) {
      deadlineMs = Math.min(deadlineMs, this.#repeated!.timer.deadlineMs);
      this.#remove(this.#repeated!);
    }
    this.add({ ...timer, deadlineMs, waiting: { dueMs, code, ...(isAside && { isAside }) } });
  }

  /** Parks the timer of `next` or `overdue`. */
  park(timer: Timer): void {
    this.#remove(this.#heapOf(timer)[0]!);
    this.addParked(timer, false);
  }

  /** Adds a timer that can be cancelled or replaced, but does not expire before `unpark`. */
  addParked(timer: Timer, isSkipped: boolean): void {
    this.add({ ...timer, deadlineMs: Infinity, parked: { deadlineMs: timer.deadlineMs, isSkipped } });
  }

  /** Restores the deadlines of parked timers, and removes obsolete timers, whether parked or not. */
  unpark(isObsolete: (timer: Timer) => boolean): void {
    const slots = this.#heap.concat(this.#aside);
    for (const slot of slots.filter(({ timer }) => timer.parked !== undefined || isObsolete(timer))) {
      const { parked, ...timer } = slot.timer;
      this.#remove(slot);
      if (!isObsolete(slot.timer)) {
        this.add({ ...timer, deadlineMs: parked!.deadlineMs });
      }
    }
  }

  /**
   * Iterates in an order from which `add` rebuilds the same heaps, so that members stay identical whether or
   * not they have restarted.
   */
  *[Symbol.iterator](): Generator<Timer> {
    for (const heap of [this.#heap, this.#aside]) {
      for (const { timer } of heap) {
        yield timer;
      }
    }
  }

  #heapOf({ waiting }: Timer): Slot[] {
    return waiting?.isAside ? this.#aside : this.#heap;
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
    const last = this.#heapOf(slot.timer).pop()!;
    if (last !== slot) {
      last.index = slot.index;
      this.#up(last);
      this.#down(last);
    }
  }

  #up(slot: Slot): void {
    const heap = this.#heapOf(slot.timer);
    while (slot.index > 0) {
      const parent = heap[(slot.index - 1) >>> 1]!;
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
    const heap = this.#heapOf(slot.timer);
    for (;;) {
      const left = heap[2 * slot.index + 1];
      const right = heap[2 * slot.index + 2];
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
    this.#heapOf(slot.timer)[index] = slot;
    slot.index = index;
  }
}

function overheadOf({ key }: Timer): number {
  return 300 + (key?.length ?? 0);
}

function isBefore(a: Timer, b: Timer): boolean {
  return a.deadlineMs < b.deadlineMs || (a.deadlineMs === b.deadlineMs && a.id < b.id);
}
