import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ConsensusEvent } from '../../../../src/cluster/consensus/core/events.ts';
import { MAX_MISSED_TERMS, senderOf } from '../../../../src/cluster/consensus/core/messages.ts';
import { ConsensusModuleState } from '../../../../src/cluster/protocol/mod.ts';
import { announce, append, canvass, commit, END, LoneMember, requestVote, vote } from './lone-member.ts';

const { ACTIVE, SNAPSHOT, SUSPENDED, TERMINATING } = ConsensusModuleState;
const catchUp = (followerMemberId = 1, leadershipTermId = 1) =>
  ({ type: 'catchupPosition', leadershipTermId, logPosition: 64, followerMemberId, catchupEndpoint: 'u1:1' }) as const;
const ack = (memberId: number, logPosition = END, leadershipTermId = 1) =>
  ({ type: 'terminationAck', leadershipTermId, logPosition, memberId }) as const;
const terminateAt = (logPosition: number, leadershipTermId = 1) =>
  ({ type: 'terminationPosition', leadershipTermId, logPosition }) as const;
const TERMINATED = { type: 'servicesTerminated', logPosition: END } as const;

describe('a follower', () => {
  it('takes only messages of its leader and term for heartbeats', () => {
    const msWith = (message: ConsensusEvent) => LoneMember.in('FOLLOWING').msInState(message);
    assert.deepEqual([commit(), announce(), terminateAt(2 * END)].map(msWith), [Infinity, Infinity, Infinity]);
    const others = [
      commit({ leaderMemberId: 2 }),
      commit({ leadershipTermId: 0 }),
      announce({ leaderMemberId: 2 }),
      announce({ leadershipTermId: 0 }),
    ];
    for (const message of [...others, terminateAt(2 * END, 0), requestVote(), canvass(2), catchUp(2), append(2, END)]) {
      assert.equal(msWith(message), 10_000, JSON.stringify(message));
      assert.deepEqual(LoneMember.in('FOLLOWING').step(message).did(), []);
    }
  });

  it('begins an election at once when it hears of a newer term', () => {
    for (const message of [
      commit({ leadershipTermId: 2 }),
      announce({ leadershipTermId: 2 }),
      requestVote({ candidateTermId: 2 }),
    ]) {
      assert.match(
        LoneMember.in('FOLLOWING')
          .step(message)
          .did(/^electionStarted/)
          .join(),
        /leadershipTermId=1 logPosition=640 appendPosition=640/,
      );
    }
  });

  it('begins an election when its log or its recording ends, unless it takes a snapshot', () => {
    const ends = [
      { type: 'logImageClosed', isEndOfStream: false },
      { type: 'logRecordingStopped', position: END, isEndOfStream: false },
    ] as const;
    const elects = (moduleState: ConsensusModuleState) =>
      ends.map((event) => {
        const member = LoneMember.in('FOLLOWING');
        member.tick.moduleState = moduleState;
        return member.run().step(event).core.isInElection;
      });
    assert.deepEqual([ACTIVE, SUSPENDED, SNAPSHOT].map(elects), [
      [true, true],
      [true, false],
      [false, false],
    ]);
    assert.equal(LoneMember.in('LEADING').step(ends[0]).core.isInElection, false);
  });

  it('applies what is both recorded and committed, also after its recording has stopped', () => {
    const member = LoneMember.in('FOLLOWING');
    assert.equal(member.core.logLimit(3 * END), END);
    member.step(commit({ logPosition: 2 * END }), commit());
    assert.deepEqual([member.core.logLimit(3 * END), member.core.logLimit(END + 64)], [2 * END, END + 64]);
    member.tick.moduleState = SNAPSHOT;
    member.run().step({ type: 'logRecordingStopped', position: END + 128, isEndOfStream: false });
    assert.equal(member.core.logLimit(-1), END + 128);
  });

  it('reports its position when it grows, when its disk fills or empties, after back pressure, and else at each interval', () => {
    const member = LoneMember.in('FOLLOWING');
    const reports = (ms: number) =>
      member
        .run(ms)
        .did(/-> 1 appendPosition/)
        .map((line) => /logPosition=(\d+)/.exec(line)![1] + (/lacksRoom/.test(line) ? ' full' : ''));
    assert.deepEqual([reports(190), reports(10)], [[], ['640']]);
    member.tick.appendPosition = 704;
    assert.deepEqual(reports(20), ['704']);
    member.tick.hasRoom = false;
    assert.deepEqual(reports(20), ['704 full']);
    member.tick.hasRoom = true;
    member.refused = /appendPosition/;
    assert.deepEqual(reports(20), ['704', '704']);
    member.refused = undefined;
    assert.deepEqual(reports(20), ['704']);
  });

  it('counts a pause of its own as one heartbeat interval, and wakes when a heartbeat is overdue', () => {
    const member = LoneMember.in('FOLLOWING');
    assert.equal(member.core.nextDeadlineNs / 1e6, member.nowMs + 400);
    member.nowMs += 60_000;
    member.step(member.tick);
    assert.equal(member.core.nextDeadlineNs / 1e6, member.nowMs + 200);
    assert.equal(member.msInState(), 9800);
  });
});

