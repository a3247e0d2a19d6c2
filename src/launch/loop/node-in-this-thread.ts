import { MILLISECOND_NS } from '../../agrona/internal.ts';
import type { ScheduledCall, Scheduler } from '../../platform/mod.ts';
import type { NodeFacts, NodeLoop, RunningNode } from '../node-loop.ts';

/** The maximum number of consecutive duty cycles before the loop yields to the event loop. */
const ROUNDS_PER_TURN = 50;
/** A node that nothing can wake polls for this many idle turns of the event loop, and then once per millisecond. */
const EAGER_TURNS = 50;
const SLEEP_MS = 1;
const KEEP_ALIVE = { keepAlive: true };

/** A node that runs in the thread that launched it, driven either by the caller or by the event loop. */
export class NodeInThisThread implements RunningNode {
  readonly ended: Promise<void>;
  invoked: NodeLoop | undefined;
  readonly #loop: NodeLoop;
  #settle!: (failure: Error | undefined) => void;
  #isClosed = false;
  #isToldToEnd = false;
  #next: ScheduledCall | undefined;
  #idleTurns = 0;
  #scheduler!: Scheduler;
  #isAsleep = false;

  constructor(loop: NodeLoop) {
    this.#loop = loop;
    this.invoked = loop;
    this.ended = new Promise((resolve, reject) => {
      this.#settle = (failure) => (failure === undefined ? resolve() : reject(failure));
    });
  }

  get facts(): NodeFacts {
    return this.#loop.facts;
  }

  /** Runs the node on the event loop until it ends. */
  runOnEventLoop(scheduler: Scheduler): this {
    this.invoked = undefined;
    this.#scheduler = scheduler;
    this.#next = scheduler.soon(this.#turn);
    return this;
  }

  async close(): Promise<void> {
    this.#isToldToEnd = true;
    if (this.invoked !== undefined || this.#isClosed || this.#loop.prepareToClose()) {
      this.#end(undefined);
    }
    this.#wake();
    await this.ended.catch(() => {});
  }

  readonly #turn = (): void => {
    let isDrained = false;
    this.#isAsleep = false;
    this.#idleTurns++;
    try {
      for (let i = 0; i < ROUNDS_PER_TURN && !isDrained; i++) {
        const workCount = this.#loop.doWork();
        isDrained = this.#loop.isDrainedAfter(workCount);
        this.#idleTurns = workCount > 0 ? 0 : this.#idleTurns;
      }
    } finally {
      // An `errorHandler` may throw. As with a worker thread, this is an uncaught exception, and the node continues to run.
      this.#afterTurn(isDrained);
    }
  };

  readonly #wake = (): void => {
    if (this.#isAsleep && !this.#isClosed) {
      this.#isAsleep = false;
      this.#next?.cancel();
      this.#next = this.#scheduler.soon(this.#turn);
    }
  };

  readonly #onReadable = (): void => {
    if (this.#isAsleep && !this.#isClosed) {
      this.#next?.cancel();
      this.#turn();
    }
  };

  #afterTurn(isIdle: boolean): void {
    if (this.#isToldToEnd && this.#loop.prepareToClose()) {
      this.#end(undefined);
      return;
    }
    if (!this.#loop.isRunning) {
      this.#end(this.#loop.failure);
      return;
    }
    const sleepNs = isIdle && !this.#isToldToEnd ? (this.#loop.sleep?.(this.#onReadable) ?? 0) : 0;
    this.#isAsleep = sleepNs > 0;
    this.#next =
      this.#isAsleep || this.#idleTurns >= EAGER_TURNS
        ? this.#scheduler.after(Math.max(SLEEP_MS, Math.ceil(sleepNs / MILLISECOND_NS)), this.#turn, KEEP_ALIVE)
        : this.#scheduler.soon(this.#turn);
  }

  #end(failure: Error | undefined): void {
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#next?.cancel();
      this.#loop.close();
      this.#settle(failure);
    }
  }
}
