import { NULL_VALUE, type Procedure, type Steps } from '../../agrona/internal.ts';
import {
  type AeronArchive,
  ArchiveError,
  ArchiveErrorCode,
  type RecordingDescriptor,
} from '../../archive/client/mod.ts';
import { type OldSnapshot, type PurgePlan, startFor } from './purge-plan.ts';

const PAGE_LENGTH = 100;

/** What was deleted. */
export interface Purged {
  readonly snapshots: readonly OldSnapshot[];
  /** The position at which the log begins now. */
  readonly startPosition: number;
  /** The recording of which a running replay has kept more than the plan wanted; undefined when there is none. */
  readonly heldRecordingId: number | undefined;
}

/** Lists all recordings of an archive. @throws ArchiveError */
export function* listRecordings(archive: AeronArchive): Procedure<RecordingDescriptor[]> {
  const recordings: RecordingDescriptor[] = [];
  for (let count = PAGE_LENGTH; count === PAGE_LENGTH; ) {
    const next = (recordings.at(-1)?.recordingId ?? NULL_VALUE) + 1;
    count = yield* archive.listRecordings(next, PAGE_LENGTH, (descriptor) => recordings.push({ ...descriptor }));
  }
  return recordings;
}

/**
 * Deletes the old snapshots and the old log of a plan. A replay of the log keeps what it has not read yet, and a replay of a
 * snapshot keeps that snapshot and everything after it. No start needs any of the deleted data, so this may be killed at
 * any moment; the next purge deletes the rest.
 *
 * @throws ArchiveError
 */
export function* purge(archive: AeronArchive, { log, neededPosition, snapshots }: PurgePlan): Procedure<Purged> {
  const deleted: OldSnapshot[] = [];
  for (const snapshot of snapshots) {
    if (!(yield* purgeUnlessReplayed(archive, snapshot.recordingId))) {
      break;
    }
    deleted.push(snapshot);
  }
  const held = snapshots[deleted.length];
  if (log === undefined) {
    return { snapshots: deleted, startPosition: 0, heldRecordingId: held?.recordingId };
  }
  const wanted = startFor(log, held?.logPosition ?? neededPosition);
  let { startPosition } = log;
  while (startPosition < wanted) {
    // One segment at a time: the archive refuses the whole request if a replay needs any part of it.
    const next = startFor(log, startPosition + log.segmentFileLength + 1);
    if (yield* isRefused(archive.detachSegments(log.recordingId, next))) {
      break;
    }
    startPosition = next;
  }
  if (startPosition > 0) {
    yield* archive.deleteDetachedSegments(log.recordingId);
  }
  return {
    snapshots: deleted,
    startPosition,
    heldRecordingId: startPosition < wanted ? log.recordingId : held?.recordingId,
  };
}

/** Deletes a recording. Returns false when a replay keeps it. @throws ArchiveError */
export function* purgeUnlessReplayed(archive: AeronArchive, recordingId: number): Procedure<boolean> {
  return !(yield* isRefused(archive.purgeRecording(recordingId)));
}

/** Whether the archive refuses a request because of a replay. A recording that is gone already needs no request. */
function* isRefused(request: Steps<unknown>): Procedure<boolean> {
  try {
    yield* request;
    return false;
  } catch (error) {
    if (!(error instanceof ArchiveError)) {
      throw error;
    }
    if (error.errorCode === ArchiveErrorCode.UNKNOWN_RECORDING) {
      return false;
    }
    if (error.errorCode === ArchiveErrorCode.ACTIVE_RECORDING || error.message.includes('replay in progress')) {
      return true;
    }
    throw error;
  }
}
