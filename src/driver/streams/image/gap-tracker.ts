import { MILLISECOND_NS } from '../../../agrona/internal.ts';
import { FrameDescriptor } from '../../../protocol/internal.ts';
import type { AdaptiveCongestionControl } from '../../congestion-control/adaptive-congestion-control.ts';
import type { ImageLog } from './image-log.ts';

/** Further gaps are found when some of these are filled. */
const MAX_GAPS = 256;
/** A longer wait would add to the outage after a short cut of the link. */
const MAX_BACKOFF_NS = 200 * MILLISECOND_NS;
const MAX_TIMEOUTS = 8;

/** Missing data within one term. Parts after its start may have arrived since it was last requested. */
interface Gap {
  start: number;
  end: number;
  readonly foundNs: number;
  /** The time of the last NAK, or of the last progress after it; undefined before the first NAK. */
  requestedNs: number | undefined;
  /** The position up to which the last NAK has asked. */
  requestedEnd: number;
}

/**
 * Tracks all gaps of an image, so that one round trip repairs them together. A gap is requested when reordering no longer
 * explains it, and again when the retransmission is overdue. As in RFC 9002, repairs count against the congestion window (section
 * 7), and the timeout doubles while none arrives (section 6.2.1).
 */
export class GapTracker {
  /** The time at which `request` has to be called; Infinity without gaps. */
  deadlineNs: number = Number.POSITIVE_INFINITY;
  private readonly log: ImageLog;
  private readonly control: AdaptiveCongestionControl;
  private readonly onNak: (position: number, length: number, isFirst: boolean) => void;
  /** In the order of their positions. */
  private readonly gaps: Gap[] = [];
  private scannedPosition: number = 0;
  /** How late datagrams have recently been that others had overtaken. */
  private reorderingNs: number = 0;
  /** How often the first gap was requested again since a repair last arrived. */
  private timeouts: number = 0;

  constructor(log: ImageLog, control: AdaptiveCongestionControl, onNak: GapTracker['onNak']) {
    this.log = log;
    this.control = control;
    this.onNak = onNak;
  }

  /** Updates the gaps from the log, which has none before `position`. Returns the position up to which there are none. */
  scan(position: number, nowNs: number): number {
    const { gaps } = this;
    const { hwm } = this.log;
    let start = this.skipFrames(Math.max(position, this.scannedPosition), hwm);
    while (start < hwm && gaps.length < MAX_GAPS) {
      const end = this.skipGap(start, hwm);
      gaps.push({ start, end, foundNs: nowNs, requestedNs: undefined, requestedEnd: end });
      start = this.skipFrames(end, hwm);
    }
    this.scannedPosition = start;
    if (gaps.length > 0) {
      this.trim(position, nowNs);
    }
    return gaps.length > 0 ? gaps[0]!.start : start;
  }

  /**
   * Requests the gaps that are due. Returns the number of NAKs.
   * @param limit the position beyond which the image would drop a datagram, until its subscribers have read more
   */
  request(nowNs: number, limit: number): number {
    const { gaps } = this;
    let count = 0;
    this.deadlineNs = Number.POSITIVE_INFINITY;
    let allowance = this.control.repairLength;
    for (let i = 0; i < gaps.length && allowance > 0; i++) {
      const gap = gaps[i]!;
      const room = Math.min(limit - gap.start, Math.max(allowance, this.control.mtuLength));
      const fits = room >= Math.min(gap.end - gap.start, this.control.mtuLength);
      if (fits && nowNs >= this.dueNs(gap) && this.frameLengthAt(gap.start) <= 0) {
        this.split(i);
        const isFirst = gap.requestedNs === undefined;
        const isRepeated = !isFirst && !this.isAnswered(gap);
        const length = Math.min(gap.end - gap.start, room);
        this.timeouts = Math.min(this.timeouts + (isRepeated && i === 0 ? 1 : 0), MAX_TIMEOUTS);
        gap.requestedNs = nowNs;
        gap.requestedEnd = gap.start + length;
        this.control.onNak(nowNs, isFirst ? gap.end - gap.start : 0, isRepeated ? length : 0);
        this.onNak(gap.start, length, isFirst);
        count++;
      }
      allowance -= gap.end - gap.start;
      this.deadlineNs = Math.min(this.deadlineNs, this.dueNs(gap));
    }
    return count;
  }

