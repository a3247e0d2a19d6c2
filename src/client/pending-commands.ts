import { DriverTimeoutError } from './errors.ts';

interface Waiter {
  readonly deadlineNs: number;
  readonly remove: (() => void) | undefined;
  resolve(): void;
  reject(error: unknown): void;
}

/** The maximum number of errors that are kept until the program asks for them. The oldest one is dropped first. */
const MAX_FAILURES = 1024;

/** The commands that the driver has not answered yet, and the promises of their callers. */
export class PendingCommands {
  /** By correlation id, the function to call when the command fails and no caller waits for it. */
  readonly #active = new Map<number, ((error: unknown) => void) | undefined>();
  readonly #waiters = new Map<number, Waiter>();
  readonly #failures = new Map<number, unknown>();

  get hasActive(): boolean {
    return this.#active.size > 0;
  }

  get hasWaiters(): boolean {
    return this.#waiters.size > 0;
  }

  get waiterCount(): number {
    return this.#waiters.size;
  }

  isActive(correlationId: number): boolean {
    return this.#active.has(correlationId);
  }

  /**
   * Adds a command that was sent.
   * @param onFailure called when the command fails and no caller waits for it; without it, `takeFailure` returns the
   *   error
   */
  add(correlationId: number, onFailure?: (error: unknown) => void): void {
    this.#active.set(correlationId, onFailure);
  }

  /**
   * Resolves when the driver has done the command.
   * @param remove called after the deadline, to remove the resource that the driver may still add
   * @throws the error of the command; DriverTimeoutError after the deadline
   */
  wait(correlationId: number, deadlineNs: number, remove?: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiters.set(correlationId, { deadlineNs, remove, resolve, reject });
    });
  }

  /** Ignores the answer from now on. Returns whether it had not come yet. */
  forget(correlationId: number): boolean {
    this.#waiters.delete(correlationId);
    return this.#active.delete(correlationId);
  }

  /** Called when the driver has done a command. Returns false if the command is unknown or was forgotten. */
  complete(correlationId: number): boolean {
    const wasActive = this.#active.delete(correlationId);
    this.#takeWaiter(correlationId)?.resolve();
    return wasActive;
  }

  /** Called when the driver has refused a command. */
  fail(correlationId: number, error: unknown): void {
    const onFailure = this.#active.get(correlationId);
    this.#active.delete(correlationId);
    const waiter = this.#takeWaiter(correlationId);
    if (waiter !== undefined) {
      waiter.reject(error);
      return;
    }
    if (onFailure !== undefined) {
      onFailure(error);
      return;
    }
    if (this.#failures.size >= MAX_FAILURES) {
      const [oldest] = this.#failures.keys();
      this.#failures.delete(oldest!);
    }
    this.#failures.set(correlationId, error);
  }

  /** Returns the error of a failed command, once. */
  takeFailure(correlationId: number): unknown {
    const error = this.#failures.get(correlationId);
    this.#failures.delete(correlationId);
    return error;
  }

  /** Rejects the promises whose deadline has passed. A later answer is ignored. */
  checkDeadlines(nowNs: number, describeTimeout: () => string): void {
    for (const [correlationId, waiter] of this.#waiters) {
      if (waiter.deadlineNs - nowNs < 0) {
        try {
          waiter.remove?.();
        } catch {
          // The command buffer is full. The driver frees the resource when the client closes.
        }
        this.forget(correlationId);
        waiter.reject(new DriverTimeoutError(describeTimeout()));
      }
    }
  }

  /** Rejects all promises with the reason why the client closes. */
  failAll(error: unknown): void {
    const waiters = [...this.#waiters.values()];
    this.#waiters.clear();
    this.#active.clear();
    for (const waiter of waiters) {
      waiter.reject(error);
    }
  }

  #takeWaiter(correlationId: number): Waiter | undefined {
    const waiter = this.#waiters.get(correlationId);
    this.#waiters.delete(correlationId);
    return waiter;
  }
}
