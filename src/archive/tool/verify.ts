import { AtomicBuffer, NULL_POSITION } from '../../agrona/internal.ts';
import type { OpenFile } from '../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight, LogBufferDescriptor } from '../../protocol/internal.ts';
import { RecordingState } from '../codecs/mod.ts';
import {
  type Catalog,
  type CatalogEntry,
  type Checksum,
  isFrameLength,
  type RecordingSummary,
  recoverStopPosition,
  SegmentFiles,
  SegmentSumsReader,
} from '../server/mod.ts';
import { stateName } from './describe-entries.ts';
import {
  ADVICE,
  confirm,
  FAILURE,
  forRecording,
  isArchiveAlive,
  SUCCESS,
  type ToolContext,
  withCatalog,
} from './tool-context.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

export interface VerifyOptions {
  /** The recording to verify; undefined for all. */
  readonly recordingId?: number | undefined;
  /** Whether to verify all segment files of a recording instead of the last one only. */
  readonly isOfAllFiles: boolean;
  /** Checksum of descriptors and frames. Without it, checksums are not verified. */
  readonly checksum?: Checksum | undefined;
}

/**
 * Verifies descriptors and segment files. Marks faulty recordings INVALID and repaired ones VALID, and updates stop
 * positions. While an archive is using the directory, it only prints what it finds.
 */
export function verify(context: ToolContext, options: VerifyOptions): number {
  const isAlive = isArchiveAlive(context);
  return withCatalog(context, { isWritable: !isAlive, checksum: options.checksum }, (catalog) => {
    const verifier = new Verifier(context, catalog, options, isAlive);
    if (options.recordingId === undefined) {
      catalog.forEach((entry) => {
        verifier.verify(entry);
      });
    } else {
      forRecording(catalog, options.recordingId, (entry) => verifier.verify(entry));
    }
    if (verifier.faults > 0) {
      context.err(`${verifier.faults} recording(s) with faults: ${ADVICE}`);
    }
    return verifier.faults === 0 ? SUCCESS : FAILURE;
  });
}

class Verifier {
  faults = 0;
  private readonly context: ToolContext;
  private readonly catalog: Catalog;
  private readonly options: VerifyOptions;
  private readonly segments: Map<number, number[]>;
  private readonly isAlive: boolean;
  /** Whether the hashes beside segments are valid. */
  private readonly hasHashes: boolean;

  constructor(context: ToolContext, catalog: Catalog, options: VerifyOptions, isAlive: boolean) {
    this.context = context;
    this.catalog = catalog;
    this.options = options;
    this.segments = SegmentFiles.indexSegments(context.platform.files, context.archiveDir);
    this.isAlive = isAlive;
    this.hasHashes = catalog.isAsLeft;
  }

  verify(entry: CatalogEntry): void {
    const { recordingId } = entry;
    const state = entry.header.state();
    if (state !== RecordingState.VALID && state !== RecordingState.INVALID) {
      this.say(recordingId, `skipping: ${stateName(state)}`);
      return;
    }
    const fault = this.findFault(entry);
    if (fault !== undefined) {
      this.context.out(fault);
      this.faults++;
      this.putState(entry, RecordingState.INVALID);
      return;
    }
    if (state === RecordingState.INVALID && this.segmentsOf(recordingId).length > 0) {
      this.putState(entry, RecordingState.VALID);
    }
    this.say(recordingId, 'OK');
  }

  private putState(entry: CatalogEntry, state: RecordingState): void {
    if (!this.isAlive) {
      this.catalog.putState(entry.offset, state);
    }
  }

