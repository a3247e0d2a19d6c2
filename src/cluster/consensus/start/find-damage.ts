import { AeronError, messageOf, type Procedure } from '../../../agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../../archive/client/mod.ts';
import { REPLACEMENT_ADVICE, type RecoveryLog, type RecoveryPlan, type Snapshot } from '../../files/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ReadingParts } from '../log/log-replay.ts';
import type { MemberListSearch } from '../log/member-list-search.ts';
import type { RecoveryPlanner } from '../log/recovery-planner.ts';
import type { Failures } from '../member/failures.ts';
import type { Roster } from '../member/roster.ts';
import type { ServiceChecksum } from '../snapshots/snapshot-encoder.ts';
import type { SnapshotListener } from '../snapshots/snapshot-loader.ts';
import type { SnapshotRecording } from '../snapshots/snapshot-recording.ts';

/** The archive errors that mean damage. All others mean that the archive is temporarily unavailable. */
const CODES_OF_DAMAGE: readonly number[] = [
  ArchiveErrorCode.GENERIC,
  ArchiveErrorCode.UNKNOWN_RECORDING,
  ArchiveErrorCode.INVALID_POSITION,
  ArchiveErrorCode.EMPTY_RECORDING,
];
/** Ignores the content of a snapshot that is read only to check it. */
export const IGNORING_SNAPSHOT: SnapshotListener = {
  onLoadBegin() {},
  onLoadState() {},
  onLoadClusterSession() {},
  onLoadTimer() {},
  onLoadPendingMessageTracker() {},
  onLoadPendingMessage() {},
};

export interface DamageParts extends ReadingParts {
  readonly planner: RecoveryPlanner;
  readonly snapshotRecording: SnapshotRecording;
  readonly lists: MemberListSearch;
  readonly roster: Roster;
}

/**
 * Reads all data that the start of a member needs, before any service loads its state: the latest snapshots, and the
 * log after them. Returns the error of a damaged file; undefined when all files are intact.
 *
 * The only member of a cluster has nobody to copy from, so it saves the time for reading what it is about to replay, and
 * calls `terminateIfDamaged` when the replay fails.
 */
export function* findDamage(parts: DamageParts, skipsReplay = parts.roster.isAlone): Procedure<Error | undefined> {
  // A replay may also end because this process was paused. Damaged files are still damaged when they are read again.
  return (yield* readFiles(parts, skipsReplay)) && (yield* readFiles(parts, skipsReplay));
}

/** @throws AgentTerminationError when the snapshots or the log after them are damaged */
export function* terminateIfDamaged(parts: DamageParts, failures: Failures): Procedure<void> {
  const damage = yield* findDamage(parts, false);
  if (damage !== undefined) {
    failures.terminate(damage.message);
  }
}

function* readFiles(parts: DamageParts, skipsReplay: boolean): Procedure<Error | undefined> {
  try {
    const { log, snapshots } = yield* readPlan(parts);
    yield* verifySnapshots(parts, snapshots);
    if (log !== undefined) {
      yield* checkStart(parts, log, snapshots[0]);
      if (!skipsReplay || log.startPosition === log.stopPosition) {
        yield* readLog(parts, log);
      }
    }
    return undefined;
  } catch (error) {
    // All other errors will recur in the steps that need the files.
    return isDamage(error) ? error : undefined;
  }
}

/** @throws ClusterError DAMAGED_LOG when the archive refuses the recording of the log; as `RecoveryPlanner.refresh` */
export function* readPlan({ planner, roster }: Pick<DamageParts, 'planner' | 'roster'>): Procedure<RecoveryPlan> {
  try {
    return yield* planner.refresh();
  } catch (cause) {
    if (!(cause instanceof ArchiveError) || withoutAdvice(cause) === cause.message) {
      throw cause;
    }
    const verify = roster.isAlone ? /run '(.*)' to continue/.exec(cause.message)?.[1] : undefined;
    const lastResort = verify === undefined ? '' : `. Without a backup, \`${verify}\` keeps what is left of the log`;
    throw new ClusterError('DAMAGED_LOG', `${withoutAdvice(cause)}. ${REPLACEMENT_ADVICE}${lastResort}`, { cause });
  }
}

/** Returns whether an error means that files are damaged, and not that the archive is temporarily unavailable. */
export function isDamage(error: unknown): error is Error {
  return error instanceof ArchiveError
    ? CODES_OF_DAMAGE.includes(error.errorCode)
    : AeronError.is(error) &&
        ['INVALID_SNAPSHOT', 'DAMAGED_LOG', 'REPLAY_FAILED', 'UNKNOWN_RECORDING'].includes(error.code);
}

