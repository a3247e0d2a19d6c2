import { AeronError, type AtomicCounter, messageOf, NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import { EntryType, type RecordingLog } from '../../files/mod.ts';
import {
  ClusterControlToggle,
  ClusterError,
  ClusterEvent,
  ClusterRole,
  ConsensusModuleState,
  NodeControlToggle,
} from '../../protocol/mod.ts';
import type { ClientSessions } from '../clients/client-sessions.ts';
import type { IngressChannels } from '../clients/ingress-channels.ts';
import type { ActionOf } from '../core/actions.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { ExtensionHost } from '../extension/extension-host.ts';
import type { MemberLog } from '../log/member-log.ts';
import type { RecoveryPlanner } from '../log/recovery-planner.ts';
import type { Failures } from '../member/failures.ts';
import type { MemberView } from '../member/member-view.ts';
import type { ModuleState } from '../member/module-state.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import type { Roster } from '../member/roster.ts';
import type { CatchupReplays } from '../peers/catchup-replays.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { SnapshotTaker } from '../snapshots/snapshot-taker.ts';

/** The actions by which an election leaves one log and joins the next, as leader or as follower. */
export type LogAction = ActionOf<
  | 'prepareForNewLeadership'
  | 'electionComplete'
  | 'truncateLog'
  | 'addLogPublication'
  | 'joinLogAsLeader'
  | 'startReplay'
  | 'stopReplay'
  | 'startReplication'
  | 'stopReplication'
  | 'addLogSubscription'
  | 'addLogDestination'
  | 'removeLogDestination'
  | 'closeLogSubscription'
  | 'joinLogAsFollower'
>;

export interface LogActionsParts {
  readonly view: MemberView;

  readonly state: ModuleState;
  readonly controlToggle: AtomicCounter;
  readonly nodeControlToggle: AtomicCounter;
  readonly log: MemberLog;
  readonly planner: RecoveryPlanner;
  readonly recordingLog: Pick<RecordingLog, 'entries'>;
  readonly replicated: ReplicatedState;
  readonly sessions: ClientSessions;
  readonly ingress: IngressChannels;
  readonly catchups: CatchupReplays;
  readonly roster: Roster;
  readonly snapshots: SnapshotTaker;
  readonly extension?: ExtensionHost | undefined;
  /** Runs the procedures that take more than one duty cycle. */
  readonly procedures: ProcedureQueue;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
  readonly failures: Failures;
}

/**
 * Performs the actions of the consensus core that concern the log. Most of them are queued and run one after the other,
 * because they have to wait for the archive, the driver or the services. Each of these passes an event to the core when
 * it is complete.
 */
export class LogActions {
  readonly #p: LogActionsParts;

  constructor(parts: LogActionsParts) {
    this.#p = parts;
  }

  /** Copies the fields that it needs, because the core may reuse the action. */
  execute(action: LogAction): void {
    const { log, procedures } = this.#p;
    switch (action.type) {
      case 'addLogDestination':
        procedures.add(this.#awaitLogDestination(log.addDestination(action.destination)));
        return;
      case 'removeLogDestination':
        log.removeDestination(action.destination);
        return;
      case 'prepareForNewLeadership':
        procedures.add(this.#prepare(action.logPosition));
        return;
      case 'addLogPublication':
        procedures.add(this.#addLogPublication(action.position));
        return;
      case 'joinLogAsLeader':
        procedures.add(this.#joinAsLeader({ ...action }));
        return;
      case 'joinLogAsFollower':
        procedures.add(this.#joinAsFollower({ ...action }));
        return;
      case 'addLogSubscription':
        procedures.add(this.#addLogSubscription({ ...action }));
        return;
      case 'closeLogSubscription':
        procedures.addCleanUp(this.#reportingErrors(log.closeSubscription()));
        return;
      case 'startReplay':
        procedures.add(log.startReplay(action.position, action.stopPosition));
        return;
      case 'stopReplay':
        log.leaveReplay();
        return;
      case 'startReplication':
        procedures.add(this.#startReplication({ ...action }));
        return;
      case 'stopReplication':
        procedures.addCleanUp(this.#reportingErrors(log.stopReplication()));
        return;
      case 'truncateLog':
        procedures.add(log.truncate(action.newPosition));
        return;
      case 'electionComplete':
        this.#complete(action);
    }
  }

  /** Leaves the last term: reverts changes that the log may lose, and closes the ingress to clients. */
  *#prepare(logPosition: number): Procedure<void> {
    const { catchups, controlToggle, ingress, log, replicated, sessions, snapshots, state, step, view } = this.#p;
    ingress.close();
    snapshots.onLeadershipEnd();
    this.#p.extension?.prepareForNewLeadership(logPosition);
    catchups.stopAll();
    controlToggle.set(ClusterControlToggle.INACTIVE);
    const appendPosition = yield* log.leave();
    const appliedPosition = Math.max(logPosition, log.adapter.position);
    sessions.clearAfter(appliedPosition, view.leadershipTermId);
    const restored = replicated.restoreUncommitted(appliedPosition);
    if (restored !== undefined && !state.is(ConsensusModuleState.CLOSED)) {
      state.set(restored, 'rollback');
    }
    const isUnread = appendPosition !== NULL_VALUE && !(yield* this.#searchLists(appliedPosition, appendPosition));
    step({
      type: 'prepared',
      logPosition: appliedPosition,
      appendPosition,
      isUnread,
      terms: this.#p.recordingLog.entries.filter(({ type, isValid }) => isValid && type === EntryType.TERM),
    });
  }

  /** Returns whether the log could be read. A member that cannot read it still votes. */
  *#searchLists(appliedPosition: number, appendPosition: number): Procedure<boolean> {
    const { failures, log } = this.#p;
    try {
      yield* log.lists.searchTo(log.recording.recordingId, appliedPosition, appendPosition);
      return true;
    } catch (cause) {
      if (messageOf(cause).includes('is less than recording start position')) {
        // A first replication begins wherever the leader's recording does, and a purge may just have moved that.
        failures.terminate(
          'the leader has purged the start of the log that this member copied; it copies again at its next start',
          {
            cause: new ClusterError('FALLEN_BEHIND', 'the missing log was purged', { cause }),
          },
        );
      }
      failures.report(
        new ClusterEvent(`this member could not read its log, and lets others lead: ${messageOf(cause)}`, { cause }),
      );
      return false;
    }
  }

  /**
   * Adds the publication of the log. If there is no space for the first log, the member was given too little: it
   * terminates and reports the reason. Later, space may become free again: the member lets others lead, and retries.
   */
  *#addLogPublication(position: number): Procedure<void> {
    const { failures, log, step } = this.#p;
    try {
      const sessionId = yield* log.addPublication(position);
      step({ type: 'logPublicationAdded', sessionId });
    } catch (error) {
      const isFirst = log.recording.requestId === NULL_VALUE;
      if (isFirst && AeronError.is(error) && error.code === 'STORAGE_SPACE') {
        failures.terminate(`no space for the log (term-length of logChannel): ${error.message}`);
      }
      throw error;
    }
  }

  *#joinAsLeader({ logSessionId, logPosition, isStartup }: ActionOf<'joinLogAsLeader'>): Procedure<void> {
    const { log, step } = this.#p;
    yield* log.joinAsLeader(logSessionId, logPosition, isStartup);
    step({ type: 'joinedLogAsLeader', recordingId: log.recording.recordingId });
  }

  *#joinAsFollower({ joinPosition, isStartup }: ActionOf<'joinLogAsFollower'>): Procedure<void> {
    const { log, step } = this.#p;
    yield* log.joinAsFollower(joinPosition, isStartup);
    step({ type: 'joinedLogAsFollower', recordingId: log.recording.recordingId });
  }

  *#addLogSubscription({ logSessionId, destination }: ActionOf<'addLogSubscription'>): Procedure<void> {
    const { log, step } = this.#p;
    const endpoint = yield* log.addSubscription(logSessionId, destination);
    if (endpoint !== undefined) {
      step({ type: 'catchupEndpointResolved', endpoint });
    }
  }

  *#awaitLogDestination(adding: Procedure<void>): Procedure<void> {
    yield* adding;
    this.#p.step({ type: 'logDestinationAdded' });
  }

  *#startReplication(action: ActionOf<'startReplication'>): Procedure<void> {
    const { log, roster, view } = this.#p;
    const { archive, archiveResponse } = roster.find(action.leaderMemberId)!.endpoints;
    const source = {
      archiveEndpoint: archive,
      archiveResponseEndpoint: archiveResponse,
      recordingId: action.leaderRecordingId,
    };
    yield* log.startReplication(source, action.stopPosition, view.nowNs);
  }

  /** Reports errors instead of throwing them, for steps that end something which may already have ended by itself. */
  *#reportingErrors(steps: Procedure<void>): Procedure<void> {
    try {
      yield* steps;
    } catch (error) {
      this.#p.failures.report(error);
    }
  }

  #complete({ role, isStartup }: ActionOf<'electionComplete'>): void {
    const { controlToggle, ingress, nodeControlToggle, planner, procedures, sessions, state } = this.#p;
    const isLeader = role === ClusterRole.LEADER;
    if (isLeader) {
      // A suspended cluster must accept no request except the one to resume: any other would never complete, and would
      // block the toggle.
      const isSuspended = state.is(ConsensusModuleState.SUSPENDED);
      controlToggle.set(isSuspended ? ClusterControlToggle.SUSPEND : ClusterControlToggle.NEUTRAL);
      sessions.prepareForNewTerm(isStartup, this.#p.log.adapter.senders);
    }
    nodeControlToggle.set(NodeControlToggle.NEUTRAL);
    procedures.add(
      (function* () {
        yield* planner.refresh();
      })(),
    );
    ingress.open(isLeader);
  }
}
