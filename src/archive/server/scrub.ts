import { NULL_POSITION } from '../../agrona/internal.ts';
import type { ArchiveContext } from './archive-context.ts';
import type { RecordingWriter } from './recording/recording-writer.ts';
import { indexSegments, segmentFilePath } from './segments/segment-files.ts';
import { PART_LENGTH, SegmentSumsReader } from './segments/segment-sums.ts';

interface ScrubContext extends Pick<ArchiveContext, 'archiveDir' | 'catalog' | 'errorHandler' | 'platform'> {
  /** Returns undefined unless the recording is active. */
  readonly writerOf: (recordingId: number) => RecordingWriter | undefined;
  readonly onError: (recordingId: number, error: unknown) => void;
}

/**
 * Verifies all recorded data over and over, 64 KiB in each step, and reports data that has changed on the disk.
 * Otherwise, such damage could remain unnoticed for months, and by then the other copies could be gone as well.
 */
export function* scrub(context: ScrubContext): Generator<undefined, never> {
  for (;;) {
    for (const [recordingId, basePositions] of indexSegments(context.platform.files, context.archiveDir)) {
      for (const basePosition of basePositions) {
        try {
          yield* scrubSegment(context, recordingId, basePosition);
        } catch (error) {
          context.onError(recordingId, error);
          context.errorHandler(error);
        }
        yield;
      }
    }
    yield;
  }
}

function* scrubSegment(context: ScrubContext, recordingId: number, basePosition: number): Generator<undefined, void> {
  const { files } = context.platform;
  const path = segmentFilePath(context.archiveDir, recordingId, basePosition);
  if (!files.exists(path)) {
    return;
  }
  const file = files.open(path, 'r');
  let sums: SegmentSumsReader | undefined;
  try {
    sums = SegmentSumsReader.open(files, file, context.writerOf(recordingId)?.sums);
    for (let offset = 0; sums !== undefined; offset += PART_LENGTH) {
      const end = endOf(context, recordingId, basePosition);
      if (offset >= end) {
        return;
      }
      // What a purge erases loses its hashes only afterwards.
      if (basePosition + offset + PART_LENGTH > context.catalog.recordingSummary(recordingId).startPosition) {
        sums.checkPart(offset, end);
        yield;
      }
    }
  } finally {
    sums?.close();
    file.close();
  }
}

/** The offset up to which a segment has data. */
function endOf({ catalog, writerOf }: ScrubContext, recordingId: number, basePosition: number): number {
  if (!catalog.hasRecording(recordingId)) {
    return 0;
  }
  const { segmentFileLength, stopPosition } = catalog.recordingSummary(recordingId);
  const end = stopPosition === NULL_POSITION ? (writerOf(recordingId)?.writtenPosition ?? 0) : stopPosition;
  return Math.min(end - basePosition, segmentFileLength);
}
