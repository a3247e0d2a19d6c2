import { MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import type { SimulatedWorld } from '../../platform/simulated/mod.ts';

interface Waiter {
  readonly condition: () => boolean;
  readonly deadlineNs: number;
  readonly isPassive: boolean;
  resolve(isMet: boolean): void;
  reject(error: unknown): void;
}

/** Runs a world for as long as somebody waits for it, so that a test needs nothing but `await`. */
export class WorldRunner {
  /** The first failure. It rejects all current and later waits. */
  failure: { readonly error: unknown; isReported: boolean } | undefined;
  readonly #world: SimulatedWorld;
  #waiters: Waiter[] = [];
  #isRunning = false;

  constructor(world: SimulatedWorld) {
    this.#world = world;
  }

  fail(error: unknown): void {
    this.failure ??= { error, isReported: false };
  }

  /**
   * Resolves with true when the condition holds, or with false after `withinMs` of virtual time.
   * @param isPassive whether time passes only while somebody else waits too
   */
  until(condition: () => boolean, withinMs: number, isPassive = false): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const deadlineNs = this.#world.now + withinMs * MILLISECOND_NS;
      this.#waiters.push({ condition, deadlineNs, isPassive, resolve, reject });
      if (!this.#isRunning) {
        void this.#run();
      }
    });
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    const isDue = ({ condition, deadlineNs }: Waiter): boolean =>
      this.failure !== undefined || this.#world.now >= deadlineNs || condition();
    while (this.#waiters.some(({ isPassive }) => !isPassive)) {
      await this.#world.settleUntil(() => this.#waiters.some(isDue), SECOND_NS).catch((error) => this.fail(error));
      const due = this.#waiters.filter(isDue);
      this.#waiters = this.#waiters.filter((waiter) => !due.includes(waiter));
      for (const { condition, resolve, reject } of due) {
        if (this.failure === undefined) {
          resolve(condition());
        } else {
          this.failure.isReported = true;
          reject(this.failure.error);
        }
      }
    }
    this.#isRunning = false;
  }
}