describe('a leader', () => {
  const leading = () => {
    const member = LoneMember.in('LEADING');
    member.tick.appendPosition = member.tick.publicationPosition = 2 * END;
    member.run().did();
    return member;
  };
  const replays = (member: LoneMember, ...events: ConsensusEvent[]) =>
    member
      .step(...events)
      .did(/Catchup/)
      .map((line) => /\w*Catchup\w*/.exec(line)![0]);

  it('sends the commit position when it grows, and else at each heartbeat interval', () => {
    const member = leading();
    assert.equal(member.core.nextDeadlineNs / 1e6, member.nowMs + 200);
    assert.equal(member.run(1000, append(1, END)).did(/-> 2 commitPosition/).length, 5);
    assert.match(
      member
        .run(20, append(1, 3 * END), append(2, 3 * END))
        .did(/-> 2/)
        .join(),
      /^[^,]*logPosition=1280[^,]*$/,
    );
  });

  it('counts neither strangers nor members of a later term, and an earlier term only up to its end', () => {
    const member = leading().run(
      10,
      append(7, 2 * END),
      append(1, 2 * END, { leadershipTermId: 2 }),
      append(2, 2 * END, { leadershipTermId: 0 }),
    );
    assert.equal(member.core.commitPosition, END);
  });

  it('counts a member that catches up only by reports of its own term', () => {
    const commitAfter = (leadershipTermId: number) =>
      leading().run(10, catchUp(), append(1, END + 64, { leadershipTermId, isCatchup: true })).core.commitPosition;
    assert.deepEqual([0, 1].map(commitAfter), [END, END + 64]);
  });

  it('counts no member that has lost its storage since its report', () => {
    const commitAfter = (...events: ConsensusEvent[]) =>
      leading()
        .step(append(1, 2 * END), ...events)
        .run().core.commitPosition;
    const lost = [
      canvass(1, { logLeadershipTermId: -1, logPosition: 0 }),
      canvass(1, { logLeadershipTermId: 1, logPosition: 2 * END, isNonVoter: true }),
    ];
    assert.deepEqual([commitAfter(), ...lost.map((each) => commitAfter(each))], [2 * END, END, END]);
  });

  it('steps down for a member that has taken part in a newer term, even without a vote, and stands after that term', () => {
    const member = leading().step(canvass(1, { leadershipTermId: 7, isNonVoter: true }));
    assert.match(
      member
        .reach('CANDIDATE_BALLOT')
        .did(/^persist/)
        .join(),
      /candidateTermId=8 /,
    );
    assert.equal(leading().step(canvass(7, { leadershipTermId: 7 })).core.isInElection, false);
  });

  it('replays its log once to a member that asks, until that has all of it and has been told so', () => {
    const member = leading();
    assert.deepEqual(replays(member, append(1, 2 * END), catchUp(7), catchUp(1, 2)), []);
    assert.deepEqual(replays(member, catchUp(), catchUp(), append(1, END)), ['startCatchupReplay']);
    member.refused = /stopCatchup /;
    assert.deepEqual(replays(member, append(1, 2 * END)), ['stopCatchupReplay', 'stopCatchup']);
    member.refused = undefined;
    assert.deepEqual(replays(member, append(1, 2 * END), append(1, 2 * END)), ['stopCatchup']);
    assert.deepEqual(replays(member, append(1, 2 * END, { isCatchup: true })), ['stopCatchup']);
  });

  it('replays again after the replay has failed, or the member has begun another election, or in its next term', () => {
    const member = leading();
    const failed = { type: 'catchupReplayFailed', memberId: 1 } as const;
    assert.deepEqual(
      replays(member, catchUp(), { ...failed, memberId: 7 }, failed, canvass(1), catchUp(), failed, catchUp()),
      Array(3).fill('startCatchupReplay'),
    );
    assert.deepEqual(replays(member, canvass(1), catchUp()), ['stopCatchupReplay', 'startCatchupReplay']);
    member.step(commit({ leadershipTermId: 2 }), { type: 'failed', reason: 'an error' }).reach('CLOSED');
    assert.deepEqual(replays(member, catchUp()), []);
    assert.deepEqual(replays(member, catchUp(1, 2)), ['startCatchupReplay']);
  });

  it('tells a member that canvasses where its log continues', () => {
    const told = (logLeadershipTermId: number) =>
      leading()
        .step(canvass(7), canvass(1, { logLeadershipTermId }))
        .did()
        .join()
        .replace(/.*(nextLeadershipTermId.*) leaderRec.*/, '$1');
    const rest = 'nextLogPosition=-1 leadershipTermId=1 termBaseLogPosition=640 logPosition=1280 commitPosition=640';
    assert.equal(told(0), `nextLeadershipTermId=1 nextTermBaseLogPosition=640 ${rest}`);
    assert.equal(told(1), `nextLeadershipTermId=-1 nextTermBaseLogPosition=-1 ${rest}`);
    assert.equal(told(2), '');
  });

  it('reports once that a quorum has less than is committed, and why', () => {
    const shorter = [append(1, 64), append(2, 64)];
    assert.match(
      leading()
        .run(1000, ...shorter)
        .did(/^report/)
        .join('|'),
      /^[^|]*come back with a shorter log[^|]*$/,
    );
    const silent = leading();
    silent.tick.moduleState = TERMINATING;
    assert.match(
      silent
        .run(11_000)
        .did(/^report/)
        .join('|'),
      /^[^|]*fewer than a quorum[^|]*$/,
    );
  });

  it('steps down after two heartbeat intervals in which only its own disk is full', () => {
    const member = leading();
    member.tick.hasRoom = false;
    member.run(300, append(1, END, { lacksRoom: false }));
    member.run(10, append(1, END, { lacksRoom: true }));
    assert.equal(member.core.intake, 'refuse');
    assert.equal(member.msInState(append(1, END)), 410);
    member.tick.hasRoom = true;
    assert(
      member.reach('CANVASS').msInState(canvass(1, { logLeadershipTermId: 1, logPosition: 2 * END }), canvass(2)) >
        19_000,
    );
  });
});

