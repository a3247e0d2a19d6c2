import type { Doorbell, ScheduledCall, Scheduler } from '../platform/mod.ts';

/** Settings for polling on the event loop: how many turns to spin, and how long to sleep. */
export interface Patience {
  /** The number of consecutive turns of the event loop without progress before the first sleep. */
  readonly eagerTurns: number;
  /** The duration of a sleep without a doorbell. */
  readonly sleepMs: number;
  /** The longest sleep while the doorbell rings only for other clients; `sleepMs` by default. */
  readonly longestSleepMs?: number;
  /** Whether the sleep keeps the process alive. */
  readonly keepAlive: boolean;
}

/**
 * The longest sleep while listening to a doorbell. It limits the delay when a driver dies or is stopped before it
 * rings, and lets deadlines be checked.
 */
const LISTENING_SLEEP_MS = 16;
/** The same while `isAtRest`. */
const RESTING_SLEEP_MS = 100;
const USUAL: Patience = { eagerTurns: 50, sleepMs: 1, longestSleepMs: LISTENING_SLEEP_MS, keepAlive: true };
/**
 * The doorbell rings for all clients of a driver. After this many rings without progress, a client sleeps without it,
 * and twice as long each time, so that a thousand idle clients cost little while others receive messages.
 */
const MAX_VAIN_RINGS = 8;
/**
 * After this many consecutive waits that outlasted the eager turns, most waits go straight to the doorbell: spinning
 * only takes CPU time from the threads that produce the answer. One in `SPIN_RETRY_INTERVAL` still spins, to detect a change.
 */
const MAX_LONG_WAITS = 4;
const SPIN_RETRY_INTERVAL = 16;

/**
 * Decides when code on the event loop polls shared memory again: at once for a few turns, and then when the doorbell
 * rings, or every millisecond without one.
 *
 *     nothing ──▶ poll again for a few turns ──▶ listen ──▶ poll once more ──▶ sleep until it rings
 *
 * The last poll finds changes made before the listener was registered.
 */
export class EventLoopIdle {
  /** Whether the owner has no close deadline, and the doorbell rings for everything else that it waits for. */
  isAtRest = false;
  readonly #scheduler: Scheduler;
  readonly #isAdaptive: boolean;
  #turns = 0;
  #longWaits = 0;
  #isLongWait = false;
  #vainRings = 0;
  /** The duration of the next sleep without the doorbell, as a multiple of the usual one. */
  #vainSleeps = 1;
  #isSleepingLonger = false;
  #listening: ScheduledCall | undefined;
  /** The timer of a sleep that the doorbell ends. */
  #timer: ScheduledCall | undefined;
  /** Kept here, because closures for each poll would be most of the garbage of a waiting client. */
  #look!: () => void;

  /**
   * @param isAdaptive whether to stop spinning while answers are slow. Two such pollers that answer each other would
   *   keep each other slow.
   */
  constructor(scheduler: Scheduler, isAdaptive = false) {
    this.#isAdaptive = isAdaptive;
    this.#scheduler = scheduler;
  }

  /** Starts again with polls at every turn. Call it after progress, before `next`. */
  reset(): void {
    this.#longWaits = this.#isAdaptive && this.#isLongWait ? this.#longWaits + 1 : 0;
    this.#isLongWait = false;
    this.#turns = 0;
    this.listenAgain();
  }

  /**
   * Whether a sleep is pending that ignores the doorbell and is longer than usual. It would delay an expected answer:
   * cancel it, then call `listenAgain` and `next`.
   */
  get isSleepingLonger(): boolean {
    return this.#isSleepingLonger;
  }

  /** Forgets the rings without progress, so that `next` listens to the doorbell. */
  listenAgain(): void {
    this.#vainRings = 0;
    this.#vainSleeps = 1;
    this.#isSleepingLonger = false;
  }

  /**
   * Calls `look` once when it is time to poll again. Call it again only after that, or after you have cancelled the
   * call.
   * @param bell rings after each relevant change; undefined if there is no doorbell
   */
  next(look: () => void, bell: Doorbell | undefined, patience = USUAL): ScheduledCall {
    const { eagerTurns, sleepMs, longestSleepMs = sleepMs, keepAlive } = patience;
    const maySpin =
      bell === undefined || this.#longWaits < MAX_LONG_WAITS || this.#longWaits % SPIN_RETRY_INTERVAL === 0;
    // One turn always remains, because the poll that made progress may have left messages behind.
    if (this.#turns < eagerTurns && (maySpin || this.#turns === 0)) {
      this.#turns++;
      return this.#scheduler.soon(look);
    }
    if (bell === undefined) {
      return this.#scheduler.after(sleepMs, look, { keepAlive });
    }
    this.#look = look;
    if (this.#vainRings >= MAX_VAIN_RINGS) {
      this.#vainRings--;
      const delayMs = Math.min(sleepMs * this.#vainSleeps, longestSleepMs);
      this.#vainSleeps = Math.min(2 * this.#vainSleeps, LISTENING_SLEEP_MS);
      this.#isSleepingLonger = delayMs > sleepMs;
      return this.#scheduler.after(delayMs, this.#onDeafSleepEnd, { keepAlive });
    }
    if (this.#listening === undefined) {
      this.#listening = bell.listen(this.#onRing);
      return this.#scheduler.soon(look);
    }
    this.#isLongWait = true;
    const delayMs = Math.max(sleepMs, this.isAtRest ? RESTING_SLEEP_MS : LISTENING_SLEEP_MS);
    this.#timer = this.#scheduler.after(delayMs, this.#onSleepEnd, { keepAlive });
    return this.#sleep;
  }

  readonly #sleep: ScheduledCall = {
    cancel: () => {
      this.#timer?.cancel();
      this.#timer = undefined;
      this.#listening?.cancel();
      this.#listening = undefined;
    },
  };

  readonly #onSleepEnd = (): void => {
    this.#timer = undefined;
    this.listenAgain();
    this.#look();
  };

  readonly #onDeafSleepEnd = (): void => {
    this.#isSleepingLonger = false;
    this.#look();
  };

  readonly #onRing = (): void => {
    const timer = this.#timer;
    this.#timer = undefined;
    this.#listening = undefined;
    this.#vainRings++;
    if (timer !== undefined) {
      timer.cancel();
      this.#look();
    }
  };
}