  /**
   * Returns what is wrong with a recording, in upstream's words; undefined when it is valid. Updates the stop position
   * of a valid recording.
   */
  private findFault(entry: CatalogEntry): string | undefined {
    const recording = entry.summary();
    const { recordingId } = recording;
    const segments = this.segmentsOf(recordingId);
    const positionFault = findPositionFault(recording, segments);
    if (positionFault !== undefined) {
      return `(recordingId=${recordingId}) ERR: ${positionFault}`;
    }
    const end = this.findEnd(recording, segments);
    const { checksum } = this.options;
    if (checksum !== undefined && !(end instanceof Error)) {
      const expected = this.catalog.computeChecksum(entry);
      if (expected !== entry.header.checksum()) {
        const actual = entry.header.checksum();
        return `(recordingId=${recordingId}) ERR: invalid Catalog checksum: expected=${expected}, actual=${actual}`;
      }
    }
    const hashedEnd = end instanceof Error || !this.hasHashes ? 0 : this.endOfHashes(recording, segments, end);
    const recorded = { ...recording, stopPosition: Math.max(recording.stopPosition, end instanceof Error ? 0 : end) };
    // Earlier releases of upstream leave a purged recording as an invalid one without files.
    const isPurged = !entry.isValid && segments.length === 0;
    const missing = this.options.isOfAllFiles && !isPurged ? findMissingSegment(recorded, segments) : undefined;
    if (missing !== undefined) {
      const path = SegmentFiles.segmentFilePath(this.context.archiveDir, recordingId, missing);
      return `(recordingId=${recordingId}, file=${path}) ERR: file is missing`;
    }
    for (const basePosition of this.options.isOfAllFiles ? segments : segments.slice(-1)) {
      const fault = this.findSegmentFault(recorded, basePosition, hashedEnd);
      if (fault !== undefined) {
        return fault;
      }
    }
    if (end instanceof Error) {
      return `(recordingId=${recordingId}) ERR: ${end.message}`;
    }
    if (end !== recording.stopPosition && !this.isAlive) {
      this.catalog.putStop(entry.offset, end, this.context.platform.clock.epochTimeMs());
    }
    return undefined;
  }

  /**
   * Returns the position up to which data can be compared with its hashes. An active archive may be writing to the last
   * segment.
   */
  private endOfHashes({ stopPosition }: RecordingSummary, segments: readonly number[], end: number): number {
    return this.isAlive && stopPosition === NULL_POSITION ? (segments.at(-1) ?? end) : end;
  }

  private findEnd(recording: RecordingSummary, segments: readonly number[]): number | Error {
    try {
      return recoverStopPosition(recording, segments, {
        platform: this.context.platform,
        archiveDir: this.context.archiveDir,
        checksum: this.options.checksum,
        isTornStraddle: (path) => this.askToTruncate(path),
        purpose: this.isAlive ? 'look' : 'verify',
      }).stopPosition;
    } catch (error) {
      return error as Error;
    }
  }

  private askToTruncate(path: string): boolean {
    return confirm(
      this.context,
      `Last fragment in segment file: ${path} straddles a page boundary,\n` +
        'i.e. it is not possible to verify if it was written correctly.\n\n' +
        'Please choose the corrective action: (y) to truncate the file or (n) to do nothing',
    );
  }

  /** @param hashedEnd the position up to which the data is compared with the hashes beside the segments */
  private findSegmentFault(recording: RecordingSummary, basePosition: number, hashedEnd: number): string | undefined {
    const { platform, archiveDir } = this.context;
    const { recordingId } = recording;
    const path = SegmentFiles.segmentFilePath(archiveDir, recordingId, basePosition);
    this.context.onFile?.(path);
    let file: OpenFile;
    try {
      file = platform.files.open(path, 'r');
    } catch (error) {
      return `(recordingId=${recordingId}, file=${path}) ERR: failed to verify file: ${(error as Error).message}`;
    }
    try {
      const fault = findFrameFault(recording, basePosition, file, this.options.checksum);
      if (fault !== undefined) {
        return `(recordingId=${recordingId}, file=${path}) ERR: ${fault}`;
      }
      const sums = SegmentSumsReader.open(platform.files, file);
      try {
        sums?.checkAll(
          Math.min(hashedEnd - basePosition, recording.segmentFileLength),
          SegmentFiles.firstOffsetIn(recording, basePosition),
        );
      } finally {
        sums?.close();
      }
      return undefined;
    } catch (error) {
      return `(recordingId=${recordingId}, file=${path}) ERR: failed to verify file: ${(error as Error).message}`;
    } finally {
      file.close();
    }
  }

  private segmentsOf(recordingId: number): readonly number[] {
    return this.segments.get(recordingId) ?? [];
  }

  private say(recordingId: number, what: string): void {
    this.context.out(`(recordingId=${recordingId}) ${what}`);
  }
}

