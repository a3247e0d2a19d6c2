import { AeronError, withFile } from '../../../agrona/internal.ts';
import type { FileSystem } from '../../../platform/mod.ts';
import type { RecordingSummary } from '../recording-summary.ts';

/*
 * The data of a recording is in segment files of equal length:
 *
 *     7-0.rec          7-131072.rec      7-262144.rec
 *     |----------------|-----------------|------..........|
 *     ^ start term     ^ base positions  ^               ^ zeros
 *
 * The name of a file is `<recording id>-<position of its first byte>.rec`. The first file begins with the term that
 * contains the start position. Before the start position and after the end of the recording, the files contain zeros.
 */
export const SEGMENT_SUFFIX = '.rec';
/** Suffix of the file beside a segment file that has hashes of its data: see `segment-sums.ts`. */
export const SUMS_SUFFIX = '.sums';
/** Suffix of a segment file that is about to be deleted. */
export const DELETE_SUFFIX = '.del';

const SEGMENT_NAME = /^(\d+)-(\d+)\.rec$/;
const DELETED_NAME = /^(\d+)-(\d+)\.rec\.del$/;

/** The numbers that determine the segment files of a recording. */
export type SegmentGeometry = Pick<
  RecordingSummary,
  'startPosition' | 'storedStartPosition' | 'termBufferLength' | 'segmentFileLength'
>;

/** Name of a segment file: `<recording id>-<segment base position>.rec`. */
export function segmentFileName(recordingId: number, segmentBasePosition: number): string {
  return `${recordingId}-${segmentBasePosition}${SEGMENT_SUFFIX}`;
}

/** Path of a segment file in an archive's directory. */
export function segmentFilePath(archiveDir: string, recordingId: number, segmentBasePosition: number): string {
  return `${archiveDir}/${segmentFileName(recordingId, segmentBasePosition)}`;
}

/**
 * Position of the first byte of the segment that contains `position`. A position between two segments belongs to the
 * later one. Upstream: `AeronArchive.segmentFileBasePosition`.
 */
export function segmentFileBasePosition(
  startPosition: number,
  position: number,
  termBufferLength: number,
  segmentFileLength: number,
): number {
  const startTermBasePosition = startPosition - (startPosition % termBufferLength);
  const length = position - startTermBasePosition;
  return startTermBasePosition + length - (length % segmentFileLength);
}

/** Does what `segmentFileBasePosition` does, for a recording. */
export function segmentBaseOf(recording: SegmentGeometry, position: number): number {
  const { startPosition, termBufferLength, segmentFileLength } = recording;
  return segmentFileBasePosition(
    recording.storedStartPosition ?? startPosition,
    position,
    termBufferLength,
    segmentFileLength,
  );
}

/** The offset of the first frame in a segment file. */
export function firstOffsetIn(recording: SegmentGeometry, basePosition: number): number {
  const { startPosition } = recording;
  return basePosition === segmentBaseOf(recording, startPosition) ? startPosition - basePosition : 0;
}

/** Recording id and base position of a file name; undefined when it is not the name of a segment file. */
export function parseSegmentFileName(name: string): { recordingId: number; basePosition: number } | undefined {
  return parse(SEGMENT_NAME, name);
}

/** Creates an empty segment file and syncs it. @throws PlatformError */
export function createSegment(
  files: FileSystem,
  archiveDir: string,
  recording: Pick<RecordingSummary, 'recordingId' | 'segmentFileLength'>,
  segmentBasePosition: number,
): void {
  withFile(files, segmentFilePath(archiveDir, recording.recordingId, segmentBasePosition), 'wx+', (file) => {
    file.truncate(recording.segmentFileLength);
    file.sync(true);
  });
  files.syncDirectory(archiveDir);
}

/** Base positions of the segment files of a recording, in ascending order. */
export function listSegments(files: FileSystem, archiveDir: string, recordingId: number): number[] {
  return indexSegments(files, archiveDir).get(recordingId) ?? [];
}

/** Base positions of all segment files in the directory, by recording id, in ascending order. */
export function indexSegments(files: FileSystem, archiveDir: string): Map<number, number[]> {
  const index = new Map<number, number[]>();
  for (const name of files.list(archiveDir)) {
    const segment = parseSegmentFileName(name);
    if (segment !== undefined) {
      const positions = index.get(segment.recordingId);
      if (positions === undefined) {
        index.set(segment.recordingId, [segment.basePosition]);
      } else {
        positions.push(segment.basePosition);
      }
    }
  }
  for (const positions of index.values()) {
    positions.sort((a, b) => a - b);
  }
  return index;
}

/**
 * Names of all segment files of a recording, including those that are about to be deleted: what a purge has to delete.
 */
export function listAllSegments(files: FileSystem, archiveDir: string, recordingId: number): string[] {
  return files
    .list(archiveDir)
    .filter((name) => (parseSegmentFileName(name) ?? parse(DELETED_NAME, name))?.recordingId === recordingId);
}

/** Names of the segment files that a previous archive was about to delete when it ended. */
export function listPendingDeletions(files: FileSystem, archiveDir: string): string[] {
  return files.list(archiveDir).filter((name) => DELETED_NAME.test(name));
}

/**
 * Base positions of the segments between a previous and the current start position, in ascending order. These were
 * detached; their files need not exist any more.
 */