function* verifySnapshots(parts: DamageParts, [snapshot, ...ofServices]: readonly Snapshot[]) {
  if (snapshot === undefined) {
    return;
  }
  let checksums: readonly ServiceChecksum[] | undefined;
  try {
    checksums = yield* parts.snapshotRecording.load(snapshot.recordingId, {
      ...IGNORING_SNAPSHOT,
      onLoadBegin(_appVersion, _timeUnit, logPosition) {
        // `seed-recording-log-from-snapshot` makes the snapshot the beginning of a new log, at position 0.
        if (logPosition !== snapshot.logPosition && snapshot.logPosition !== 0) {
          throw new ClusterError('INVALID_SNAPSHOT', `it was taken at logPosition=${logPosition}`);
        }
      },
    });
  } catch (cause) {
    throw unloadable("the consensus module's snapshot", snapshot, parts.context.clusterDir, cause);
  }
  for (const expected of checksums ?? []) {
    yield* verifyServiceSnapshot(parts, ofServices, expected);
  }
}

/** Checks that the log reaches back to the snapshot. It does not when all snapshots that a purge has kept were invalidated. */
function* checkStart({ archive }: DamageParts, log: RecoveryLog, snapshot: Snapshot | undefined): Procedure<void> {
  const startPosition = yield* archive.getStartPosition(log.recordingId);
  if (startPosition > (snapshot?.logPosition ?? 0)) {
    throw new ClusterError(
      'INVALID_SNAPSHOT',
      `the log is purged up to position ${startPosition}, and there is no valid snapshot at or after it. ${REPLACEMENT_ADVICE}`,
    );
  }
}

function* readLog(parts: DamageParts, log: RecoveryLog): Procedure<void> {
  const { recordingId, startPosition, stopPosition, termBufferLength } = log;
  let position = startPosition;
  if (position === stopPosition) {
    // Nothing has to be replayed. But the archive cannot extend the recording if the data before its end is damaged.
    position -= position % termBufferLength;
    position = Math.max(position, yield* parts.archive.getStartPosition(recordingId));
  }
  try {
    yield* parts.lists.read(recordingId, position, stopPosition);
  } catch (cause) {
    if (!isDamage(cause)) {
      throw cause;
    }
    const lastResort =
      parts.roster.isAlone && startPosition > 0
        ? `. Without a backup, \`aeron cluster-tool ${parts.context.clusterDir} seed-recording-log-from-snapshot\` keeps the latest ` +
          'snapshot and loses everything after it'
        : '';
    throw new ClusterError(
      'DAMAGED_LOG',
      `the log after logPosition=${startPosition} (recordingId=${recordingId}) cannot be read: ${withoutAdvice(cause)}. ` +
        `${REPLACEMENT_ADVICE}${lastResort}`,
      { cause },
    );
  }
}

function* verifyServiceSnapshot(
  { context, snapshotRecording: recording }: DamageParts,
  snapshots: readonly Snapshot[],
  expected: ServiceChecksum,
): Procedure<void> {
  const snapshot = snapshots.find(({ serviceId }) => serviceId === expected.serviceId);
  if (snapshot === undefined) {
    return;
  }
  try {
    const { length, checksum } = yield* recording.checksum(snapshot.serviceId, snapshot.recordingId);
    if (length !== expected.length || checksum !== expected.checksum) {
      throw new ClusterError(
        'INVALID_SNAPSHOT',
        `it is damaged: it has length=${length} checksum=${checksum}, ` +
          `instead of length=${expected.length} checksum=${expected.checksum}`,
      );
    }
  } catch (cause) {
    throw unloadable(`the snapshot of service=${snapshot.serviceId}`, snapshot, context.clusterDir, cause);
  }
}

/** The archive advises to restore or to cut single files. In a cluster, that would silently drop acknowledged entries. */
export function withoutAdvice(cause: unknown): string {
  return messageOf(cause).replace(/; (restore|run) .*/s, '');
}

export function unloadable(
  what: string,
  { logPosition, recordingId }: Snapshot,
  clusterDir: string,
  cause: unknown,
): Error {
  if (cause instanceof ArchiveError && !CODES_OF_DAMAGE.includes(cause.errorCode)) {
    return cause; // The archive is busy, and the snapshot may be intact.
  }
  const why = withoutAdvice(cause);
  return new ClusterError(
    'INVALID_SNAPSHOT',
    `${what} at logPosition=${logPosition} (recordingId=${recordingId}) cannot be loaded: ${why}; ` +
      `run \`aeron cluster-tool ${clusterDir} invalidate-latest-snapshot\` to start from an earlier one`,
    { cause },
  );
}
