import type { Measure } from '../measurement.ts';
import { median } from '../table.ts';

export const DEADLINE_MS: number = 1000;
/** Any system answers in time until its queues have filled, so this part of a burst does not count for the rate. */
export const WARM_UP_MS: number = 2000;
export const RECOVERY_LIMIT_MS: number = 20_000;
/** A call that starts later than this was not on schedule. */
const MAX_LAG_MS: number = 100;

/** Times count from the start of the burst. */
export interface Call {
  readonly dueMs: number;
  readonly startMs: number;
  /** Infinity without an answer. */
  answerMs: number;
}

/** The schedule and the outcomes of a burst, and of the light load that follows it. Rates are per second. */
export class Burst {
  readonly #calls: Call[] = [];
  readonly #rate: number;
  readonly #lightRate: number;
  readonly #endMs: number;
  readonly #count: number;
  /** The latest unbroken series of calls after the burst that were answered in time, as indexes. */
  #seriesStart: number;
  #seriesEnd: number;

  constructor(rate: number, lightRate: number, measuredMs: number) {
    this.#rate = rate;
    this.#lightRate = lightRate;
    this.#endMs = WARM_UP_MS + measuredMs;
    this.#count = Math.ceil((rate * this.#endMs) / 1000);
    this.#seriesStart = this.#count;
    this.#seriesEnd = this.#count;
  }

  get nextDueMs(): number {
    const index = this.#calls.length;
    return index < this.#count
      ? (index * 1000) / this.#rate
      : this.#endMs + ((index - this.#count) * 1000) / this.#lightRate;
  }

  startCall(nowMs: number): Call {
    const call: Call = { dueMs: this.nextDueMs, startMs: nowMs, answerMs: Number.POSITIVE_INFINITY };
    this.#calls.push(call);
    return call;
  }

  /** Whether all calls of one second after the burst were answered in time, or the limit for that has passed. */
  isOver(nowMs: number): boolean {
    for (; !this.#hasRecovered && this.#seriesEnd < this.#calls.length; this.#seriesEnd++) {
      const call = this.#calls[this.#seriesEnd]!;
      if (isInTime(call)) {
        continue;
      }
      if (nowMs <= call.dueMs + DEADLINE_MS) {
        break;
      }
      this.#seriesStart = this.#seriesEnd + 1;
    }
    return this.#hasRecovered || nowMs > this.#endMs + RECOVERY_LIMIT_MS + 1000 + DEADLINE_MS;
  }

  /**
   * The rate counts answers by their arrival, so a queue that drains after the burst cannot raise it. The answers to the light
   * load do not dilute the work in vain. `p50` and `recovery` are missing if there was none.
   * @param applied how many of all calls the service has run
   */
  measure(applied: number): Measure {
    const burst = this.#calls.slice(0, this.#count);
    const answered = burst.filter(isInTime);
    const measured = answered.filter(({ answerMs }) => answerMs >= WARM_UP_MS && answerMs < this.#endMs);
    const timesMs = Float64Array.from(measured, ({ dueMs, answerMs }) => answerMs - dueMs).sort();
    const inVain = applied - this.#calls.filter(isInTime).length;
    return {
      rate: (measured.length * 1000) / (this.#endMs - WARM_UP_MS),
      'vain-share': inVain / Math.max(1, inVain + answered.length),
      'on-schedule-share': burst.filter(({ dueMs, startMs }) => startMs - dueMs <= MAX_LAG_MS).length / this.#count,
      ...(measured.length > 0 && { p50: median(timesMs) * 1e6 }),
      ...(this.#hasRecovered && { recovery: (this.#calls[this.#seriesStart]!.answerMs - this.#endMs) * 1e6 }),
    };
  }

  get #hasRecovered(): boolean {
    return this.#seriesEnd - this.#seriesStart >= this.#lightRate;
  }
}

function isInTime({ dueMs, answerMs }: Call): boolean {
  return answerMs - dueMs <= DEADLINE_MS;
}
