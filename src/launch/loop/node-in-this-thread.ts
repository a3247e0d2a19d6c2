import type { ScheduledCall, Scheduler } from '../../platform/mod.ts';
import type { NodeFacts, NodeLoop, RunningNode } from '../node-loop.ts';

/** The maximum number of consecutive duty cycles before the loop yields to the event loop. */
const ROUNDS_PER_TURN = 50;
/** The number of idle turns of the event loop before the loop sleeps. */
const EAGER_TURNS = 50;
const SLEEP_MS = 1;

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
    const turn = () => {
      let workCount = 0;
      try {
        for (let i = 0; i < ROUNDS_PER_TURN; i++) {
          const work = this.#loop.doWork();
          workCount += work;
          if (work === 0) {
            break;
          }
        }
      } finally {
        // An `errorHandler` may throw. As with a worker thread, this is an uncaught exception, and the node continues to run.
        this.#afterTurn(workCount, turn, scheduler);
      }
    };
    this.#next = scheduler.soon(turn);
    return this;
  }

  async close(): Promise<void> {
    this.#isToldToEnd = true;
    if (this.invoked !== undefined || this.#isClosed || this.#loop.prepareToClose()) {
      this.#end(undefined);
    }
    await this.ended.catch(() => {});
  }

  #afterTurn(workCount: number, turn: () => void, scheduler: Scheduler): void {
    if (this.#isToldToEnd && this.#loop.prepareToClose()) {
      this.#end(undefined);
      return;
    }
    if (!this.#loop.isRunning) {
      this.#end(this.#loop.failure);
      return;
    }
    this.#idleTurns = workCount > 0 ? 0 : this.#idleTurns + 1;
    this.#next =
      this.#idleTurns < EAGER_TURNS ? scheduler.soon(turn) : scheduler.after(SLEEP_MS, turn, { keepAlive: true });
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
