import type { TimerOrigin } from '../../protocol/mod.ts';

/**
 * The maximum number of timers that expire in one duty cycle, so that a large number of them does not delay everything
 * else.
 */
const POLL_LIMIT = 20;

/** What a service has asked for. */
export interface TimerRequest {
  deadline: bigint;
  origin: TimerOrigin | undefined;
}

interface Timer extends TimerRequest {
  readonly correlationId: bigint;
  index: number;
}

/**
 * The timers that services have scheduled: a binary heap by deadline, and an index by correlation id. Scheduling an id
 * again moves its timer. Timers with the same deadline expire in any order. Upstream:
 * `io.aeron.cluster.PriorityHeapTimerService`.
 */
export class ScheduledTimers {
  readonly #byCorrelationId = new Map<bigint, Timer>();
  readonly #heap: Timer[] = [];

  get size(): number {
    return this.#heap.length;
  }

  get(correlationId: bigint): Readonly<TimerRequest> | undefined {
    return this.#byCorrelationId.get(correlationId);
  }

  /** The earliest deadline; undefined when there is no timer. */
  get nextDeadline(): bigint | undefined {
    return this.#heap[0]?.deadline;
  }

  /**
   * Calls `expire` with the correlation id of each timer that is due. A timer is removed when `expire` returns true;
   * the first false ends the poll. Returns the number of removed timers.
   */
  poll(now: bigint, expire: (correlationId: bigint) => boolean): number {
    let expired = 0;
    while (expired < POLL_LIMIT) {
      const timer = this.#heap[0];
      if (timer === undefined || timer.deadline > now || !expire(timer.correlationId)) {
        break;
      }
      this.cancel(timer.correlationId);
      expired++;
    }
    return expired;
  }

  /** Schedules a timer, or moves the one that has this correlation id. */
  schedule(correlationId: bigint, deadline: bigint, origin?: TimerOrigin): void {
    const existing = this.#byCorrelationId.get(correlationId);
    if (existing !== undefined) {
      existing.deadline = deadline;
      existing.origin = origin;
      this.#up(existing.index, existing);
      this.#down(existing.index, existing);
      return;
    }
    const timer = { correlationId, deadline, origin, index: this.#heap.length };
    this.#heap.push(timer);
    this.#byCorrelationId.set(correlationId, timer);
    this.#up(timer.index, timer);
  }

  /** Cancels a timer. Returns whether there was one. */
  cancel(correlationId: bigint): boolean {
    const timer = this.#byCorrelationId.get(correlationId);
    if (timer === undefined) {
      return false;
    }
    this.#remove(timer);
    return true;
  }

  forEach(consumer: (correlationId: bigint, deadline: bigint) => void): void {
    for (const { correlationId, deadline } of this.#heap) {
      consumer(correlationId, deadline);
    }
  }

  #remove(timer: Timer): void {
    this.#byCorrelationId.delete(timer.correlationId);
    const last = this.#heap.pop()!;
    if (last !== timer) {
      this.#place(timer.index, last);
      this.#up(last.index, last);
      this.#down(last.index, last);
    }
  }

  #up(start: number, timer: Timer): void {
    let index = start;
    while (index > 0) {
      const parent = this.#heap[(index - 1) >>> 1]!;
      if (parent.deadline <= timer.deadline) {
        break;
      }
      const parentIndex = parent.index;
      this.#place(index, parent);
      index = parentIndex;
    }
    this.#place(index, timer);
  }

  #down(start: number, timer: Timer): void {
    const { length } = this.#heap;
    let index = start;
    for (;;) {
      let childIndex = 2 * index + 1;
      if (childIndex >= length) {
        break;
      }
      if (childIndex + 1 < length && this.#heap[childIndex + 1]!.deadline < this.#heap[childIndex]!.deadline) {
        childIndex++;
      }
      const child = this.#heap[childIndex]!;
      if (child.deadline >= timer.deadline) {
        break;
      }
      this.#place(index, child);
      index = childIndex;
    }
    this.#place(index, timer);
  }

  #place(index: number, timer: Timer): void {
    this.#heap[index] = timer;
    timer.index = index;
  }
}
