import { NULL_VALUE } from '../../../agrona/internal.ts';

/** Measures how long a position takes to reach a moving target, one sample at a time. All times are in nanoseconds. */
export class DelayMeter {
  /** The duration of the last sample, or of the current one if that is longer. */
  delayNs = 0;
  readonly #windowNs: number;
  #target = NULL_VALUE;
  #waitedNs = 0;
  #windowAgeNs = 0;
  #peakNs = 0;
  #previousPeakNs = 0;

  /** @param windowNs the minimum time for which `peakNs` remembers a delay */
  constructor(windowNs: number) {
    this.#windowNs = windowNs;
  }

  /** The age of the current sample; 0 if the position has caught up. */
  get waitedNs(): number {
    return this.#waitedNs;
  }

  get peakNs(): number {
    return Math.max(this.#peakNs, this.#previousPeakNs, this.delayNs);
  }

  /** @param position -1 while it is unknown, which drops the current sample */
  update(elapsedNs: number, position: number, target: number): void {
    if (this.#target !== NULL_VALUE) {
      this.#waitedNs += elapsedNs;
      this.delayNs = Math.max(this.delayNs, this.#waitedNs);
    }
    if (position === NULL_VALUE || position >= this.#target) {
      this.#peakNs = Math.max(this.#peakNs, this.#waitedNs);
      this.delayNs = this.#waitedNs;
      this.#waitedNs = 0;
      this.#target = position !== NULL_VALUE && position < target ? target : NULL_VALUE;
    }
    this.#windowAgeNs += elapsedNs;
    if (this.#windowAgeNs >= this.#windowNs) {
      this.#windowAgeNs = 0;
      this.#previousPeakNs = this.#peakNs;
      this.#peakNs = 0;
    }
  }
}
