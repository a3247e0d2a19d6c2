import type { ClusterRole, ElectionState } from '../../protocol/mod.ts';
import type { ConsensusMessage, LogPurged } from './messages.ts';

/**
 * The actions of the core, which are performed in the order given. The answer to an action is an event, which may come
 * at any later time, or while the action is being performed.
 */

/** Send a message to a member. When that is not possible now, the core decides whether to retry. */
export interface Send {
  readonly type: 'send';
  readonly to: number;
  readonly message: ConsensusMessage;
}

/** Set the counter of the commit position. On a leader, everything up to that position is committed. */
interface SetCommitPosition {
  readonly type: 'setCommitPosition';
  readonly position: number;
}

interface SetLeadershipTermId {
  readonly type: 'setLeadershipTermId';
  readonly leadershipTermId: number;
}

interface SetRole {
  readonly type: 'setRole';
  readonly from: ClusterRole;
  readonly to: ClusterRole;
}

/** Count and log the beginning of an election. */
interface ElectionStarted {
  readonly type: 'electionStarted';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly appendPosition: number;
  readonly reason: string;
  /** Whether this is the first election after the start. The reason of any other election is reported. */
  readonly isNodeStartup: boolean;
  /** Set when the leadership is handed over. That reason is not reported either. */
  readonly isPlanned?: boolean;
}

/** Set the counter of the election state, and log the change. */
interface ElectionStateChanged {
  readonly type: 'electionStateChanged';
  readonly from: ElectionState;
  readonly to: ElectionState;
  readonly leaderMemberId: number;
  readonly candidateTermId: number;
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly logLeadershipTermId: number;
  readonly appendPosition: number;
  readonly catchupPosition: number;
  readonly reason: string;
}

/** Report a problem that the core can handle. */
interface Report {
  readonly type: 'report';
  readonly reason: string;
}

/** Write the term to the node state file, and sync it to the disk, before any later action is performed. */
interface PersistCandidateTerm {
  readonly type: 'persistCandidateTerm';
  readonly candidateTermId: number;
  readonly logPosition: number;
}

/** Append a term to the recording log. The previous term ends where this one begins. */
interface AppendTerm {
  readonly type: 'appendTerm';
  readonly recordingId: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  /** The time in the unit of `clusterClock`; undefined for the current time. */
  readonly timestamp: bigint | undefined;
}

/** Write the end of a term to the recording log. */
interface CommitTerm {
  readonly type: 'commitTerm';
  readonly leadershipTermId: number;
  readonly logPosition: number;
}

/** Remove a term from the recording log, because the log was truncated to a position before the term. */
interface RemoveTerm {
  readonly type: 'removeTerm';
  readonly leadershipTermId: number;
}

/** Sync the recording log to the disk, as `fileSyncLevel` requires. */
interface ForceRecordingLog {
  readonly type: 'forceRecordingLog';
}

/** Remove everything after this position from the recording of the log. It was never committed. */
interface TruncateLog {
  readonly type: 'truncateLog';
  readonly oldPosition: number;
  readonly newPosition: number;
  /** The current state of the election, for the event log. */
  readonly state: ElectionState;
  readonly logLeadershipTermId: number;
  readonly leadershipTermId: number;
  readonly candidateTermId: number;
  readonly commitPosition: number;
  readonly logPosition: number;
}

/**
 * Leave the last term: close the ingress, disconnect from the log, stop recording it, revert uncommitted changes after
 * `logPosition`, and disconnect the sessions. Answer: `prepared`.
 */
interface PrepareForNewLeadership {
  readonly type: 'prepareForNewLeadership';
  readonly logPosition: number;
}

/** Add the publication of the log for a new leader, starting at this position. Answer: `logPublicationAdded`. */
interface AddLogPublication {
  readonly type: 'addLogPublication';
  readonly position: number;
}

/** Record the log publication, and have the services join it. Answer: `joinedLogAsLeader`. */
interface JoinLogAsLeader {
  readonly type: 'joinLogAsLeader';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly logSessionId: number;
  readonly isStartup: boolean;
}

/** Append the first entry of a term to the log. When that is not possible now, the core retries. */
interface AppendNewLeadershipTermEvent {
  readonly type: 'appendNewLeadershipTermEvent';
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
}

/** The election is complete: open the ingress, activate the toggles, and let the sessions continue. */
interface ElectionComplete {
  readonly type: 'electionComplete';
  readonly role: ClusterRole;
  readonly leaderMemberId: number;
  readonly leadershipTermId: number;
  readonly logPosition: number;
  /** On a leader: whether the whole cluster has just been started. */
  readonly isStartup: boolean;
}

/** Replay the recording of the log to this member and its services. Answer: `replayDone`. */
interface StartReplay {
  readonly type: 'startReplay';
  readonly position: number;
  readonly stopPosition: number;
}

