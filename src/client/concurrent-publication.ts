import { acquireFence } from '../agrona/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor, LogBufferDescriptor } from '../protocol/internal.ts';
import type { ReservedValueSupplier } from './fragment-handler.ts';
import { checkRange, publish } from './frame-writer.ts';
import { isAtomic, lengthOf, type MessageBytes } from './message-bytes.ts';
import { Publication, type PublicationParameters } from './publication.ts';

const HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
const { FRAME_ALIGNMENT } = FrameDescriptor;
const { PARTITION_COUNT } = LogBufferDescriptor;
/** The index of the active term count in the metadata, in units of 4 bytes. */
const TAILS_INDEX = LogBufferDescriptor.TERM_TAIL_COUNTERS_OFFSET / 4;
const ACTIVE_TERM_COUNT_INDEX = LogBufferDescriptor.LOG_ACTIVE_TERM_COUNT_OFFSET / 4;
const { ADMIN_ACTION, CLOSED, MAX_POSITION_EXCEEDED } = Publication;

/**
 * A publication whose session and log are shared by any number of threads and processes on this machine, in any
 * language. All of them may offer at the same time: each claims its place in the log with one atomic addition.
 */
export class ConcurrentPublication extends Publication {
  /** The index of the tail of term `claimedTermId` in the metadata, in units of 4 bytes. */
  private tailIndex = TAILS_INDEX;

  constructor(parameters: PublicationParameters) {
    super(parameters);
  }

  override get position(): number {
    if (this.isClosed) {
      return CLOSED;
    }
    const tail = LogBufferDescriptor.activeRawTailVolatile(this.metaData);
    const termId = LogBufferDescriptor.rawTailTermId();
    return this.beginPositionOf(termId) + Math.min(tail, this.termBufferLength);
  }

  /**
   * Like `offer` of `Publication`, with a shorter path for unfragmented messages, which most messages are. It is a
   * single function, because reading fields again after the addition would cost time.
   */
  override offer(
    buffer: MessageBytes,
    offset = 0,
    length = lengthOf(buffer) - offset,
    reservedValueSupplier?: ReservedValueSupplier,
  ): number {
    const words = this.metaData.i32;
    const { tailIndex, claimedTermId, claimedTermBuffer } = this;
    if (
      this.isClosed ||
      !isAtomic(buffer) ||
      reservedValueSupplier !== undefined ||
      length > this.maxPayloadLength ||
      words[tailIndex + 1] !== claimedTermId ||
      words[tailIndex]! >>> 0 >= this.limitOffset ||
      this.countersValues.i32[2 * this.positionLimitIndex] !== this.limitWord
    ) {
      return super.offer(buffer, offset, length, reservedValueSupplier);
    }
    checkRange(buffer, offset, length);
    const frameLength = length + HEADER_LENGTH;
    const alignedLength = (frameLength + (FRAME_ALIGNMENT - 1)) & -FRAME_ALIGNMENT;
    let termOffset = Atomics.add(words, tailIndex, alignedLength) >>> 0;
    if (termOffset + alignedLength > this.termBufferLength || words[tailIndex + 1] !== claimedTermId) {
      termOffset = this.completeClaim(termOffset, alignedLength);
      if (termOffset < 0) {
        return termOffset;
      }
    }
    this.frames.begin(claimedTermBuffer, termOffset, frameLength, this.claimedTermId);
    claimedTermBuffer.putBytesUnchecked(termOffset + HEADER_LENGTH, buffer, offset, length);
    publish(claimedTermBuffer, termOffset, frameLength);
    return this.termBeginPosition + (termOffset + alignedLength);
  }

  /**
   * The tail is a term id above an offset, in one 64-bit word, and the addition has to happen in a known term. A 64-bit
   * addition would return its id, but makes a BigInt for each message; this adds to the offset alone. The term ids of a
   * partition only grow, so when the id is the same before and after, it was the same in between.
   */
  protected override claimFrames(alignedLength: number, length: number): number {
    const status = this.findTerm(length);
    if (status < 0) {
      return status;
    }
    const termOffset = this.completeClaim(
      Atomics.add(this.metaData.i32, this.tailIndex, alignedLength) >>> 0,
      alignedLength,
    );
    this.claimedEndPosition = this.termBeginPosition + (termOffset + alignedLength);
    return termOffset;
  }

  /**
   * Finds the active term, and the offset up to which it may be written. Returns 0, or the constant for the reason why
   * the message does not fit.
   */
  private findTerm(length: number): number {
    if (this.isClosed) {
      return CLOSED;
    }
    const words = this.metaData.i32;
    const termCount = words[ACTIVE_TERM_COUNT_INDEX]!;
    acquireFence();
    const partition = termCount % PARTITION_COUNT;
    const tailIndex = TAILS_INDEX + 2 * partition;
    const termId = words[tailIndex + 1]!;
    acquireFence();
    const tail = words[tailIndex]! >>> 0;
    acquireFence();
    if (words[tailIndex + 1] !== termId || termCount !== ((termId - this.initialTermId) | 0)) {
      return ADMIN_ACTION;
    }
    this.tailIndex = tailIndex;
    this.claimedTermBuffer = this.termBuffers[partition]!;
    this.claimedTermId = termId;
    this.termBeginPosition = this.beginPositionOf(termId);
    const position = this.termBeginPosition + Math.min(tail, this.termBufferLength);
    return position >= this.readLimit() ? this.backPressureStatus(position, length) : 0;
  }

  /**
   * Returns the claimed offset, or one of the constants when the claim crossed the end of its term. The log may have
   * been rotated before the claim. An offset within the term then belongs to the new term, because the log does not
   * rotate while a part of the old one is unwritten; an offset past the end claims nothing.
   */
  private completeClaim(claimedOffset: number, alignedLength: number): number {
    const { termBufferLength } = this;
    const termOffset = Math.min(claimedOffset, termBufferLength);
    const termId = this.metaData.i32[this.tailIndex + 1]!;
    if (termId !== this.claimedTermId) {
      if (termOffset === termBufferLength) {
        return ADMIN_ACTION;
      }
      this.claimedTermId = termId;
      this.termBeginPosition = this.beginPositionOf(termId);
      this.limitOffset = 0;
    }
    return termOffset + alignedLength <= termBufferLength ? termOffset : this.endOfTerm(termOffset, alignedLength);
  }

  /** Fills the rest of the term if the claim crossed its end, and rotates the log to the next term. */
  private endOfTerm(termOffset: number, alignedLength: number): number {
    const { termBufferLength, claimedTermId } = this;
    if (termOffset < termBufferLength) {
      this.frames.pad(this.claimedTermBuffer, termOffset, termBufferLength - termOffset, claimedTermId);
    }
    if (this.termBeginPosition + termOffset + alignedLength >= this.maxPossiblePosition) {
      return MAX_POSITION_EXCEEDED;
    }
    const termCount = LogBufferDescriptor.computeTermCount(claimedTermId, this.initialTermId);
    LogBufferDescriptor.rotateLog(this.metaData, termCount, claimedTermId);
    this.inputs?.raise();
    return ADMIN_ACTION;
  }

  private beginPositionOf(termId: number): number {
    return ((termId - this.initialTermId) | 0) * this.termBufferLength;
  }
}
