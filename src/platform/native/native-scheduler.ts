import type { ScheduledCall, Scheduler } from '../mod.ts';
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from './originals.ts';

/** The longest timer of Node.js, about 25 days. A longer one expires at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

export class NativeScheduler implements Scheduler {
  /**
   * Uses an immediate that keeps the process alive, so that it runs before the event loop sleeps again; otherwise it
   * would wait for other events.
   */
  soon(callback: () => void): ScheduledCall {
    const immediate = setImmediate(callback);
    return { cancel: () => clearImmediate(immediate) };
  }

  after(delayMs: number, callback: () => void, options?: { keepAlive?: boolean }): ScheduledCall {
    if (delayMs > MAX_TIMER_MS) {
      const waitOn = () => {
        call = this.after(delayMs - MAX_TIMER_MS, callback, options);
      };
      let call = this.after(MAX_TIMER_MS, waitOn, options);
      return { cancel: () => call.cancel() };
    }
    const timeout = setTimeout(callback, delayMs);
    if (options?.keepAlive !== true) {
      timeout.unref();
    }
    return { cancel: () => clearTimeout(timeout) };
  }
}
