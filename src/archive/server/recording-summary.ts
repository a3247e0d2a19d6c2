import { BitUtil, NULL_POSITION } from '../../agrona/internal.ts';
import { FrameDescriptor, LogBufferDescriptor } from '../../protocol/internal.ts';

/**
 * The numbers that the archive needs in order to write, read or change a recording. Upstream:
 * `io.aeron.archive.RecordingSummary`.
 */
export interface RecordingSummary {
  readonly recordingId: number;
  readonly startPosition: number;
  /** Set if the data before the start was erased. The names of the files follow from it: see `erased-prefix.ts`. */
  readonly storedStartPosition?: number;
  /** -1 while the recording is active. */
  readonly stopPosition: number;
  readonly initialTermId: number;
  readonly segmentFileLength: number;
  readonly termBufferLength: number;
  readonly mtuLength: number;
  readonly streamId: number;
  readonly sessionId: number;
}

/**
 * Whether a recording can have the numbers of this descriptor, which comes from a file or a peer and may be invalid.
 */
export function isPossibleRecording(
  recording: Pick<RecordingSummary, 'startPosition' | 'stopPosition' | 'segmentFileLength' | 'termBufferLength'>,
): boolean {
  const { startPosition, stopPosition, segmentFileLength, termBufferLength } = recording;
  return (
    startPosition >= 0 &&
    FrameDescriptor.isFrameAligned(startPosition) &&
    (stopPosition === NULL_POSITION ||
      (stopPosition >= startPosition && FrameDescriptor.isFrameAligned(stopPosition))) &&
    BitUtil.isPowerOfTwo(termBufferLength) &&
    termBufferLength >= LogBufferDescriptor.TERM_MIN_LENGTH &&
    termBufferLength <= LogBufferDescriptor.TERM_MAX_LENGTH &&
    BitUtil.isPowerOfTwo(segmentFileLength) &&
    segmentFileLength >= termBufferLength
  );
}

/** The numbers that `isPossibleRecording` checks, for an error message. */
export function describeGeometry(
  recording: Pick<RecordingSummary, 'startPosition' | 'stopPosition' | 'segmentFileLength' | 'termBufferLength'>,
): string {
  const { startPosition, stopPosition, segmentFileLength, termBufferLength } = recording;
  return (
    `startPosition=${startPosition}, stopPosition=${stopPosition}, termBufferLength=${termBufferLength}, ` +
    `segmentFileLength=${segmentFileLength}`
  );
}
