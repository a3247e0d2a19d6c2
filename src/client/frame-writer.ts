import { AeronError, AtomicBuffer, releaseFence } from '../agrona/internal.ts';
import { DataHeaderFlyweight, HeaderFlyweight, LogBufferDescriptor } from '../protocol/internal.ts';

const { LOG_DEFAULT_FRAME_HEADER_OFFSET } = LogBufferDescriptor;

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