describe('the end of a cluster', () => {
  const ending = () => {
    const member = LoneMember.in('LEADING').step({ type: 'terminateCluster', logPosition: END });
    member.tick.moduleState = TERMINATING;
    return member.run();
  };
  const ends = (member: LoneMember) => member.did(/^terminate$/).length;

  it('comes for the leader when its services and all members have ended, or after the timeout', () => {
    assert.equal(ends(ending().step(ack(1), ack(2)).run(20_000)), 0);
    assert.equal(ends(ending().step(ack(1), ack(2), TERMINATED)), 1);
    assert.equal(ends(ending().step(TERMINATED, ack(1), ack(2), ack(2))), 1);
    const member = ending().step(TERMINATED, ack(1), ack(2, END - 32), ack(2, END, 0), ack(7));
    assert.deepEqual([ends(member.run(9980)), ends(member.run(10)), ends(member.run(10))], [0, 1, 0]);
  });

  it('is reported when a member cannot be told', () => {
    const member = LoneMember.in('LEADING');
    member.refused = /-> 2/;
    assert.deepEqual(member.step({ type: 'terminateCluster', logPosition: END }).did(/^report/), [
      'report reason="failed to send termination position to member=2"',
    ]);
  });

  it('comes for a follower when it has applied the log up to there, also if the leader is silent then', () => {
    const member = LoneMember.in('FOLLOWING').step(terminateAt(END + 64), commit({ logPosition: END + 64 }));
    assert.deepEqual(member.run(100).did(/^terminate/), []);
    member.tick.logPosition = END + 64;
    assert.deepEqual(member.run(20_000).did(/^terminate|^election/), ['terminateServices logPosition=704']);
    const lines = member.step({ ...TERMINATED, logPosition: END + 64 }).did();
    assert.deepEqual(
      lines.map((line) => line.replace(/ lead.*/, '')),
      ['-> 1 terminationAck', 'commitTerm', 'terminate'],
    );
    assert.equal(LoneMember.in('FOLLOWING').step(terminateAt(END)).core.terminationPosition, END);
    assert.equal(LoneMember.in('LEADING').step(terminateAt(END)).core.terminationPosition, -1);
  });

  it('is called off by the leader of a later term', () => {
    const member = LoneMember.in('LEADING').step(
      { type: 'terminateCluster', logPosition: 2 * END },
      commit({ leadershipTermId: 2 }),
    );
    assert.equal(member.reach('CLOSED').core.terminationPosition, -1);
    member.did();
    assert.deepEqual(
      member
        .step(TERMINATED)
        .did()
        .map((line) => line.slice(0, 39)),
      ['report reason="termination ack not sent', 'terminate'],
    );
  });
});

describe('a message between members', () => {
  it('is refused if any of its terms is beyond all that a member can have missed', () => {
    const isRefused = (message: ConsensusEvent) =>
      LoneMember.in('FOLLOWING')
        .step(message)
        .did(/refused: the newest known/).length > 0;
    for (const message of [
      canvass(1),
      requestVote(),
      vote(1),
      announce(),
      append(1, END),
      commit(),
      catchUp(),
      ack(1),
    ]) {
      for (const field of Object.keys(message).filter((name) => name.endsWith('TermId'))) {
        const refusals = [1, 2].map((more) => isRefused({ ...message, [field]: MAX_MISSED_TERMS + more }));
        assert.deepEqual(refusals, [false, true], `${field} of ${message.type}`);
      }
    }
  });

  it('names its sender, whose address can be checked, unless only a leader sends it', () => {
    const messages = [
      canvass(2),
      requestVote(),
      vote(2),
      announce(),
      append(2, END),
      commit(),
      catchUp(2),
      ack(2),
      terminateAt(END),
    ];
    assert.deepEqual(messages.map(senderOf), [2, 1, 2, 1, 2, 1, 2, 2, undefined]);
  });
});
