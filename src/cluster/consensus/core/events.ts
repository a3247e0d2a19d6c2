import type { ConsensusModuleState } from '../../protocol/mod.ts';
import type { BacklogCheck, BacklogReport } from './backlogs.ts';
import type { HealthCheck } from './health.ts';
import type { HealthReport } from './health-reports.ts';
import type { MemberList } from './member-list.ts';
import type { ConsensusMessage } from './messages.ts';
import type { TermEntry } from './term-log.ts';

/**
 * Time has passed. The agent passes this event in every duty cycle, with the positions of its log. It uses one object
 * for all ticks, which the core does not keep.
 */
export interface Tick {
  readonly type: 'tick';
  moduleState: ConsensusModuleState;
  /** The position up to which the archive has recorded the log; -1 while it is not being recorded. */
  appendPosition: number;
  /** The position up to which the log is applied, from a replay or live; -1 while no log is read. */
  logPosition: number;
  /** The position of this member's log publication; -1 when it is not the leader. */
  publicationPosition: number;
  /** Whether the consensus endpoint of the leader is open, as far as is known. True for a member without a leader. */
  isLeaderListening: boolean;
  /** Whether the disk of this member has space for more of the log. */
  hasRoom: boolean;
  /** The position at which the recording of the log begins: 0, unless it was purged. */
  logStartPosition: number;
  /** The length of the log after which a snapshot is due early, because the disk is filling; 0 while it is not. */
  earlySnapshotLength: number;
  /** Replaces `snapshotLogLength` if it is greater. */
  deferredSnapshotLength?: number;
}

/** The member has loaded its snapshot and its recording log, and the first election begins. Passed once. */
interface Started {
  readonly type: 'started';
}

/** This member has taken a snapshot, or could not. */
interface SnapshotEnded {
  readonly type: 'snapshotEnded';
  /** The position of the snapshot in the log; -1 when it has failed. */
  readonly logPosition: number;
}

/** Answers the action `prepareForNewLeadership`. */
export interface Prepared {
  readonly type: 'prepared';
  /** The position up to which the log was applied when the member left it. */
  readonly logPosition: number;
  /** The position at which the recording of the log has stopped; -1 when there is no recording. */
  readonly appendPosition: number;
  /** Set when the log after `logPosition` could not be searched for lists of members. */
  readonly isUnread?: boolean;
  /** The valid terms of the recording log; undefined if no write can have failed. */
  readonly terms?: readonly TermEntry[];
}

/** Answers the action `addLogPublication`. */
interface LogPublicationAdded {
  readonly type: 'logPublicationAdded';
  readonly sessionId: number;
}

/** Answers the action `joinLogAsLeader`: the log is being recorded, and the services have joined it. */
interface JoinedLogAsLeader {
  readonly type: 'joinedLogAsLeader';
  readonly recordingId: number;
}

/**
 * Answers the action `addLogSubscription` with the destination `catchup`. Contains the endpoint for the leader's
 * replay.
 */
interface CatchupEndpointResolved {
  readonly type: 'catchupEndpointResolved';
  /** The endpoint as `host:port`. When the configured port is 0, this is the port that the system has chosen. */
  readonly endpoint: string;
}

/** The log subscription has received an image of the leader's log. */
interface LogImageAvailable {
  readonly type: 'logImageAvailable';
  readonly joinPosition: number;
  /**
   * The distance to the end of the live log, in bytes, at which the live destination may be added: a quarter of the
   * term length, at most 32 MiB.
   */
  readonly liveAddWindow: number;
}

/** Answers the action `addLogDestination`: the subscription now also receives this destination. */
interface LogDestinationAdded {
  readonly type: 'logDestinationAdded';
}

/** Answers the action `joinLogAsFollower`: the log is being recorded and read, and the services have joined it. */
interface JoinedLogAsFollower {
  readonly type: 'joinedLogAsFollower';
  readonly recordingId: number;
}

/** The image of the log has closed, and everything in it is applied. */
export interface LogImageClosed {
  readonly type: 'logImageClosed';
  /** Whether the leader has ended the log gracefully. */
  readonly isEndOfStream: boolean;
}

