import { CountersDescriptor, NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import {
  type AeronArchive,
  type ArchiveRequest,
  RecordingPos,
  RecordingSignal,
  type RecordingSignalEvent,
  type ReplicationParams,
} from '../../../archive/client/mod.ts';
import type { ClusterEventLog } from '../../../events/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';

/** The purpose of a replication, with its name in the event log. */
export type ReplicationPurpose = 'ELECTION' | 'STANDBY_SNAPSHOT' | 'LEADER_SNAPSHOT';

const { NULL_COUNTER_ID } = CountersDescriptor;

export interface ReplicationRequest {
  readonly srcRecordingId: number;
  readonly srcControlChannel: string;
  readonly srcControlStreamId: number;
  readonly params: ReplicationParams;
  readonly progressTimeoutNs: number;
  readonly progressIntervalNs: number;
}

/**
 * The replication of a recording from the archive of another node to that of this node. The signals of the archive
 * report its progress. Upstream: `io.aeron.cluster.RecordingReplication`.
 */
export class RecordingReplication {
  readonly #archive: AeronArchive;
  readonly #request: ReplicationRequest;
  /** The recording in the archive of this node; -1 while it is unknown. */
  recordingId: number;
  /** The position up to which it is replicated; -1 while that is unknown. */
  position = NULL_VALUE;
  hasEnded = false;
  /** Whether the copy is complete, up to the end of the source or the requested position. */
  hasSynced = false;
  hasStopped = false;
  #starting: ArchiveRequest<number> | undefined;
  #replicationId: number | undefined;
  /**
   * The signals that arrived before the archive answered with the id of the replication, which identifies its own
   * signals.
   */
  readonly #early: RecordingSignalEvent[] = [];
  #counterId: number = NULL_COUNTER_ID;
  #progressDeadlineNs = 0;
  #checkDeadlineNs = 0;

  constructor(archive: AeronArchive, request: ReplicationRequest) {
    this.#archive = archive;
    this.#request = request;
    this.recordingId = request.params.dstRecordingId ?? NULL_VALUE;
  }

  /** The id of the replication in the archive; undefined while the archive has not started it. */
  get id(): number | undefined {
    return this.#replicationId;
  }

  get isDone(): boolean {
    return this.hasEnded && this.hasStopped;
  }

  *start(nowNs: number): Procedure<void> {
    const { srcRecordingId, srcControlStreamId, srcControlChannel, params } = this.#request;
    this.#progressDeadlineNs = nowNs + this.#request.progressTimeoutNs;
    this.#checkDeadlineNs = nowNs + this.#request.progressIntervalNs;
    this.#starting = this.#archive.replicate(srcRecordingId, srcControlStreamId, srcControlChannel, params);
    yield* this.#awaitStarted(this.#starting);
    for (const event of this.#early.splice(0)) {
      this.onSignal(event);
    }
  }

  /** Checks the progress. @throws ClusterError REPLICATION_FAILED when there was no progress for too long */
  poll(nowNs: number): void {
    if (this.hasEnded || this.#replicationId === undefined || nowNs - this.#checkDeadlineNs < 0) {
      return;
    }
    this.#checkDeadlineNs = nowNs + this.#request.progressIntervalNs;
    if (this.#hasProgressed()) {
      this.#progressDeadlineNs = nowNs + this.#request.progressTimeoutNs;
    } else if (nowNs - this.#progressDeadlineNs > 0) {
      const { stopPosition = NULL_VALUE } = this.#request.params;
      const what =
        stopPosition === NULL_VALUE || this.position < stopPosition ? 'has not progressed' : 'failed to stop';
      throw new ClusterError(
        'REPLICATION_FAILED',
        `log replication from ${this.#request.srcControlChannel} ${what}: position=${this.position} stopPosition=${stopPosition}`,
      );
    }
  }

  /** Called for each signal of the archive. @throws ClusterError REPLICATION_FAILED when the recording was deleted */
  onSignal(event: RecordingSignalEvent): void {
    const { correlationId, recordingId, position, signal } = event;
    if (this.#replicationId === undefined) {
      this.#early.push(event);
      return;
    }
    if (correlationId !== this.#replicationId) {
      return;
    }
    if (recordingId !== NULL_VALUE) {
      this.recordingId = recordingId;
    }
    if (position !== NULL_VALUE) {
      this.position = position;
    }
    switch (signal) {
      case RecordingSignal.EXTEND:
        this.#counterId = RecordingPos.findCounterIdByRecording(
          this.#archive.context.aeron.countersReader,
          recordingId,
          this.#archive.archiveId,
        );
        break;
      case RecordingSignal.SYNC:
        this.hasSynced = true;
        break;
      case RecordingSignal.REPLICATE_END:
        this.hasEnded = true;
        break;
      case RecordingSignal.STOP:
        this.hasStopped = true;
        break;
      case RecordingSignal.DELETE:
        throw new ClusterError('REPLICATION_FAILED', `recording ${recordingId} was deleted during replication`);
    }
  }

  /** Logs the end of the replication. */
  logEnd(events: ClusterEventLog | undefined, memberId: number, purpose: ReplicationPurpose): void {
    const { srcRecordingId, srcControlChannel } = this.#request;
    events?.log('REPLICATION_ENDED', {
      memberId,
      purpose,
      channel: srcControlChannel,
      srcRecordingId,
      dstRecordingId: this.recordingId,
      position: this.position,
      hasSynced: this.hasSynced,
    });
  }

  /**
   * Waits until the replication has started. The request remains when this is cancelled: the archive will start the
   * replication, and `stop` needs its id.
   */
  *#awaitStarted(starting: ArchiveRequest<number>): Procedure<void> {
    try {
      while (!starting.poll()) {
        yield;
      }
    } catch (error) {
      this.#starting = undefined;
      throw error;
    }
    this.#starting = undefined;
    this.#replicationId = starting.result;
  }

  /** Stops the replication, if it is still running. */
  *stop(): Procedure<void> {
    if (this.#starting !== undefined) {
      yield* this.#awaitStarted(this.#starting);
    }
    if (!this.hasEnded && this.#replicationId !== undefined) {
      this.hasEnded = true;
      yield* this.#archive.tryStopReplication(this.#replicationId);
    }
  }

  #hasProgressed(): boolean {
    const counters = this.#archive.context.aeron.countersReader;
    const { dstRecordingId, replicationSessionId } = this.#request.params;
    if (this.#counterId === NULL_COUNTER_ID && dstRecordingId !== undefined && replicationSessionId !== undefined) {
      // The counter exists as soon as the replay of the source arrives. The signal of an extension comes several syncs later.
      this.#counterId = RecordingPos.findCounterIdBySession(counters, replicationSessionId, this.#archive.archiveId);
    }
    if (this.#counterId === NULL_COUNTER_ID || !RecordingPos.isActive(counters, this.#counterId, this.recordingId)) {
      return false;
    }
    const position = counters.getCounterValue(this.#counterId);
    if (position <= this.position) {
      return false;
    }
    this.position = position;
    return true;
  }
}
