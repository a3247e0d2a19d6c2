import { AeronError, type AtomicBuffer, releaseFence } from '../agrona/internal.ts';
import {
  DataHeaderFlyweight,
  FrameDescriptor,
  HeaderFlyweight,
  LogBufferDescriptor,
  positionVolatile,
} from '../protocol/internal.ts';
import type { ReservedValueSupplier } from './fragment-handler.ts';
import { checkRange, publish } from './frame-writer.ts';
import { isAtomic, lengthOf, type MessageBytes } from './message-bytes.ts';
import { Publication, type PublicationParameters } from './publication.ts';

const HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
const { alignFrameLength, FRAME_ALIGNMENT } = FrameDescriptor;
const { PARTITION_COUNT } = LogBufferDescriptor;
/** The index of the active term count in the metadata, in units of 4 bytes. */
const TAILS_INDEX = LogBufferDescriptor.TERM_TAIL_COUNTERS_OFFSET / 4;
const { ADMIN_ACTION, CLOSED, MAX_POSITION_EXCEEDED } = Publication;
/** The pages for a block of this length are mapped by one system call, which is faster than a page fault for each. */
const MIN_POPULATED_LENGTH = 64 * 1024;

/** A publication with a session and a log of its own, which has no other writer. Only one thread may use it. */
export class ExclusivePublication extends Publication {
  private currentTermId: number;
  private currentTermOffset: number;
  private partition: number;
  /** The buffer of the current partition. */
  private termBuffer: AtomicBuffer;
  /** The index of the partition's tail in the metadata, in units of 4 bytes. */
  private tailIndex: number;
  /** The position from which this publication writes to pages that exist. Mapping those ahead makes replays slower. */
  private readonly allocatedPosition: number;

  constructor(parameters: PublicationParameters) {
    super(parameters);
    const termCount = LogBufferDescriptor.activeTermCount(this.metaData);
    this.partition = LogBufferDescriptor.indexByTermCount(termCount);
    this.termBuffer = this.termBuffers[this.partition]!;
    this.tailIndex = TAILS_INDEX + 2 * this.partition;
    this.currentTermOffset = LogBufferDescriptor.rawTailVolatile(this.metaData, this.partition);
    this.currentTermId = LogBufferDescriptor.rawTailTermId();
    this.termBeginPosition = LogBufferDescriptor.computeTermBeginPosition(
      this.currentTermId,
      this.positionBitsToShift,
      this.initialTermId,
    );
    const isSparse = this.logBuffers.metaData.getUint8(LogBufferDescriptor.LOG_SPARSE_OFFSET) !== 0;
    const secondPass = this.termBeginPosition + this.currentTermOffset + PARTITION_COUNT * this.termBufferLength;
    this.allocatedPosition = isSparse ? secondPass : 0;
  }

  /** The id of the term to which the next message goes. */
  get termId(): number {
    return this.currentTermId;
  }

  /** The offset in its term to which the next message goes, in bytes. */
  get termOffset(): number {
    return this.currentTermOffset;
  }

  override get position(): number {
    return this.isClosed ? CLOSED : this.termBeginPosition + this.currentTermOffset;
  }

  /** Closes the publication, and makes subscribers discard all data that they have not read yet. */
  revoke(): void {
    this.isRevokedOnClose = true;
    this.close();
  }

  /** Makes `close()` revoke the stream, like `revoke()`. */
  revokeOnClose(): void {
    this.isRevokedOnClose = true;
  }

  /**
   * Adds padding, which subscribers skip, in place of a message of `length` bytes. Returns the new position, or one of
   * the constants.
   *
   * @throws AeronError MESSAGE_TOO_LONG beyond `maxFramedLength`.
   */
  appendPadding(length: number): number {
    if (!(length >= 0 && length <= this.maxFramedLength && (length | 0) === length)) {
      throw new AeronError(
        'MESSAGE_TOO_LONG',
        `the length of padding must be a whole number from 0 to ${this.maxFramedLength}, not ${length}`,
      );
    }
    const frameLength = length + HEADER_LENGTH;
    const termOffset = this.claimFrames(alignFrameLength(frameLength), length);
    if (termOffset < 0) {
      return termOffset;
    }
    this.frames.pad(this.claimedTermBuffer, termOffset, frameLength, this.claimedTermId);
    return this.claimedEndPosition;
  }

  /**
   * Copies a block of whole frames with their headers, whose headers must match this stream and position, as when a
   * recording is extended. Returns the new position, or one of the constants.
   *
   * @throws AeronError OUT_OF_BOUNDS when it does not fit the term, MISPLACED_BLOCK when its first frame
   * belongs elsewhere.
   */
  offerBlock(buffer: AtomicBuffer, offset: number, length: number): number {
    if (this.isClosed) {
      return CLOSED;
    }
    this.hint?.give();
    if (this.currentTermOffset >= this.termBufferLength) {
      this.rotateTerm();
    }
    const position = this.termBeginPosition + this.currentTermOffset;
    if (position >= positionVolatile(this.countersValues, this.positionLimitIndex)) {
      return this.backPressureStatus(position, length);
    }
    this.checkBlock(buffer, offset, length);

    const termOffset = this.currentTermOffset;
    const termBuffer = this.termBuffer;
    if (length >= MIN_POPULATED_LENGTH && position < this.allocatedPosition) {
      this.logBuffers.memory.prefault?.(this.partition * this.termBufferLength + termOffset, length);
    }
    this.moveTail(termOffset + length);
    termBuffer.putBytes(termOffset + 4, buffer, offset + 4, length - 4);
    publish(termBuffer, termOffset, buffer.getInt32(offset));
    this.currentTermOffset = termOffset + length;
    return position + length;
  }

