import { MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';

/** Below this round-trip time, the default window fills a link of 1 Gbit/s, and timers are too coarse for pacing. */
const DISTANT_NS = MILLISECOND_NS;
/** The round-trip time until it is measured: upstream's time between two retransmissions. */
const ASSUMED_NS = 10 * MILLISECOND_NS;
const MAX_JITTER_NS = 50 * MILLISECOND_NS;
const LONGEST_NS = 10 * SECOND_NS;
/** A period ends when both are reached. */
const PERIOD_NS = 2 * SECOND_NS;
const PERIOD_SAMPLES = 8;

/** Estimates the round-trip time of a path from the replies to RTT measurements. */
export class RoundTrip {
  /** The time with empty queues: the minimum of this period and the last, so that it follows a change of the route. */
  baseNs: number = ASSUMED_NS;
  smoothedNs: number = ASSUMED_NS;
  isMeasured: boolean = false;
  /** Whether the path is known to be longer than those of a local network. */
  isDistant: boolean = false;
  /** The mean difference between consecutive samples. A queue changes slowly, while the delays of a busy process jump. */
  jitterNs: number = 0;
  latestNs: number = 0;
  private deviationNs: number = 0;
  private periodMinNs: number = Number.POSITIVE_INFINITY;
  private periodEndNs: number = 0;
  private periodSamples: number = 0;

  /** The time after which a request or its answer is probably lost. */
  get timeoutNs(): number {
    return this.smoothedNs + Math.max(2 * this.deviationNs, this.smoothedNs / 4, MILLISECOND_NS);
  }

  /**
   * Returns false for an impossible sample: the echoed timestamp comes from the network.
   * @param keepsBase whether the caller raises `baseNs` itself, because it can tell a queue from a longer route
   */
  add(nowNs: number, rttNs: number, keepsBase: boolean = false): boolean {
    if (rttNs < 0 || rttNs > LONGEST_NS) {
      return false;
    }
    if (!this.isMeasured || rttNs < this.baseNs / 2) {
      this.isMeasured = true;
      this.baseNs = rttNs;
      this.smoothedNs = rttNs;
      this.deviationNs = 0;
      this.latestNs = rttNs;
    }
    this.jitterNs += (Math.min(Math.abs(rttNs - this.latestNs), MAX_JITTER_NS) - this.jitterNs) / 16;
    this.latestNs = rttNs;
    // One pause of either process must not delay repairs for long.
    const errorNs = Math.min(rttNs - this.smoothedNs, 2 * this.smoothedNs + MILLISECOND_NS);
    this.deviationNs += (Math.abs(errorNs) - this.deviationNs) / 4;
    this.smoothedNs += errorNs / 4;
    this.baseNs = Math.min(this.baseNs, rttNs);
    this.periodMinNs = Math.min(this.periodMinNs, rttNs);
    if (++this.periodSamples >= PERIOD_SAMPLES && nowNs >= this.periodEndNs) {
      this.baseNs = keepsBase ? this.baseNs : this.periodMinNs;
      this.periodMinNs = Number.POSITIVE_INFINITY;
      this.periodSamples = 0;
      this.periodEndNs = nowNs + PERIOD_NS;
    }
    this.isDistant = this.baseNs >= DISTANT_NS;
    return true;
  }
}
