import {
  AgentTerminationError,
  type AtomicCounter,
  messageOf,
  NULL_VALUE,
  type Procedure,
} from '../../../agrona/internal.ts';
import type { SnapshotDuration, SnapshotMarks } from '../../protocol/mod.ts';
import {
  ClusterControlToggle,
  ClusterError,
  ClusterEvent,
  ConsensusModuleState,
  SNAPSHOT_FOLLOWS,
} from '../../protocol/mod.ts';
import type { ClientSessions } from '../clients/client-sessions.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { ExtensionHost } from '../extension/extension-host.ts';
import type { Failures } from '../member/failures.ts';
import type { MemberView } from '../member/member-view.ts';
import type { ModuleState } from '../member/module-state.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { ServiceAck } from '../services/service-acks.ts';
import type { Services } from '../services/services.ts';
import type { SnapshotAt } from './record-snapshot.ts';
import { encodeSnapshot, type OpenSnapshot } from './snapshot-encoder.ts';

export interface SnapshotTakerParts {
  readonly view: MemberView;
  readonly context: ConsensusModuleContext;
  readonly state: ModuleState;
  readonly controlToggle: Pick<AtomicCounter, 'compareAndSet' | 'set'>;
  readonly duration: Pick<SnapshotDuration, 'begin' | 'end'>;
  readonly services: Services;
  readonly extension?: ExtensionHost | undefined;
  readonly replicated: ReplicatedState;
  readonly sessions: ClientSessions;
  /** Records the snapshot of the consensus module, and adds all snapshots to the recording log. */
  readonly record: (snapshot: SnapshotAt, open: OpenSnapshot) => Procedure<void>;
  /** Deletes the recordings of a failed snapshot. */
  readonly discard: (recordingIds: readonly number[]) => Procedure<void>;
  /** Runs the procedure of a snapshot. */
  readonly procedures: ProcedureQueue;
  /** Runs the procedures that an election does not cancel. */
  readonly background: ProcedureQueue;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
  readonly failures: Failures;
}

/**
 * Takes snapshots. Each begins with a request in the log:
 *
 *     request in the log ─▶ begin ─▶ all services have acked ─▶ record ─▶ recording log ─▶ continue, or end the cluster
 *
 * A service may continue while a copy of it takes the snapshot. Then the consensus module does the same, with its own state at that
 * position in memory, and records it when the copies have finished:
 *
 *     request in the log ─▶ begin ─▶ all services have acked ─▶ continue     copies are recorded ─▶ record ─▶ recording log
 *
 * A snapshot consists of those of all services and of the consensus module. When one of them fails, none of them is
 * added to the recording log, their recordings are deleted, and the member continues without a snapshot.
 */
export class SnapshotTaker {
  /** The position of the last snapshot that was taken or has failed since the start; -1 before the first. */
  endedAt = NULL_VALUE;
  readonly #p: SnapshotTakerParts;
  /** Whether all services have acked this snapshot. Later acks belong to other requests. */
  #isAcked = false;
  /** The leadership term of the request. */
  #leadershipTermId = NULL_VALUE;
  /**
   * The position at which the leader terminates the cluster after this snapshot; undefined when the cluster continues.
   */
  #terminationPosition: number | undefined;
  /** The position of the request, if this member has read it from the log and has not appended it. */
  #skippablePosition: number = NULL_VALUE;
  /** The snapshot that copies of the services are taking. */
  #later: { readonly at: SnapshotAt; readonly open: OpenSnapshot } | undefined;

  constructor(parts: SnapshotTakerParts) {
    this.#p = parts;
  }

  /**
   * Called when the log has a request for a snapshot.
   * @param reason the reason, for the event log
   * @param leadershipTermId the term of the request
   * @param terminationPosition only given by a leader that terminates the cluster after the snapshot
   */
  begin(reason: string, leadershipTermId: number, terminationPosition?: number): void {
    const { duration, state, view } = this.#p;
    this.#leadershipTermId = leadershipTermId;
    this.#terminationPosition = terminationPosition;
    this.#skippablePosition = NULL_VALUE;
    state.set(ConsensusModuleState.SNAPSHOT, reason);
    duration.begin(view.nowNs);
  }

  /** Whether copies of the services are still taking the last snapshot. */
  get isUnfinished(): boolean {
    return this.#later !== undefined;
  }

  beginFromLog(leadershipTermId: number, logPosition: number): void {
    this.begin('ReplayClusterAction.SNAPSHOT', leadershipTermId);
    this.#skippablePosition = logPosition;
  }

  get awaitsServices(): boolean {
    return this.#p.state.is(ConsensusModuleState.SNAPSHOT) && !this.#isAcked;
  }

  get canSkip(): boolean {
    return this.awaitsServices && this.#skippablePosition !== NULL_VALUE;
  }