  private dueNs(gap: Gap): number {
    if (gap.requestedNs === undefined || this.isAnswered(gap)) {
      return this.reorderingNs + gap.foundNs;
    }
    const timeoutNs = this.control.repairTimeoutNs;
    const waitNs = Math.max(timeoutNs, Math.min(timeoutNs * 2 ** this.timeouts, MAX_BACKOFF_NS));
    return this.reorderingNs + gap.requestedNs + waitNs;
  }

  /** Whether all whole frames have arrived that a NAK for a part of the gap has asked for. */
  private isAnswered({ end, requestedEnd, start }: Gap): boolean {
    return requestedEnd < end && requestedEnd - start < this.control.mtuLength;
  }

  /** Removes what has arrived at the start of each gap. */
  private trim(position: number, nowNs: number): void {
    const { gaps } = this;
    let count = 0;
    let missingLength = Math.max(0, this.log.hwm - this.scannedPosition);
    this.deadlineNs = Number.POSITIVE_INFINITY;
    for (const gap of gaps) {
      const start = this.skipFrames(Math.max(gap.start, position), gap.end);
      if (start > gap.start && gap.requestedNs !== undefined) {
        gap.requestedNs = nowNs;
        this.timeouts = 0;
      }
      if (start >= gap.end) {
        this.onFilled(nowNs - gap.foundNs);
        continue;
      }
      gap.start = start;
      gaps[count++] = gap;
      missingLength += gap.end - start;
      this.deadlineNs = Math.min(this.deadlineNs, this.dueNs(gap));
    }
    gaps.length = count;
    this.control.missingLength = missingLength;
  }

  /** Data that arrives sooner than a retransmission could was only late. */
  private onFilled(ageNs: number): void {
    const { baseNs, isMeasured } = this.control.roundTrip;
    if (isMeasured && ageNs < baseNs * 0.75) {
      this.reorderingNs = Math.max(this.reorderingNs, ageNs * 1.25);
    } else {
      this.reorderingNs = Math.min(this.reorderingNs * 0.98, baseNs);
    }
  }

  /** Ends a gap at the first frame within it. What is missing after that becomes the next gap. */
  private split(index: number): void {
    const { gaps } = this;
    const gap = gaps[index]!;
    const end = this.skipGap(gap.start, gap.end);
    const start = this.skipFrames(end, gap.end);
    if (start >= gap.end) {
      gap.end = end;
    } else if (gaps.length < MAX_GAPS) {
      gaps.splice(index + 1, 0, { ...gap, start });
      gap.end = end;
    }
  }

  private skipFrames(start: number, limit: number): number {
    const { log } = this;
    let position = start;
    while (position < limit) {
      const termBuffer = log.termBufferAt(position);
      let offset = position & (log.termLength - 1);
      const termStart = position - offset;
      const limitOffset = Math.min(limit - termStart, log.termLength);
      while (offset < limitOffset) {
        const frameLength = FrameDescriptor.frameLengthVolatile(termBuffer, offset);
        if (frameLength <= 0) {
          return termStart + offset;
        }
        offset += FrameDescriptor.alignFrameLength(frameLength);
      }
      position = termStart + offset;
    }
    return position;
  }

  /** Returns the position of the next frame, the end of the term or `limit`, whichever comes first. */
  private skipGap(start: number, limit: number): number {
    const { termLength } = this.log;
    const end = Math.min(limit, start - (start & (termLength - 1)) + termLength);
    let position = start + FrameDescriptor.FRAME_ALIGNMENT;
    while (position < end && this.frameLengthAt(position) === 0) {
      position += FrameDescriptor.FRAME_ALIGNMENT;
    }
    return position;
  }

  private frameLengthAt(position: number): number {
    const { log } = this;
    return FrameDescriptor.frameLengthVolatile(log.termBufferAt(position), position & (log.termLength - 1));
  }
}
