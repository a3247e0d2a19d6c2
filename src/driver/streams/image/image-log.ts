import type { AtomicBuffer, AtomicCounter } from '../../../agrona/internal.ts';
import { FrameDescriptor, LogBufferDescriptor, TermRebuilder } from '../../../protocol/internal.ts';
import type { RawLog } from '../../logs/raw-log.ts';

/** Parameters for creating the log of an image. It takes ownership of both counters. */
export interface ImageLogOptions {
  readonly rawLog: RawLog;
  readonly initialTermId: number;
  /** The position at which the image starts. */
  readonly position: number;
  /** The maximum number of bytes by which senders may be ahead of the subscribers. */
  readonly maxWindowLength: number;
  /** Shows `hwm`. */
  readonly hwmPosition: AtomicCounter;
  /** Shows `rebuilt`. */
  readonly rebuildPosition: AtomicCounter;
}

/**
 * The log of an image, rebuilt from datagrams that arrive in any order. Positions are in bytes from the start of the
 * stream.
 *
 *     cleaned ... consumed ... | subscribers ... | rebuilt      gap      | hwm
 *     -------------------------+-----------------+-------------.....-----+
 */
export class ImageLog {
  readonly rawLog: RawLog;
  readonly termLength: number;
  readonly initialTermId: number;
  /** The highest known position of the senders. */
  hwm: number;
  /** The position up to which there are no gaps. */
  rebuilt: number;
  /** The position up to which space is allocated on the file system. */
  spaceEnd: number;
  /** The number of bytes beyond `hwm` for which space is allocated. */
  maxWindowLength: number;
  private readonly positionBitsToShift: number;
  private readonly hwmPosition: AtomicCounter;
  private readonly rebuildPosition: AtomicCounter;
  private cleanPosition: number;

  constructor(options: ImageLogOptions) {
    const { rawLog, position } = options;
    this.rawLog = rawLog;
    this.termLength = rawLog.termLength;
    this.initialTermId = options.initialTermId;
    this.positionBitsToShift = LogBufferDescriptor.positionBitsToShift(rawLog.termLength);
    this.maxWindowLength = options.maxWindowLength;
    this.hwmPosition = options.hwmPosition;
    this.rebuildPosition = options.rebuildPosition;
    this.hwm = position;
    this.rebuilt = position;
    this.spaceEnd = rawLog.spaceTo(position, options.maxWindowLength);
    this.cleanPosition = position;
    this.hwmPosition.setRelease(position);
    this.rebuildPosition.setRelease(position);
  }

  get isRevoked(): boolean {
    return LogBufferDescriptor.isPublicationRevoked(this.rawLog.metaData);
  }

  positionOf(termId: number, termOffset: number): number {
    return LogBufferDescriptor.computePosition(termId, termOffset, this.positionBitsToShift, this.initialTermId);
  }

  termIdAt(position: number): number {
    return LogBufferDescriptor.computeTermIdFromPosition(position, this.positionBitsToShift, this.initialTermId);
  }

  /** Returns the buffer of the term that contains a position. */
  termBufferAt(position: number): AtomicBuffer {
    return this.rawLog.termBuffers[LogBufferDescriptor.indexByPosition(position, this.positionBitsToShift)]!;
  }

  /** Copies the frames of a valid datagram into the log. They end at `endPosition`. */
  insert(
    position: number,
    termOffset: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    endPosition: number,
  ): void {
    TermRebuilder.insert(this.termBufferAt(position), termOffset, buffer, offset, length);
    this.proposeHwm(endPosition);
  }

  /** Raises `hwm` to a position that the senders have reached. */
  proposeHwm(position: number): void {
    if (position > this.hwm) {
      this.hwm = position;
      this.hwmPosition.setRelease(position);
    }
  }

  /**
   * Returns the position from which to search for gaps: that of the fastest subscriber, or the rebuilt position if that
   * is higher. Clients write their positions, so that one may have any value; the search stays within the received
   * range, and starts where a frame can start.
   */
  searchPosition(fastestSubscriberPosition: number): number {
    const aligned = fastestSubscriberPosition - (fastestSubscriberPosition % FrameDescriptor.FRAME_ALIGNMENT);
    return Math.max(this.rebuilt, Math.min(aligned, this.hwm));
  }

  proposeRebuilt(position: number): void {
    if (position > this.rebuilt) {
      this.rebuilt = position;
      this.rebuildPosition.setRelease(position);
    }
  }

  /** Allocates space on the file system for the next packets, if necessary. */
  takeSpace(): void {
    this.spaceEnd = this.rawLog.spaceTo(this.hwm, this.maxWindowLength);
  }

  /**
   * Fills the log with zeros up to a position, at most to the end of a term, so that the next term but one can be
   * written there.
   */
  cleanTo(position: number): void {
    const { cleanPosition, termLength } = this;
    if (position > cleanPosition) {
      const termOffset = cleanPosition & (termLength - 1);
      const length = Math.min(position - cleanPosition, termLength - termOffset);
      this.termBufferAt(cleanPosition).setMemory(termOffset, length, 0);
      this.cleanPosition = cleanPosition + length;
    }
  }

  close(): void {
    this.hwmPosition.close();
    this.rebuildPosition.close();
  }
}
