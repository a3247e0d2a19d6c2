import { messageOf, type Procedure } from '../../agrona/internal.ts';

/** Runs one procedure for each member at the same time, and collects their results. */
export class Questions<T> {
  readonly answers: T[] = [];
  /** The procedures that have failed, each as 'endpoint: reason'. */
  readonly failures: string[] = [];
  readonly errors: unknown[] = [];
  readonly #open: Map<string, Procedure<T>>;

  constructor(endpoints: readonly string[], ask: (endpoint: string) => Procedure<T>) {
    this.#open = new Map(endpoints.map((endpoint) => [endpoint, ask(endpoint)]));
  }

  /** Runs the procedures until all have ended or `isEnough` holds, and then cancels the rest. */
  *run(isEnough: () => boolean): Procedure {
    try {
      for (this.#step(); this.#open.size > 0 && !isEnough(); this.#step()) {
        yield;
      }
    } finally {
      for (const question of this.#open.values()) {
        question.return(undefined as never);
      }
    }
  }

  #step(): void {
    for (const [endpoint, question] of this.#open) {
      try {
        const step = question.next();
        if (step.done === true) {
          this.answers.push(step.value);
          this.#open.delete(endpoint);
        }
      } catch (error) {
        this.errors.push(error);
        this.failures.push(`${endpoint}: ${messageOf(error)}`);
        this.#open.delete(endpoint);
      }
    }
  }
}
