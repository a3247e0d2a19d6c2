import { MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';

/** If a request was queued for less than this, a shorter queue would not have saved it. */
const MIN_WAIT_NS = 50 * MILLISECOND_NS;
/** Timeouts must occur at this many moments, this far apart. A program that cancels its requests does so all at once. */
const MOMENTS = 3;
const MOMENT_NS = 40 * MILLISECOND_NS;
/** Timeouts or refusals that are further apart belong to different overloads. */
const CALM_NS = SECOND_NS;
/** Shedding removes the timeouts that justify it. So it stops after this time, and resumes only if they return. */
export const SHEDDING_NS = 20 * SECOND_NS;

/**
 * Decides when a client refuses queued requests that have an abort signal. It has no clock and does no I/O.
 *
 * Under lasting overload, a FIFO queue grows until each request is sent just before its caller gives up, and all work is in
 * vain. A signal does not reveal its deadline, so the shedder waits for exactly that: most of the requests that leave the
 * queue are abandoned before their answer. It then limits the time in the queue to half of what those requests spent there.
 * As in CoDel, the limit applies at the head of the queue, so it needs no estimate of the rate and keeps the order.
 *
 * A request that is abandoned in the queue has cost nothing, and does not count. So impatient callers cannot cause the
 * refusal of patient ones while the cluster does useful work.
 */
export class LoadShedder {
  /** By how many the timeouts outnumber the answers, since they began to. */
  #excess = 0;
  #moments = 0;
  #momentNs = -Infinity;
  #longestWaitNs = 0;
  #maxWaitNs = Infinity;
  #startedNs = -Infinity;
  #lastShedNs = -Infinity;
  #interruptedNs = -Infinity;

  /** A request has been answered while its caller was waiting. */
  onAnswered(): void {
    this.#excess = Math.max(0, this.#excess - 1);
  }

  /** A caller has given up after its request was sent. */
  onAbandoned(queuedNs: number, sentNs: number, nowNs: number): void {
    const waitNs = sentNs - queuedNs;
    if (waitNs < MIN_WAIT_NS || queuedNs <= this.#interruptedNs) {
      return;
    }
    if (this.#excess === 0 || nowNs - this.#momentNs > CALM_NS) {
      this.#excess = 0;
      this.#moments = 0;
      this.#longestWaitNs = 0;
    }
    this.#excess++;
    this.#longestWaitNs = Math.max(this.#longestWaitNs, waitNs);
    if (this.#moments === 0 || nowNs - this.#momentNs >= MOMENT_NS) {
      this.#moments++;
      this.#momentNs = nowNs;
    }
    if (this.#moments === MOMENTS) {
      this.#maxWaitNs = this.#longestWaitNs / 2;
      this.#startedNs = nowNs;
      this.#lastShedNs = nowNs;
      this.#excess = 0;
    }
  }

  /** The requests made so far have waited for a reason other than load, such as a failover. */
  onInterruption(nowNs: number): void {
    this.#interruptedNs = nowNs;
    this.#excess = 0;
  }

  /** Decides whether the request at the head of the queue is refused instead of being sent. */
  sheds(queuedNs: number, nowNs: number): boolean {
    const isOverloaded = nowNs - this.#startedNs < SHEDDING_NS && queuedNs - this.#lastShedNs < CALM_NS;
    if (!isOverloaded || nowNs - queuedNs <= this.#maxWaitNs || queuedNs <= this.#interruptedNs) {
      return false;
    }
    this.#lastShedNs = nowNs;
    return true;
  }
}

/** Creates the error for a refusal. Its stack trace would show only this package, and cost more than the rest of the request. */
export function withoutStack<E extends Error>(create: () => E): E {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', 0);
  try {
    return create();
  } finally {
    Reflect.set(Error, 'stackTraceLimit', limit);
  }
}
