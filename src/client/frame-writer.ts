import { AeronError, AtomicBuffer, releaseFence } from '../agrona/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight, LogBufferDescriptor } from '../protocol/internal.ts';

const { LOG_DEFAULT_FRAME_HEADER_OFFSET } = LogBufferDescriptor;
const { HEADER_LENGTH } = DataHeaderFlyweight;
const { alignFrameLength } = FrameDescriptor;

/** A range of a buffer: one part of a message for `offerVector`, or one message for `offerMany`. */
export interface DirectBufferVector {
  readonly buffer: AtomicBuffer;
  /** The offset of the range in the buffer, in bytes; 0 by default. */
  readonly offset?: number;
  /** The length of the range, in bytes; by default the rest of the buffer. */
  readonly length?: number;
}

/**
 * Writes the headers of a publication's frames. The driver and other publishers rely on the order: first the negated
 * frame length, which claims the place, then the rest of the header, then the payload (by the caller), and finally the
 * frame length, which publishes the frame.
 */
export class FrameWriter {
  /** The second word of a data header: version, flags for an unfragmented message, type. */
  private readonly versionFlagsType: number;
  private readonly sessionId: number;
  private readonly streamId: number;

  constructor(logMetaData: AtomicBuffer) {
    this.versionFlagsType = logMetaData.getInt32(
      LOG_DEFAULT_FRAME_HEADER_OFFSET + HeaderFlyweight.VERSION_FIELD_OFFSET,
    );
    this.sessionId = logMetaData.getInt32(
      LOG_DEFAULT_FRAME_HEADER_OFFSET + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET,
    );
    this.streamId = logMetaData.getInt32(LOG_DEFAULT_FRAME_HEADER_OFFSET + DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET);
  }

  /** Writes the header of an unfragmented data frame, which must lie within the term. */
  begin(termBuffer: AtomicBuffer, termOffset: number, frameLength: number, termId: number): void {
    const words = termBuffer.i32;
    const index = termOffset >>> 2;
    words[index] = -frameLength;
    releaseFence();
    words[index + 1] = this.versionFlagsType;
    words[index + 2] = termOffset;
    words[index + 3] = this.sessionId;
    words[index + 4] = this.streamId;
    words[index + 5] = termId;
  }

  /**
   * Writes a frame for each message. The first one claims the whole run, and is published last. So a subscriber that waits
   * there does not take memory away from this core meanwhile, and the driver discards all of them if this process dies.
   */
  writeRun(
    termBuffer: AtomicBuffer,
    termOffset: number,
    framedLength: number,
    termId: number,
    messages: readonly DirectBufferVector[],
  ): void {
    let frameOffset = termOffset;
    let firstLength = 0;
    for (let i = 0; i < messages.length; i++) {
      const { buffer, offset = 0, length = buffer.capacity - offset } = messages[i]!;
      const frameLength = length + HEADER_LENGTH;
      this.begin(termBuffer, frameOffset, i === 0 ? framedLength : frameLength, termId);
      termBuffer.putBytesUnchecked(frameOffset + HEADER_LENGTH, buffer, offset, length);
      if (i === 0) {
        firstLength = frameLength;
      } else {
        publish(termBuffer, frameOffset, frameLength);
      }
      frameOffset += alignFrameLength(frameLength);
    }
    publish(termBuffer, termOffset, firstLength);
  }

  /** Writes a whole padding frame. */
  pad(termBuffer: AtomicBuffer, termOffset: number, frameLength: number, termId: number): void {
    this.begin(termBuffer, termOffset, frameLength, termId);
    termBuffer.putInt16(termOffset + HeaderFlyweight.TYPE_FIELD_OFFSET, HeaderFlyweight.HDR_TYPE_PAD);
    publish(termBuffer, termOffset, frameLength);
  }
}

/** Publishes a frame. A reader that sees its length also sees everything written before it. */
export function publish(termBuffer: AtomicBuffer, termOffset: number, frameLength: number): void {
  releaseFence();
  termBuffer.i32[termOffset >>> 2] = frameLength;
}

/** Checks the range of a message before space in the log is claimed: an error after that would leave a gap. */
export function checkRange(buffer: AtomicBuffer, offset: number, length: number): void {
  if (!(offset >= 0 && length >= 0 && offset + length <= buffer.capacity && (length | 0) === length)) {
    throw outOfRange(buffer, offset, length);
  }
}

/** Checks the messages of `offerMany`, and returns the number of bytes that they take in the log. */
export function framedLengthOfRun(
  messages: readonly DirectBufferVector[],
  maxPayloadLength: number,
  maxFramedLength: number,
): number {
  let framedLength = 0;
  for (let i = 0; i < messages.length; i++) {
    const { buffer, offset = 0, length = buffer.capacity - offset } = messages[i]!;
    checkRange(buffer, offset, length);
    if (length > maxPayloadLength) {
      throw new AeronError(
        'MESSAGE_TOO_LONG',
        `message ${i} has ${length} bytes, and offerMany takes at most ${maxPayloadLength} (the MTU without the header); use offer for longer messages`,
      );
    }
    framedLength += alignFrameLength(length + HEADER_LENGTH);
  }
  if (framedLength > maxFramedLength) {
    throw new AeronError(
      'MESSAGE_TOO_LONG',
      `${messages.length} messages take ${framedLength} bytes of the log, and offerMany at most ${maxFramedLength}; offer fewer at a time, or use a longer term-length`,
    );
  }
  return framedLength;
}

function outOfRange(buffer: unknown, offset: number, length: number): AeronError {
  if (!(buffer instanceof AtomicBuffer)) {
    return new AeronError(
      'OUT_OF_BOUNDS',
      `a message must be an AtomicBuffer, not ${Object.prototype.toString.call(buffer)}: offer AtomicBuffer.ofString(text) ` +
        'or AtomicBuffer.copyOf(bytes), or use send(publication, message), which takes text and bytes',
    );
  }
  return new AeronError(
    'OUT_OF_BOUNDS',
    `a message of ${length} bytes from offset ${offset} exceeds its buffer of ${buffer.capacity} bytes`,
  );
}
