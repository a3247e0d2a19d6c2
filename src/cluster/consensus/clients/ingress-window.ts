import { MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import type { Hold } from '../../protocol/mod.ts';

/** The work that may wait for the service. It covers ten of its turns, and is half of what a client of the kit queues. */
const QUEUE_NS = 50 * MILLISECOND_NS;
/** A longer commit delay is a stall, or a queue at the followers, and more work would only add to it. */
const MAX_COMMIT_DELAY_NS = SECOND_NS;
/** The messages that an idle leader takes on trust, and one more for each `TRUST_INTERVAL_NS` of a long commit delay. */
const TRUSTED_COUNT = 16;
const TRUST_INTERVAL_NS = MILLISECOND_NS / 10;
/** Up to this commit delay, the count doubles quickly enough without more trust. */
const SHORT_DELAY_NS = 10 * MILLISECOND_NS;
/** The number of commits over which the shortest delay follows longer ones. */
const DELAY_MEMORY = 32;
/** The time for which an applied message counts as proof that the service can take another. */
const PROOF_NS = 250 * MILLISECOND_NS;
/** The longest pause for the pace. A long message may be far cheaper than its length suggests. */
const MAX_PAUSE_NS = 400 * MILLISECOND_NS;

/** The progress of a leader. Each position is that of the log plus the length of the reads that have come equally far. */
export interface Progress {
  admitted: number;
  committed: number;
  applied: number;
  nsPerByte: number;
  /** See `MemberView.rateShare`. */
  rateShare: number;
}

/**
 * Decides how much more a leader may log. What is logged can no longer be cancelled or overtaken, so it should only just keep the
 * service busy. By Little's law, that takes the work of one commit delay. Three limits apply:
 *
 *     time    unapplied bytes × cost  <  commit delay + 50 ms
 *     count   unapplied messages      <  a few + those applied recently
 *     pace    admitted work           <  rateShare of the elapsed time
 *
 * The cost is that of past messages. The count bounds the error when a burst of expensive ones follows cheap ones, and doubles
 * with each round trip like TCP's slow start (RFC 5681). An empty log always has room, apart from the pace.
 */
export class IngressWindow {
  #nowNs = 0;
  #nsPerByte = 0;
  #rateShare = 1;
  #roomNs = QUEUE_NS;
  #pacedUntilNs = 0;
  /** A lagging follower lengthens the commit delay too. That is no distance, and earns no trust. */
  #noTrustUntilNs: number = Number.NEGATIVE_INFINITY;
  #admitted = 0;
  #admittedNs = 0;
  #applied = 0;
  #unappliedCount = 0;
  #provenCount = 0;
  #maxCount = TRUSTED_COUNT;
  /** The position whose commit is being timed, if any. */
  #probe: number | undefined;
  #probeNs = 0;
  #lastDelayNs = 0;
  #previousDelayNs = 0;
  /** A slow handler in this thread lengthens the other delays, and must not earn trust for more of its kind. */
  #shortestDelayNs: number | undefined;

  /** Whether the cluster has all the work that it can do. */
  get isSaturated(): boolean {
    return this.#roomNs <= 0 || this.#pacedUntilNs > this.#nowNs;
  }

  /** Why no more may be logged now. */
  get hold(): Hold {
    if (this.#pacedUntilNs > this.#nowNs) {
      return 'follower_service';
    }
    return !this.isSaturated && this.#unappliedCount < this.#maxCount ? 'none' : 'pipeline';
  }

  /** Called in each duty cycle, before messages are taken. */
  update(nowNs: number, progress: Progress): void {
    const { admitted, applied, nsPerByte } = progress;
    const delayNs = this.#measureCommitDelay(nowNs, progress);
    const appliedShare =
      applied >= admitted ? 1 : Math.max(0, applied - this.#applied) / (admitted - Math.min(applied, this.#applied));
    const appliedCount = appliedShare * this.#unappliedCount;
    this.#unappliedCount -= appliedCount;
    this.#provenCount =
      (this.#provenCount + appliedCount) / (1 + Math.abs(nowNs - this.#nowNs) / (PROOF_NS + 2 * delayNs));
    const longDelayNs = Math.max(0, Math.min(this.#usualDelayNs, this.#shortestDelayNs ?? 0) - SHORT_DELAY_NS);
    if (progress.rateShare < 1) {
      this.#noTrustUntilNs = nowNs + MAX_COMMIT_DELAY_NS;
    }
    const distanceCount = nowNs < this.#noTrustUntilNs ? 0 : longDelayNs / TRUST_INTERVAL_NS;
    this.#maxCount = TRUSTED_COUNT + distanceCount + this.#provenCount;
    this.#roomNs = QUEUE_NS + delayNs - (admitted - applied) * nsPerByte;
    this.#pacedUntilNs = Math.max(progress.rateShare < 1 ? this.#pacedUntilNs : -Infinity, nowNs - QUEUE_NS);
    this.#applied = applied;
    this.#nowNs = nowNs;
    this.#nsPerByte = nsPerByte;
    this.#rateShare = progress.rateShare;
  }

  /** Counts an admitted message. Returns its estimated cost in nanoseconds. */
  take(length: number): number {
    const costNs = length * this.#nsPerByte;
    this.#roomNs -= costNs;
    this.#unappliedCount++;
    if (this.#rateShare < 1) {
      this.#pacedUntilNs = Math.min(this.#pacedUntilNs + costNs / this.#rateShare, this.#nowNs + MAX_PAUSE_NS);
    }
    return costNs;
  }

  /** The shorter of the last two delays counts, so that the end of a stall does not open the window. */
  get #usualDelayNs(): number {
    return Math.min(this.#lastDelayNs, this.#previousDelayNs, MAX_COMMIT_DELAY_NS);
  }

  #measureCommitDelay(nowNs: number, { admitted, committed }: Progress): number {
    if (admitted !== this.#admitted) {
      // It has grown in the previous duty cycle, if there was one.
      this.#admittedNs = this.#admitted === 0 ? nowNs : this.#nowNs;
      this.#admitted = admitted;
    }
    if (this.#probe !== undefined && committed >= this.#probe) {
      this.#previousDelayNs = this.#lastDelayNs;
      this.#lastDelayNs = nowNs - this.#probeNs;
      const shortestNs = Math.min(this.#shortestDelayNs ?? this.#lastDelayNs, this.#lastDelayNs);
      this.#shortestDelayNs = shortestNs + Math.max(0, this.#usualDelayNs - shortestNs) / DELAY_MEMORY;
      this.#probe = undefined;
    }
    if (this.#probe === undefined) {
      this.#probe = admitted > committed ? admitted : undefined;
      this.#probeNs = admitted > committed ? this.#admittedNs : nowNs;
    }
    return Math.min(Math.max(this.#usualDelayNs, nowNs - this.#probeNs), MAX_COMMIT_DELAY_NS);
  }
}