  /** Continues without this snapshot. The services still take theirs, whose recordings are then deleted. */
  skip(): void {
    const { background, discard, failures, services, sessions, state } = this.#p;
    failures.report(
      new ClusterEvent('this member skips a snapshot, because its services lag and the cluster needs it'),
    );
    services.ignoreAcks(this.#skippablePosition, ({ relevantId }) => background.add(discard([relevantId])));
    sessions.updateTimeOfLastActivity();
    state.set(ConsensusModuleState.ACTIVE, 'snapshot skipped');
  }

  /** Called when the leadership ends. Cancels everything that this member has begun as the leader. */
  onLeadershipEnd(): void {
    this.#terminationPosition = undefined;
  }

  /** Called when a service sends an ack while the snapshot is being taken. */
  onServiceAck(logPosition: number, timestamp: bigint): void {
    const { services } = this.#p;
    const acks = this.#isAcked ? undefined : services.takeAcks(logPosition);
    if (acks !== undefined) {
      this.#isAcked = true;
      this.#complete(logPosition, timestamp, acks);
    }
  }

  /** Called when a copy of a service has recorded the snapshot at an earlier position, or has failed to. */
  onLaterRecording(serviceId: number, logPosition: number, recordingId: number): void {
    const { background } = this.#p;
    if (this.#later?.at.logPosition !== logPosition) {
      background.add(this.#p.discard([recordingId]));
      return;
    }
    const { at, open } = this.#later;
    const acks = at.acks.map((ack, id) => (id === serviceId ? { ...ack, relevantId: recordingId } : ack));
    this.#later = { at: { ...at, acks }, open };
    if (acks.every(({ relevantId }) => relevantId !== SNAPSHOT_FOLLOWS)) {
      background.add(this.#recordLater({ ...at, acks }, open));
    }
  }

  *#recordLater(at: SnapshotAt, open: OpenSnapshot): Procedure<void> {
    try {
      yield* this.#record(at, this.#reportFailed(at.acks) ? undefined : open);
    } finally {
      if (this.#later?.open === open) {
        this.#later = undefined;
      }
      // Either request begins a snapshot in the background.
      this.#p.controlToggle.compareAndSet(ClusterControlToggle.SNAPSHOT, ClusterControlToggle.NEUTRAL);
      this.#p.controlToggle.compareAndSet(ClusterControlToggle.STANDBY_SNAPSHOT, ClusterControlToggle.NEUTRAL);
    }
  }

  #complete(logPosition: number, timestamp: bigint, acks: readonly ServiceAck[]): void {
    const { context, duration, procedures, sessions, view } = this.#p;
    const leadershipTermId = this.#leadershipTermId;
    const { clock, appVersion } = context;
    // A service whose copy is still taking an earlier snapshot takes no other one.
    const hasFailed = this.isUnfinished
      ? acks.some(({ relevantId }) => relevantId === NULL_VALUE)
      : this.#reportFailed(acks);
    // The state must be encoded now: the log does not advance, but the services continue to send messages and timers.
    const marks = { logPosition, leadershipTermId, timeUnit: clock.timeUnit, appVersion };
    const open = hasFailed ? undefined : this.#encode(marks);
    const at = { logPosition, leadershipTermId, timestamp, acks };
    if (open !== undefined && acks.some(({ relevantId }) => relevantId === SNAPSHOT_FOLLOWS)) {
      this.#later = { at, open };
      duration.end(view.nowNs);
      sessions.updateTimeOfLastActivity();
      this.#continue();
      return;
    }
    const steps = this.#recordAndContinue(at, open);
    // The first step is taken here, so that the `finally` runs even when an election cancels the procedure before its
    // turn.
    steps.next();
    procedures.add(steps);
  }

  /** Returns undefined when the state cannot be encoded, as when the extension throws. */
  #encode(marks: SnapshotMarks): OpenSnapshot | undefined {
    const { extension, failures, replicated } = this.#p;
    try {
      return encodeSnapshot(marks, replicated.content, extension?.takeSnapshot);
    } catch (cause) {
      if (cause instanceof AgentTerminationError) {
        throw cause;
      }
      failures.report(new ClusterError('SNAPSHOT_FAILED', `failed to take snapshot: ${messageOf(cause)}`, { cause }));
      return undefined;
    }
  }

  /** Reports services that have failed to take the snapshot. Returns whether there are any. */
  #reportFailed(acks: readonly ServiceAck[]): boolean {
    const failed = acks.flatMap(({ relevantId }, serviceId) => (relevantId === NULL_VALUE ? [serviceId] : []));
    for (const serviceId of failed) {
      this.#p.failures.report(new ClusterEvent(`service=${serviceId} failed to take snapshot`));
    }
    return failed.length > 0;
  }

  *#recordAndContinue(at: SnapshotAt, open: OpenSnapshot | undefined): Procedure<void> {
    const { duration, sessions, view } = this.#p;
    try {
      yield;
      yield* this.#record(at, open);
      if (open !== undefined) {
        duration.end(view.nowNs);
      }
    } finally {
      sessions.updateTimeOfLastActivity();
      this.#continue();
    }
  }

  /** @param open the encoded state; undefined when a service has failed, and nothing is to be recorded */
  *#record(at: SnapshotAt, open: OpenSnapshot | undefined): Procedure<void> {
    const { failures, step } = this.#p;
    let takenAt = NULL_VALUE;
    try {
      if (open === undefined) {
        yield* this.#p.discard(at.acks.map(({ relevantId }) => relevantId));
      } else {
        yield* this.#p.record(at, open);
        takenAt = at.logPosition;
      }
    } catch (cause) {
      const why = messageOf(cause);
      failures.report(new ClusterError('SNAPSHOT_FAILED', `failed to take snapshot: ${why}`, { cause }));
      failures.terminateWithoutStorage(cause);
    } finally {
      this.endedAt = at.logPosition;
      step({ type: 'snapshotEnded', logPosition: takenAt });
    }
  }

  #continue(): void {
    const { controlToggle, services, state, step, view } = this.#p;
    this.#isAcked = false;
    if (!state.is(ConsensusModuleState.SNAPSHOT)) {
      return;
    }
    if (this.#terminationPosition !== undefined) {
      services.terminate(this.#terminationPosition);
      step({ type: 'servicesTerminating' });
      state.set(ConsensusModuleState.TERMINATING, 'snapshot complete: the cluster ends');
      return;
    }
    state.set(ConsensusModuleState.ACTIVE, 'snapshot complete');
    if (view.isLeader && this.#later === undefined) {
      controlToggle.set(ClusterControlToggle.NEUTRAL);
    }
  }
}
