import { NORMAL_BACKLOG_NS } from './backlogs.ts';

/** The part of its pace that a follower gets for catching up, and the lag from which it gets all of that. */
const HEADROOM = 1 / 2;
const LONG_LAG_NS = 6 * NORMAL_BACKLOG_NS;
/** The share that a leader keeps whatever a minority needs. */
const MIN_SHARE_FOR_MINORITY = 0.4;
/** A slower follower is left behind. This exceeds that share, so a follower that gets help also catches up. */
const MIN_PACE_OF_MINORITY = 0.55;
/** Some calls pass even while the services of a quorum stand still. */
const MIN_SHARE = 0.05;

/** See `Backlogs`. */
export interface FollowerLag {
  readonly lagNs: number;
  readonly pace: number;
  /** Whether it votes, and reports its position. */
  readonly countsForQuorum: boolean;
}

/**
 * Returns the share of its service's time that a leader may use. A follower's lag shrinks while the share is below its pace, so
 * each asks for its pace, less a headroom that grows with its lag. The headroom is limited: a long lag takes longer to go away,
 * but does not slow the cluster further.
 *
 * The leader follows the fastest quorum, so that some member can always succeed it. It helps the others with up to 60 %,
 * unless that would be in vain.
 *
 * @param neededCount the number of followers that form a quorum with the leader
 */
export function rateShare(followers: readonly FollowerLag[], neededCount: number): number {
  const ofVoters = followers.filter(({ countsForQuorum }) => countsForQuorum).map(shareFor);
  const ofQuorum = ofVoters.sort((a, b) => b - a).slice(0, neededCount);
  const ofMinority = followers
    .filter(({ pace }) => pace >= MIN_PACE_OF_MINORITY)
    .map((follower) => Math.max(MIN_SHARE_FOR_MINORITY, shareFor(follower)));
  return Math.max(MIN_SHARE, Math.min(1, ...ofQuorum, ...ofMinority));
}

function shareFor({ lagNs, pace }: FollowerLag): number {
  return lagNs <= NORMAL_BACKLOG_NS ? 1 : pace * (1 - HEADROOM * Math.min(1, lagNs / LONG_LAG_NS));
}
