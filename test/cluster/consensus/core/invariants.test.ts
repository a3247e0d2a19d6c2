import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClusterMember } from '../../../../src/cluster/consensus/core/cluster-member.ts';
import { parseClusterMembers } from '../../../../src/cluster/consensus/core/cluster-members.ts';
import type { CoreState } from '../../../../src/cluster/consensus/core/core-state.ts';
import type { ElectionRecord } from '../../../../src/cluster/consensus/core/election-record.ts';
import { Invariants } from '../../../../src/cluster/consensus/core/invariants.ts';
import { Tenure } from '../../../../src/cluster/consensus/core/tenure.ts';
import { TermLog } from '../../../../src/cluster/consensus/core/term-log.ts';
import { ClusterRole, ElectionState } from '../../../../src/cluster/protocol/mod.ts';

const { CANDIDATE, FOLLOWER, LEADER } = ClusterRole;
const S = ElectionState;
const NO_WRITER = { appendTerm: () => {}, commitTerm: () => {} };

type Changeable<T> = { -readonly [K in keyof T]: T[K] };
type Core = Changeable<
  Pick<
    CoreState,
    | 'appendPosition'
    | 'appliedTermId'
    | 'candidateTermId'
    | 'commitPosition'
    | 'isLeader'
    | 'leader'
    | 'members'
    | 'role'
    | 'tenure'
    | 'terms'
    | 'thisMember'
  >
>;

/** The first of three members, which leads term 5. All have its log up to 640, and 320 is committed. */
class MemberUnderTest {
  readonly core: Core;
  readonly invariants: Invariants;
  readonly others: readonly ClusterMember[];

  constructor() {
    const members = parseClusterMembers([0, 1, 2].map((id) => `${id},i,c,l,u,a`).join('|'));
    const [first, ...others] = members;
    const tenure = new Tenure({ leader: first!, termId: 5, termBaseLogPosition: 64 }, 0);
    for (const member of members) {
      tenure.follower(member).onAppend(5, 640, true, 0);
    }
    first!.isLeader = true;
    this.others = others;
    this.core = {
      appendPosition: 640,
      appliedTermId: 5,
      candidateTermId: 5,
      commitPosition: 320,
      isLeader: true,
      leader: first,
      members,
      role: LEADER,
      tenure,
      terms: new TermLog([{ leadershipTermId: 5, termBaseLogPosition: 64, logPosition: -1 }], NO_WRITER),
      thisMember: first!,
    };
    this.invariants = new Invariants(this.core as unknown as CoreState);
    this.invariants.check(undefined);
  }

  /** Makes this member a follower of another one. */
  follow(leader = this.others[0]!, appliedTermId = 6): void {
    Object.assign(this.core, { appliedTermId, candidateTermId: 6, isLeader: false, leader, role: FOLLOWER });
    leader.isLeader = true;
  }

  /** An election that has reached a state, in which this member has a role. */
  elect(state: ElectionState, role: ClusterRole, changes: Partial<ElectionRecord> = {}): void {
    this.core.role = role;
    const isFollowing = state >= S.FOLLOWER_LOG_REPLICATION && state <= S.FOLLOWER_READY;
    const leader = isFollowing ? this.others[0] : role === LEADER ? this.core.thisMember : undefined;
    const record = { appendPosition: 640, electionTermId: 5, isFollowing, leader, state };
    this.invariants.check({ ...record, ...changes } as ElectionRecord);
  }
}

function isSound(what: string, change: (member: MemberUnderTest) => void): void {
  it(`continues when ${what}`, () => change(new MemberUnderTest()));
}

function isBroken(rule: string, change: (member: MemberUnderTest) => void): void {
  it(`terminates when this is broken: ${rule}`, () => {
    const member = new MemberUnderTest();
    assert.throws(
      () => {
        change(member);
        member.invariants.check(undefined);
      },
      { name: 'AgentTerminationError', message: new RegExp(`member 0 has broken a rule of consensus, .*: ${rule};`) },
    );
  });
}

