import type { ScheduledCall, Scheduler } from '../mod.ts';
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from './originals.ts';

/** The longest timer of Node.js, about 25 days. A longer one expires at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/** Pollers schedule thousands of calls per second and cancel few, so the closure is created only on demand. */
export class NativeCall<Handle> implements ScheduledCall {
  readonly #clear: (handle: Handle) => void;
  readonly #handle: Handle;

  constructor(clear: (handle: Handle) => void, handle: Handle) {
    this.#clear = clear;
    this.#handle = handle;
  }

  get cancel(): () => void {
    return () => this.#clear(this.#handle);
  }
}

export class NativeScheduler implements Scheduler {
  /**
   * Uses an immediate that keeps the process alive, so that it runs before the event loop sleeps again; otherwise it
   * would wait for other events.
   */
  soon(callback: () => void): ScheduledCall {
    return new NativeCall(clearImmediate, setImmediate(callback));
  }

  after(delayMs: number, callback: () => void, options?: { keepAlive?: boolean }): ScheduledCall {
    if (delayMs > MAX_TIMER_MS) {
      return this.#afterLong(delayMs, callback, options);
    }
    const timeout = setTimeout(callback, delayMs);
    if (options?.keepAlive !== true) {
      timeout.unref();
    }
    return new NativeCall(clearTimeout, timeout);
  }

  #afterLong(delayMs: number, callback: () => void, options?: { keepAlive?: boolean }): ScheduledCall {
    const waitOn = () => {
      call = this.after(delayMs - MAX_TIMER_MS, callback, options);
    };
    let call = this.after(MAX_TIMER_MS, waitOn, options);
    return { cancel: () => call.cancel() };
  }
}
