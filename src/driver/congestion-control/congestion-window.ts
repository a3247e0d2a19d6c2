import { MILLISECOND_NS } from '../../agrona/internal.ts';
import type { RoundTrip } from './round-trip.ts';

/** `kMinimumWindow` of RFC 9002. */
const MIN_PACKETS = 2;
/** Delay alone leaves a stream this many, unless it is a copy: a later stream takes the queue for a part of the path. */
const DELAYED_PACKETS = 8;
/** These are sent before anything is known about the path. */
const FIRST_PACKETS = 12;
/** Each round adds this many packets, times the square root of the packets in the window. */
const GROWTH = 0.4;
/** After this many rounds without a sign of congestion, the growth doubles in each further one. */
const CALM_ROUNDS = 3;
const MAX_CALM_ROUNDS = 10;
/** The tolerated queueing delay is half of the base round-trip time, within these limits. */
const MIN_QUEUE_NS = 5 * MILLISECOND_NS;
const MAX_QUEUE_NS = 40 * MILLISECOND_NS;
/** Delay up to this multiple of the jitter is not taken for a queue. */
const JITTER_MULTIPLE = 3;
/** The part of the path's capacity that is used after a queue was found, so that it drains completely. */
const DRAIN = 0.9;
/** A copy has this part of the growth and of the tolerated delay, so it gives way first. */
const COPY_WEIGHT = 0.25;
/** A delay is lasting when this many reductions in a row have not removed it. */
const LASTING_REDUCTIONS = 4;

/**
 * The number of bytes that a stream may have in the network. It changes once in a round, which is about a round trip:
 *
 *     queueing delay above the limit   shrink to what the path holds without a queue
 *     otherwise                        shrink by the lost bytes; grow by 0.4 sqrt(n) packets if the n packets were used
 *
 * Loss at a rate of p therefore settles at n = (0.4 / p)^2: 1600 packets at 1 %, and 64 at 5 %. Random loss costs little,
 * and a buffer that is too short to show a delay still limits the window. Small windows grow by a larger fraction than
 * large ones and shrink by the same, so streams converge to equal shares.
 *
 * A new window is small, so that streams that start together do not flood a slow link. It doubles in each round trip until it
 * has the length of a static window, `initialLength`, or finds a long queue.
 */
export class CongestionWindow {
  length: number;
  private readonly roundTrip: RoundTrip;
  private readonly initialLength: number;
  private readonly minLength: number;
  private readonly delayedLength: number;
  private readonly maxLength: number;
  private readonly mtuLength: number;
  private readonly yields: boolean;
  private isStarting: boolean = true;
  private calmRounds: number = MAX_CALM_ROUNDS;
  /** Whether the next round still shows the effects of the window before a reduction. */
  private isDraining: boolean = false;
  /** The number of reductions in a row, and the shortest round-trip time since the last that had an effect. */
  private reductions: number = 0;
  private reducedRttNs: number = 0;

  constructor(
    roundTrip: RoundTrip,
    initialLength: number,
    maxLength: number,
    mtuLength: number,
    yields: boolean = false,
  ) {
    this.yields = yields;
    this.roundTrip = roundTrip;
    this.length = Math.min(initialLength, FIRST_PACKETS * mtuLength);
    this.initialLength = initialLength;
    this.minLength = Math.min(initialLength, MIN_PACKETS * mtuLength);
    this.delayedLength = yields ? this.minLength : Math.min(initialLength, DELAYED_PACKETS * mtuLength);
    this.maxLength = maxLength;
    this.mtuLength = mtuLength;
  }

  /** @param length the bytes by which the stream has advanced */
  onData(length: number): void {
    this.isStarting &&= this.length < this.initialLength;
    if (this.isStarting && this.roundTrip.latestNs - this.roundTrip.baseNs <= MAX_QUEUE_NS) {
      this.length = Math.min(this.length + length, this.initialLength);
    }
  }

  /**
   * @param sentLength the bytes that were sent per round trip
   * @param lostLength the bytes that were lost per round trip
   * @param rttNs the shortest round-trip time of the round
   */
  onRound(sentLength: number, lostLength: number, rttNs: number): void {
    if (this.isDraining) {
      this.isDraining = false;
      return;
    }
    const { length } = this;
    const baseRttNs = this.roundTrip.baseNs;
    const queueNs = rttNs - baseRttNs - JITTER_MULTIPLE * this.roundTrip.jitterNs;
    const weight = this.yields ? COPY_WEIGHT : 1;
    if (queueNs > Math.max(weight * Math.min(baseRttNs / 2, MAX_QUEUE_NS), MIN_QUEUE_NS)) {
      this.onDelay(rttNs, this.yields || lostLength > 0 || queueNs > MAX_QUEUE_NS);
      return;
    }
    this.reductions = 0;
    if (this.isStarting && lostLength === 0) {
      return;
    }
    const step = weight * GROWTH * Math.sqrt(length * this.mtuLength);
    this.calmRounds = lostLength > step ? 0 : Math.min(this.calmRounds + 1, MAX_CALM_ROUNDS);
    const isWanted = sentLength >= length / 2 || length < this.initialLength;
    const isClear = queueNs < Math.max(baseRttNs / 8, MIN_QUEUE_NS / 2);
    const doublings = isClear ? Math.max(0, this.calmRounds - CALM_ROUNDS) : 0;
    this.resize(
      length - Math.min(lostLength, length / 2) + (isWanted ? Math.min(step * 2 ** doublings, length / 2) : 0),
    );
  }

  /** Called instead of `onRound` when so much was lost that chance is an unlikely cause. */
  onHeavyLoss(): void {
    this.resize(this.length / 2);
    this.calmRounds = 0;
    this.isStarting = false;
    this.isDraining = false;
  }

  private onDelay(rttNs: number, isSevere: boolean): void {
    const { length, roundTrip } = this;
    this.reducedRttNs =
      ++this.reductions <= 2 || length > this.delayedLength ? rttNs : Math.min(this.reducedRttNs, rttNs);
    const isLasting = this.reductions > LASTING_REDUCTIONS;
    if (isLasting && length <= this.delayedLength) {
      // This stream is not the cause: the route is longer, or other traffic keeps the queue full. If the base rose
      // without this proof, streams would take each other's queue for the path, and add to it without end.
      roundTrip.baseNs = this.reducedRttNs;
      this.reductions = 0;
      this.calmRounds = MAX_CALM_ROUNDS;
      return;
    }
    // A short delay without loss often comes from a busy process.
    const floor = (isSevere && this.reductions > 1) || isLasting ? this.delayedLength : this.initialLength;
    this.resize(Math.max(Math.min(length, floor), (length * DRAIN * roundTrip.baseNs) / rttNs));
    this.calmRounds = 0;
    this.isStarting &&= !isSevere;
    this.isDraining = true;
  }

  private resize(length: number): void {
    this.length = Math.floor(Math.min(Math.max(length, this.length / 4, this.minLength), this.maxLength));
  }
}
