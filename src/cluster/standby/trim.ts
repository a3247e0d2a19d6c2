import { NULL_POSITION, type Procedure } from '../../agrona/internal.ts';
import { EntryType } from '../files/mod.ts';
import { isQuiet, listRecordings, planPurge, purge, purgeUnlessReplayed } from '../purge/mod.ts';
import type { StandbyLog } from './standby-log.ts';

/**
 * Deletes the snapshots before the last `snapshotsKept`, the log before those, and the recordings that the recording log
 * does not list: unfinished copies, and a log that was replaced. What a member is copying stays until the next call. No snapshot may
 * be in progress meanwhile.
 *
 * The old log is erased too, so a standby follows the retention of the members, whose snapshots it gets.
 * @param snapshotsKept 0 for all
 * @throws ArchiveError; PlatformError
 */
export function* trim({ archive, recordingLog }: StandbyLog, snapshotsKept: number): Procedure {
  const recordings = yield* listRecordings(archive);
  const listed = new Set(recordingLog.entries.map(({ recordingId }) => recordingId));
  const streamIds = new Set(
    recordings.filter(({ recordingId }) => listed.has(recordingId)).map(({ streamId }) => streamId),
  );
  const plan = planPurge(recordingLog.entries, recordings, snapshotsKept || Number.POSITIVE_INFINITY);
  recordingLog.remove(({ logPosition, type }) => type !== EntryType.TERM && logPosition < plan.neededPosition);
  yield* purge(archive, plan, isQuiet(plan));
  for (const { recordingId, stopPosition, streamId } of recordings) {
    if (!listed.has(recordingId) && streamIds.has(streamId) && stopPosition !== NULL_POSITION) {
      yield* purgeUnlessReplayed(archive, recordingId);
    }
  }
}