function findPositionFault(recording: RecordingSummary, segments: readonly number[]): string | undefined {
  const { startPosition, stopPosition, segmentFileLength } = recording;
  if (startPosition < 0) {
    return `Negative startPosition=${startPosition}`;
  }
  if (!isAligned(startPosition)) {
    return `Non-aligned startPosition=${startPosition}`;
  }
  if (stopPosition !== NULL_POSITION && stopPosition < startPosition) {
    return `Invariant violation stopPosition=${stopPosition} is before startPosition=${startPosition}`;
  }
  if (stopPosition !== NULL_POSITION && !isAligned(stopPosition)) {
    return `Non-aligned stopPosition=${stopPosition}`;
  }
  const last = segments.at(-1);
  if (last === undefined) {
    return undefined;
  }
  const maxPosition = last + segmentFileLength - 1;
  return startPosition > maxPosition || stopPosition > maxPosition
    ? `Invariant violation: startPosition=${startPosition} and/or stopPosition=${stopPosition} exceed max segment file ` +
        `position=${maxPosition}`
    : undefined;
}

/** Returns the base position of the first file that a recording needs and does not have. */
function findMissingSegment(recording: RecordingSummary, segments: readonly number[]): number | undefined {
  const present = new Set(segments);
  let basePosition = SegmentFiles.segmentBaseOf(recording, recording.startPosition);
  while (present.has(basePosition)) {
    basePosition += recording.segmentFileLength;
  }
  return Math.max(basePosition, recording.startPosition) < recording.stopPosition ? basePosition : undefined;
}

/** Checks the frames of one file up to the first empty one. Returns the first fault. */
function findFrameFault(
  recording: RecordingSummary,
  basePosition: number,
  file: OpenFile,
  checksum: Checksum | undefined,
): string | undefined {
  const { startPosition, stopPosition, termBufferLength, segmentFileLength, initialTermId, streamId } = recording;
  const bits = LogBufferDescriptor.positionBitsToShift(termBufferLength);
  const limit = Math.min(segmentFileLength, file.length());
  const header = AtomicBuffer.allocate(HEADER_LENGTH);
  const data = AtomicBuffer.allocate(64 * 1024);
  let offset = SegmentFiles.firstOffsetIn(recording, basePosition);
  /** The end of the frames is a fault only within the recording: a detached file may begin with zeros. */
  const faultOfEnd = (what: string) =>
    basePosition + offset >= startPosition && basePosition + offset < stopPosition
      ? `${what} at position=${basePosition + offset} (offset=${offset}), before stopPosition=${stopPosition}`
      : undefined;
  do {
    if (file.read(header.u8, 0, HEADER_LENGTH, offset) !== HEADER_LENGTH) {
      return 'failed to read fragment header';
    }
    const frameLength = FrameDescriptor.frameLength(header, 0);
    const position = basePosition + offset;
    if (frameLength === 0) {
      return faultOfEnd('empty fragment');
    }
    const termId = LogBufferDescriptor.computeTermIdFromPosition(position, bits, initialTermId);
    const termOffset = position % termBufferLength;
    if (
      frameLength < HEADER_LENGTH ||
      DataHeaderFlyweight.termOffset(header, 0) !== termOffset ||
      DataHeaderFlyweight.termId(header, 0) !== termId ||
      DataHeaderFlyweight.streamId(header, 0) !== streamId
    ) {
      return (
        `fragment termOffset=${DataHeaderFlyweight.termOffset(header, 0)} (expected=${termOffset}), ` +
        `termId=${DataHeaderFlyweight.termId(header, 0)} (expected=${termId}), ` +
        `streamId=${DataHeaderFlyweight.streamId(header, 0)} (expected=${streamId})`
      );
    }
    if (!isFrameLength(frameLength, termOffset, termBufferLength)) {
      return `fragment of length=${frameLength} at offset=${offset} extends beyond its term of ${termBufferLength} bytes`;
    }
    const aligned = FrameDescriptor.alignFrameLength(frameLength);
    if (FrameDescriptor.frameType(header, 0) === HeaderFlyweight.HDR_TYPE_DATA) {
      const length = aligned - HEADER_LENGTH;
      if (length > data.capacity || file.read(data.u8, 0, length, offset + HEADER_LENGTH) !== length) {
        return `failed to read ${length} byte(s) of data at offset ${offset + HEADER_LENGTH}`;
      }
      const recorded = FrameDescriptor.frameSessionId(header, 0);
      const computed = checksum?.compute(data, 0, length) ?? recorded;
      if (computed !== recorded) {
        return `checksum failed recorded=${recorded} (expected=${computed})`;
      }
    }
    offset += aligned;
  } while (offset < limit);
  return offset < segmentFileLength ? faultOfEnd('file ends') : undefined;
}

function isAligned(position: number): boolean {
  return position % FrameDescriptor.FRAME_ALIGNMENT === 0;
}
