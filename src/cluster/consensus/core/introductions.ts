import { parseMemberEndpoints } from './cluster-members.ts';
import type { CoreState } from './core-state.ts';
import { LONG_AGO_NS } from './long-ago.ts';
import { NO_ORIGIN } from './member-list.ts';
import { memberIn } from './membership.ts';
import type { Hello } from './messages.ts';

/** A member passes its list on once in this number of heartbeat intervals. */
const INTERVALS_PER_HELLO = 5;
/** A contact is forgotten when it has been silent for this number of heartbeat timeouts. */
const SILENT_TIMEOUTS = 5;

/**
 * Lets members find each other whose logs have different lists, and tells a member that it was removed. Members do this only
 * when their log has a list.
 */
export class Introductions {
  readonly #state: CoreState;
  #timeOfLastHelloNs = LONG_AGO_NS;
  #wasCommitted = true;
  /** The time since which this member is in an election; Infinity while it has a leader. */
  #leaderlessNs = Number.POSITIVE_INFINITY;
  /** The time since which this member is neither listed nor invited; Infinity after that was reported. */
  #unlistedNs: number | undefined = undefined;
  /** The position of the last list that was looked at for `#place`. */
  #seenPosition = 0;
  /**
   * Where this member was a voter last, by the list with which it has started, or by a committed one after that. Earlier
   * lists may mean another machine with its id.
   */
  #place: { readonly logPosition: number; readonly endpoint: string } | undefined = undefined;

  constructor(state: CoreState) {
    this.#state = state;
    const { latest } = state.membership;
    this.#seenPosition = (latest?.logPosition ?? 0) - 1;
    this.#notePlace(Number.POSITIVE_INFINITY);
  }

  /** Called in every duty cycle. */
  onTick(isInElection: boolean): void {
    const state = this.#state;
    const { commitPosition, config, membership, nowNs } = state;
    this.#leaderlessNs = isInElection ? Math.min(this.#leaderlessNs, nowNs) : Number.POSITIVE_INFINITY;
    if (membership.latest === undefined) {
      return;
    }
    const isCommitted = membership.isCommitted(commitPosition);
    const isNews = isCommitted && !this.#wasCommitted && state.isLeader;
    this.#wasCommitted = isCommitted;
    if (isNews || nowNs - this.#timeOfLastHelloNs >= INTERVALS_PER_HELLO * config.leaderHeartbeatIntervalNs) {
      this.#timeOfLastHelloNs = nowNs;
      if (!isInElection) {
        membership.expire(nowNs - SILENT_TIMEOUTS * config.leaderHeartbeatTimeoutNs, state.leader);
      }
      for (const peer of membership.peers) {
        state.sendHello(peer, 'NEWS');
      }
    }
  }

  onHello(hello: Hello, isInElection: boolean): void {
    const state = this.#state;
    const { membership, nowNs, thisMember } = state;
    if (hello.kind === 'JOINING' || hello.receiverMemberId !== thisMember.id || hello.memberId === thisMember.id) {
      return;
    }
    const isOfCluster = hello.origin !== NO_ORIGIN && hello.origin === membership.origin;
    if (isOfCluster || (hello.kind === 'NEWS' && isInElection && this.#mayHaveMissed(hello))) {
      membership.meet(hello.memberId, parseMemberEndpoints(hello.endpoints), hello, nowNs);
    }
    const sender = state.member(hello.memberId);
    if (hello.kind === 'INVITATION') {
      this.#unlistedNs = undefined;
      // The answer shows the leader whose data this member has.
      if (sender !== undefined) {
        state.sendHello(sender, 'NEWS');
      }
    } else if (isOfCluster && this.#isRemovedBy(hello)) {
      state.actions.push({ type: 'leaveCluster' });
    } else if (isOfCluster && isInElection && !state.members.includes(thisMember)) {
      this.#reportUnlisted();
    }
  }

  /** A member that starts without being listed cannot tell whether it was removed, or is about to be added. */
  #reportUnlisted(): void {
    const { config, nowNs } = this.#state;
    this.#unlistedNs ??= nowNs;
    if (nowNs - this.#unlistedNs >= SILENT_TIMEOUTS * config.leaderHeartbeatTimeoutNs) {
      this.#unlistedNs = Number.POSITIVE_INFINITY;
      this.#state.report('this member is not in the list of members, and waits: stop it if it was removed, or add it');
    }
  }

  /** Whether this member may have been away since before the first list: it has long had no leader, and the list has it. */
  #mayHaveMissed(hello: Hello): boolean {
    const { config, nowNs, thisMember } = this.#state;
    return (
      nowNs - this.#leaderlessNs >= config.leaderHeartbeatTimeoutNs &&
      memberIn(hello, thisMember.id)?.endpoints.consensus === thisMember.endpoints.consensus
    );
  }

  #isRemovedBy(hello: Hello): boolean {
    const { commitPosition, thisMember } = this.#state;
    this.#notePlace(commitPosition);
    const place = this.#place;
    const listed = memberIn(hello, thisMember.id)?.endpoints.consensus;
    return (
      hello.isCommitted &&
      place !== undefined &&
      hello.logPosition > place.logPosition &&
      listed !== place.endpoint &&
      // The place may be that of an earlier member with this id, as long as this one lacks the later lists.
      listed !== thisMember.endpoints.consensus
    );
  }

  #notePlace(limit: number): void {
    const { membership, thisMember } = this.#state;
    for (const list of membership.lists) {
      if (list.logPosition > this.#seenPosition && list.logPosition <= limit) {
        this.#seenPosition = list.logPosition;
        const own = memberIn(list, thisMember.id);
        this.#place =
          own === undefined ? this.#place : { logPosition: list.logPosition, endpoint: own.endpoints.consensus };
      }
    }
  }
}
