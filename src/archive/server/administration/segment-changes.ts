import { AeronError, AtomicBuffer, withFile } from '../../../agrona/internal.ts';
import type { FileSystem } from '../../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../../protocol/internal.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { segmentBaseOf, segmentFilePath } from '../segments/segment-files.ts';
import { CUT_MARK_LENGTH, NOTE_LENGTH } from '../segments/segment-note.ts';
import { isHeaderOf, SegmentReader } from '../segments/segment-reader.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/**
 * Checks that a frame of the recording starts at `position`.
 * @throws AeronError INVALID_POSITION, MISSING_SEGMENT; PlatformError
 */
export function checkFrameStartsAt(
  files: FileSystem,
  archiveDir: string,
  recording: RecordingSummary,
  position: number,
): void {
  const reader = new SegmentReader(files, archiveDir, recording, position);
  try {
    if (!reader.open()) {
      throw new AeronError('MISSING_SEGMENT', `recording segment not found: ${reader.segmentName} in ${archiveDir}`);
    }
    if (!reader.isAtFrame(AtomicBuffer.allocate(HEADER_LENGTH))) {
      throw new AeronError('INVALID_POSITION', `${position} position not aligned to a data header`);
    }
  } finally {
    reader.close();
  }
}

/** Fills the segment file that contains `position` with zeros from there to its end. @throws PlatformError */
export function eraseSegmentFrom(
  files: FileSystem,
  archiveDir: string,
  recording: RecordingSummary,
  position: number,
  isDurable: boolean,
): void {
  const basePosition = segmentBaseOf(recording, position);
  withFile(files, segmentFilePath(archiveDir, recording.recordingId, basePosition), 'r+', (file) => {
    file.truncate(position - basePosition);
    file.truncate(recording.segmentFileLength);
    if (isDurable) {
      file.sync(true);
    }
  });
}

/** The new start position of a recording to which segments were attached, and the number of these segments. */
interface Attachment {
  readonly startPosition: number;
  readonly segmentCount: number;
}

/**
 * Looks for detached segments that lie directly before the start of a recording, from the nearest one back to the first
 * gap. The first segment of a recording may begin with zeros; the recording then starts at its first frame. `refusal`
 * says why the segment at which the search ended cannot be attached. Upstream: `ArchiveConductor.attachSegments`.
 * @throws PlatformError
 */
export function findAttachableSegments(
  files: FileSystem,
  archiveDir: string,
  recording: RecordingSummary,
): Attachment & { readonly refusal: string | undefined } {
  const { recordingId, segmentFileLength, startPosition } = recording;
  let found: Attachment = { startPosition, segmentCount: 0 };
  for (let position = startPosition - segmentFileLength; position >= 0; position -= segmentFileLength) {
    const path = segmentFilePath(archiveDir, recordingId, position);
    const stat = files.stat(path);
    if (stat === undefined) {
      break;
    }
    // An archive that was killed just after it had stored the stop position has left its note at the end of the file.
    if (![0, CUT_MARK_LENGTH, NOTE_LENGTH].includes(stat.length - segmentFileLength)) {
      const refusal = `fileLength=${stat.length} not equal to segmentLength=${segmentFileLength}`;
      return { ...found, refusal };
    }
    const offset = findFirstFrame(files, path);
    if (offset === undefined || offset >= recording.termBufferLength) {
      return { ...found, refusal: `fragment not found in first term of segment ${path}` };
    }
    if (!isHeaderOf(recording, readHeader(files, path, offset), position + offset)) {
      return { ...found, refusal: `fragment is not valid in segment ${path} at offset ${offset}` };
    }
    found = { startPosition: position + offset, segmentCount: found.segmentCount + 1 };
    if (offset > 0) {
      break;
    }
  }
  return { ...found, refusal: undefined };
}

/** Offset of the first frame in a file; undefined when the file has none. */
function findFirstFrame(files: FileSystem, path: string): number | undefined {
  return withFile(files, path, 'r', (file) => {
    const buffer = AtomicBuffer.allocate(64 * 1024);
    for (let start = 0; ; start += buffer.capacity) {
      const length = file.read(buffer.u8, 0, buffer.capacity, start);
      for (let offset = 0; offset + HEADER_LENGTH <= length; offset += FrameDescriptor.FRAME_ALIGNMENT) {
        if (FrameDescriptor.frameLength(buffer, offset) > 0) {
          return start + offset;
        }
      }
      if (length < buffer.capacity) {
        return undefined;
      }
    }
  });
}

function readHeader(files: FileSystem, path: string, offset: number): AtomicBuffer {
  return withFile(files, path, 'r', (file) => {
    const header = AtomicBuffer.allocate(HEADER_LENGTH);
    file.read(header.u8, 0, HEADER_LENGTH, offset);
    return header;
  });
}
