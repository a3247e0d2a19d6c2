import type { MemberList } from './member-list.ts';

/**
 * The messages between members on the consensus stream, in the form that the core uses. The agent encodes and decodes
 * them (`aeron-cluster-codecs.xml`), and adds the fields that the core does not need: the versions of protocol and
 * application, and the time.
 *
 * Terms and positions are numbers; `NULL_VALUE` (-1) stands for none.
 */

/** Reports the end of a member's log. It is repeated in the canvass of an election. */
export interface CanvassPosition {
  readonly type: 'canvassPosition';
  /** The last term in the log of the sender. `logPosition` is the end of that log. */
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
  /** The newest term in which the sender has taken part. Java's members name the newest whose leader they know. */
  readonly leadershipTermId: number;
  readonly followerMemberId: number;
  /** Set by the receiver when the two must not vote for each other. The sender may still follow a leader. */
  readonly isNonVoter?: boolean;
}

/** A candidate's request for a vote. */
export interface RequestVote {
  readonly type: 'requestVote';
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
  readonly candidateTermId: number;
  readonly candidateMemberId: number;
}

/** The answer to `RequestVote`, with the end of the voter's own log. */
export interface Vote {
  readonly type: 'vote';
  readonly candidateTermId: number;
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
  readonly candidateMemberId: number;
  readonly followerMemberId: number;
  readonly vote: boolean;
  /** See `NewLeadershipTerm.isUnstamped`. Such a voter may return to an older leader. */
  readonly isUnstamped?: boolean;
}

/** Announces the term of a leader, with the next step by which the receiver gets the same log. */
export interface NewLeadershipTerm {
  readonly type: 'newLeadershipTerm';
  /** The last term in the log of the receiver. */
  readonly logLeadershipTermId: number;
  /** The next term after that one in the log of the leader. */
  readonly nextLeadershipTermId: number;
  /**
   * The position at which that next term begins. Entries after it in the receiver's own last term were never committed.
   */
  readonly nextTermBaseLogPosition: number;
  /** The position at which that next term ends; `NULL_VALUE` when it is the current one. */
  readonly nextLogPosition: number;
  /** The term of the leader. It begins at `termBaseLogPosition`, and its log now ends at `logPosition`. */
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly logPosition: number;
  readonly commitPosition: number;
  /** The recording of the log in the archive of the leader. */
  readonly leaderRecordingId: number;
  readonly leaderMemberId: number;
  /** The session id of the live log. */
  readonly logSessionId: number;
  readonly isStartup: boolean;
  /** Set by the receiver when the leader sends no stamp: it is one of Java's, or of an early version, and has their rules. */
  readonly isUnstamped?: boolean;
  /** Set by the receiver when the two must not vote for each other. */
  readonly isNonVoter?: boolean;
}

/**
 * A leader's answer to a member whose log it cannot continue, because that part of its own is purged. Upstream has no such
 * message, and ignores it.
 */
export interface LogPurged {
  readonly type: 'logPurged';
  /** The term of the leader. Its log reaches from `logStartPosition` to `logPosition`. */
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly logStartPosition: number;
  /** The end of the log that the receiver has reported. */
  readonly followerLogPosition: number;
  readonly leaderMemberId: number;
  /** As in `NewLeadershipTerm`. */
  readonly isUnstamped?: boolean;
  readonly isNonVoter?: boolean;
}

/** Reports the position up to which a follower has recorded the log. */
export interface AppendPosition {
  readonly type: 'appendPosition';
  /** The last term in the log of the sender. While they catch up, Java's members name the last one that they have applied. */
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly followerMemberId: number;
  /** Whether the follower records a replay to catch up. */
  readonly isCatchup: boolean;
  /** Whether the follower has yet to apply its log, before it can join the live one. Upstream's members never report that. */
  readonly isReplaying?: boolean;
  /** Whether the disk of the follower is almost full. Upstream's members never report that. */
  readonly lacksRoom?: boolean;
  /** Whether the follower knows neither `TakeOver` nor changes of members: it is one of upstream, or of an earlier release. */
  readonly isStatic?: boolean;
}

