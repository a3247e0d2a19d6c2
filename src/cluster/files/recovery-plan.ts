import { NULL_VALUE } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import {
  CONSENSUS_MODULE_SERVICE_ID,
  type Entry,
  EntryType,
  formatEntry,
  isValidSnapshot,
  isValidTerm,
} from './recording-log-entry.ts';
import { REPLACEMENT_ADVICE } from './replacement-advice.ts';

/** A snapshot of the consensus module (service id -1) or of one service. */
export type Snapshot = Pick<
  Entry,
  'recordingId' | 'leadershipTermId' | 'termBaseLogPosition' | 'logPosition' | 'timestamp' | 'serviceId'
>;

/** The recording of the log in the archive of this member. Positions are in bytes. */
export interface RecoveryLog {
  readonly recordingId: number;
  /** The last leadership term in the log. */
  readonly leadershipTermId: number;
  /** The position at which that term began. */
  readonly termBaseLogPosition: number;
  /** The position at which that term ended; -1 when it is unknown. */
  readonly logPosition: number;
  /** The position at which the replay starts. */
  readonly startPosition: number;
  /** The position at which the recording ends. */
  readonly stopPosition: number;
  readonly initialTermId: number;
  readonly termBufferLength: number;
  readonly mtuLength: number;
  readonly sessionId: number;
}

/** The plan for restoring the latest state: load the snapshots, then replay the log. */
export interface RecoveryPlan {
  readonly lastLeadershipTermId: number;
  readonly lastTermBaseLogPosition: number;
  readonly appendedLogPosition: number;
  readonly committedLogPosition: number;
  /** The snapshot of the consensus module, then those of the services by id; empty when there is none. */
  readonly snapshots: readonly Snapshot[];
  /** The log to replay; undefined when there is none. */
  readonly log: RecoveryLog | undefined;
}

/** The start and the end of a recording, and the parameters of its stream. */
export interface RecordingExtent {
  readonly startPosition: number;
  readonly stopPosition: number;
  readonly initialTermId: number;
  readonly termBufferLength: number;
  readonly mtuLength: number;
  readonly sessionId: number;
}

/** Looks up a recording in the archive. Returns undefined when there is none with this id. May block. */
export type RecordingLookUp = (recordingId: number) => RecordingExtent | undefined;

/**
 * Creates the plan from entries in the order of the log.
 * @param replicatedRecordingId for a member without entries: the log that it has copied from another member; -1 for
 *   none
 * @throws AeronError UNKNOWN_RECORDING, INVALID_RECORDING_LOG
 */
export function createRecoveryPlan(
  entries: readonly Entry[],
  lookUp: RecordingLookUp,
  serviceCount: number,
  replicatedRecordingId: number,
): RecoveryPlan {
  const snapshotIndex = entries.findLastIndex(
    (entry) => isValidSnapshot(entry) && entry.serviceId === CONSENSUS_MODULE_SERVICE_ID,
  );
  const snapshots = snapshotIndex === -1 ? [] : snapshotsAt(entries, snapshotIndex, serviceCount);
  const log =
    entries.length === 0 ? replicatedLog(lookUp, replicatedRecordingId) : lastLog(entries, lookUp, snapshots[0]);
  const last = log ?? snapshots[0];
  return {
    lastLeadershipTermId: last?.leadershipTermId ?? NULL_VALUE,
    lastTermBaseLogPosition: last?.termBaseLogPosition ?? 0,
    appendedLogPosition: log?.stopPosition ?? snapshots[0]?.logPosition ?? 0,
    committedLogPosition:
      log === undefined || log.logPosition === NULL_VALUE ? (snapshots[0]?.logPosition ?? 0) : log.logPosition,
    snapshots,
    log,
  };
}

/** The snapshot that an entry describes. */
export function toSnapshot(entry: Entry): Snapshot {
  const { recordingId, leadershipTermId, termBaseLogPosition, logPosition, timestamp, serviceId } = entry;
  return { recordingId, leadershipTermId, termBaseLogPosition, logPosition, timestamp, serviceId };
}

/** The snapshot of the consensus module at the index, and those of the services before it that belong to it. */
function snapshotsAt(entries: readonly Entry[], index: number, serviceCount: number): Snapshot[] {
  const main = entries[index]!;
  const snapshots = [toSnapshot(main)];
  for (let i = 1; i <= serviceCount; i++) {
    const entry = entries[index - i];
    if (entry === undefined) {
      throw new AeronError(
        'INVALID_RECORDING_LOG',
        `snapshot missing for service at index ${i} in [${entries.map(formatEntry).join(', ')}]; check serviceCount`,
      );
    }
    if (
      entry.type === EntryType.SNAPSHOT &&
      entry.leadershipTermId === main.leadershipTermId &&
      entry.logPosition === main.logPosition
    ) {
      snapshots.splice(entry.serviceId + 1, 0, toSnapshot(entry));
    }
  }
  return snapshots;
}

function replicatedLog(lookUp: RecordingLookUp, recordingId: number): RecoveryLog | undefined {
  if (recordingId === NULL_VALUE) {
    return undefined;
  }
  return {
    recordingId,
    leadershipTermId: NULL_VALUE,
    termBaseLogPosition: 0,
    logPosition: 0,
    ...extentOf(lookUp, recordingId),
  };
}

function lastLog(entries: readonly Entry[], lookUp: RecordingLookUp, snapshot?: Snapshot): RecoveryLog | undefined {
  const term = entries.findLast((entry) => isValidTerm(entry) && entry.recordingId !== NULL_VALUE);
  if (term === undefined) {
    return undefined;
  }
  const { recordingId, leadershipTermId, termBaseLogPosition, logPosition } = term;
  const extent = extentOf(lookUp, recordingId);
  const startPosition = snapshot?.logPosition ?? extent.startPosition;
  return { recordingId, leadershipTermId, termBaseLogPosition, logPosition, ...extent, startPosition };
}

function extentOf(lookUp: RecordingLookUp, recordingId: number): RecordingExtent {
  const extent = lookUp(recordingId);
  if (extent === undefined) {
    throw new AeronError(
      'UNKNOWN_RECORDING',
      `unknown recording id: ${recordingId}; the archive has lost the log of this member, and may say why, or does not belong to this ` +
        `cluster directory. ${REPLACEMENT_ADVICE}`,
    );
  }
  const { startPosition, stopPosition, initialTermId, termBufferLength, mtuLength, sessionId } = extent;
  return { startPosition, stopPosition, initialTermId, termBufferLength, mtuLength, sessionId };
}