interface StopReplay {
  readonly type: 'stopReplay';
}

/**
 * Replicate the log from the archive of another member into the recording of this one. Answers: `replicationProgress`,
 * `replicationDone`.
 */
interface StartReplication {
  readonly type: 'startReplication';
  readonly leaderMemberId: number;
  readonly leaderRecordingId: number;
  /** The recording of this member; -1 when there is none yet. */
  readonly recordingId: number;
  readonly stopPosition: number;
}

interface StopReplication {
  readonly type: 'stopReplication';
}

/** The source of a log subscription: a replay by the leader for this member only, or the live log. */
export type LogDestination = 'catchup' | 'live';

/**
 * Subscribe to the log of this session. Answer: `logImageAvailable`; with the destination `catchup`,
 * `catchupEndpointResolved` comes first.
 */
interface AddLogSubscription {
  readonly type: 'addLogSubscription';
  readonly logSessionId: number;
  readonly destination: LogDestination;
}

/** Add another destination to the log subscription. Answer: `logDestinationAdded`. */
interface AddLogDestination {
  readonly type: 'addLogDestination';
  readonly destination: LogDestination;
}

interface RemoveLogDestination {
  readonly type: 'removeLogDestination';
  readonly destination: LogDestination;
}

/** Close the log subscription, and wait until its sockets are closed. */
interface CloseLogSubscription {
  readonly type: 'closeLogSubscription';
}

/**
 * Record the image of the log, have the services join it, and read it. Answer: `joinedLogAsFollower`, or `failed` when
 * it takes too long.
 */
interface JoinLogAsFollower {
  readonly type: 'joinLogAsFollower';
  readonly joinPosition: number;
  readonly isStartup: boolean;
}

/**
 * Replay the log to a follower, starting at `position` and without an end. Answer on failure: `catchupReplayFailed`.
 */
interface StartCatchupReplay {
  readonly type: 'startCatchupReplay';
  readonly memberId: number;
  readonly position: number;
  readonly endpoint: string;
}

interface StopCatchupReplay {
  readonly type: 'stopCatchupReplay';
  readonly memberId: number;
}

/**
 * Terminate the services of this follower, which has applied the log up to the end of the cluster. Answer:
 * `servicesTerminated`.
 */
interface TerminateServices {
  readonly type: 'terminateServices';
  readonly logPosition: number;
}

/** Terminate this member as expected: nothing is left to wait for. */
interface Terminate {
  readonly type: 'terminate';
}

/** Terminate this member, which copies the latest snapshot of the leader at its next start. */
interface RestartFromSnapshot {
  readonly type: 'restartFromSnapshot';
  readonly message: LogPurged;
}

/** Ask the clients to send nothing more to this leader. Answer: `clientsPaused`. */
interface PauseClients {
  readonly type: 'pauseClients';
}

/** Let the clients send again, because this member continues to lead. */
interface ResumeClients {
  readonly type: 'resumeClients';
}

/** Tell the operator how a change has ended. With NOT_LEADER, it has to be requested from another member. */
export interface ChangeEnded {
  readonly type: 'changeEnded';
  readonly status: 'DONE' | 'REFUSED' | 'NOT_LEADER';
  readonly text: string;
}

/** Append a list of members to the log. Answer, at once: `memberList`. Without one, the core retries. */
interface AppendMemberList {
  readonly type: 'appendMemberList';
  readonly origin: number;
  readonly members: string;
}

/** Terminate this member, which was removed from the cluster. */
interface LeaveCluster {
  readonly type: 'leaveCluster';
}

export type ConsensusAction =
  | RestartFromSnapshot
  | PauseClients
  | ResumeClients
  | ChangeEnded
  | AppendMemberList
  | LeaveCluster
  | Send
  | SetCommitPosition
  | SetLeadershipTermId
  | SetRole
  | ElectionStarted
  | ElectionStateChanged
  | Report
  | PersistCandidateTerm
  | AppendTerm
  | CommitTerm
  | RemoveTerm
  | ForceRecordingLog
  | TruncateLog
  | PrepareForNewLeadership
  | AddLogPublication
  | JoinLogAsLeader
  | AppendNewLeadershipTermEvent
  | ElectionComplete
  | StartReplay
  | StopReplay
  | StartReplication
  | StopReplication
  | AddLogSubscription
  | AddLogDestination
  | RemoveLogDestination
  | CloseLogSubscription
  | JoinLogAsFollower
  | StartCatchupReplay
  | StopCatchupReplay
  | TerminateServices
  | Terminate;

/** The actions of the given types. */
export type ActionOf<Type extends ConsensusAction['type']> = Extract<ConsensusAction, { type: Type }>;