/** Announces the commit position of a leader. This is also its heartbeat. */
export interface CommitPosition {
  readonly type: 'commitPosition';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly leaderMemberId: number;
}

/** A follower's request for a replay of the log to an endpoint, starting at a position. */
export interface CatchupPosition {
  readonly type: 'catchupPosition';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly followerMemberId: number;
  readonly catchupEndpoint: string;
}

/** Tells a follower that it has caught up, and that the leader stops the replay. */
export interface StopCatchup {
  readonly type: 'stopCatchup';
  readonly leadershipTermId: number;
  readonly followerMemberId: number;
}

/** Announces the position at which the cluster terminates. */
export interface TerminationPosition {
  readonly type: 'terminationPosition';
  readonly leadershipTermId: number;
  readonly logPosition: number;
}

/** A follower's answer that its services have terminated at that position, and that it terminates as well. */
export interface TerminationAck {
  readonly type: 'terminationAck';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly memberId: number;
}

/**
 * Announces that a leader steps down at the end of its log, which is committed. It only decides who asks for votes first.
 * Upstream has no such message, and ignores it.
 */
export interface TakeOver {
  readonly type: 'takeOver';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly leaderMemberId: number;
  /** The member that is to lead; -1 when the others choose. */
  readonly successorMemberId: number;
}

/**
 * Introduces a member, with the latest list of members in its log; `members` is empty when it has none. Upstream has no such
 * message, and ignores it.
 */
export interface Hello extends MemberList {
  readonly type: 'hello';
  /** INVITATION comes from a leader that wants to add the receiver; JOINING is the answer of a member without data. */
  readonly kind: 'NEWS' | 'INVITATION' | 'JOINING';
  readonly memberId: number;
  readonly endpoints: string;
  readonly receiverMemberId: number;
  readonly isCommitted: boolean;
}

export type ConsensusMessage =
  | CanvassPosition
  | RequestVote
  | Vote
  | NewLeadershipTerm
  | LogPurged
  | AppendPosition
  | CommitPosition
  | CatchupPosition
  | StopCatchup
  | TakeOver
  | Hello
  | TerminationPosition
  | TerminationAck;

/**
 * The maximum number of terms that a member can have missed. With one ballot per second, a cluster reaches this number
 * after eleven days.
 */
export const MAX_MISSED_TERMS = 1_000_000;

/** The newest term that a message contains. */
export function newestTermOf(message: ConsensusMessage): number {
  switch (message.type) {
    case 'canvassPosition':
      return Math.max(message.leadershipTermId, message.logLeadershipTermId);
    case 'requestVote':
    case 'vote':
      return Math.max(message.candidateTermId, message.logLeadershipTermId);
    case 'newLeadershipTerm':
      return Math.max(message.leadershipTermId, message.nextLeadershipTermId, message.logLeadershipTermId);
    default:
      return message.leadershipTermId;
  }
}

/** The member that has sent a message; undefined for messages of a leader that do not contain its id. */
export function senderOf(message: ConsensusMessage): number | undefined {
  switch (message.type) {
    case 'requestVote':
      return message.candidateMemberId;
    case 'newLeadershipTerm':
    case 'logPurged':
    case 'commitPosition':
    case 'takeOver':
      return message.leaderMemberId;
    case 'terminationAck':
    case 'hello':
      return message.memberId;
    case 'stopCatchup':
    case 'terminationPosition':
      return undefined;
    default:
      return message.followerMemberId;
  }
}

/** Whether the sender leads, wants to, or keeps another member from it. */
export function claimsLead(message: ConsensusMessage): boolean {
  const { type } = message;
  return (
    type === 'commitPosition' ||
    type === 'newLeadershipTerm' ||
    type === 'requestVote' ||
    (type === 'vote' && !message.vote)
  );
}
