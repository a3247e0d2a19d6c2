import { AgentTerminationError, type ErrorHandler } from '../../../agrona/internal.ts';
import { type NodeStateFile, type RecordingLog, writeLagNote } from '../../files/mod.ts';
import { ClusterError, ClusterEvent, ConsensusModuleState, ElectionState } from '../../protocol/mod.ts';
import type { ClientPause } from '../clients/client-pause.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ActionExecutor } from '../core/action-queue.ts';
import type { ActionOf, ConsensusAction } from '../core/actions.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { MemberLog } from '../log/member-log.ts';
import type { TermMarks } from '../log/term-marks.ts';
import type { ChangeRequests } from '../member/change-requests.ts';
import type { ControlRequests } from '../member/control-requests.ts';
import type { Failures } from '../member/failures.ts';
import type { MemberView } from '../member/member-view.ts';
import type { ModuleState } from '../member/module-state.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import type { Roster } from '../member/roster.ts';
import type { ModuleCounters } from '../module-counters.ts';
import type { Admission } from '../peers/admission.ts';
import type { CatchupReplays } from '../peers/catchup-replays.ts';
import type { CommitAnnouncements } from '../peers/commit-announcements.ts';
import type { ConsensusEvents } from '../peers/consensus-events.ts';
import type { MemberClocks } from '../peers/member-clocks.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { Services } from '../services/services.ts';
import type { LogActions } from './log-actions.ts';

export interface ActionPerformerParts {
  readonly view: MemberView;
  readonly context: ConsensusModuleContext;
  readonly state: ModuleState;
  readonly counters: ModuleCounters;
  readonly recordingLog: RecordingLog;
  readonly nodeState: NodeStateFile;
  readonly replicated: ReplicatedState;
  readonly services: Services;
  readonly admission: Admission;
  readonly announcements: CommitAnnouncements;
  /** undefined unless the members agree on the cluster time. */
  readonly clocks: MemberClocks | undefined;
  readonly catchups: CatchupReplays;
  readonly log: MemberLog;
  readonly marks: TermMarks;
  readonly logActions: LogActions;
  readonly pause: ClientPause;
  readonly changes: ChangeRequests;
  readonly controls: ControlRequests;
  readonly roster: Roster;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
  /** The procedures that elections have started. */
  readonly procedures: ProcedureQueue;
  /** undefined when actions are not logged. */
  readonly events: ConsensusEvents | undefined;
  readonly report: ErrorHandler;
  readonly failures: Failures;
}

/**
 * Performs the actions of the consensus core: messages, counters, files, and the end of the member. Actions that
 * concern the log take more than one duty cycle, and are performed by `LogActions`.
 */
export class ActionPerformer implements ActionExecutor {
  readonly #p: ActionPerformerParts;

  constructor(parts: ActionPerformerParts) {
    this.#p = parts;
  }

  execute(action: ConsensusAction): boolean {
    const parts = this.#p;
    parts.events?.onAction(action);
    switch (action.type) {
      case 'send':
        if (action.message.type === 'canvassPosition' || action.message.type === 'vote') {
          parts.clocks?.tell(action.to);
        }
        return parts.announcements.send(action.to, action.message);
      case 'appendNewLeadershipTermEvent':
        parts.admission.onQuorumJoined();
        return this.#appendNewLeadershipTermEvent(action);
      case 'setCommitPosition':
        this.#setCommitPosition(action.position);
        return true;
      case 'setLeadershipTermId':
        parts.counters.leadershipTermId.setRelease(action.leadershipTermId);
        return true;
      case 'setRole':
        parts.counters.role.setRelease(action.to);
        return true;
      case 'report':
        parts.report(new ClusterEvent(action.reason));
        return true;
      case 'startCatchupReplay':
        parts.catchups.start(action.memberId, {
          recordingId: parts.log.recording.recordingId,
          position: action.position,
          endpoint: action.endpoint,
          logSessionId: parts.log.publisher.sessionId,
        });
        return true;
      case 'stopCatchupReplay':
        parts.catchups.stop(action.memberId);
        return true;
      case 'terminateServices':
        parts.state.set(ConsensusModuleState.TERMINATING, `terminationPosition=${action.logPosition}`);
        parts.services.terminate(action.logPosition);
        return true;
      case 'terminate':
        parts.controls.beforeExit(() => {
          parts.state.set(ConsensusModuleState.CLOSED, 'expected termination');
          throw new AgentTerminationError('the cluster was shut down', { isExpected: true });
        });
        return true;
      case 'appendMemberList':
        this.#appendMemberList(action);
        return true;
      case 'leaveCluster':
        parts.report(
          new ClusterEvent('this member was removed from the cluster, and ends. Its directories can be deleted'),
        );
        parts.state.set(ConsensusModuleState.CLOSED, 'removed from the cluster');
        throw new AgentTerminationError('the member was removed from the cluster', { isExpected: true });
      case 'pauseClients':
        parts.pause.begin();
        return true;
      case 'resumeClients':
        parts.pause.end();
        return true;
      case 'changeEnded':
        parts.changes.onEnded(action);
        return true;
      case 'restartFromSnapshot':
        return this.#restartFromSnapshot(action);
      case 'electionStarted':
      case 'electionStateChanged':
        this.#onElection(action);
        return true;
      case 'persistCandidateTerm':
      case 'appendTerm':
      case 'commitTerm':
      case 'removeTerm':
      case 'forceRecordingLog':
        this.#write(action);
        return true;
      default:
        parts.logActions.execute(action);
        return true;
    }
  }

