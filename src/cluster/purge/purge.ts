import { NULL_VALUE, type Procedure, type Steps } from '../../agrona/internal.ts';
import {
  type AeronArchive,
  ArchiveError,
  ArchiveErrorCode,
  eraseBefore,
  type RecordingDescriptor,
} from '../../archive/client/mod.ts';
import { erasedStartFor, type OldSnapshot, type PurgePlan, startFor } from './purge-plan.ts';

const PAGE_LENGTH = 100;

type Erasure = 'done' | 'running' | 'held' | 'unsupported';

/** What was deleted. */
export interface Purged {
  readonly snapshots: readonly OldSnapshot[];
  /** The position at which the log begins now. */
  readonly startPosition: number;
  /** The recording of which a running replay has kept more than the plan wanted; undefined when there is none. */
  readonly heldRecordingId: number | undefined;
  /** Set if erasing was asked for. The archive continues a 'running' one by itself; Java's is 'unsupported'. */
  readonly erasure?: Erasure;
}

/** Lists all recordings of an archive. @throws ArchiveError */
export function* listRecordings(archive: AeronArchive): Procedure<RecordingDescriptor[]> {
  const recordings: RecordingDescriptor[] = [];
  for (let count = PAGE_LENGTH; count === PAGE_LENGTH;) {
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
 * @param erases whether to overwrite the old log in the first file that stays
 * @throws ArchiveError
 */
export function* purge(
  archive: AeronArchive,
  { log, neededPosition, snapshots }: PurgePlan,
  erases = false,
): Procedure<Purged> {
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
  const position = held?.logPosition ?? neededPosition;
  let { startPosition } = log;
  let isHeld = false;
  while (!isHeld && startPosition < startFor({ ...log, startPosition }, position)) {
    // One segment at a time: the archive refuses the whole request if a replay needs any part of it.
    const next = startFor({ ...log, startPosition }, startPosition + log.segmentFileLength + 1);
    isHeld = yield* isRefused(archive.detachSegments(log.recordingId, next));
    // The next file of an erased log can begin before `next`.
    startPosition = yield* archive.getStartPosition(log.recordingId);
  }
  const erasedStart = erasedStartFor({ ...log, startPosition }, position);
  const erasure =
    erases && !isHeld && erasedStart > 0 ? yield* erase(archive, log.recordingId, erasedStart) : undefined;
  if (erasure === 'done' || erasure === 'running') {
    startPosition = erasedStart;
  }
  if (startPosition > 0) {
    yield* archive.deleteDetachedSegments(log.recordingId);
  }
  return {
    snapshots: deleted,
    startPosition,
    heldRecordingId: isHeld || erasure === 'held' ? log.recordingId : held?.recordingId,
    ...(erasure && { erasure }),
  };
}

function* erase(archive: AeronArchive, recordingId: number, position: number): Procedure<Erasure> {
  try {
    return (yield* eraseBefore(archive, recordingId, position)) === 0 ? 'done' : 'running';
  } catch (error) {
    // Upstream has no error codes for these.
    if (
      error instanceof ArchiveError &&
      /replay in progress|invalid segment start|invalid detach/.test(error.message)
    ) {
      return error.message.includes('invalid erase') ? 'held' : 'unsupported';
    }
    throw error;
  }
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
