import { type AtomicCounter, NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import {
  type AeronArchive,
  ArchiveError,
  ArchiveErrorCode,
  type RecordingSignalEvent,
} from '../../../archive/client/mod.ts';
import type { Aeron } from '../../../client/internal.ts';
import type { ClusterEventLog } from '../../../events/mod.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import type { RecordingLog, Snapshot } from '../../files/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { MemberView } from '../member/member-view.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import { awaitStopPosition } from './log-recording.ts';
import { RecordingReplication, type ReplicationPurpose } from './log-replication.ts';

/** The number of attempts in a row that may end without having copied anything. */
const MAX_FUTILE_ATTEMPTS: number = 3;
const MAX_REMEMBERED_FAILURES: number = 16;

export interface RecordingCopierParts {
  readonly view: MemberView;
  readonly context: ConsensusModuleContext;
  readonly aeron: Pick<Aeron, 'nextCorrelationId'>;
  readonly archive: AeronArchive;
  /** Listeners for the archive's recording signals. */
  readonly signalListeners: Set<(event: RecordingSignalEvent) => void>;
  readonly recordingLog: Pick<RecordingLog, 'appendSnapshot' | 'force'>;
  readonly snapshotCount: Pick<AtomicCounter, 'incrementRelease'>;
  /** Runs the procedures that remove failed copies. */
  readonly background: ProcedureQueue;
  /** undefined when events are not logged. */
  readonly events: ClusterEventLog | undefined;
}

/** Copies recordings from the archives of other nodes into the archive of this node. */
export class RecordingCopier {
  readonly #p: RecordingCopierParts;
  /** The latest failed copies. The archive may report their errors much later. */
  #failed: readonly RecordingReplication[] = [];

  constructor(parts: RecordingCopierParts) {
    this.#p = parts;
  }

  /**
   * Copies a set of snapshots. Returns the copies, in the same order.
   * @param endpoint the control endpoint of the other archive
   * @throws ClusterError REPLICATION_FAILED; ArchiveError
   */
  *copySnapshots(endpoint: string, set: readonly Snapshot[], purpose: ReplicationPurpose): Procedure<Snapshot[]> {
    const copies: Snapshot[] = [];
    try {
      for (const snapshot of set) {
        const recordingId = yield* this.copyRecording(endpoint, { recordingId: snapshot.recordingId }, purpose);
        copies.push({ ...snapshot, recordingId });
      }
      return copies;
    } catch (error) {
      // An incomplete set is useless.
      for (const { recordingId } of copies) {
        this.#p.background.addCleanUp(this.purge(recordingId));
      }
      throw error;
    }
  }

  /** Adds a set of copies to the recording log, in the given order. */
  enterSnapshots(copies: readonly Snapshot[]): void {
    const { context, recordingLog, snapshotCount } = this.#p;
    for (const { recordingId, leadershipTermId, termBaseLogPosition, logPosition, timestamp, serviceId } of copies) {
      recordingLog.appendSnapshot({
        recordingId,
        leadershipTermId,
        termBaseLogPosition,
        logPosition,
        timestamp,
        serviceId,
      });
    }
    recordingLog.force(context.fileSyncLevel);
    snapshotCount.incrementRelease();
  }

  /**
   * Copies a recording, up to `stopPosition` if it is given. A copy that ends too early is continued while it grows.
   * Returns the id of the copy.
   * @throws ClusterError REPLICATION_FAILED when it makes no progress for too long; ArchiveError
   */
  *copyRecording(
    endpoint: string,
    { recordingId: srcRecordingId, stopPosition }: { readonly recordingId: number; readonly stopPosition?: number },
    purpose: ReplicationPurpose,
  ): Procedure<number> {
    const { archive, background, events, signalListeners, view } = this.#p;
    let dstRecordingId: number | undefined;
    for (let copied = NULL_VALUE, futileCount = 0; ;) {
      const replication = this.#newReplication(endpoint, srcRecordingId, {
        ...(stopPosition === undefined ? {} : { stopPosition }),
        ...(dstRecordingId === undefined ? {} : { dstRecordingId }),
      });
      const onSignal = (event: RecordingSignalEvent) => replication.onSignal(event);
      signalListeners.add(onSignal);
      try {
        yield* replication.start(view.nowNs);
        while (!replication.hasEnded) {
          replication.poll(view.nowNs);
          yield;
        }
        signalListeners.delete(onSignal);
        replication.logEnd(events, view.memberId, purpose);
        const { hasSynced, recordingId } = replication;
        // The signal with the stop position may arrive after the signal of the end; without it, the copy cannot be
        // continued.
        const end = hasSynced ? stopPosition : yield* awaitStopPosition(archive, recordingId);
        if (end === stopPosition) {
          return recordingId;
        }
        futileCount = end! > copied ? 0 : futileCount + 1;
        if (futileCount === MAX_FUTILE_ATTEMPTS) {
          throw new ClusterError(
            'REPLICATION_FAILED',
            `the copy of recording ${srcRecordingId} from ${endpoint} keeps ending at position ${end}`,
          );
        }
        copied = end!;
        dstRecordingId = recordingId;
      } catch (error) {
        this.#failed = [...this.#failed, replication].slice(-MAX_REMEMBERED_FAILURES);
        background.addCleanUp(this.#discard(replication, onSignal));
        throw error;
      }
    }
  }

  /** Whether an error that the archive has sent without a request concerns a copy that has already failed. */
  isKnown({ correlationId }: ArchiveError): boolean {
    return this.#failed.some(({ id }) => id === correlationId);
  }

  /**
   * Deletes a recording that is no longer referenced, because the next copy needs its space. It may already be deleted.
   */
  *purge(recordingId: number): Procedure<void> {
    const { archive } = this.#p;
    try {
      yield* awaitStopPosition(archive, recordingId);
      yield* archive.purgeRecording(recordingId);
    } catch (error) {
      if (!(error instanceof ArchiveError && error.errorCode === ArchiveErrorCode.UNKNOWN_RECORDING)) {
        throw error;
      }
    }
  }

  #newReplication(
    endpoint: string,
    srcRecordingId: number,
    range: { readonly stopPosition?: number; readonly dstRecordingId?: number },
  ): RecordingReplication {
    const { aeron, archive, context } = this.#p;
    return new RecordingReplication(archive, {
      srcRecordingId,
      srcControlChannel: ChannelUri.createDestinationUri(context.leaderArchiveControlChannel, endpoint),
      srcControlStreamId: archive.context.controlRequestStreamId,
      params: {
        ...range,
        replicationChannel: context.replicationChannel,
        replicationSessionId: aeron.nextCorrelationId() | 0,
      },
      progressTimeoutNs: context.replicationProgressTimeoutNs,
      progressIntervalNs: context.replicationProgressIntervalNs,
    });
  }

  /** Stops a failed copy if it is still running, and deletes its recording. */
  *#discard(replication: RecordingReplication, onSignal: (event: RecordingSignalEvent) => void): Procedure<void> {
    try {
      // The archive may not have reported the recording of the copy yet: the listener receives that.
      yield* replication.stop();
    } finally {
      this.#p.signalListeners.delete(onSignal);
    }
    if (replication.recordingId !== NULL_VALUE) {
      yield* this.purge(replication.recordingId);
    }
  }
}
