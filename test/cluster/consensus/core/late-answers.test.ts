import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ConsensusEvent } from '../../../../src/cluster/consensus/core/events.ts';
import { ConsensusModuleState, ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import { announce, append, canvass, commit, END, LoneMember, requestVote, type State, vote } from './lone-member.ts';

/** What a member has begun in each state of an election, one duty cycle after it came there. */
const BEGUN: Partial<Record<State, readonly string[]>> = {
  CANVASS: [],
  FOLLOWER_BALLOT: [],
  CANDIDATE_BALLOT: [],
  LEADER_LOG_REPLICATION: [],
  LEADER_REPLAY: ['stopReplay'],
  LEADER_INIT: [],
  LEADER_READY: [],
  FOLLOWER_LOG_REPLICATION: ['stopReplication'],
  FOLLOWER_REPLAY: ['stopReplay'],
  FOLLOWER_CATCHUP_INIT: ['removeLogDestination destination=catchup', 'closeLogSubscription'],
  FOLLOWER_CATCHUP_AWAIT: ['removeLogDestination destination=catchup', 'closeLogSubscription'],
  FOLLOWER_CATCHUP: ['removeLogDestination destination=catchup', 'closeLogSubscription'],
  FOLLOWER_LOG_AWAIT: ['removeLogDestination destination=live', 'closeLogSubscription'],
  FOLLOWER_READY: ['removeLogDestination destination=live', 'closeLogSubscription'],
};
const STATES = Object.keys(BEGUN) as State[];
const FOLLOWING = STATES.filter((state) => state.startsWith('FOLLOWER_') && state !== 'FOLLOWER_BALLOT');
const COMPLETIONS: readonly ConsensusEvent[] = [
  { type: 'prepared', logPosition: 0, appendPosition: END },
  { type: 'logPublicationAdded', sessionId: 6 },
  { type: 'joinedLogAsLeader', recordingId: 3 },
  { type: 'joinedLogAsFollower', recordingId: 3 },
  { type: 'replayDone', position: 0 },
  { type: 'replicationDone', recordingId: 3, position: 3 * END },
  { type: 'replicationProgress', recordingId: 3, position: 3 * END },
];
const FAILED = { type: 'failed', reason: 'an error' } as const;

/** A member that stays in this state, as nothing is answered, and its messages to the leader are back-pressured. */
function stuckIn(state: State): LoneMember {
  const member = LoneMember.in(state);
  if (state === 'LEADER_READY') {
    member.refused = /^appendNewLeadershipTermEvent/;
  } else if (state === 'FOLLOWER_READY') {
    member.refused = /appendPosition/;
  }
  member.run().did();
  assert.equal(member.state, state);
  return member;
}

describe('a member in an election that waits for an answer', () => {
  it('does not ask its own components twice', () => {
    for (const state of STATES) {
      assert.deepEqual(
        stuckIn(state)
          .run(500)
          .did(/^(start|stop|join|add|remove|prepare)/),
        [],
        state,
      );
    }
    const member = LoneMember.in('FOLLOWER_LOG_AWAIT');
    assert.equal(
      member
        .step(...member.answers)
        .run(500)
        .did(/^join/).length,
      1,
    );
    assert.equal(
      stuckIn('CANVASS')
        .step(FAILED)
        .run(500)
        .did(/^prepare/).length,
      1,
    );
  });

  it('ignores answers to what it has not asked', () => {
    for (const state of STATES) {
      const asked = stuckIn(state).answers.map(({ type }) => type.replace('replicationDone', 'replication'));
      for (const event of COMPLETIONS.filter(({ type }) => !asked.some((start) => type.startsWith(start)))) {
        const [member, other] = [stuckIn(state).step(event), stuckIn(state)];
        assert.deepEqual(member.run(300).did(), other.run(300).did(), `${event.type} in ${state}`);
        assert.equal(member.core.logRecordingId, 7);
      }
    }
  });

  it('ignores an answer that comes before it has asked', () => {
    for (const state of ['LEADER_REPLAY', 'LEADER_INIT', 'FOLLOWER_REPLAY', 'FOLLOWER_LOG_REPLICATION'] as const) {
      assert.deepEqual(
        LoneMember.in(state)
          .step(...COMPLETIONS)
          .run(100)
          .did(),
        LoneMember.in(state).run(100).did(),
        state,
      );
    }
    const early = LoneMember.in('FOLLOWER_LOG_INIT').step({
      type: 'logImageAvailable',
      joinPosition: END,
      liveAddWindow: 0,
    });
    assert.deepEqual(early.run(100).did(/^join/), []);
  });
});

describe('a member whose election fails', () => {
  it('ends all that it has begun, once', () => {
    for (const state of STATES) {
      const ended = stuckIn(state).step(FAILED).reach('CANVASS');
      assert.deepEqual(ended.did(/^(stop|close|remove)/), BEGUN[state], state);
      assert.deepEqual(
        ended
          .step(FAILED)
          .reach('CANVASS')
          .did(/^(stop|close|remove)/),
        [],
        state,
      );
    }
  });

  it('ignores late answers, and all messages, until it has left the log', () => {
    const messages = [
      canvass(1),
      vote(1),
      announce(),
      announce({ leadershipTermId: 5 }),
      commit({ leadershipTermId: 5 }),
      append(1, END),
    ];
    for (const state of STATES) {
      const member = stuckIn(state);
      const late = member.answers.filter(({ type }) => type !== 'replayDone');
      member.step(FAILED).did();
      assert.deepEqual(member.step(...late, ...messages).did(), [], state);
    }
  });

  it('can follow afterwards, and can lead', () => {
    for (const state of STATES) {
      const again = () => {
        const member = stuckIn(state).step(FAILED).reach('CANVASS');
        member.refused = undefined;
        return member;
      };
      const logLeadershipTermId = /REPLAY|LEADER_INIT|CATCHUP|LOG_AWAIT|READY/.test(state) ? 1 : 0;
      const follower = again();
      follower.answers = [];
      follower.step(announce({ leadershipTermId: 2, logLeadershipTermId, leaderMemberId: 2 })).reach('CLOSED');
      assert.equal(follower.core.leaderMemberId, 2, state);
      assert.deepEqual(follower.did(/^join/), [`joinLogAsFollower joinPosition=${END} isStartup=false`], state);
      const leader = again().run(20_000);
      if (leader.state === 'NOMINATE') {
        leader.msInState(); // After a failure as the leader, it leaves the first turn to the others.
      }
      leader.reach('CLOSED');
      assert.equal(leader.core.leaderMemberId, 0, state);
      assert.equal(leader.core.commitPosition, END, state);
    }
  });

  it('pauses for a heartbeat interval, or until its disk has room', () => {
    const prepared = (member: LoneMember) =>
      member
        .step(FAILED)
        .run()
        .step(...member.answers);
    assert.equal(prepared(stuckIn('CANVASS')).msInState(), 190);
    const full = stuckIn('CANVASS');
    full.tick.hasRoom = false;
    full.run().step(FAILED).run();
    assert.equal(full.core.isAwaitingRoom, false);
    assert.equal(full.step(...full.answers).msInState(), Infinity);
    assert.equal(full.core.isAwaitingRoom, true);
    full.tick.hasRoom = true;
    assert.equal(full.msInState(), 10);
    assert.equal(full.core.isAwaitingRoom, false);
  });

  it('keeps what it has applied meanwhile as committed', () => {
    const member = stuckIn('FOLLOWER_REPLAY').step(FAILED).run();
    member.answers = [];
    member.step({ type: 'prepared', logPosition: 128, appendPosition: END }).reach('CANVASS');
    assert.equal(member.core.commitPosition, 128);
    assert.deepEqual(
      member
        .step(announce({ logLeadershipTermId: 1 }))
        .run()
        .did(/^startReplay/),
      [`startReplay position=128 stopPosition=${END}`],
    );
  });

  it('does not replay up to a position that an earlier leader has called committed', () => {
    const member = stuckIn('FOLLOWER_REPLAY').step(FAILED).reach('CANVASS');
    member.step(announce({ leadershipTermId: 2, logLeadershipTermId: 1, leaderMemberId: 2, commitPosition: 0 }));
    assert.deepEqual(member.run(100).did(/^startReplay/), []);
  });

  it('answers a request for its vote that came meanwhile, once', () => {
    const member = stuckIn('CANVASS').step(FAILED, requestVote()).reach('FOLLOWER_BALLOT');
    assert.equal(member.did(/ vote .*vote=true/).length, 1);
    assert.deepEqual(
      member
        .step(FAILED)
        .reach('CANVASS')
        .did(/ vote /),
      [],
    );
  });
});

describe('a member on its way to follow', () => {
  it('gives up as soon as the process of the leader has ended, but not when its connection is lost later', () => {
    for (const state of FOLLOWING) {
      const member = stuckIn(state).step(commit());
      member.tick.isLeaderListening = false;
      assert.equal(member.msInState(), 400, state);
      const late = stuckIn(state).step(commit()).run(1390);
      late.tick.isLeaderListening = false;
      assert.equal(late.run(1000).state, state);
    }
  });

  it('takes only messages of its leader and term for heartbeats', () => {
    const msWith = (message: ConsensusEvent) =>
      LoneMember.in('FOLLOWER_REPLAY')
        .step(FAILED)
        .reach('CANVASS')
        .step(announce({ logLeadershipTermId: 1, commitPosition: 0 }))
        .msInState(message);
    assert.equal(msWith(announce({ commitPosition: 0 })), Infinity);
    assert.equal(msWith(commit({ logPosition: 0 })), Infinity);
    assert.equal(msWith(announce({ leaderMemberId: 2 })), 10_000);
    assert.equal(msWith(announce({ leadershipTermId: 0 })), 10_000);
    assert.equal(msWith(commit({ leaderMemberId: 2 })), 10_000);
  });

  it('gives up when it cannot join the log in time, although the leader is alive', () => {
    for (const state of [
      'FOLLOWER_CATCHUP_INIT',
      'FOLLOWER_CATCHUP_AWAIT',
      'FOLLOWER_LOG_AWAIT',
      'FOLLOWER_READY',
    ] as const) {
      assert.equal(stuckIn(state).msInState(commit()), 9990, state);
    }
  });

  it('gives up a catch-up that makes no progress, unless it takes a snapshot', () => {
    assert.equal(stuckIn('FOLLOWER_CATCHUP').msInState(commit()), 9990);
    const member = stuckIn('FOLLOWER_CATCHUP').run(9000);
    member.tick.appendPosition += 64;
    assert.equal(member.msInState(), 10_010);
    const busy = stuckIn('FOLLOWER_CATCHUP');
    busy.tick.moduleState = ConsensusModuleState.SNAPSHOT;
    assert.equal(busy.msInState(), Infinity);
  });

  it('gives up a catch-up whose image or recording ends, and a log that begins elsewhere than its own ends', () => {
    const closed = { type: 'logImageClosed', isEndOfStream: false } as const;
    assert.equal(stuckIn('FOLLOWER_CATCHUP').step(closed).state, 'INIT');
    assert.equal(stuckIn('FOLLOWER_REPLAY').step(closed).state, 'FOLLOWER_REPLAY');
    const member = stuckIn('FOLLOWER_CATCHUP');
    member.tick.appendPosition = -1;
    assert.match(
      member
        .run()
        .did(/^report/)
        .join(),
      /unexpected recording stop/,
    );
    for (const [joinPosition, relation] of [
      [END - 64, /less than/],
      // Joining late is normal: the election starts over without a warning.
      [END + 64, /^$/],
    ] as const) {
      const joining = stuckIn('FOLLOWER_LOG_AWAIT').step({ type: 'logImageAvailable', joinPosition, liveAddWindow: 0 });
      assert.match(
        joining
          .run()
          .did(/^(report|join)/)
          .join(),
        relation,
      );
      assert.equal(joining.core.electionState, ElectionState.INIT);
    }
  });

  it('listens to the live log before it reports the end of its catch-up, and joins when the replay has stopped', () => {
    const member = stuckIn('FOLLOWER_CATCHUP');
    const record = (position: number) => {
      member.tick.appendPosition = position;
      return member
        .run()
        .did(/^add|appendPosition/)
        .map((line) => line.replace(/-> 1 .*(logPosition=\d+).*/, '$1'));
    };
    assert.deepEqual(record(2 * END - 96), ['logPosition=1184']);
    assert.deepEqual(record(2 * END - 64), ['addLogDestination destination=live', 'logPosition=1216']);
    assert.deepEqual(record(2 * END), []);
    member.step({ type: 'logDestinationAdded' });
    assert.deepEqual(record(2 * END), ['logPosition=1280']);
    assert.equal(member.core.logLimit(2 * END), END);
    member.step(commit({ logPosition: 2 * END }), commit(), {
      type: 'termReplayed',
      leadershipTermId: 1,
      logPosition: END + 64,
      termBaseLogPosition: END,
      timestamp: 0n,
    });
    assert.deepEqual([member.core.logLimit(3 * END), member.core.logLimit(END)], [2 * END, END]);
    member.tick.logPosition = 2 * END;
    const stop = { type: 'stopCatchup', leadershipTermId: 1, followerMemberId: 0 } as const;
    assert.equal(
      member.run(10, { ...stop, leadershipTermId: 0 }, { ...stop, followerMemberId: 2 }).state,
      'FOLLOWER_CATCHUP',
    );
    member.tick.moduleState = ConsensusModuleState.SNAPSHOT;
    assert.equal(member.run(10, stop).state, 'FOLLOWER_CATCHUP');
    member.tick.moduleState = ConsensusModuleState.ACTIVE;
    assert.match(
      member
        .reach('CLOSED')
        .did(/^electionComplete/)
        .join(),
      /logPosition=1280/,
    );
  });

  it('reports the progress of a replication at once, and else at each heartbeat interval', () => {
    const member = stuckIn('FOLLOWER_LOG_REPLICATION');
    const reports = (ms: number) =>
      member
        .run(ms)
        .did(/-> 1 appendPosition/)
        .map((line) => /logPosition=(\d+)/.exec(line)![1]);
    assert.deepEqual(reports(1000), []);
    member.step({ type: 'replicationProgress', recordingId: 7, position: 704 });
    assert.deepEqual(reports(200), ['704']);
    member.step({ type: 'replicationProgress', recordingId: 7, position: 672 });
    assert.deepEqual(reports(400), ['704', '704']);
    member.step({ type: 'replicationProgress', recordingId: 7, position: 768 });
    assert.deepEqual(reports(10), ['768']);
  });

  it('reports its position at each heartbeat interval while nothing is committed, and at once after back pressure', () => {
    const member = new LoneMember().step(announce({ commitPosition: 0 }));
    assert.equal(member.run(1000).did(/-> 1 appendPosition/).length, 5);
    member.refused = /appendPosition/;
    member.tick.hasRoom = false;
    assert.equal(member.run(100).did(/-> 1 appendPosition.*lacksRoom=true/).length, 10);
  });

  it('asks for its catch-up until the request is sent', () => {
    const member = stuckIn('FOLLOWER_CATCHUP_INIT');
    member.refused = /catchupPosition/;
    assert.equal(
      member
        .step(...member.answers)
        .run(50)
        .did(/catchupPosition lea/).length,
      5,
    );
    member.refused = undefined;
    assert.equal(member.run(50).did(/catchupPosition lea/).length, 1);
  });

  it('still knows the last term of its log while it replays earlier ones', () => {
    const terms = [0, 1].map((id) => ({
      leadershipTermId: id,
      termBaseLogPosition: 320 * id,
      logPosition: id === 0 ? 320 : -1,
    }));
    const member = new LoneMember({ terms, logLeadershipTermId: 1, termBaseLogPosition: 320, candidateTermId: 1 });
    member
      .step(
        announce({
          logLeadershipTermId: 1,
          nextLeadershipTermId: -1,
          nextTermBaseLogPosition: -1,
          termBaseLogPosition: 320,
          commitPosition: 384,
        }),
      )
      .run();
    member.step({ type: 'termReplayed', leadershipTermId: 0, logPosition: 64, termBaseLogPosition: 0, timestamp: 0n });
    assert.equal(member.core.leadershipTermId, 0);
    member.did();
    member.step({ type: 'replayDone', position: 384 }).run();
    assert.match(member.did(/-> 1/).join(), /canvassPosition logLeadershipTermId=1 logPosition=640/);
    assert.equal(member.core.commitPosition, 384);
  });

  it('begins again when its leader canvasses, but not for a canvass from before its term', () => {
    assert.equal(
      stuckIn('FOLLOWER_REPLAY').step(canvass(1), canvass(2, { leadershipTermId: 1 })).state,
      'FOLLOWER_REPLAY',
    );
    assert.equal(stuckIn('FOLLOWER_REPLAY').step(canvass(1, { leadershipTermId: 1 })).state, 'INIT');
  });
});
