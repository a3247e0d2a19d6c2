import type { CallSignal } from '../definition/mod.ts';

const NO_LISTENERS: ReadonlyArray<() => void> = [];

/** Interrupts the work of one request. An `AbortController` with its listeners would cost more than the call itself. */
export class RequestSignal implements CallSignal {
  reason: 'deadline' | 'disconnect' | undefined;
  #listeners: ReadonlyArray<() => void> = NO_LISTENERS;

  get aborted(): boolean {
    return this.reason !== undefined;
  }

  abort(reason: 'deadline' | 'disconnect'): void {
    if (!this.aborted) {
      this.reason = reason;
      for (const listener of this.#listeners) {
        listener();
      }
    }
  }

  throwIfAborted(): void {
    if (this.aborted) {
      throw this.reason;
    }
  }

  addEventListener(_: 'abort', listener: () => void): void {
    this.#listeners = this.#listeners.concat(listener);
  }

  removeEventListener(_: 'abort', listener: () => void): void {
    this.#listeners = this.#listeners.filter((each) => each !== listener);
  }

  toAbortSignal(): AbortSignal {
    const controller = new AbortController();
    const abort = () => controller.abort(this.reason === 'deadline' ? this.reason : undefined);
    this.aborted ? abort() : this.addEventListener('abort', abort);
    return controller.signal;
  }
}
