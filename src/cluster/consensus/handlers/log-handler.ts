import type { AeronError, AtomicBuffer } from '../../../agrona/internal.ts';
import type { ClusterEventLog } from '../../../events/mod.ts';
import { type CloseReason, ClusterAction, type ClusterTimeUnit } from '../../codecs/mod.ts';
import { ClusterActionFlags, ClusterError, ConsensusModuleState, timeUnitName } from '../../protocol/mod.ts';
import type { ClientSessions } from '../clients/client-sessions.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { MemberList } from '../core/member-list.ts';
import type { ExtensionHost } from '../extension/extension-host.ts';
import type { LogListener } from '../log/log-adapter.ts';
import { voidIfRestored } from '../log/void-list.ts';
import type { Compatibility } from '../member/compatibility.ts';
import type { Failures } from '../member/failures.ts';
import type { MemberView } from '../member/member-view.ts';
import type { ModuleState } from '../member/module-state.ts';
import type { MissingOffers } from '../replicated/missing-offers.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { SnapshotListener } from '../snapshots/snapshot-loader.ts';
import type { SnapshotTaker } from '../snapshots/snapshot-taker.ts';

export interface LogHandlerParts {
  readonly view: MemberView;
  readonly context: Pick<ConsensusModuleContext, 'snapshotsInBackground' | 'directory'>;
  readonly state: ModuleState;
  readonly replicated: ReplicatedState;
  readonly offers?: MissingOffers | undefined;
  readonly sessions: ClientSessions;
  readonly snapshots: SnapshotTaker;
  readonly extension?: ExtensionHost | undefined;
  readonly compatibility: Compatibility;
  /** undefined when events are not logged. */
  readonly events: ClusterEventLog | undefined;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
  readonly failures: Failures;
  /** Returns an error if the first entry of a term shows that the leader has another log. */
  readonly checkTerm?: (logPosition: number, timestamp: bigint) => AeronError | undefined;
}

/** Applies the entries of the log, and the content of a snapshot, to this member. */
export class LogHandler implements LogListener, SnapshotListener {
  readonly #p: LogHandlerParts;

  constructor(parts: LogHandlerParts) {
    this.#p = parts;
  }

  onReplayServiceMessage(clusterSessionId: bigint, logPosition: number, schemaId: number): void {
    this.#p.replicated.onReplayServiceMessage(clusterSessionId);
    this.#p.offers?.onLogged(logPosition, schemaId);
  }

  onReplayTimerEvent(correlationId: bigint, timestamp: bigint, logPosition: number): void {
    this.#p.replicated.timers.onExpiry(correlationId, timestamp, logPosition);
  }

  onReplaySessionOpen(event: Parameters<LogListener['onReplaySessionOpen']>[0]): void {
    this.#p.sessions.onReplayOpen(event);
  }

  onReplaySessionClose(clusterSessionId: number, closeReason: CloseReason): void {
    this.#p.sessions.onReplayClose(clusterSessionId, closeReason);
  }

  /**
   * Applies every cluster action, because the services do so as well. Upstream skips actions of another term than the
   * one that it knows, which may be a later one that it was about to lead: it then never expects the snapshots that its
   * services take.
   */
  onReplayClusterAction(
    leadershipTermId: number,
    logPosition: number,
    _timestamp: bigint,
    action: ClusterAction,
    flags: number,
  ): void {
    const { context, snapshots, state } = this.#p;
    if (action === ClusterAction.SUSPEND) {
      state.set(ConsensusModuleState.SUSPENDED, 'ReplayClusterAction.SUSPENDED');
    } else if (action === ClusterAction.RESUME) {
      state.set(ConsensusModuleState.ACTIVE, 'ReplayClusterAction.ACTIVE');
    } else if (
      action === ClusterAction.SNAPSHOT &&
      (flags === ClusterActionFlags.DEFAULT || context.snapshotsInBackground)
    ) {
      snapshots.beginFromLog(leadershipTermId, logPosition);
    }
  }

  /** @throws AgentTerminationError when this member cannot use the log */
  onReplayNewLeadershipTermEvent(event: Parameters<LogListener['onReplayNewLeadershipTermEvent']>[0]): void {
    const { compatibility, events, step, view } = this.#p;
    const { leadershipTermId, logPosition, timestamp, termBaseLogPosition, timeUnit, appVersion } = event;
    events?.log('REPLAY_NEW_LEADERSHIP_TERM', {
      memberId: view.memberId,
      isInElection: view.isInElection,
      leadershipTermId,
      logPosition,
      timestamp,
      termBaseLogPosition,
      timeUnit: timeUnitName(timeUnit),
      appVersion,
    });
    this.#terminateOn(this.#p.checkTerm?.(logPosition, timestamp));
    this.#terminateOn(compatibility.timeUnitError(timeUnit, 'log'));
    this.#terminateOn(compatibility.appVersionError(appVersion, 'log'));
    step({ type: 'termReplayed', leadershipTermId, logPosition, timestamp, termBaseLogPosition });
  }

  #terminateOn(error: AeronError | undefined): void {
    if (error !== undefined) {
      this.#p.failures.report(error);
      this.#p.failures.terminate(error.message);
    }
  }

  /** @throws ClusterError APP_VERSION, TIME_UNIT */
  onLoadBegin(appVersion: number, timeUnit: ClusterTimeUnit): void {
    const { compatibility } = this.#p;
    const error =
      compatibility.appVersionError(appVersion, 'snapshot') ?? compatibility.timeUnitError(timeUnit, 'snapshot');
    if (error !== undefined) {
      throw error;
    }
  }

  onLoadState(state: Parameters<SnapshotListener['onLoadState']>[0]): void {
    const { replicated } = this.#p;
    replicated.sessions.loadNextSessionId(state.nextSessionId);
    if (this.#p.extension === undefined) {
      replicated.pendingMessages(0).loadState(state.nextServiceSessionId, state.logServiceSessionId);
    }
  }

  onLoadClusterSession(session: Parameters<SnapshotListener['onLoadClusterSession']>[0]): void {
    this.#p.sessions.onLoad(session);
  }

  onMemberList(list: MemberList): void {
    this.#p.replicated.memberList = list;
    this.#p.step({ type: 'memberList', list: voidIfRestored(list, this.#p.context.directory) });
  }

  onLoadTimer(correlationId: bigint, deadline: bigint): void {
    this.#p.replicated.timers.load(correlationId, deadline);
  }

  onLoadPendingMessageTracker(tracker: Parameters<SnapshotListener['onLoadPendingMessageTracker']>[0]): void {
    if (this.#p.extension !== undefined) {
      throw new ClusterError(
        'CONFIGURATION',
        'the snapshot has the state of services; start this member with them, and without an extension',
      );
    }
    const messages = this.#p.replicated.pendingMessages(tracker.serviceId);
    messages.loadState(tracker.nextServiceSessionId, tracker.logServiceSessionId);
  }

  onLoadPendingMessage(serviceId: number, buffer: AtomicBuffer, offset: number, length: number): void {
    this.#p.replicated.pendingMessages(serviceId).load(buffer, offset, length);
  }
}
