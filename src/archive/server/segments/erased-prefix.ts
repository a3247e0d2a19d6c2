import type { AtomicBuffer } from '../../../agrona/internal.ts';
import {
  DataHeaderFlyweight,
  FrameDescriptor,
  HeaderFlyweight,
  LogBufferDescriptor,
} from '../../../protocol/internal.ts';
import type { RecordingSummary } from '../recording-summary.ts';

/*
 * Upstream derives the names of segment files from the start position, which therefore cannot leave the first term of a file.
 * An erased recording has two start positions in the catalog:
 *
 *     |---- term ----|---- term ----|---- term ----|
 *     |ffffffffffff|P|P|ffffffffffff|P|fffff| frames
 *                  ^ storedStartPosition    ^ startPosition
 *
 * Upstream knows only the stored one, and finds padding frames (P) from there to the real one. The rest is 0xff, because readers of
 * an active recording take zeros for data that has not been written yet.
 */
const { HEADER_LENGTH } = DataHeaderFlyweight;
const RESERVED_VALUE_OFFSET = 24;
/** Upstream's `ArchiveTool verify` fails at longer frames. */
const MAX_PADDING_LENGTH = 1024 * 1024;

/** Fills `length` bytes of a buffer with what replaces the data at `position`. */
export function fillErased(recording: RecordingSummary, buffer: AtomicBuffer, position: number, length: number): void {
  const { startPosition, storedStartPosition = startPosition, termBufferLength, initialTermId } = recording;
  const bits = LogBufferDescriptor.positionBitsToShift(termBufferLength);
  const stride = Math.min(termBufferLength, MAX_PADDING_LENGTH);
  buffer.u8.fill(0xff, 0, length);
  for (let at = storedStartPosition; at < position + length;) {
    const termOffset = at % termBufferLength;
    const end = Math.min(startPosition, at - (at % stride) + stride);
    if (at >= position) {
      const versionFlagsAndType = (FrameDescriptor.UNFRAGMENTED << 8) | (HeaderFlyweight.HDR_TYPE_PAD << 16);
      const termId = LogBufferDescriptor.computeTermIdFromPosition(at, bits, initialTermId);
      const header = [end - at, versionFlagsAndType, termOffset, 0, recording.streamId, termId];
      buffer.i32.set(header, (at - position) / Int32Array.BYTES_PER_ELEMENT);
    }
    at = end;
  }
}

/** Whether the `length` bytes that were read into a buffer begin with erased data instead of a frame. */
export function isErased(buffer: AtomicBuffer, length: number): boolean {
  return (
    length >= HEADER_LENGTH &&
    buffer.getInt32(RESERVED_VALUE_OFFSET) === -1 &&
    (FrameDescriptor.frameLength(buffer, 0) === -1 ||
      (FrameDescriptor.isPaddingFrame(buffer, 0) && FrameDescriptor.frameSessionId(buffer, 0) === 0))
  );
}
