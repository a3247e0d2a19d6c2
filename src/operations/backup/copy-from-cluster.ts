import type { Procedure } from '../../agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../archive/client/mod.ts';
import {
  type Asking,
  type BackupOffer,
  findSource,
  MemberArchive,
  positionOf,
  storeOffer,
} from '../../cluster/admin/mod.ts';
import {
  CONSENSUS_MODULE_SERVICE_ID,
  type EntryFields,
  EntryType,
  formatUndoPoints,
  MemberDirectory,
  type Snapshot,
} from '../../cluster/files/mod.ts';
import { AeronError, type Platform } from '../../platform/mod.ts';
import { ArchiveCopy } from './archive-copy.ts';
import { checkSnapshots } from './check-snapshots.ts';
import { copyRecordings, type RecordingRange } from './copy-recordings.ts';
import { type LogContent, readLog } from './read-log.ts';
import { writeRecordingLog } from './saved-state.ts';

/** The last attempts leave out the log since the previous backup, which is what a member purges first. */
const MAX_ATTEMPTS = 6;
const ATTEMPTS_WITH_OLD_LOG = 3;

/** What was copied from a cluster. */
export interface ClusterCopy {
  readonly offer: BackupOffer;
  /** The log position at which the copy begins. */
  readonly startPosition: number;
  readonly log: LogContent;
}

/**
 * Copies the latest snapshots of a running cluster, and the log after them as far as it is committed. The directory is
 * then like that of a member that was stopped. The copies come from the archive of a follower, if one answers.
 *
 *     BackupQuery ──▶ members            BackupResponse ◀── members    which recordings, and the counter of the commit position
 *     replay ──▶ archive of the member   frames ◀── archive            the log up to the commit position, and the snapshots
 *
 * @param since the log position that the last backup has reached. The new one also gets the log since then, with a snapshot
 *   from before, as far as the members have them. Without it, it begins at the latest snapshot.
 * @param isForReading whether it serves only one replay, which checks the snapshot that it loads. Otherwise it gets hashes, its
 *   snapshots are checked at once, and it reaches back to before the recent migrations.
 * @throws AeronError BACKUP_FAILED; ClusterError BACKUP_REFUSED, INVALID_SNAPSHOT, DAMAGED_LOG; ArchiveError
 */
export function* copyFromCluster(
  asking: Asking,
  directory: string,
  since?: number,
  isForReading = false,
): Procedure<ClusterCopy> {
  const { platform } = asking.context;
  let answer = yield* findSource(asking);
  let purges = 0;
  for (let attempt = 1; ; attempt++) {
    using member = yield* MemberArchive.connect(asking, answer);
    const from = Math.min(
      since ?? Infinity,
      (isForReading ? undefined : member.offer.undoPoints?.[0]?.position) ?? Infinity,
    );
    try {
      return yield* copyOffer(
        platform,
        member,
        directory,
        isForReading,
        purges < ATTEMPTS_WITH_OLD_LOG ? from : undefined,
      );
    } catch (error) {
      // A pause of one second, on either side, can end the connection.
      const isCutOff = !member.archive.controlResponsePoller.subscription.isConnected && error instanceof ArchiveError;
      if (attempt === MAX_ATTEMPTS || !(isPurged(error) || isCutOff)) {
        throw error;
      }
      if (isPurged(error)) {
        purges++;
      } else {
        answer = yield* findSource(asking);
      }
    }
    platform.files.removeTree(`${directory}/archive`);
  }
}

/** Whether the member has deleted a recording, or the start of one, between its offer and the replay. */
function isPurged(error: unknown): boolean {
  return error instanceof ArchiveError
    ? error.errorCode === ArchiveErrorCode.UNKNOWN_RECORDING || error.message.includes('recording start position')
    : AeronError.hasCode(error, 'UNKNOWN_RECORDING');
}

function* copyOffer(
  platform: Platform,
  member: MemberArchive,
  directory: string,
  isForReading: boolean,
  since?: number,
): Procedure<ClusterCopy> {
  const { archive, offer } = member;
  const { logRecordingId } = offer;
  const { snapshots, startPosition } = yield* chooseStart(member, since);
  const to = Math.max(positionOf(offer.snapshots), yield* archive.getMaxRecordedPosition(logRecordingId));
  const ranges: RecordingRange[] = [{ recordingId: logRecordingId, from: startPosition, to, isLog: true }];
  for (const { recordingId } of snapshots) {
    ranges.push({ recordingId, from: 0, to: yield* archive.getStopPosition(recordingId) });
  }
  const copy = new ArchiveCopy(platform, `${directory}/archive`, 0, !isForReading);
  try {
    const [logId, ...ids] = yield* copyRecordings(member, copy, ranges);
    const copies = snapshots.map(
      (snapshot, index): EntryFields => ({
        ...snapshot,
        recordingId: ids[index]!,
        type: EntryType.SNAPSHOT,
        archiveEndpoint: undefined,
      }),
    );
    const copiesAt = (position: number): EntryFields[] => copies.filter(({ logPosition }) => logPosition === position);
    for (const position of isForReading ? [] : new Set(copies.map(({ logPosition }) => logPosition))) {
      checkSnapshots(copy, copiesAt(position));
    }
    const first = copiesAt(startPosition).find(({ serviceId }) => serviceId === CONSENSUS_MODULE_SERVICE_ID);
    const log = readLog(copy, logId!, first, () => true);
    writeRecordingLog(platform, `${directory}/cluster`, log.terms, copies);
    const files = new MemberDirectory(platform.files, directory);
    storeOffer(files, offer);
    files.replace(
      'undo-points',
      formatUndoPoints(offer.undoPoints?.filter(({ position }) => position >= startPosition) ?? []),
    );
    return { offer, startPosition, log };
  } finally {
    copy.close();
  }
}

/** Returns where the copy of the log begins, and the snapshots that it gets, the earliest first. */
export function* chooseStart(
  member: MemberArchive,
  since?: number,
): Procedure<{ snapshots: readonly Snapshot[]; startPosition: number }> {
  const { logRecordingId, snapshots: latest } = member.offer;
  if (since !== undefined && positionOf(latest) > since) {
    yield* member.query(since);
    const { snapshots: earlier } = member.offer;
    if (positionOf(earlier) > since && (yield* member.archive.getStartPosition(logRecordingId)) === 0) {
      return { snapshots: latest, startPosition: 0 };
    }
    if (positionOf(earlier) < positionOf(latest)) {
      return { snapshots: [...earlier, ...latest], startPosition: positionOf(earlier) };
    }
  }
  return { snapshots: latest, startPosition: positionOf(latest) };
}
