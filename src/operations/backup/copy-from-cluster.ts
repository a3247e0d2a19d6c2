import type { Procedure } from '../../agrona/internal.ts';
import type { BlockHandler } from '../../client/internal.ts';
import {
  type Asking,
  type BackupOffer,
  describeRecording,
  findSource,
  MemberArchive,
  positionOf,
  storeOffer,
} from '../../cluster/admin/mod.ts';
import { CONSENSUS_MODULE_SERVICE_ID, type EntryFields, EntryType, MemberDirectory } from '../../cluster/files/mod.ts';
import { ArchiveCopy } from './archive-copy.ts';
import { checkSnapshots } from './check-snapshots.ts';
import { type LogContent, readLog } from './read-log.ts';
import { writeRecordingLog } from './saved-state.ts';

const BLOCK_LENGTH = 1024 * 1024;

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
 * @throws AeronError BACKUP_FAILED; ClusterError BACKUP_REFUSED, INVALID_SNAPSHOT, DAMAGED_LOG; ArchiveError
 */
export function* copyFromCluster(asking: Asking, directory: string, since?: number): Procedure<ClusterCopy> {
  const { platform } = asking.context;
  using member = yield* MemberArchive.connect(asking, yield* findSource(asking));
  const { archive, offer } = member;
  const copy = new ArchiveCopy(platform, `${directory}/archive`);
  try {
    const { commitPositionCounterId, logRecordingId } = offer;
    const sets = [offer.snapshots];
    let startPosition = positionOf(offer.snapshots);
    if (since !== undefined && startPosition > since) {
      yield* member.query(since);
      const { snapshots } = member.offer;
      if (positionOf(snapshots) > since && (yield* archive.getStartPosition(logRecordingId)) === 0) {
        startPosition = 0;
      } else if (positionOf(snapshots) < startPosition) {
        startPosition = positionOf(snapshots);
        sets.unshift(snapshots);
      }
    }
    const to = Math.max(positionOf(offer.snapshots), yield* archive.getMaxRecordedPosition(logRecordingId));
    const logId = yield* copyRecording(member, copy, logRecordingId, [startPosition, to], commitPositionCounterId);
    const copies: EntryFields[] = [];
    for (const set of sets) {
      const first = copies.length;
      for (const snapshot of set) {
        const end = yield* archive.getStopPosition(snapshot.recordingId);
        const recordingId = yield* copyRecording(member, copy, snapshot.recordingId, [0, end]);
        copies.push({ ...snapshot, recordingId, type: EntryType.SNAPSHOT, archiveEndpoint: undefined });
      }
      checkSnapshots(copy, copies.slice(first));
    }
    const isFirst = (copied: EntryFields) =>
      copied.serviceId === CONSENSUS_MODULE_SERVICE_ID && copied.logPosition === startPosition;
    const log = readLog(copy, logId, copies.find(isFirst), () => true);
    writeRecordingLog(platform, `${directory}/cluster`, log.terms, copies);
    storeOffer(new MemberDirectory(platform.files, directory), offer);
    return { offer, startPosition, log };
  } finally {
    copy.close();
  }
}

/**
 * Copies a part of a recording by a replay. Returns the id of the copy.
 * @param limitCounterId the counter of the member's driver beyond whose value the replay does not go
 */
function* copyRecording(
  member: MemberArchive,
  copy: ArchiveCopy,
  recordingId: number,
  [from, to]: readonly [number, number],
  limitCounterId?: number,
): Procedure<number> {
  const recording = yield* describeRecording(member.archive, recordingId);
  const writer = copy.begin({ ...recording, startPosition: from });
  try {
    if (from < to) {
      const limit = limitCounterId === undefined ? {} : { boundingLimitCounterId: limitCounterId };
      const onBlock: BlockHandler = (buffer, offset, length) => writer.onBlock(buffer, offset, length);
      yield* member.replay(recording, { position: from, length: to - from, ...limit }, (image) =>
        member.read(image, to, () => image.blockPoll(onBlock, BLOCK_LENGTH)),
      );
    }
    copy.end(writer);
    return writer.recordingId;
  } finally {
    writer.close();
  }
}
