import type { ConsensusAction } from './actions.ts';

/** Performs the actions of the core. */
export interface ActionExecutor {
  /**
   * Returns false when a `send` or an `appendNewLeadershipTermEvent` is not possible now; true for all other actions.
   */
  execute(action: ConsensusAction): boolean;
}

/** The queue of the core's actions, in the order in which they must be performed. */
export class ActionQueue {
  readonly #actions: ConsensusAction[] = [];
  #next = 0;
  #isPerforming = false;

  /** Whether no action is waiting or being performed. Only then may the core reuse the objects of earlier actions. */
  get isIdle(): boolean {
    return !this.#isPerforming && this.#actions.length === 0;
  }

  get isPerforming(): boolean {
    return this.#isPerforming;
  }

  push(action: ConsensusAction): void {
    this.#actions.push(action);
  }

  /**
   * Performs all actions, including those that are added meanwhile. A call from within an action returns at once: the
   * outer call performs the rest. When an action throws, the remaining actions are dropped, and the error is rethrown.
   */
  perform(executor: ActionExecutor, onPerformed: (action: ConsensusAction, isTaken: boolean) => void): void {
    if (this.#isPerforming) {
      return;
    }
    this.#isPerforming = true;
    try {
      while (this.#next < this.#actions.length) {
        const action = this.#actions[this.#next++]!;
        onPerformed(action, executor.execute(action));
      }
    } finally {
      while (this.#actions.pop() !== undefined) {
        // Setting the length is a call into the runtime, and would free the memory of the list in each duty cycle.
      }
      this.#next = 0;
      this.#isPerforming = false;
    }
  }
}