describe('a member that checks its own state', () => {
  isSound('a quorum has what it commits', ({ core, invariants, others }) => {
    core.tenure!.forget(others[0]!);
    core.commitPosition = 640;
    invariants.check(undefined);
  });
  isSound('it follows another member in a newer term', (member) => {
    member.follow();
    member.core.commitPosition = 1024;
    member.invariants.check(undefined);
  });
  isSound('it goes through elections', (member) => {
    member.elect(S.CANVASS, FOLLOWER);
    member.core.thisMember.vote = true;
    member.core.candidateTermId = member.core.thisMember.candidateTermId = 6;
    member.invariants.onVote(6);
    member.elect(S.CANDIDATE_BALLOT, CANDIDATE);
    member.elect(S.LEADER_READY, LEADER, { electionTermId: 6 });
    member.elect(S.FOLLOWER_READY, FOLLOWER);
  });
  isSound('an election fails in any state', ({ invariants }) => {
    for (const state of Object.values(S)) {
      invariants.onTransition(state, S.INIT);
    }
  });

  isBroken('the commit position never goes back', ({ core }) => {
    core.commitPosition = 256;
  });
  isBroken('the term of the last vote never goes back', ({ core }) => {
    core.candidateTermId = 4;
  });
  isBroken('a leader commits what a quorum has recorded', ({ core, others }) => {
    core.tenure!.follower(others[0]!).onAppend(5, 320, true, 0);
    core.tenure!.follower(others[1]!).onAppend(5, 639, true, 0);
    core.commitPosition = 640;
  });
  isBroken('a leader commits no more than it has recorded itself', ({ core }) => {
    core.appendPosition = 576;
    core.commitPosition = 640;
  });
  isBroken('a term begins after the one before it', ({ core }) => {
    const entries = [64, 0].map((termBaseLogPosition, index) => {
      return { leadershipTermId: 5 + index, termBaseLogPosition, logPosition: -1 };
    });
    core.terms = new TermLog(entries, NO_WRITER);
  });
  isBroken('nobody leads without an election', ({ core }) => {
    core.leader = undefined;
  });
  isBroken('the leader of the term is the member that leads', ({ core, others }) => {
    core.leader = others[0];
  });
  isBroken('candidates are in an election', (member) => {
    member.follow();
    member.core.role = CANDIDATE;
  });
  isBroken('the leader is marked as such', ({ core }) => {
    core.thisMember.isLeader = false;
  });
  isBroken('the term of a member never goes back', (member) => member.follow(undefined, 4));
  isBroken('a term has one leader', (member) => {
    member.follow();
    member.invariants.check(undefined);
    member.follow(member.others[1]);
  });
  isBroken('a member votes for one candidate in a term', ({ invariants }) => {
    invariants.onVote(5);
    invariants.onVote(5);
  });
  isBroken('a vote is on the disk before it is sent', ({ invariants }) => invariants.onVote(6));
  isBroken('an election does not go from CANVASS to CANDIDATE_BALLOT', ({ invariants }) =>
    invariants.onTransition(S.CANVASS, S.CANDIDATE_BALLOT),
  );
  isBroken('a member has taken part in each term that it knows', (member) =>
    member.elect(S.NOMINATE, FOLLOWER, { electionTermId: 6 }),
  );
  isBroken('a canvass has no leader', (member) => member.elect(S.CANVASS, FOLLOWER, { leader: member.others[0] }));
  isBroken('a canvass has no candidate', (member) => member.elect(S.CANVASS, CANDIDATE));
  isBroken('a member in a ballot has the role CANDIDATE', (member) => member.elect(S.CANDIDATE_BALLOT, FOLLOWER));
  isBroken('a candidate votes for itself', (member) => member.elect(S.CANDIDATE_BALLOT, CANDIDATE));
  isBroken('the term of a candidate is on the disk', (member) => {
    Object.assign(member.core.thisMember, { vote: true, candidateTermId: 6 });
    member.elect(S.CANDIDATE_BALLOT, CANDIDATE);
  });
  for (const state of [S.LEADER_LOG_REPLICATION, S.LEADER_READY]) {
    isBroken('the winner of the ballot is the leader', (member) =>
      member.elect(state, LEADER, { leader: member.others[0] }),
    );
    isBroken('a leader has the role LEADER', (member) =>
      member.elect(state, FOLLOWER, { leader: member.core.thisMember }),
    );
  }
  isBroken('a leader leads the newest term in which it has voted', (member) =>
    member.elect(S.LEADER_INIT, LEADER, { electionTermId: 4 }),
  );
  isBroken('the log of a leader has all that is committed', (member) =>
    member.elect(S.LEADER_INIT, LEADER, { appendPosition: 256 }),
  );
  isBroken('a follower has another member as its leader', (member) =>
    member.elect(S.FOLLOWER_REPLAY, FOLLOWER, { leader: member.core.thisMember }),
  );
  isBroken('a follower has the role FOLLOWER', (member) => member.elect(S.FOLLOWER_REPLAY, CANDIDATE));
});

describe('a member that has advanced since its start', () => {
  for (const [field, rule] of [
    ['commitPosition', 'the commit position'],
    ['candidateTermId', 'the term of the last vote'],
  ] as const) {
    isBroken(`${rule} never goes back`, ({ core, invariants }) => {
      core[field] += 64;
      invariants.check(undefined);
      core[field] -= 32;
    });
  }
});
