/** This much work pays for timing one more run, so that reading the clock adds less than 1 %. */
const WORK_PER_TIMING_NS = 20_000;
const MAX_CREDIT = 10_000;

/**
 * Estimates the time that a handler uses. A tiny handler is timed only for its percentiles, and each sample stands for the runs
 * before it. Samples would miss a few expensive runs among many cheap ones, so an expensive run pays for timing the next ones.
 */
export class HandlerTime {
  /** The number of further runs that are timed in any case. */
  credit: number = 0;
  /** The runs since the last timed one. */
  untimed: number = 0;
  #lastEndNs = Number.NEGATIVE_INFINITY;

  /** Returns the nanoseconds of a timed run and of the untimed ones before it. */
  add(startNs: number, endNs: number): number {
    const elapsedNs = endNs - startNs;
    // The limit keeps a pause during the sample from being multiplied.
    const untimedNs = Math.min(this.untimed * elapsedNs, Math.max(0, startNs - this.#lastEndNs));
    this.credit = Math.min(Math.max(0, this.credit - 1) + Math.floor(elapsedNs / WORK_PER_TIMING_NS), MAX_CREDIT);
    this.untimed = 0;
    this.#lastEndNs = endNs;
    return elapsedNs + untimedNs;
  }
}
