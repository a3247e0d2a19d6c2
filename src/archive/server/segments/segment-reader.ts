import { AeronError, type AtomicBuffer, type Checksum } from '../../../agrona/internal.ts';
import type { FileSystem, OpenFile } from '../../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor, LogBufferDescriptor } from '../../../protocol/internal.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { isErased } from './erased-prefix.ts';
import { segmentBaseOf, segmentFileName, segmentFilePath } from './segment-files.ts';
import { type Mismatch, SegmentSumsReader, type SegmentSumsWriter } from './segment-sums.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/** The numbers of a recording that a segment reader needs. */
export type ReadableRecording = Pick<
  RecordingSummary,
  | 'recordingId'
  | 'startPosition'
  | 'storedStartPosition'
  | 'initialTermId'
  | 'segmentFileLength'
  | 'termBufferLength'
  | 'streamId'
>;

/**
 * Reads the data of a recording from its segment files, for a replay. The recording may still be active.
 *
 *     const reader = new SegmentReader(files, archiveDir, summary, position);
 *     if (reader.open() && reader.isAtFrame(buffer)) {
 *       const length = reader.read(buffer, limit);   // up to `limit` bytes of the current term
 *       reader.advance(consumed);
 *     }
 *
 * One file is open at a time. An instance belongs to one session and its thread.
 */
export class SegmentReader {
  private readonly files: FileSystem;
  private readonly archiveDir: string;
  private readonly recording: ReadableRecording;
  private basePosition: number;
  private currentPosition: number;
  private file: OpenFile | undefined;
  private sums: SegmentSumsReader | undefined;
  private readonly liveSums: SegmentSumsWriter | undefined;

  /**
   * @param position where a frame starts
   * @param liveSums the latest hashes of an active recording
   */
  constructor(
    files: FileSystem,
    archiveDir: string,
    recording: ReadableRecording,
    position: number,
    liveSums?: SegmentSumsWriter,
  ) {
    this.liveSums = liveSums;
    this.files = files;
    this.archiveDir = archiveDir;
    this.recording = recording;
    this.currentPosition = position;
    this.basePosition = segmentBaseOf(recording, position);
  }

  /** Position of the next frame. */
  get position(): number {
    return this.currentPosition;
  }

  /** Base position of the segment that contains the next frame. */
  get segmentBasePosition(): number {
    return this.basePosition;
  }

  /** Name of that segment's file. */
  get segmentName(): string {
    return segmentFileName(this.recording.recordingId, this.basePosition);
  }

  /** Opens the file that contains `position`; returns false when it does not exist yet. @throws PlatformError */
  open(): boolean {
    if (this.file !== undefined) {
      return true;
    }
    const path = segmentFilePath(this.archiveDir, this.recording.recordingId, this.basePosition);
    if (!this.files.exists(path)) {
      return false;
    }
    this.file = this.files.open(path, 'r');
    this.sums = SegmentSumsReader.open(this.files, this.file, this.liveSums);
    return true;
  }

  /** Whether a frame of this recording starts at `position`. The file must be open. @throws PlatformError */
  isAtFrame(buffer: AtomicBuffer): boolean {
    const { currentPosition, recording } = this;
    const read = this.opened().read(buffer.u8, 0, HEADER_LENGTH, currentPosition - this.basePosition);
    return read === HEADER_LENGTH && isHeaderOf(recording, buffer, currentPosition);
  }

  /**
   * Reads up to `limit` bytes starting at `position`, but neither beyond the term nor more than the buffer holds.
   * Returns the number of bytes, which is smaller only at the end of a truncated file.
   * @param endPosition where the recording ends now; with it, the data is compared with its hashes
   * @throws AeronError DAMAGED_RECORDING; PlatformError
   */
  read(buffer: AtomicBuffer, limit: number, endPosition?: number): number {
    const { termBufferLength } = this.recording;
    const toTermEnd = termBufferLength - (this.currentPosition % termBufferLength);
    const length = Math.min(limit, buffer.capacity, toTermEnd);
    const offset = this.currentPosition - this.basePosition;
    const bytesRead = this.opened().read(buffer.u8, 0, length, offset);
    this.refuseErased(buffer, bytesRead);
    if (endPosition !== undefined) {
      this.sums?.check(buffer, offset, bytesRead, endPosition - this.basePosition);
    }
    return bytesRead;
  }

  /** As `SegmentSumsReader.findMismatch`, for a position in the current segment. @throws AeronError MISSING_SEGMENT */
  findMismatch(position: number): Mismatch | undefined {
    this.opened();
    return this.sums?.findMismatch(position - this.basePosition);
  }

  /** Advances by the length of complete frames. At the end of a segment, `open` opens the next file. */
  advance(bytes: number): void {
    this.currentPosition += bytes;
    if (this.currentPosition - this.basePosition >= this.recording.segmentFileLength) {
      this.close();
      this.basePosition += this.recording.segmentFileLength;
    }
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
    this.sums?.close();
    this.sums = undefined;
  }

  /** A reader outside the archive does not hold back a purge. */
  private refuseErased(buffer: AtomicBuffer, length: number): void {
    if (isErased(buffer, length)) {
      throw new AeronError(
        'INVALID_POSITION',
        `position ${this.currentPosition} of ${this.segmentName} in ${this.archiveDir} was erased by a purge; start from a later snapshot`,
      );
    }
  }

  private opened(): OpenFile {
    if (this.file === undefined && !this.open()) {
      throw new AeronError('MISSING_SEGMENT', `recording segment not found: ${this.segmentName} in ${this.archiveDir}`);
    }
    return this.file!;
  }
}

/** Whether a frame at this offset of its term can have this length. In a damaged file, a length may be anything. */
export function isFrameLength(length: number, termOffset: number, termBufferLength: number): boolean {
  return length >= HEADER_LENGTH && length <= termBufferLength - termOffset;
}

/**
 * Whether the header at the beginning of a buffer belongs to the frame at a position of the recording. Upstream:
 * `ReplaySession.isInvalidHeader`.
 */
export function isHeaderOf(
  recording: Pick<RecordingSummary, 'initialTermId' | 'termBufferLength' | 'streamId'>,
  buffer: AtomicBuffer,
  position: number,
): boolean {
  const { initialTermId, termBufferLength, streamId } = recording;
  const bits = LogBufferDescriptor.positionBitsToShift(termBufferLength);
  return (
    DataHeaderFlyweight.termOffset(buffer, 0) === position % termBufferLength &&
    DataHeaderFlyweight.termId(buffer, 0) ===
      LogBufferDescriptor.computeTermIdFromPosition(position, bits, initialTermId) &&
    DataHeaderFlyweight.streamId(buffer, 0) === streamId
  );
}

/**
 * Computes the checksum that a data frame has in place of its session id. `alignedLength` is the aligned length of the
 * frame.
 */
function computeFrameChecksum(
  checksum: Checksum,
  buffer: AtomicBuffer,
  frameOffset: number,
  alignedLength: number,
): number {
  return checksum.compute(buffer, frameOffset + HEADER_LENGTH, alignedLength - HEADER_LENGTH);
}

/** Whether a data frame still has the contents that were recorded. */
export function hasValidChecksum(
  checksum: Checksum,
  buffer: AtomicBuffer,
  frameOffset: number,
  alignedLength: number,
): boolean {
  return (
    computeFrameChecksum(checksum, buffer, frameOffset, alignedLength) ===
    FrameDescriptor.frameSessionId(buffer, frameOffset)
  );
}
