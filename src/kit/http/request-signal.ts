import type { CallSignal } from '../definition/mod.ts';

/** Interrupts the work of one request. An `AbortController` with its listeners would cost more than the call itself. */
export class RequestSignal implements CallSignal {
  reason: 'deadline' | 'disconnect' | undefined;
  #listeners: Array<() => void> = [];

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
    this.#listeners.push(listener);
  }

  removeEventListener(_: 'abort', listener: () => void): void {
    this.#listeners = this.#listeners.filter((each) => each !== listener);
  }

  toAbortSignal(): AbortSignal {
    const controller = new AbortController();
    const abort = () => controller.abort(this.reason === 'deadline' ? this.reason : undefined);
    this.aborted ? abort() : this.#listeners.push(abort);
    return controller.signal;
  }
}
