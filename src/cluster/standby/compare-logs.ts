import type { Procedure } from '../../agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode, type RecordingDescriptor } from '../../archive/client/mod.ts';
import { type BackupOffer, type MemberArchive, positionOf } from '../admin/mod.ts';
import { describeIdentity, type MemberDirectory, mayShareTimeline, readIdentity } from '../files/mod.ts';
import { shareMember } from './followed-members.ts';
import type { LogFrame, StandbyLog } from './standby-log.ts';

/** Returns how a member's identity differs from the standby's; undefined if it is the same, or one of them has none. */
export function compareIdentities(standby: MemberDirectory, { lineage }: BackupOffer): string | undefined {
  const own = readIdentity(standby);
  return own === undefined || lineage === undefined || mayShareTimeline(own, lineage)
    ? undefined
    : `has the data of ${describeIdentity(lineage)}, and the standby that of ${describeIdentity(own)}`;
}

/**
 * Checks that the log of a member continues that of the standby. Returns how it does not; undefined when it does. Two logs
 * that have the same entry at a position are the same up to there. If the member has purged that entry, there are only
 * the addresses of its cluster and the term of its snapshot to go by.
 * @param theirs the recording of the member's log
 * @param followed the members that the standby has followed so far
 */
export function* compareLogs(
  { copy, lastFrame, recordingLog }: StandbyLog,
  member: MemberArchive,
  theirs: RecordingDescriptor,
  followed: string | undefined,
): Procedure<string | undefined> {
  if (copy === undefined) {
    return undefined;
  }
  const end = yield* member.archive.getMaxRecordedPosition(theirs.recordingId);
  if (end < copy.position) {
    return `has the log only up to position ${end}, and the standby up to ${copy.position}`;
  }
  if (lastFrame !== undefined && lastFrame.position >= theirs.startPosition) {
    const isSame = yield* has(member, theirs, lastFrame);
    return isSame ? undefined : `has another entry at position ${lastFrame.position} of the log`;
  }
  const { clusterMembers, snapshots } = member.offer;
  if (followed !== undefined && !shareMember(followed, clusterMembers)) {
    return `belongs to the cluster ${clusterMembers}, and the standby has followed ${followed}`;
  }
  const termId = recordingLog.findLastTerm()?.leadershipTermId ?? 0;
  if (positionOf(snapshots) > copy.position && snapshots.some(({ leadershipTermId }) => leadershipTermId < termId)) {
    return `has a snapshot at position ${positionOf(snapshots)} of a term before ${termId}, which the standby has reached`;
  }
  return undefined;
}

function* has(
  member: MemberArchive,
  log: RecordingDescriptor,
  { position, end, payload }: LogFrame,
): Procedure<boolean> {
  let isSame = false;
  try {
    // The replay has no length, because their frame may be longer.
    yield* member.replay(log, { position }, (image) =>
      member.read(image, position + 1, () =>
        image.poll((buffer, offset, length, header) => {
          isSame =
            header.position === end &&
            length === payload.length &&
            payload.every((byte, i) => byte === buffer.u8[offset + i]);
        }, 1),
      ),
    );
  } catch (error) {
    if (!(error instanceof ArchiveError && error.errorCode === ArchiveErrorCode.INVALID_POSITION)) {
      throw error;
    }
  }
  return isSame;
}
