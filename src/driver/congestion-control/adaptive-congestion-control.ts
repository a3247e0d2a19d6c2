import { KIB, MIB, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import { type CongestionControl, packOutcome } from './congestion-control.ts';
import { CongestionWindow } from './congestion-window.ts';
import { RoundTrip } from './round-trip.ts';

const MAX_WINDOW_LENGTH = 16 * MIB;
/** Each status message releases a burst, so they follow each other after an eighth of the window, or this at most. */
const MAX_STEP_LENGTH = 32 * KIB;
const SHORTEST_ROUND_NS = 10 * MILLISECOND_NS;
const MEASUREMENTS_PER_ROUND = 4;
/** In a local network, measurements only have to notice that the route has changed. */
const LOCAL_MEASUREMENT_INTERVAL_NS = 250 * MILLISECOND_NS;
/** A round in which this part of the bytes and so many datagrams are lost shows a policer, or a buffer too short for any queue. */
const HEAVY_LOSS = 0.4;
const HEAVY_LOSS_PACKETS = 3;
/** A path counts as lossy for this long after a loss. */
export const LOSS_MEMORY_NS: number = 30 * SECOND_NS;

/**
 * A receiver window that follows the path. In a local network it is constant, except after heavy loss. Otherwise, data that has arrived
 * does not count against the congestion window, whether it waits behind a gap or for a subscriber:
 *
 *     consumed         rebuilt   gap       hwm
 *     |----------------|---------...-------|-- congestion window, less the gaps --|
 *     |<--------------------- receiver window, at most half a term -------------->|
 *
 * A follower consumes the log only when it is committed, a round trip after its arrival. A window that starts at the
 * consumed position would be half empty.
 *
 * It has no timers. The round trip is measured once at the start, and then only while data arrives or is requested again.
 */
export class AdaptiveCongestionControl implements CongestionControl {
  readonly roundTrip: RoundTrip = new RoundTrip();
  /** The total length of the gaps; set by the loss detector. */
  missingLength: number = 0;
  /** False while the sender may follow the fastest of several receivers, whose large window would leave the others behind. */
  mayGrow: boolean = true;
  readonly mtuLength: number;
  private lossyUntilNs: number = Number.NEGATIVE_INFINITY;
  private readonly window: CongestionWindow;
  private readonly initialLength: number;
  private readonly maxLength: number;
  private peakLength: number;
  private offeredLength: number;
  private hwmPosition: number = 0;
  private nextMeasurementPosition: number = 0;
  private nextMeasurementNs: number = Number.NEGATIVE_INFINITY;
  private roundStartNs: number = Number.NEGATIVE_INFINITY;
  private roundStartPosition: number = 0;
  private roundLostLength: number = 0;
  private roundLostAgainLength: number = 0;
  /** Whether the path has had heavy loss, from which its window has yet to recover. */
  private isThrottled: boolean = false;
  private roundFirstReplyNs: number = Number.POSITIVE_INFINITY;
  private roundRttNs: number = Number.POSITIVE_INFINITY;

  /**
   * @param initialLength at most half a term
   * @param yields whether the stream is a copy, which leaves a bottleneck to the others
   */
  constructor(initialLength: number, termLength: number, mtuLength: number, yields: boolean = false) {
    this.initialLength = initialLength;
    this.mtuLength = mtuLength;
    this.maxLength = Math.max(initialLength, Math.min(termLength >> 1, MAX_WINDOW_LENGTH));
    this.window = new CongestionWindow(this.roundTrip, initialLength, this.maxLength, mtuLength, yields);
    this.peakLength = initialLength;
    this.offeredLength = this.window.length;
  }

  /** Whether the window is `initialLength`, whatever arrives. */
  get isFixed(): boolean {
    return this.roundTrip.isMeasured && !this.roundTrip.isDistant && !this.isThrottled;
  }

  /** The bytes that may be requested again at a time. */
  get repairLength(): number {
    return this.isFixed ? this.initialLength : this.window.length;
  }

  /** On a short path, even the smallest window for each round trip can exceed what a policer passes. */
  get repairTimeoutNs(): number {
    return Math.max(this.roundTrip.timeoutNs, this.isThrottled ? SHORTEST_ROUND_NS : 0);
  }

  initialWindowLength(): number {
    return this.mayGrow ? this.window.length : this.initialLength;
  }

  /** Returns the largest congestion window so far: no more can arrive beyond the highest position. */
  maxWindowLength(): number {
    return this.peakLength;
  }

  shouldMeasureRtt(nowNs: number): boolean {
    return this.hwmPosition >= this.nextMeasurementPosition && nowNs >= this.nextMeasurementNs;
  }

  onRttMeasurementSent(nowNs: number): void {
    const isCalm = this.isFixed && this.roundLostLength + this.roundLostAgainLength === 0;
    this.nextMeasurementPosition = this.hwmPosition + this.stepLength;
    this.nextMeasurementNs = nowNs + (isCalm ? LOCAL_MEASUREMENT_INTERVAL_NS : this.roundNs / MEASUREMENTS_PER_ROUND);
  }

  onRttMeasurement(nowNs: number, rttNs: number): void {
    if (this.roundTrip.add(nowNs, rttNs, this.roundTrip.isDistant)) {
      this.roundRttNs = Math.min(this.roundRttNs, rttNs);
      this.roundFirstReplyNs = Math.min(this.roundFirstReplyNs, nowNs);
      // A pause of either process delays all replies that are under way. Only a queue also delays the next one.
      if (nowNs - rttNs >= this.roundFirstReplyNs && nowNs - this.roundStartNs >= SHORTEST_ROUND_NS) {
        this.endRound(nowNs);
      }
    }
  }

  /**
   * @param lostLength the bytes that are requested for the first time
   * @param lostAgainLength those whose repair is overdue
   */
  onNak(nowNs: number, lostLength: number, lostAgainLength: number = 0): void {
    this.nextMeasurementNs = Math.min(this.nextMeasurementNs, nowNs + this.roundNs / MEASUREMENTS_PER_ROUND);
    this.roundLostAgainLength += lostAgainLength;
    this.roundLostLength += lostLength;
    this.lossyUntilNs = nowNs + LOSS_MEMORY_NS;
    this.nextMeasurementPosition = 0;
  }

  /** Returns the time after which a status message is repeated: if it is lost, the sender may wait for the next. */
  statusRepeatDelayNs(nowNs: number): number {
    return nowNs < this.lossyUntilNs ? Math.ceil(this.roundNs / 2) : Number.POSITIVE_INFINITY;
  }

  onTrackRebuild(_nowNs: number, consumedPosition: number, lastSmPosition: number, hwmPosition: number): number {
    this.window.onData(Math.max(0, hwmPosition - Math.max(this.hwmPosition, lastSmPosition)));
    this.hwmPosition = hwmPosition;
    if (this.isFixed || !this.mayGrow) {
      this.offeredLength = this.initialLength;
      return this.initialLength;
    }
    const arrivedLength = Math.max(0, hwmPosition - this.missingLength - consumedPosition);
    const length = Math.min(arrivedLength + this.window.length, this.maxLength);
    const consumedLength = consumedPosition - lastSmPosition;
    const isDue =
      consumedLength + length - this.offeredLength >= this.stepLength || consumedLength > this.offeredLength >> 2;
    if (isDue) {
      this.offeredLength = length;
    }
    return packOutcome(this.offeredLength, isDue);
  }

  close(): void {}

  private get stepLength(): number {
    return Math.min(this.window.length >> 3, MAX_STEP_LENGTH);
  }

  private get roundNs(): number {
    return Math.max(this.roundTrip.smoothedNs, SHORTEST_ROUND_NS);
  }

  private endRound(nowNs: number): void {
    const { roundTrip, window } = this;
    const sentLength = this.hwmPosition - this.roundStartPosition;
    const lostLength = this.roundLostLength + this.roundLostAgainLength;
    if (lostLength > Math.max(HEAVY_LOSS * (sentLength + lostLength), HEAVY_LOSS_PACKETS * this.mtuLength)) {
      window.onHeavyLoss();
      this.isThrottled = true;
    } else if (!this.isFixed) {
      const share = (roundTrip.isDistant ? roundTrip.smoothedNs : this.roundNs) / (nowNs - this.roundStartNs);
      window.onRound(sentLength * share, this.roundLostLength * share, this.roundRttNs);
      this.peakLength = Math.max(this.peakLength, window.length);
      this.isThrottled &&= window.length < this.initialLength;
    }
    this.roundLostAgainLength = 0;
    this.roundStartNs = nowNs;
    this.roundStartPosition = this.hwmPosition;
    this.roundLostLength = 0;
    this.roundFirstReplyNs = Number.POSITIVE_INFINITY;
    this.roundRttNs = Number.POSITIVE_INFINITY;
  }
}