/** The archive has stopped recording the log. */
export interface LogRecordingStopped {
  readonly type: 'logRecordingStopped';
  readonly position: number;
  readonly isEndOfStream: boolean;
}

/** Answers the action `startReplay`: everything that was replayed is applied. */
interface ReplayDone {
  readonly type: 'replayDone';
  readonly position: number;
}

/** The applied log, from a replay or live, has reached the beginning of a term. */
interface TermReplayed {
  readonly type: 'termReplayed';
  readonly leadershipTermId: number;
  /** The position after the first entry of the term. */
  readonly logPosition: number;
  readonly termBaseLogPosition: number;
  /** The cluster time, in the unit of `clusterClock`. */
  readonly timestamp: bigint;
}

/** The replication that was started by the action `startReplication` has made progress. */
interface ReplicationProgress {
  readonly type: 'replicationProgress';
  /** The recording in the archive of this member; -1 until it is known. */
  readonly recordingId: number;
  readonly position: number;
}

/** Answers the action `startReplication`: the replication has ended, and its recording has stopped. */
interface ReplicationDone {
  readonly type: 'replicationDone';
  readonly recordingId: number;
  readonly position: number;
}

/** The archive has failed to replay the log to a follower. */
interface CatchupReplayFailed {
  readonly type: 'catchupReplayFailed';
  readonly memberId: number;
}

/**
 * An action, or something that it has started, has failed, and the agent has reported the error. A running election
 * starts over; without one, the agent handles the error alone.
 */
interface Failed {
  readonly type: 'failed';
  readonly reason: string;
}

/**
 * An operator has requested that the leader terminates the whole cluster at this position of the log (SHUTDOWN, ABORT).
 */
interface TerminateCluster {
  readonly type: 'terminateCluster';
  readonly logPosition: number;
}

/**
 * The leader has taken the last snapshot, and told its services to terminate. The timeout for the other members begins
 * now.
 */
interface ServicesTerminating {
  readonly type: 'servicesTerminating';
}

/** All services of this member have terminated. */
interface ServicesTerminated {
  readonly type: 'servicesTerminated';
  /** The position that the services have acknowledged. */
  readonly logPosition: number;
}

/** A change that an operator asks a leader for. Answer: the action `changeEnded`. */
export type Change = HandOverTo | AddMember | RemoveMember;

interface HandOverTo {
  readonly type: 'handOver';
  /** The member that is to lead; -1 for any. */
  readonly memberId: number;
}

export interface AddMember {
  readonly type: 'addMember';
  readonly memberId: number;
  /** The endpoints, in the format of the option `memberEndpoints`. */
  readonly endpoints: string;
}

export interface RemoveMember {
  readonly type: 'removeMember';
  readonly memberId: number;
}

/** The addition or the removal of a member cannot continue, or is no longer wanted. */
interface ChangeAbandoned {
  readonly type: 'changeAbandoned';
  readonly reason: string;
}

/**
 * The log has a list of members. The agent passes all lists in their order: when it appends or applies one, and, for those
 * that are only recorded, before the events `prepared` and `replicationDone`.
 */
interface MemberListFound {
  readonly type: 'memberList';
  readonly list: MemberList;
}

/** Answers the action `pauseClients`: their last messages are in the log, or they have had time to send them. */
interface ClientsPaused {
  readonly type: 'clientsPaused';
}

export type LocalEvent =
  | Tick
  | HealthCheck
  | HealthReport
  | BacklogCheck
  | BacklogReport
  | Started
  | SnapshotEnded
  | Prepared
  | LogPublicationAdded
  | JoinedLogAsLeader
  | CatchupEndpointResolved
  | LogImageAvailable
  | LogDestinationAdded
  | JoinedLogAsFollower
  | LogImageClosed
  | LogRecordingStopped
  | ReplayDone
  | TermReplayed
  | ReplicationProgress
  | ReplicationDone
  | CatchupReplayFailed
  | Failed
  | TerminateCluster
  | Change
  | ClientsPaused
  | ChangeAbandoned
  | MemberListFound
  | ServicesTerminating
  | ServicesTerminated;

/** All inputs of the core: messages of other members, and events of this one. */
export type ConsensusEvent = ConsensusMessage | LocalEvent;
