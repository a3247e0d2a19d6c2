import type { Procedure } from '../../../agrona/internal.ts';
import { type AeronArchive, ArchiveError, ArchiveErrorCode } from '../../../archive/client/mod.ts';
import type { ClusterEventLog } from '../../../events/mod.ts';
import { EntryType, type RecordingLog } from '../../files/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { RecoveryPlanner } from './recovery-planner.ts';

interface ValidationParts {
  readonly archive: AeronArchive;
  readonly context: ConsensusModuleContext;
  readonly recordingLog: RecordingLog;
  readonly planner: RecoveryPlanner;
  /** undefined when events are not logged. */
  readonly events: ClusterEventLog | undefined;
}

/**
 * Invalidates the snapshots of the recording log whose recordings are missing in the archive. Upstream:
 * `io.aeron.cluster.RecordingLogValidator`.
 *
 * @throws ArchiveError
 */
export function* validateRecordingLog(parts: ValidationParts): Procedure<void> {
  const { archive, context, planner, recordingLog } = parts;
  const recordingIds = recordingLog.entries
    .filter(({ type, isValid }) => type === EntryType.SNAPSHOT && isValid)
    .map(({ recordingId }) => recordingId);
  for (const recordingId of recordingIds) {
    if (!(yield* hasRecording(archive, recordingId))) {
      invalidate(parts, recordingId);
    }
  }
  recordingLog.force(context.fileSyncLevel);
  // A tool may have purged the log as well.
  yield* planner.refresh();
}

function* hasRecording(archive: AeronArchive, recordingId: number): Procedure<boolean> {
  try {
    yield* archive.getStartPosition(recordingId);
    return true;
  } catch (error) {
    if (error instanceof ArchiveError && error.errorCode === ArchiveErrorCode.UNKNOWN_RECORDING) {
      return false;
    }
    throw error;
  }
}

function invalidate({ context, events, recordingLog }: ValidationParts, unknownRecordingId: number): void {
  recordingLog.entries.forEach(({ type, isValid, recordingId, entryIndex, logPosition, serviceId }, index) => {
    if (type === EntryType.SNAPSHOT && isValid && recordingId === unknownRecordingId) {
      recordingLog.invalidateEntry(index);
      events?.log('SNAPSHOT_ENTRY_INVALIDATION', {
        memberId: context.thisMember.id,
        entryIndex,
        recordingId,
        logPosition,
        serviceId,
      });
    }
  });
}