  /** Like `offer` of `Publication`, with a shorter path for unfragmented messages, which most messages are. */
  override offer(
    buffer: MessageBytes,
    offset = 0,
    length = lengthOf(buffer) - offset,
    reservedValueSupplier?: ReservedValueSupplier,
  ): number {
    const termOffset = this.currentTermOffset;
    const frameLength = length + HEADER_LENGTH;
    const endOffset = termOffset + ((frameLength + (FRAME_ALIGNMENT - 1)) & -FRAME_ALIGNMENT);
    if (
      this.isClosed ||
      !isAtomic(buffer) ||
      reservedValueSupplier !== undefined ||
      length > this.maxPayloadLength ||
      endOffset > this.termBufferLength ||
      termOffset >= this.limitOffset ||
      this.countersValues.i32[2 * this.positionLimitIndex] !== this.limitWord
    ) {
      return super.offer(buffer, offset, length, reservedValueSupplier);
    }
    checkRange(buffer, offset, length);
    this.moveTail(endOffset);
    const { termBuffer } = this;
    this.frames.begin(termBuffer, termOffset, frameLength, this.currentTermId);
    termBuffer.putBytesUnchecked(termOffset + HEADER_LENGTH, buffer, offset, length);
    publish(termBuffer, termOffset, frameLength);
    this.currentTermOffset = endOffset;
    return this.termBeginPosition + endOffset;
  }

  protected override claimFrames(alignedLength: number, length: number): number {
    if (this.isClosed) {
      return CLOSED;
    }
    const termOffset = this.currentTermOffset;
    const position = this.termBeginPosition + termOffset;
    if (position >= this.readLimit()) {
      return this.backPressureStatus(position, length);
    }
    const endOffset = termOffset + alignedLength;
    this.moveTail(endOffset);
    if (endOffset > this.termBufferLength) {
      return this.endOfTerm();
    }
    this.claimedTermBuffer = this.termBuffer;
    this.claimedTermId = this.currentTermId;
    this.claimedEndPosition = position + alignedLength;
    this.currentTermOffset = endOffset;
    return termOffset;
  }

  /** Stores only the low word of the tail: the high word is the term id, which stays the same. */
  private moveTail(termOffset: number): void {
    releaseFence();
    this.metaData.i32[this.tailIndex] = termOffset;
  }

  private endOfTerm(): number {
    const { termBufferLength } = this;
    if (this.currentTermOffset < termBufferLength) {
      const rest = termBufferLength - this.currentTermOffset;
      this.frames.pad(this.termBuffer, this.currentTermOffset, rest, this.currentTermId);
      this.currentTermOffset = termBufferLength;
    }
    if (this.termBeginPosition + termBufferLength >= this.maxPossiblePosition) {
      return MAX_POSITION_EXCEEDED;
    }
    this.rotateTerm();
    this.inputs?.raise();
    return ADMIN_ACTION;
  }

  private rotateTerm(): void {
    const nextPartition = (this.partition + 1) % PARTITION_COUNT;
    const nextTermId = (this.currentTermId + 1) | 0;
    this.partition = nextPartition;
    this.termBuffer = this.termBuffers[nextPartition]!;
    this.tailIndex = TAILS_INDEX + 2 * nextPartition;
    this.currentTermOffset = 0;
    this.limitOffset = 0;
    this.currentTermId = nextTermId;
    this.termBeginPosition += this.termBufferLength;
    LogBufferDescriptor.initialiseTailWithTermId(this.metaData, nextPartition, nextTermId);
    LogBufferDescriptor.putActiveTermCountRelease(
      this.metaData,
      LogBufferDescriptor.computeTermCount(nextTermId, this.initialTermId),
    );
  }

  private checkBlock(buffer: AtomicBuffer, offset: number, length: number): void {
    const remaining = this.termBufferLength - this.currentTermOffset;
    if (
      !(
        length >= HEADER_LENGTH &&
        length <= remaining &&
        (length | 0) === length &&
        offset >= 0 &&
        offset + length <= buffer.capacity
      )
    ) {
      throw new AeronError(
        'OUT_OF_BOUNDS',
        `a block of ${length} bytes at ${offset} must be within its buffer of ${buffer.capacity} bytes, have a header ` +
          `and fit into the ${remaining} bytes that are left in the term`,
      );
    }
    const { currentTermId, currentTermOffset, sessionId, streamId } = this;
    const termOffset = DataHeaderFlyweight.termOffset(buffer, offset);
    const termId = DataHeaderFlyweight.termId(buffer, offset);
    const blockSessionId = DataHeaderFlyweight.sessionId(buffer, offset);
    const blockStreamId = DataHeaderFlyweight.streamId(buffer, offset);
    const type = HeaderFlyweight.headerType(buffer, offset);
    if (
      termOffset !== currentTermOffset ||
      termId !== currentTermId ||
      blockSessionId !== sessionId ||
      blockStreamId !== streamId ||
      type !== HeaderFlyweight.HDR_TYPE_DATA
    ) {
      throw new AeronError(
        'MISPLACED_BLOCK',
        "the block's [termOffset, termId, sessionId, streamId, type] are " +
          `[${termOffset},${termId},${blockSessionId},${blockStreamId},${type}], the stream needs ` +
          `[${currentTermOffset},${currentTermId},${sessionId},${streamId},${HeaderFlyweight.HDR_TYPE_DATA}]`,
      );
    }
  }
}
