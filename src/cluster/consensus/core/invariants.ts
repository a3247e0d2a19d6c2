import { AgentTerminationError } from '../../../agrona/internal.ts';
import { ClusterRole, ElectionState, electionStateName } from '../../protocol/mod.ts';
import type { ClusterMember } from './cluster-member.ts';
import { parseClusterMembers } from './cluster-members.ts';
import type { MemberList } from './member-list.ts';
import type { Membership } from './membership.ts';
import { quorumThreshold } from './quorum.ts';
import type { Tenure } from './tenure.ts';
import type { TermLog } from './term-log.ts';

/** The part of `CoreState` that the rules are about. */
interface Core {
  readonly appendPosition: number;
  readonly appliedTermId: number;
  readonly candidateTermId: number;
  readonly commitPosition: number;
  readonly hasCommittedOwnTerm: boolean;
  readonly isLeader: boolean;
  readonly leader: ClusterMember | undefined;
  readonly members: readonly ClusterMember[];
  readonly membership: Membership;
  readonly role: ClusterRole;
  readonly tenure: Tenure | undefined;
  readonly terms: TermLog;
  readonly thisMember: ClusterMember;
}

/** The same for `ElectionRecord`. */
interface Election {
  readonly appendPosition: number;
  readonly electionTermId: number;
  readonly isFollowing: boolean;
  readonly leader: ClusterMember | undefined;
  readonly state: ElectionState;
}

const S = ElectionState;
/** The possible transitions between the states of an election. A failure leads from every state to INIT. */
const NEXT: Readonly<Record<number, readonly ElectionState[]>> = {
  [S.INIT]: [S.CANVASS, S.LEADER_LOG_REPLICATION],
  [S.CANVASS]: [S.NOMINATE, S.FOLLOWER_BALLOT, S.FOLLOWER_LOG_REPLICATION, S.FOLLOWER_REPLAY],
  [S.NOMINATE]: [S.CANDIDATE_BALLOT, S.CANVASS, S.FOLLOWER_BALLOT, S.FOLLOWER_LOG_REPLICATION, S.FOLLOWER_REPLAY],
  [S.CANDIDATE_BALLOT]: [
    S.LEADER_LOG_REPLICATION,
    S.CANVASS,
    S.FOLLOWER_BALLOT,
    S.FOLLOWER_LOG_REPLICATION,
    S.FOLLOWER_REPLAY,
  ],
  [S.FOLLOWER_BALLOT]: [S.CANVASS, S.FOLLOWER_LOG_REPLICATION, S.FOLLOWER_REPLAY],
  [S.LEADER_LOG_REPLICATION]: [S.LEADER_REPLAY],
  [S.LEADER_REPLAY]: [S.LEADER_INIT],
  [S.LEADER_INIT]: [S.LEADER_READY],
  [S.LEADER_READY]: [S.CLOSED],
  [S.FOLLOWER_LOG_REPLICATION]: [S.CANVASS],
  [S.FOLLOWER_REPLAY]: [S.CANVASS, S.FOLLOWER_CATCHUP_INIT, S.FOLLOWER_LOG_INIT],
  [S.FOLLOWER_CATCHUP_INIT]: [S.FOLLOWER_CATCHUP_AWAIT],
  [S.FOLLOWER_CATCHUP_AWAIT]: [S.FOLLOWER_CATCHUP],
  [S.FOLLOWER_CATCHUP]: [S.FOLLOWER_LOG_INIT],
  [S.FOLLOWER_LOG_INIT]: [S.FOLLOWER_LOG_AWAIT, S.FOLLOWER_READY],
  [S.FOLLOWER_LOG_AWAIT]: [S.FOLLOWER_READY],
  [S.FOLLOWER_READY]: [S.CLOSED],
};

/**
 * The rules that hold for every member at all times. A member that breaks one of them has an undetected bug, and
 * terminates before it harms the others: after a restart, it continues from the state on its disk.
 */
export class Invariants {
  readonly #core: Core;
  #commitPosition: number;
  #candidateTermId: number;
  #newestTermId = -1;
  /** The last term in which this member has led or followed, and its leader. */
  #termId = -1;
  #leader: ClusterMember | undefined;
  #votedTermId = -1;

  constructor(core: Core) {
    this.#core = core;
    this.#commitPosition = core.commitPosition;
    this.#candidateTermId = core.candidateTermId;
  }

