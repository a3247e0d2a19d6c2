import { NULL_VALUE, type Procedure } from '../../agrona/internal.ts';
import type { RecordingDescriptor } from '../../archive/client/mod.ts';
import { CONSENSUS_MODULE_SERVICE_ID, isValidSnapshot, isValidTerm } from '../files/mod.ts';
import type { StandbyLog } from './standby-log.ts';

const PAGE_LENGTH = 100;

/**
 * Deletes the snapshots before the last `snapshotsKept`, the log before those, and copies that a failure has left
 * unfinished. No snapshot may be in progress meanwhile.
 * @param snapshotsKept 0 for all
 * @throws ArchiveError; PlatformError
 */
export function* trim({ archive, copy, recordingLog }: StandbyLog, snapshotsKept: number): Procedure {
  const sets = recordingLog.entries.filter(
    (entry) => isValidSnapshot(entry) && entry.serviceId === CONSENSUS_MODULE_SERVICE_ID,
  );
  const from = snapshotsKept === 0 ? 0 : (sets.at(-snapshotsKept)?.logPosition ?? 0);
  const kept = recordingLog.entries.filter(
    (entry) => isValidTerm(entry) || (isValidSnapshot(entry) && entry.logPosition >= from),
  );
  if (kept.length < recordingLog.entries.length) {
    recordingLog.replaceAll(kept);
  }
  const recordings: RecordingDescriptor[] = [];
  for (let count = PAGE_LENGTH; count === PAGE_LENGTH; ) {
    const next = (recordings.at(-1)?.recordingId ?? NULL_VALUE) + 1;
    count = yield* archive.listRecordings(next, PAGE_LENGTH, (recording) => recordings.push({ ...recording }));
  }
  const used = recordings.filter(({ recordingId }) => kept.some((entry) => entry.recordingId === recordingId));
  for (const recording of recordings) {
    const { recordingId, startPosition, stopPosition, streamId, segmentFileLength, termBufferLength } = recording;
    if (recordingId === copy?.recordingId) {
      const base = startPosition - (startPosition % termBufferLength);
      const newStart = from - ((from - base) % segmentFileLength);
      if (from > startPosition && newStart > startPosition) {
        yield* archive.purgeSegments(recordingId, newStart);
      }
    } else if (
      !used.includes(recording) &&
      stopPosition !== NULL_VALUE &&
      used.some((each) => each.streamId === streamId)
    ) {
      yield* archive.purgeRecording(recordingId);
    }
  }
}
