import { NULL_POSITION } from '../../agrona/internal.ts';
import { CONSENSUS_MODULE_SERVICE_ID, type Entry, EntryType, isValidSnapshot, isValidTerm } from '../files/mod.ts';

/** The number of snapshots that a member keeps: the earlier one is for the case that the latest cannot be loaded. */
export const KEPT_SNAPSHOTS = 2;

/** The aligned length of the log entry that requests a snapshot. It ends at the position of the snapshot. */
const REQUEST_LENGTH = 96;

/** Services record their snapshots on this stream, unless the property of the consensus module's stream is set. */
export const SERVICE_SNAPSHOT_STREAM_ID = 106;

/** Whether a recording is of the stream of the log, or of one of snapshots. The defaults are those of the options. */
export function isOfLog(
  { streamId }: { readonly streamId: number },
  { logStreamId = 100, snapshotStreamId = 107 }: { logStreamId?: number; snapshotStreamId?: number } = {},
): boolean {
  return [logStreamId, snapshotStreamId, SERVICE_SNAPSHOT_STREAM_ID].includes(streamId);
}

/** A recording in the archive of a member. */
export interface StoredRecording {
  readonly recordingId: number;
  readonly streamId: number;
  readonly startPosition: number;
  /** -1 while it is active. */
  readonly stopPosition: number;
  readonly termBufferLength: number;
  readonly segmentFileLength: number;
}

/** A recording of a snapshot that is no longer needed. */
export interface OldSnapshot {
  readonly recordingId: number;
  readonly logPosition: number;
  readonly serviceId: number;
  readonly length: number;
}

/**
 * What a member can delete: the snapshots before those that it keeps, and the log before the earliest of these.
 *
 *     log        |-- segment --|-- segment --|-- segment --|-- segment --|------
 *     snapshots        old            old          kept           kept
 *                ^ startPosition             ^ startFor(keptPositions[0])
 */
export interface PurgePlan {
  /** The log positions of the snapshots that are kept, in ascending order. */
  readonly keptPositions: readonly number[];
  /** The position before which no snapshot and no log is needed; 0 while there are too few snapshots. */
  readonly neededPosition: number;
  /** The earliest first, and those of the services before that of the consensus module, as they are read. */
  readonly snapshots: readonly OldSnapshot[];
  /** undefined when there is no log yet. */
  readonly log: StoredRecording | undefined;
  /**
   * Recordings of the streams of log and snapshots that the recording log does not list, and that are older than two
   * snapshots. A member leaves them when it is killed during a snapshot or a copy.
   */
  readonly unlisted: readonly number[];
}

/**
 * @param entries those of the recording log, in the order of the log
 * @param keptCount the number of snapshots to keep, at least 1
 * @param heldPosition a position that has to stay restorable
 */
export function planPurge(
  entries: readonly Entry[],
  recordings: readonly StoredRecording[],
  keptCount: number,
  heldPosition = Infinity,
): PurgePlan {
  const stored = new Map(recordings.map((recording) => [recording.recordingId, recording]));
  const own = entries.filter(({ type }) => type !== EntryType.STANDBY_SNAPSHOT);
  const positions = wholeSnapshots(own, stored);
  const neededPosition = Math.min(
    positions.at(-keptCount) ?? 0,
    positions.findLast((each) => each <= heldPosition) ?? 0,
  );
  const isOld = ({ type, logPosition }: Entry) => type === EntryType.SNAPSHOT && logPosition < neededPosition;
  // An archive that has lost its catalog assigns the same ids again.
  const inUse = new Set(own.filter((entry) => !isOld(entry)).map(({ recordingId }) => recordingId));
  const snapshots = own
    .filter((entry) => isOld(entry) && stored.has(entry.recordingId) && !inUse.has(entry.recordingId))
    .map(({ recordingId, logPosition, serviceId }) => {
      const { startPosition, stopPosition } = stored.get(recordingId)!;
      return { recordingId, logPosition, serviceId, length: stopPosition - startPosition };
    });
  return {
    keptPositions: positions.filter((position) => position >= neededPosition),
    neededPosition,
    snapshots,
    log: stored.get(own.findLast(isValidTerm)?.recordingId ?? NULL_POSITION),
    unlisted: unlistedRecordings(own, recordings, positions.at(-KEPT_SNAPSHOTS)),
  };
}

/** The start of the segment of the log that has the request for the snapshot at this position. */
export function startFor(
  { startPosition, termBufferLength, segmentFileLength }: StoredRecording,
  position: number,
): number {
  const firstBase = startPosition - (startPosition % termBufferLength);
  const base = firstBase + Math.floor((position - 1 - firstBase) / segmentFileLength) * segmentFileLength;
  return Math.max(startPosition, base);
}

/** The bytes that a plan deletes. */
export function lengthOf({ log, neededPosition, snapshots }: PurgePlan): number {
  const logLength = log === undefined ? 0 : startFor(log, neededPosition) - log.startPosition;
  return snapshots.reduce((sum, { length }) => sum + length, logLength);
}

/** The position of the request for the snapshot at this position, from which a lost recording log is restored. */
export function erasedStartFor({ startPosition }: StoredRecording, position: number): number {
  return Math.max(startPosition, position - REQUEST_LENGTH);
}

/** Whether the log grows so slowly that its first file may outlast the next snapshot. Otherwise, erasing is not worth the writes. */
export function isQuiet({ keptPositions: [first = 0, second = first], log }: PurgePlan): boolean {
  return log !== undefined && second - first < log.segmentFileLength;
}

/** The positions of the valid snapshots of which the archive has all recordings. */
function wholeSnapshots(entries: readonly Entry[], stored: ReadonlyMap<number, StoredRecording>): number[] {
  const snapshots = entries.filter(({ type }) => type === EntryType.SNAPSHOT);
  const isWhole = (entry: Entry) => entry.isValid && stored.has(entry.recordingId);
  const positions = new Set(
    snapshots.filter(({ serviceId }) => serviceId === CONSENSUS_MODULE_SERVICE_ID).map(positionOf),
  );
  for (const entry of snapshots.filter((each) => !isWhole(each))) {
    positions.delete(entry.logPosition);
  }
  return [...positions];
}

function unlistedRecordings(
  entries: readonly Entry[],
  recordings: readonly StoredRecording[],
  position: number | undefined,
): number[] {
  const listed = new Set(entries.map(({ recordingId }) => recordingId));
  const streams = new Set(
    recordings.filter(({ recordingId }) => listed.has(recordingId)).map(({ streamId }) => streamId),
  );
  const limit = entries.find((entry) => isValidSnapshot(entry) && entry.logPosition === position)?.recordingId ?? 0;
  return recordings
    .filter(({ streamId, stopPosition }) => streams.has(streamId) && stopPosition !== NULL_POSITION)
    .map(({ recordingId }) => recordingId)
    .filter((recordingId) => recordingId < limit && !listed.has(recordingId));
}

function positionOf({ logPosition }: Entry): number {
  return logPosition;
}
