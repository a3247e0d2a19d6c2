import { KIB, MILLISECOND_NS } from '../../../agrona/internal.ts';
import { RoundTrip } from '../../congestion-control/round-trip.ts';

/** The rate in windows per round trip. Above 1, so that the window limits the throughput, and the pacer does not. */
const GAIN = 1.5;
/** A burst makes up for a thread that wakes this late. */
const BURST_NS = 2 * MILLISECOND_NS;
const MIN_BURST_LENGTH = 16 * KIB;
/** A thread with long duty cycles catches up by as much as a static window would let it send at once. */
const LATE_BURST_LENGTH = 128 * KIB;
const MEASUREMENT_INTERVAL_NS = 250 * MILLISECOND_NS;
/** The round trip is measured again only after this much data, or a NAK. */
const MEASUREMENT_INTERVAL_LENGTH = 64 * KIB;

/**
 * Spreads a window over the round trip with a token bucket, so that it need not fit into the buffer of a router or of the
 * receiver's socket. With several receivers, the nearest one sets the pace.
 */
export class Pacer {
  readonly roundTrip: RoundTrip = new RoundTrip();
  private readonly mtuLength: number;
  private tokens: number = 0;
  /** Whether the last send has probably left data waiting. */
  private isBacklogged: boolean = false;
  private bytesPerNs: number = 0;
  /** About the bytes that were sent in the last round trip. */
  private inFlightLength: number = 0;
  private updatedNs: number = Number.NEGATIVE_INFINITY;
  private nextMeasurementNs: number = Number.NEGATIVE_INFINITY;
  private nextMeasurementPosition: number = 0;

  constructor(mtuLength: number) {
    this.mtuLength = mtuLength;
  }

  /** After `allowance` has returned 0: the time at which it no longer does. */
  get deadlineNs(): number {
    return this.updatedNs + Math.ceil((this.batchLength - this.tokens) / this.bytesPerNs);
  }

  /** Waiting for several datagrams saves system calls. */
  private get batchLength(): number {
    return Math.max(this.mtuLength, MIN_BURST_LENGTH / 4, (this.bytesPerNs * BURST_NS) / 4);
  }

  /**
   * Returns the bytes that may be sent now: 0, or at least a datagram.
   * @param openLength the bytes that receivers have allowed or requested, and that were not sent yet
   */
  allowance(nowNs: number, openLength: number): number {
    const { baseNs, isDistant } = this.roundTrip;
    if (!isDistant) {
      return Number.POSITIVE_INFINITY;
    }
    const elapsedNs = nowNs - this.updatedNs;
    this.updatedNs = nowNs;
    this.inFlightLength *= baseNs / (baseNs + elapsedNs);
    this.bytesPerNs = (GAIN * Math.max(openLength + this.inFlightLength, MIN_BURST_LENGTH)) / baseNs;
    const burstLength = Math.max(
      this.bytesPerNs * BURST_NS,
      this.isBacklogged ? LATE_BURST_LENGTH : MIN_BURST_LENGTH,
      2 * this.mtuLength,
    );
    this.tokens = Math.min(this.tokens + elapsedNs * this.bytesPerNs, burstLength);
    return this.tokens < this.batchLength ? 0 : Math.floor(this.tokens);
  }

  /** @param length may exceed the allowance by padding, which is not transmitted */
  onSent(length: number): void {
    const sentLength = Math.min(length, this.tokens);
    this.tokens -= sentLength;
    this.inFlightLength += sentLength;
    this.isBacklogged = this.tokens < this.mtuLength || sentLength > MIN_BURST_LENGTH;
  }

  /** Like `onSent`, for a repair: new data may still wait behind it. */
  onResent(length: number): void {
    const { isBacklogged } = this;
    this.onSent(length);
    this.isBacklogged ||= isBacklogged;
  }

  /** Returns whether to measure the round trip now; called for feedback, so it needs no timer. */
  takeMeasurement(nowNs: number, position: number, isLoss: boolean): boolean {
    if (nowNs < this.nextMeasurementNs || (position < this.nextMeasurementPosition && !isLoss)) {
      return false;
    }
    // The first reply is often late, because both sides are busy with the new stream.
    const isFirst = this.nextMeasurementPosition === 0;
    this.nextMeasurementNs = isFirst ? nowNs : nowNs + MEASUREMENT_INTERVAL_NS;
    this.nextMeasurementPosition = position + MEASUREMENT_INTERVAL_LENGTH;
    return true;
  }
}
