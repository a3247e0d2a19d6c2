import { MILLISECOND_NS } from '../../agrona/internal.ts';
import type { Platform, ScheduledCall } from '../../platform/mod.ts';

/** The extra time in which the current attempt to connect can fail by itself, with a more precise reason. */
const GRACE_MS = 1000;
const CHECK_MS = 250;

/** Enforces `giveUpAfter`, whatever the client is waiting for: a name, a driver, a leader or its service. */
export class OutageTimer {
  readonly #platform: Platform;
  readonly #limitMs: number;
  readonly #onOverdue: () => void;
  #deadlineNs = 0;
  #timer: ScheduledCall | undefined;

  /** @param onOverdue called repeatedly while an outage exceeds the limit */
  constructor(platform: Platform, limitMs: number, onOverdue: () => void) {
    this.#platform = platform;
    this.#limitMs = limitMs;
    this.#onOverdue = onOverdue;
  }

  /** Has no effect during an outage. */
  start(): void {
    if (this.#timer === undefined && this.#limitMs !== Infinity) {
      this.#deadlineNs = this.#platform.clock.nanoTime() + (this.#limitMs + GRACE_MS) * MILLISECOND_NS;
      this.#check();
    }
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  readonly #check = (): void => {
    this.#timer = this.#platform.scheduler.after(CHECK_MS, this.#check);
    if (this.#platform.clock.nanoTime() >= this.#deadlineNs) {
      this.#onOverdue();
    }
  };
}