  #restartFromSnapshot({ message }: ActionOf<'restartFromSnapshot'>): never {
    const { context, failures } = this.#p;
    writeLagNote(context.directory, message);
    return failures.terminate(
      `this member has fallen behind the log: its own ends at position ${message.followerLogPosition}, and that of the leader is ` +
        `purged up to ${message.logStartPosition}; it copies the latest snapshot at its next start`,
      { cause: new ClusterError('FALLEN_BEHIND', 'the missing log was purged') },
    );
  }

  #onElection(action: ActionOf<'electionStarted' | 'electionStateChanged'>): void {
    const { admission, context, counters, marks, procedures, report } = this.#p;
    if (action.type === 'electionStarted') {
      // The last heartbeats of this member as a leader or a follower must no longer be repeated.
      context.platform.standIn?.hush();
      counters.electionCount.incrementRelease();
      marks.onElectionStarted();
      if (action.isNodeStartup) {
        marks.load(action.logPosition, action.appendPosition);
        admission.onFirstElection(action.appendPosition);
      } else if (action.isPlanned !== true) {
        report(new ClusterEvent(action.reason));
      }
      return;
    }
    counters.electionState.setRelease(action.to);
    if (action.to === ElectionState.INIT) {
      // The election starts over: its last attempt may wait for events that never happen.
      procedures.clear();
    } else if (action.to === ElectionState.LEADER_LOG_REPLICATION) {
      admission.onBallotWon();
    } else if (action.to === ElectionState.CLOSED) {
      admission.onCaughtUp(action.logPosition);
    }
  }

  #write(
    action: ActionOf<'persistCandidateTerm' | 'appendTerm' | 'commitTerm' | 'removeTerm' | 'forceRecordingLog'>,
  ): void {
    const { context, nodeState, recordingLog, view } = this.#p;
    switch (action.type) {
      case 'persistCandidateTerm': {
        const nowMs = context.platform.clock.epochTimeMs();
        nodeState.proposeMaxCandidateTermId(action.candidateTermId, action.logPosition, nowMs);
        return;
      }
      case 'appendTerm': {
        const { recordingId, leadershipTermId, termBaseLogPosition, timestamp } = action;
        recordingLog.appendTerm(recordingId, leadershipTermId, termBaseLogPosition, timestamp ?? view.time);
        return;
      }
      case 'commitTerm':
        recordingLog.commitLogPosition(action.leadershipTermId, action.logPosition);
        return;
      case 'removeTerm':
        recordingLog.invalidateTerm(action.leadershipTermId);
        return;
      case 'forceRecordingLog':
        recordingLog.force(context.fileSyncLevel);
    }
  }

  #appendNewLeadershipTermEvent(action: ActionOf<'appendNewLeadershipTermEvent'>): boolean {
    const { context, log, marks, view } = this.#p;
    const timestamp = view.time;
    const isAppended = log.publisher.appendNewLeadershipTermEvent({
      leadershipTermId: action.leadershipTermId,
      timestamp,
      termBaseLogPosition: action.termBaseLogPosition,
      leaderMemberId: view.memberId,
      timeUnit: context.clock.timeUnit,
      appVersion: context.appVersion,
    });
    if (isAppended) {
      marks.onAppended(log.publisher.position, timestamp);
    }
    return isAppended;
  }

  #appendMemberList({ origin, members }: ActionOf<'appendMemberList'>): void {
    const { log, replicated, roster, step, view } = this.#p;
    const refusal = log.publisher.refusalOf(members);
    if (refusal !== undefined) {
      step({ type: 'changeAbandoned', reason: refusal });
      return;
    }
    // A single member without the note does not search its log when it starts.
    roster.note(members);
    const list = log.publisher.appendMemberList(
      { leadershipTermId: view.leadershipTermId, origin, members },
      view.time,
    );
    if (list !== undefined) {
      replicated.onOwnMemberList(list);
      step({ type: 'memberList', list });
    }
  }

  #setCommitPosition(position: number): void {
    const { log, nodeState, replicated, view } = this.#p;
    if (position > nodeState.commitPosition()) {
      nodeState.setCommitPosition(position);
    }
    log.serviceLog.onCommitted(position);
    if (view.isLeader) {
      replicated.onCommitted(position);
      this.#p.marks.onCommitted(position);
    }
  }
}
