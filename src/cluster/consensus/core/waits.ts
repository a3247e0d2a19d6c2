import { ElectionState } from '../../protocol/mod.ts';
import type { Limit } from './patience.ts';

/** How a state of an election ends when other members keep it waiting. Its phase reports progress to the `ElectionRecord`. */
export interface Wait {
  /** The longest time without progress; undefined if only the silence of the leader ends the state. */
  readonly limit: Limit | undefined;
  /** Whether the state also ends when the leader sends nothing for `leaderHeartbeatTimeoutNs`. */
  readonly needsLeader: boolean;
  readonly outcome: 'lose the ballot' | 'step down' | 'start over';
  readonly reason: string;
}

const S = ElectionState;
const BALLOT: Wait = { limit: 'electionTimeoutNs', needsLeader: false, outcome: 'lose the ballot', reason: '' };
const QUORUM: Wait = {
  limit: 'joinTimeoutNs',
  needsLeader: false,
  outcome: 'step down',
  reason:
    'no quorum has joined the log of this member, which lets others lead: check that they run, that it can send to their log ' +
    'and catch-up ports, and that they can reach its archive',
};

function joining(reason: string): Wait {
  return { limit: 'joinTimeoutNs', needsLeader: true, outcome: 'start over', reason };
}

/**
 * The wait of each state. A state without one depends only on this member, whose components have their own timeouts, or
 * holds up no other member.
 */
export const WAITS: Readonly<Record<ElectionState, Wait | undefined>> = {
  [S.INIT]: undefined,
  [S.CANVASS]: undefined,
  [S.NOMINATE]: undefined,
  [S.CANDIDATE_BALLOT]: BALLOT,
  [S.FOLLOWER_BALLOT]: BALLOT,

  // Progress: a quorum copies the log, applies it, or has joined it.
  [S.LEADER_LOG_REPLICATION]: QUORUM,
  [S.LEADER_REPLAY]: undefined,
  [S.LEADER_INIT]: undefined,
  [S.LEADER_READY]: QUORUM,

  // Progress: the leader's archive has answered, or the copy grows.
  [S.FOLLOWER_LOG_REPLICATION]: { ...joining('log replication has not progressed'), needsLeader: false },
  // Progress: the replay runs. Before that, the leader has to announce a commit position.
  [S.FOLLOWER_REPLAY]: { ...joining('timeout awaiting commit position to replay to'), limit: undefined },
  [S.FOLLOWER_CATCHUP_INIT]: joining('failed to send catchup position'),
  // Progress: the image has arrived.
  [S.FOLLOWER_CATCHUP_AWAIT]: joining('failed to join catchup log'),
  // Progress: the recording grows, or waits for a snapshot.
  [S.FOLLOWER_CATCHUP]: { ...joining('no catchup progress'), needsLeader: false },
  [S.FOLLOWER_LOG_INIT]: undefined,
  // Progress: the image has arrived.
  [S.FOLLOWER_LOG_AWAIT]: joining('failed to join live log'),
  [S.FOLLOWER_READY]: joining('ready follower failed to notify leader'),
  [S.CLOSED]: undefined,
};