export function detachedSegments(recording: SegmentGeometry, previousStartPosition: number): number[] {
  const { startPosition, termBufferLength, segmentFileLength } = recording;
  const from = segmentFileBasePosition(
    previousStartPosition,
    previousStartPosition,
    termBufferLength,
    segmentFileLength,
  );
  const end = segmentBaseOf(recording, startPosition);
  return range(from, end, segmentFileLength);
}

/**
 * Removes a segment from its recording atomically, by renaming its file to `.rec.del`; `deleteSegment` deletes the file
 * later. Returns the new name; undefined when the file does not exist or already has such a name.
 * @throws PlatformError
 */
export function renameForDeletion(files: FileSystem, archiveDir: string, name: string): string | undefined {
  const path = `${archiveDir}/${name}`;
  if (name.endsWith(DELETE_SUFFIX) || !files.exists(path)) {
    return undefined;
  }
  // Another segment may soon have this name, and hashes of its own.
  files.remove(path + SUMS_SUFFIX);
  files.rename(path, path + DELETE_SUFFIX);
  return name + DELETE_SUFFIX;
}

/** Deletes a segment file, with or without the suffix `.del`, and before that its hashes. @throws PlatformError */
export function deleteSegment(files: FileSystem, archiveDir: string, name: string): void {
  const path = `${archiveDir}/${name}`;
  if (!name.endsWith(DELETE_SUFFIX)) {
    files.remove(path + SUMS_SUFFIX);
    files.remove(path + DELETE_SUFFIX);
  }
  files.remove(path);
}

/**
 * Returns the name of the last segment file of a recording if it was deleted or truncated. Its file of hashes shows
 * that, because an archive creates it only when the segment file has its full length.
 * @param segments the base positions of the files that are there
 */
export function findCutSegment(
  files: FileSystem,
  archiveDir: string,
  recording: SegmentGeometry & Pick<RecordingSummary, 'recordingId'>,
  segments: readonly number[],
): string | undefined {
  const { recordingId, segmentFileLength, startPosition } = recording;
  const last = segments.at(-1);
  const next = last === undefined ? segmentBaseOf(recording, startPosition) : last + segmentFileLength;
  return [last, next]
    .filter((position) => position !== undefined)
    .map((position) => segmentFileName(recordingId, position))
    .find((name) => {
      const path = `${archiveDir}/${name}`;
      return files.exists(path + SUMS_SUFFIX) && (files.stat(path)?.length ?? 0) < segmentFileLength;
    });
}

/** Removes the hashes of all segments. @throws PlatformError */
export function removeAllSums(files: FileSystem, archiveDir: string): void {
  const names = files.list(archiveDir).filter((name) => name.endsWith(SEGMENT_SUFFIX + SUMS_SUFFIX));
  for (const name of names) {
    files.remove(`${archiveDir}/${name}`);
  }
  if (names.length > 0) {
    // After a power failure, the old hashes must not reappear, because hashes are trusted again from now on.
    files.syncDirectory(archiveDir);
  }
}

/**
 * Moves the segments at `basePositions` from one recording to another, which must not have segments there. Checks
 * everything before it renames the first file. When `isDurable`, syncs the directory. A segment that only the other
 * recording has was moved before: the archive may have been killed then, and the rest is moved now.
 * @throws AeronError MISSING_SEGMENT, DUPLICATE_SEGMENT; PlatformError
 */
export function moveSegments(
  files: FileSystem,
  archiveDir: string,
  sourceRecordingId: number,
  targetRecordingId: number,
  basePositions: readonly number[],
  isDurable: boolean,
): void {
  const moves: { readonly source: string; readonly target: string }[] = [];
  for (const position of basePositions) {
    const source = segmentFilePath(archiveDir, sourceRecordingId, position);
    const target = segmentFilePath(archiveDir, targetRecordingId, position);
    const isTargetThere = files.exists(target);
    if (files.exists(source)) {
      if (isTargetThere) {
        throw new AeronError('DUPLICATE_SEGMENT', `preexisting dst segment file ${target}`);
      }
      moves.push({ source, target });
    } else if (!isTargetThere) {
      throw new AeronError('MISSING_SEGMENT', `missing src segment file ${source}`);
    }
  }
  for (const { source, target } of moves) {
    files.remove(target + SUMS_SUFFIX);
    files.rename(source, target);
    if (files.exists(source + SUMS_SUFFIX)) {
      files.rename(source + SUMS_SUFFIX, target + SUMS_SUFFIX);
    }
  }
  if (isDurable) {
    files.syncDirectory(archiveDir);
  }
}

/** Positions from `from` to `end`, without `end`. */
export function range(from: number, end: number, step: number): number[] {
  const positions: number[] = [];
  for (let position = from; position < end; position += step) {
    positions.push(position);
  }
  return positions;
}

function parse(pattern: RegExp, name: string): { recordingId: number; basePosition: number } | undefined {
  const match = pattern.exec(name);
  if (match === null) {
    return undefined;
  }
  const recordingId = Number(match[1]);
  const basePosition = Number(match[2]);
  return Number.isSafeInteger(recordingId) && Number.isSafeInteger(basePosition)
    ? { recordingId, basePosition }
    : undefined;
}