  /**
   * Must be called after each step.
   * @param election the current election of this member, if there is one
   * @throws AgentTerminationError
   */
  check(election: Election | undefined): void {
    const { candidateTermId, commitPosition } = this.#core;
    if (commitPosition !== this.#commitPosition) {
      this.hold(commitPosition > this.#commitPosition, 'the commit position never goes back');
      this.#commitPosition = commitPosition;
      if (election === undefined) {
        this.#checkQuorum(commitPosition);
      }
    }
    if (candidateTermId !== this.#candidateTermId) {
      this.hold(candidateTermId > this.#candidateTermId, 'the term of the last vote never goes back');
      this.#candidateTermId = candidateTermId;
    }
    this.#checkTerms();
    if (election === undefined) {
      this.#checkTerm();
    } else {
      this.#checkElection(election);
    }
  }

  /** Called before this member votes for a candidate. */
  onVote(candidateTermId: number): void {
    this.hold(candidateTermId > this.#votedTermId, 'a member votes for one candidate in a term');
    this.hold(candidateTermId <= this.#core.candidateTermId, 'a vote is on the disk before it is sent');
    this.#votedTermId = candidateTermId;
  }

  /** Called before a list counts that this leader has appended. */
  onOwnList(list: MemberList): void {
    const { commitPosition, hasCommittedOwnTerm, members, membership, thisMember } = this.#core;
    const before = members.map(({ id }) => id);
    const after = parseClusterMembers(list.members).map(({ id }) => id);
    const changed = [...before, ...after].filter((id) => before.includes(id) !== after.includes(id));
    this.hold(changed.length <= 1, 'one member is added or removed at a time');
    this.hold(!changed.includes(thisMember.id), 'a leader hands over before it is removed');
    this.hold(membership.isCommitted(commitPosition), 'a list of members is committed before the next one is appended');
    this.hold(hasCommittedOwnTerm, 'a leader commits an entry of its term before it changes the members');
  }

  onTransition(from: ElectionState, to: ElectionState): void {
    this.hold(
      to === S.INIT || NEXT[from]?.includes(to) === true,
      `an election does not go from ${electionStateName(from)} to ${electionStateName(to)}`,
    );
  }

  /** Called when the commit position of a leader has increased. */
  #checkQuorum(position: number): void {
    const { appendPosition, isLeader, members, tenure } = this.#core;
    if (isLeader) {
      let reached = 0;
      for (const member of members) {
        reached += tenure!.follower(member).matchPosition >= position ? 1 : 0;
      }
      this.hold(reached >= quorumThreshold(members.length), 'a leader commits what a quorum has recorded');
      this.hold(position <= appendPosition, 'a leader commits no more than it has recorded itself');
    }
  }

  #checkTerms(): void {
    const { last } = this.#core.terms;
    if (last !== undefined && last.leadershipTermId !== this.#newestTermId) {
      const before = this.#core.terms.find(last.leadershipTermId - 1);
      this.hold(
        before === undefined || before.termBaseLogPosition <= last.termBaseLogPosition,
        'a term begins after the one before it',
      );
      this.#newestTermId = last.leadershipTermId;
    }
  }

  /** Checks a member that is not in an election. */
  #checkTerm(): void {
    const { isLeader, leader, appliedTermId, role, thisMember } = this.#core;
    if (leader === undefined) {
      // The first election has not begun.
      this.hold(role === ClusterRole.FOLLOWER, 'nobody leads without an election');
      return;
    }
    this.hold(isLeader === (leader === thisMember), 'the leader of the term is the member that leads');
    this.hold(role !== ClusterRole.CANDIDATE, 'candidates are in an election');
    this.hold(leader.isLeader, 'the leader is marked as such');
    if (appliedTermId !== this.#termId) {
      this.hold(appliedTermId > this.#termId, 'the term of a member never goes back');
      this.#termId = appliedTermId;
      this.#leader = leader;
    }
    this.hold(leader === this.#leader, 'a term has one leader');
  }

  #checkElection(election: Election): void {
    const { candidateTermId, commitPosition, role, thisMember } = this.#core;
    const { leader, electionTermId, state } = election;
    this.hold(electionTermId <= candidateTermId, 'a member has taken part in each term that it knows');
    if (state === S.CANVASS) {
      this.hold(leader === undefined, 'a canvass has no leader');
      this.hold(role === ClusterRole.FOLLOWER, 'a canvass has no candidate');
    } else if (state === S.CANDIDATE_BALLOT) {
      this.hold(role === ClusterRole.CANDIDATE, 'a member in a ballot has the role CANDIDATE');
      this.hold(thisMember.vote === true, 'a candidate votes for itself');
      this.hold(thisMember.candidateTermId === candidateTermId, 'the term of a candidate is on the disk');
    } else if (state >= S.LEADER_LOG_REPLICATION && state <= S.LEADER_READY) {
      this.hold(leader === thisMember, 'the winner of the ballot is the leader');
      this.hold(role === ClusterRole.LEADER, 'a leader has the role LEADER');
      this.hold(electionTermId === candidateTermId, 'a leader leads the newest term in which it has voted');
      this.hold(election.appendPosition >= commitPosition, 'the log of a leader has all that is committed');
    } else if (election.isFollowing) {
      this.hold(leader !== undefined && leader !== thisMember, 'a follower has another member as its leader');
      this.hold(role === ClusterRole.FOLLOWER, 'a follower has the role FOLLOWER');
    }
  }

  /** @throws AgentTerminationError if the rule is broken */
  hold(isTrue: boolean, rule: string): void {
    if (!isTrue) {
      const { candidateTermId, commitPosition, leader, appliedTermId, thisMember } = this.#core;
      throw new AgentTerminationError(
        `member ${thisMember.id} has broken a rule of consensus, and terminates before it harms the others: ${rule}; leadershipTermId=${appliedTermId}` +
          ` candidateTermId=${candidateTermId} leaderMemberId=${leader?.id ?? -1} commitPosition=${commitPosition}. Start it again, and ` +
          'please report this with its log',
      );
    }
  }
}
