import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CoreState } from '../../../../src/cluster/consensus/core/core-state.ts';
import { ElectionRecord } from '../../../../src/cluster/consensus/core/election-record.ts';
import type { Tick } from '../../../../src/cluster/consensus/core/events.ts';
import { Followership } from '../../../../src/cluster/consensus/core/followership.ts';
import { Leadership } from '../../../../src/cluster/consensus/core/leadership.ts';
import { LONG_AGO_NS } from '../../../../src/cluster/consensus/core/long-ago.ts';
import { becomeCandidate, hasQuorumRoom } from '../../../../src/cluster/consensus/core/quorum.ts';
import { Termination } from '../../../../src/cluster/consensus/core/termination.ts';
import { ClusterRole, ConsensusModuleState, ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import { formatAction } from './core-format.ts';
import { announce, append, canvass, commit, END, LoneMember, type LoneOptions, startOf } from './lone-member.ts';

/** The state of member 0 in term 1, with the parts of the core that work on it. */
function partsOf(options?: LoneOptions) {
  const state = new CoreState(...startOf({ snapshotLeadershipTermId: 1, ...options }));
  /** Performs the waiting actions, and returns those that match. */
  const did = (pattern = /./) => {
    const lines: string[] = [];
    state.actions.perform({ execute: (action) => lines.push(formatAction(action)) > 0 }, () => {});
    return lines.filter((line) => pattern.test(line));
  };
  return {
    state,
    did,
    other: state.member(1)!,
    leadership: new Leadership(state),
    followership: new Followership(state),
  };
}

function leading(options?: LoneOptions) {
  const parts = partsOf({ commitPosition: END, ...options });
  const { state } = parts;
  const { appliedTermId: termId, thisMember: leader } = state;
  state.role = ClusterRole.LEADER;
  state.beginTenure({ leader, termId, termBaseLogPosition: options?.termBaseLogPosition ?? 0 }, 0).logSessionId = 5;
  return parts;
}

function following(options?: LoneOptions) {
  const parts = partsOf(options);
  parts.state.beginTenure({ leader: parts.other, termId: 1, termBaseLogPosition: 0 }, 0);
  return parts;
}

function assertHas<T extends object>(actual: T, expected: Partial<T>): void {
  assert.deepEqual({ ...actual }, { ...actual, ...expected });
}

describe('what a member assumes', () => {
  const UNHEARD = {
    isLeader: false,
    hasTerminated: false,
    vote: undefined,
    candidateTermId: -1,
    logTermId: -1,
    logPosition: -1,
  };

  it('about another one at first is only that its disk has space', () => {
    assertHas(partsOf().other, {
      ...UNHEARD,
      hasRoom: true,
      isBallotSent: false,
      isStatic: undefined,
    });
  });

  it('about another one in a new canvass or ballot is nothing from the last', () => {
    const { other } = partsOf();
    Object.assign(other, {
      isLeader: true,
      hasTerminated: true,
      vote: true,
      candidateTermId: 1,
    });
    other.updateLogPosition(1, END);
    other.reset();
    assertHas(other, UNHEARD);
    becomeCandidate([other], 2, 0);
    assertHas(other, UNHEARD);
  });

  it('about itself before its first duty cycle is that it has no leader, and neither records nor receives the log', () => {
    const { state, followership } = partsOf();
    assertHas(state, {
      nowNs: 0,
      leader: undefined,
      moduleState: ConsensusModuleState.INIT,
      publicationPosition: -1,
      logStartPosition: 0,
      earlySnapshotLength: 0,
      timeOfLastLeaderUpdateNs: LONG_AGO_NS,
      hasCatchupDestination: false,
      hasLiveDestination: false,
    });
    assertHas(followership, {
      lastAppendPosition: -1,
    });
    assert.deepEqual(
      [state.appendPosition, followership.isLeaderSilent(), new Termination(state).isRequested],
      [END, true, false],
    );
  });

  it('about a new election is the end of its own log, and nothing of a leader', () => {
    const { state } = partsOf();
    state.nowNs = 500;
    const record = new ElectionRecord(state, {
      isNodeStartup: true,
      gracefulClosedLeaderId: -1,
      leadershipTermId: 3,
      termBaseLogPosition: 0,
      logPosition: 64,
      appendPosition: END,
    });
    assert.equal(String(record), 'INIT term=3 candidate=1 log=3:640 applied=64 leader=-1');
    assert.deepEqual([record.leader, record.electedLogTermId], [undefined, -1]);
    assert.deepEqual(
      [record.isUpdateDue(1e9), record.isStateOlderThan(0), record.isStateOlderThan(1)],
      [true, true, false],
    );
    for (const [name, value] of Object.entries(ElectionState)) {
      record.state = value;
      assert.deepEqual(
        [record.isUndecided, record.isFollowing],
        [/CANVASS|NOMINATE|BALLOT/.test(name), /FOLLOWER_(?!BALLOT)/.test(name)],
        name,
      );
    }
  });
});

describe('the actions of the core', () => {
  it('keep their positions when later ones are queued while they are performed', () => {
    const { state, leadership, followership, other } = leading({ size: 2, commitPosition: 0 });
    const positions: string[] = [];
    const advanceTo = (position: number) => {
      leadership.onAppendPosition(other, append(1, position));
      leadership.updatePosition(position);
      followership.updatePosition(position, false);
    };
    advanceTo(64);
    state.actions.perform({ execute: () => true }, (action) => {
      if (positions.push(/\w+Position .*osition=(\d+)/.exec(formatAction(action))![1]!) === 1) {
        [128, 192].forEach(advanceTo);
      }
    });
    assert.equal(positions.join(' '), '64 64 64 128 128 128 192 192 192');
  });

  it('write the term of a vote to the disk only when it is new', () => {
    const { state, did } = partsOf();
    assert.deepEqual(
      [2, 2, 1].map((termId) => state.proposeCandidateTermId(termId, 64)),
      [2, 2, 2],
    );
    assert.deepEqual(did(), ['persistCandidateTerm candidateTermId=2 logPosition=64']);
  });
});

describe('the duties of a leader', () => {
  const catchUp = (followerMemberId: number) =>
    ({
      type: 'catchupPosition',
      leadershipTermId: 1,
      logPosition: 0,
      followerMemberId,
      catchupEndpoint: 'u:1',
    }) as const;

  /** A leader that has told member 1 to copy a snapshot. */
  function referring(logPosition = 64) {
    const parts = leading();
    Object.assign(parts.state, { logStartPosition: 256, nowNs: 5e9 });
    parts.leadership.onCanvassPosition(canvass(1, { logPosition }), END);
    return parts;
  }

  it('tell a member whose log is purged where the log is, and report that once, unless the member is new', () => {
    const { leadership, did } = referring();
    const message =
      '-> 1 logPurged leadershipTermId=1 logPosition=640 logStartPosition=256 followerLogPosition=64 leaderMemberId=0';
    leadership.onCanvassPosition(canvass(1, { logPosition: 64 }), END);
    assert.deepEqual(did(), [
      'report reason="member 1 has to copy the latest snapshot: its log ends at position 64 of term 0, and that of the leader is purged up to 256"',
      message,
      message,
    ]);
    assert.deepEqual(
      [0, 1].map((position) => referring(position).did(/^report/).length),
      [0, 1],
    );
  });

  it('keep the log for that member until it follows or leaves, an election ends, or ten minutes have passed', () => {
    const cases: [keepsLog: boolean, (leadership: Leadership, state: CoreState) => unknown][] = [
      [true, (leader, state) => leader.onAppendPosition(state.member(1)!, append(1, END - 32))],
      [true, (leader, state) => leader.onAppendPosition(state.member(1)!, append(1, END, { isCatchup: true }))],
      [false, (leader, state) => leader.onAppendPosition(state.member(1)!, append(1, END))],
      [true, (leader) => leader.stopCatchup(2)],
      [false, (leader) => leader.stopCatchup(1)],
      [false, (leader) => leader.onElectionComplete()],
      [true, (_, state) => Object.assign(state, { nowNs: 605e9 - 1 })],
      [false, (_, state) => Object.assign(state, { nowNs: 605e9 })],
    ];
    for (const [keepsLog, change] of cases) {
      const { leadership, state } = referring();
      change(leadership, state);
      assert.equal(leadership.keepsLog, keepsLog, String(change));
    }
  });

  it('lead a member through the terms that it has missed, also when the last one is known only from a snapshot', () => {
    const { leadership, did } = leading({
      snapshotLeadershipTermId: 3,
      termBaseLogPosition: 512,
      terms: [{ leadershipTermId: 1, termBaseLogPosition: 128, logPosition: 256 }],
    });
    leadership.onCanvassPosition(canvass(1), 5);
    assert.match(
      did().join(),
      /nextLeadershipTermId=1 nextTermBaseLogPosition=128 nextLogPosition=256 leadershipTermId=3 termBaseLogPosition=512 /,
    );
  });

  it('announce that a term ends where the following one begins, whatever end is stored', () => {
    const terms = [
      { leadershipTermId: 1, termBaseLogPosition: 128, logPosition: 256 + 4096 },
      { leadershipTermId: 2, termBaseLogPosition: 256, logPosition: 512 },
    ];
    const { leadership, did } = leading({ snapshotLeadershipTermId: 3, termBaseLogPosition: 512, terms });
    leadership.onCanvassPosition(canvass(1), 5);
    assert.match(did().join(), /nextLeadershipTermId=1 nextTermBaseLogPosition=128 nextLogPosition=256 /);
  });

  it('count a member as live only while it reports positions of the live log of this term', () => {
    const { leadership, other, state } = leading();
    const isLive = [{ isCatchup: true }, { isReplaying: true }, { leadershipTermId: 0 }, {}].map((rest) => {
      leadership.onAppendPosition(other, append(1, END, rest));
      return state.isLive(other);
    });
    leadership.onCanvassPosition(canvass(1), END);
    assert.deepEqual([...isLive, state.isLive(other)], [false, false, false, true, false]);
  });

  it('end the replay to one member, which may ask again', () => {
    const { leadership, did } = leading();
    const ask = () => {
      leadership.onCatchupPosition(catchUp(1));
      leadership.onCatchupPosition(catchUp(2));
      return did();
    };
    ask();
    leadership.stopCatchup(1);
    assert.deepEqual(ask(), ['stopCatchupReplay memberId=1', 'startCatchupReplay memberId=1 position=0 endpoint=u1:1']);
  });

  it('end a catch-up only when the log is published, even if that is empty', () => {
    const stops = [-1, 0].map((publicationPosition) => {
      const { state, leadership, did, other } = leading();
      state.publicationPosition = publicationPosition;
      leadership.onAppendPosition(other, append(1, 0, { isCatchup: true }));
      return did(/stopCatchup/).length;
    });
    assert.deepEqual(stops, [0, 1]);
  });

  it('report shorter and newer logs again in the next term', () => {
    const member = LoneMember.in('LEADING', { config: { leaderHeartbeatTimeoutNs: 100e6 } });
    const report = (logPosition: number) => append(1, logPosition, { leadershipTermId: member.core.leadershipTermId });
    const commitMore = () => {
      member.tick.appendPosition = member.core.commitPosition + 64;
      member.run(10, report(member.tick.appendPosition));
    };
    const reports = () =>
      member
        .run(250, report(member.core.commitPosition - 64), canvass(2, { logLeadershipTermId: 9 }))
        .did(/went backwards|cannot follow/).length;
    commitMore();
    assert.deepEqual([reports(), reports()], [2, 0]);
    member.step(commit({ leadershipTermId: 2 })).reach('CLOSED');
    commitMore();
    assert.equal(reports(), 2);
  });

  it('take new work while all disks have space, or those of a quorum that is heard', () => {
    const cases = {
      'fine silent silent': true,
      'fine fine full': true,
      'fine silent full': false,
      'fine full full': false,
    };
    for (const [disks, expected] of Object.entries(cases)) {
      const { members } = partsOf().state;
      for (const [id, disk] of disks.split(' ').entries()) {
        members[id]!.hasRoom = disk !== 'full';
      }
      assert.equal(
        hasQuorumRoom(members, ({ id }) => disks.split(' ')[id] !== 'silent'),
        expected,
        disks,
      );
    }
  });

  it('give the others time to report full disks in each of its terms', () => {
    const member = LoneMember.in('LEADING', { config: { appointedLeaderId: 0 } });
    member.tick.hasRoom = false;
    assert.deepEqual([member.msInState(), member.reach('CLOSED').msInState()], [410, 410]);
  });

  it('include a snapshot when the one with which it has started is old, until that is taken', () => {
    const member = LoneMember.in('LEADING', { snapshotAgeNs: 60e9, config: { snapshotIntervalNs: 60e9 } });
    assert.equal(member.core.isSnapshotDue, true);
    assert.equal(member.step({ type: 'snapshotEnded', logPosition: END }).core.isSnapshotDue, false);
  });

  it('end without a quorum, except during a snapshot whose request is committed', () => {
    const { ACTIVE, SNAPSHOT } = ConsensusModuleState;
    const stepsDown = (moduleState: ConsensusModuleState, publicationPosition: number) => {
      const member = LoneMember.in('LEADING', { config: { leaderHeartbeatTimeoutNs: 100e6 } });
      Object.assign(member.tick, { moduleState, publicationPosition });
      return member.run(100).core.isInElection;
    };
    assert.deepEqual(
      [stepsDown(ACTIVE, END), stepsDown(SNAPSHOT, END + 64), stepsDown(SNAPSHOT, END)],
      [true, true, false],
    );
  });
});

describe('the duties of a follower', () => {
  it('never report less than where it has joined the log', () => {
    const { followership, did } = following();
    followership.onLogJoined(END);
    followership.updatePosition(64, false);
    assert.deepEqual(did(), [
      '-> 1 appendPosition leadershipTermId=1 logPosition=640 followerMemberId=0 isCatchup=false',
    ]);
  });

  it('take a closed port for the end of the leader for 25 heartbeat intervals after a heartbeat is overdue', () => {
    const { state, followership } = following({ config: { leaderHeartbeatIntervalNs: 10 } });
    followership.onLeaderActivity(0);
    const endedAt = [19, 20, 269, 270].filter((nowNs) => {
      state.nowNs = nowNs;
      return followership.hasLeaderEnded({ isLeaderListening: false } as Tick);
    });
    assert.deepEqual(endedAt, [20, 269]);
  });

  it('apply nothing of a new log before the leader has committed some of it', () => {
    const member = new LoneMember({ appendPosition: 0 }).step(
      announce({ nextTermBaseLogPosition: 0, termBaseLogPosition: 0, logPosition: 0, commitPosition: 0 }),
    );
    member.reach('FOLLOWER_LOG_AWAIT').answers = [{ type: 'logImageAvailable', joinPosition: 0, liveAddWindow: 0 }];
    member.reach('CLOSED').step({ type: 'terminationPosition', leadershipTermId: 1, logPosition: END });
    assert.equal(member.core.logLimit(END), 0);
  });

  it('keep the end of the cluster after an election in the same term, or when its services terminate already', () => {
    const { ACTIVE, TERMINATING } = ConsensusModuleState;
    const positionAfter = (termId: number, moduleState: ConsensusModuleState) => {
      const termination = new Termination(Object.assign(partsOf({ commitPosition: END }).state, { moduleState }));
      const isTaken = [END, 64].map((logPosition) =>
        termination.onTerminationPosition({ type: 'terminationPosition', leadershipTermId: 1, logPosition }),
      );
      assert.deepEqual(isTaken, [true, false]);
      termination.onElectionComplete(termId);
      return termination.position;
    };
    assert.deepEqual(
      [positionAfter(1, ACTIVE), positionAfter(2, TERMINATING), positionAfter(2, ACTIVE)],
      [END, END, -1],
    );
  });
});
