import { CallQueue, type QueuedCall } from './call-queue.ts';

/** With more held calls than this, waiting would limit the throughput of the client. */
const MAX_HELD = 8;

/** What a call does. It is 'unknown' if its name may belong to a version of the service that the client has not seen yet. */
export type CallKind = 'command' | 'query' | 'unknown';

export interface OrderedCall extends QueuedCall {
  /** Without it, the call neither waits for queries nor makes commands wait. */
  readonly orderAs?: CallKind | undefined;
  /** Set by `QueryOrder`: the round in which commands wait for this call. */
  awaitedIn?: number | undefined;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

/**
 * Holds a command back until the earlier queries are settled. Members do not store the results of queries, so a query whose
 * reply is lost runs again, possibly on another leader. It cannot see a command that has not been sent.
 *
 *     made:  C1 Q2 Q3 C4 C5 Q6 C7        sent:  C1 Q2 Q3 ── answers ──▶ C4 C5 Q6 ── answer ──▶ C7
 *
 * If the wait is long, or many calls wait, they are all sent. `Calls` then checks the stamps of the overtaken queries.
 */
export class QueryOrder<Call extends OrderedCall> {
  /** Whether the leader stamps queries. Otherwise commands wait without a limit. */
  mayOvertake = false;
  readonly #send: (call: Call) => void;
  /** The first command that has to wait, and all later calls. */
  readonly #held = new CallQueue<Call>();
  #awaitedCount = 0;
  /** Increases whenever the open queries are no longer awaited. */
  #round = 0;
  #newestAtTick: Call | undefined;

  constructor(send: (call: Call) => void) {
    this.#send = send;
  }

  add(call: Call): void {
    if (call.orderAs === undefined) {
      this.#send(call);
    } else if (this.#held.length > 0 || this.#mustWait(call)) {
      this.#held.push(call);
    } else {
      this.#sendInOrder(call);
    }
  }

  /** Sends the calls that need not wait any longer. */
  release(): void {
    if (this.#held.length > MAX_HELD) {
      this.#overtake();
    }
    for (let call = this.#held.first; call !== undefined && !this.#mustWait(call); call = this.#held.first) {
      this.#held.remove(call);
      this.#sendInOrder(call);
    }
  }

  /** Ends the wait if a call has been held since the previous tick. Returns whether there may be calls to send. */
  onTick(): boolean {
    const isLate = this.#newestAtTick !== undefined && this.#held.has(this.#newestAtTick);
    if (isLate) {
      this.#overtake();
    }
    this.#newestAtTick = this.#held.last;
    return isLate;
  }

  /** Stops waiting for a query that has run, although its result has yet to arrive. If it runs again, its stamp is checked. */
  onRun(call: Call): void {
    if (this.mayOvertake) {
      this.#stopAwaiting(call);
    }
  }

  /** Forgets a call whose result nobody will see. Returns whether it was held. */
  cancel(call: Call): boolean {
    this.#stopAwaiting(call);
    return this.#held.remove(call);
  }

  /** Removes and returns the held calls that match; by default, all. */
  takeHeld(matches: (call: Call) => boolean = () => true): Call[] {
    const held = this.#held.takeAll();
    this.#held.pushAll(held.filter((call) => !matches(call)));
    return held.filter(matches);
  }

  #overtake(): void {
    if (this.mayOvertake) {
      this.#round++;
      this.#awaitedCount = 0;
      for (const call of this.#held.takeAll()) {
        this.#send(call);
      }
    }
  }

  #mustWait(call: Call): boolean {
    return call.orderAs !== 'query' && this.#awaitedCount > 0;
  }

  #sendInOrder(call: Call): void {
    if (call.orderAs !== 'command') {
      this.#await(call);
    }
    this.#send(call);
  }

  #await(call: Call): void {
    this.#awaitedCount++;
    call.awaitedIn = this.#round;
    call.resolve = this.#endingWait(call, call.resolve);
    call.reject = this.#endingWait(call, call.reject);
  }

  /**
   * V8 allocates a function expression in the old generation if it is assigned directly to a property. It would keep the result
   * alive until the next major collection.
   */
  #endingWait(call: Call, settle: (value: unknown) => void): (value: unknown) => void {
    return (value) => {
      this.#stopAwaiting(call);
      settle(value);
    };
  }

  #stopAwaiting(call: Call): void {
    if (call.awaitedIn === this.#round) {
      call.awaitedIn = undefined;
      this.#awaitedCount--;
    }
  }
}
