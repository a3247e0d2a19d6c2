import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { announce, canvass, commit, END, LoneMember, requestVote, vote } from './lone-member.ts';

const OTHERS = [canvass(1), canvass(2)];
const votesOf = (member: LoneMember) => member.did(/-> \d vote /).map((line) => line.replace(/ vote .*vote=/, ' '));

describe('a member that canvasses', () => {
  it('sends its position at each status interval, and at once to a member that it hears for the first time', () => {
    const member = LoneMember.in('CANVASS');
    assert.equal(member.run(1000).did(/-> 2 canvassPosition/).length, 10);
    assert.equal(member.step(canvass(2), canvass(2), canvass(0), canvass(7)).did().length, 1);
  });

  it('waits for all members after its start, and later only while it hears of a leader', () => {
    assert.equal(new LoneMember().msInState(canvass(1)), 60_000);
    const again = () => LoneMember.in('FOLLOWER_BALLOT').run(1000);
    assert.equal(again().msInState(canvass(1)), 10);
    assert.equal(again().step(commit()).msInState(canvass(1)), 10_000);
    assert.equal(again().msInState(canvass(1), commit()), Infinity);
    assert.equal(again().msInState(), Infinity);
  });

  it('does not take messages of a leader before its own term for a reason to wait', () => {
    const member = LoneMember.in('FOLLOWING').run(10_000).reach('CANVASS');
    assert.equal(member.msInState(canvass(2), commit({ leadershipTermId: 0 })), 10);
  });

  it('does not wait for a leader that has closed, unless that is heard again', () => {
    const msAfter = (...messages: Parameters<LoneMember['step']>) =>
      LoneMember.in('FOLLOWING')
        .step(commit(), { type: 'logImageClosed', isEndOfStream: true })
        .reach('CANVASS')
        .step(...messages)
        .msInState(canvass(2));
    assert.equal(msAfter(), 10);
    assert(msAfter(announce({ logLeadershipTermId: 7, termBaseLogPosition: 0 })) > 9000);
    assert(msAfter(canvass(1, { logLeadershipTermId: 1, logPosition: 2 * END })) > 9000);
  });

  it('never becomes a candidate when another member is appointed', () => {
    assert.equal(new LoneMember({ config: { appointedLeaderId: 1 } }).msInState(...OTHERS), Infinity);
  });

  it('lets another member stand first if that one runs far more often', () => {
    const delays = { diskDelayNs: 0, serviceDelayNs: 0 };
    const report = {
      type: 'healthReport',
      memberId: 1,
      fitness: 2,
      logPosition: -1,
      suspectId: -1,
      ...delays,
    } as const;
    // Time counts for health only between its checks, so all these reports arrive while this member does not run.
    const msAfter = (reports: number) => new LoneMember().step(...Array(reports).fill(report)).msInState(...OTHERS);
    assert.deepEqual([msAfter(5), msAfter(30)], [10, 30_000]);
  });

  it('lets the others lead for two heartbeat timeouts after it has failed to, if they can', () => {
    const failed = (appointedLeaderId = -1) =>
      LoneMember.in('LEADER_INIT', { config: { appointedLeaderId } })
        .step({ type: 'failed', reason: 'an error' })
        .reach('CANVASS');
    assert.equal(failed().msInState(...OTHERS), 20_010);
    assert.equal(failed(0).msInState(...OTHERS), 10);
    assert.equal(
      failed().msInState(...[1, 2].map((id) => canvass(id, { logPosition: 64 * id, isNonVoter: id === 2 }))),
      10,
    );
    assert.equal(failed().msInState(canvass(1, { logPosition: 0 })), 20_010, 'member 2 gets time to canvass');
  });

  it('challenges a leader of a term before its last vote four times, and then follows it if it may ignore that', () => {
    const ignoring = announce({ isUnstamped: true });
    const member = new LoneMember({ candidateTermId: 5 });
    for (let challenge = 0; challenge < 4; challenge++) {
      assert.equal(member.step(ignoring).state, 'NOMINATE');
      member.msInState();
      assert.equal(member.step(ignoring).state, 'CANDIDATE_BALLOT');
      member.msInState();
    }
    assert.equal(member.step(ignoring).state, 'FOLLOWER_REPLAY');
    assert.equal(
      new LoneMember({ candidateTermId: 5, config: { appointedLeaderId: 1 } }).step(announce()).state,
      'FOLLOWER_REPLAY',
    );
  });

  it('never follows another leader of a term before its last vote, and challenges only one that would vote', () => {
    const member = new LoneMember({ candidateTermId: 5 });
    for (let challenge = 0; challenge < 8; challenge++) {
      assert.equal(member.step(announce({ isNonVoter: true })).state, 'CANVASS');
      assert.equal(member.step(announce()).state, 'NOMINATE');
      member.msInState();
      member.msInState();
    }
  });

  it('stores the term of a leader before it follows, and names it in its canvass after a restart', () => {
    const written = LoneMember.in('CANVASS')
      .step(announce({ leadershipTermId: 3 }))
      .did(/^persist|^appendTerm/);
    assert.match(written[0]!, /^persistCandidateTerm candidateTermId=3 /);
    assert.match(
      new LoneMember({ candidateTermId: 3 })
        .run()
        .did(/-> 1 canvass/)
        .join(),
      / leadershipTermId=3 /,
    );
  });

  it('ignores a leader that is no member', () => {
    assert.deepEqual(
      LoneMember.in('CANVASS')
        .step(announce({ leaderMemberId: 7 }))
        .did(),
      [],
    );
  });

  it('refuses a leader that does not say how its log continues', () => {
    const message = announce({ termBaseLogPosition: 2 * END, nextLeadershipTermId: -1, nextTermBaseLogPosition: -1 });
    assert.match(
      LoneMember.in('CANVASS')
        .step(message)
        .did(/^report/)
        .join(),
      /no next term is given/,
    );
  });
});

describe('the delay before a member asks for votes', () => {
  it('is none for the first choice, and doubles its range with each lost ballot, four times', () => {
    const member = new LoneMember();
    const delays = Array.from({ length: 7 }, () => {
      const delayMs = member.run(10, ...OTHERS).msInState();
      member.msInState();
      return delayMs;
    });
    assert.deepEqual(delays, [10, 500, 750, 1250, 2250, 2250, 2250]);
  });

  it('is that of the others after a long canvass, or when another member is the first choice', () => {
    const again = (ms: number) =>
      LoneMember.in('FOLLOWER_BALLOT')
        .run(1000 + ms)
        .run(10, ...OTHERS)
        .msInState();
    assert.deepEqual([again(230), again(240)], [10, 380]);
    assert.equal(
      new LoneMember()
        .run(5000)
        .run(10, ...OTHERS)
        .msInState(),
      10,
    );
    const second = new LoneMember({ config: { memberId: 1 } }).run(10, canvass(0), canvass(2));
    second.did();
    assert.equal(second.msInState(), 380);
    assert.equal(second.did(/-> 0 canvassPosition/).length, 4);
  });
});

describe('a candidate', () => {
  it('asks each member once, and again only when the request could not be sent', () => {
    const member = LoneMember.in('CANDIDATE_BALLOT');
    member.refused = /-> 2/;
    assert.deepEqual(
      member
        .run(30)
        .did()
        .map((line) => line[3]),
      ['1', '2', '2', '2'],
    );
    member.refused = undefined;
    assert.equal(member.run(100).did().length, 1);
  });

  it('wins at once with all votes, after the timeout with a quorum, and loses at once by a veto', () => {
    const outcome = (...votes: ReturnType<typeof vote>[]) => {
      const member = LoneMember.in('CANDIDATE_BALLOT').step(...votes);
      return `${member.msInState()} ${member.state}`;
    };
    assert.equal(outcome(vote(1), vote(2)), '10 LEADER_LOG_REPLICATION');
    assert.equal(outcome(vote(1)), '1000 LEADER_LOG_REPLICATION');
    assert.equal(outcome(vote(1), vote(2, { vote: false })), '10 CANVASS');
    assert.equal(outcome(vote(1, { candidateTermId: 0 }), vote(2, { candidateMemberId: 1 }), vote(7)), '1000 CANVASS');
  });

  it('waits twice as long after each ballot without answers, up to 8 s, and says why it has lost the fourth and eighth', () => {
    const member = new LoneMember();
    const durations = Array.from({ length: 9 }, () => {
      member.run(10, ...OTHERS).msInState();
      return member.msInState();
    });
    assert.deepEqual(durations.slice(0, 5), [1000, 2000, 4000, 8000, 8000]);
    const reports = member.did(/^report/);
    assert.equal(reports.length, 2);
    assert.match(
      reports[0]!,
      /lost 4 ballots in a row\. In the last one, no answer came from member 1 or 2 within 8000 ms: check/,
    );
  });

  it('allows the voters three times the time that its own sync has taken', () => {
    const member = LoneMember.in('CANDIDATE_BALLOT');
    member.nowMs += 690;
    assert.equal(member.msInState(), 2310);
  });

  it('has its term on the disk before it asks', () => {
    const member = LoneMember.in('NOMINATE').run(20);
    assert.match(
      member.did(/^persist|requestVote/).join(),
      /^persistCandidateTerm candidateTermId=1 logPosition=0,-> 1/,
    );
  });
});

describe('a voter', () => {
  it('votes once in a term, and never for a shorter log', () => {
    const member = LoneMember.in('CANVASS');
    member.step(requestVote({ logPosition: END - 32 }), requestVote({ candidateMemberId: 2 }));
    member.step(requestVote({ candidateTermId: 2, candidateMemberId: 2 }), requestVote({ candidateTermId: 2 }));
    member.step(
      requestVote({ candidateTermId: 3, candidateMemberId: 0 }),
      requestVote({ candidateTermId: 1, candidateMemberId: 7 }),
    );
    assert.deepEqual(votesOf(member), ['-> 1 false', '-> 2 false', '-> 2 true', '-> 1 false']);
  });

  it('repeats its vote at each status interval, in case its connection was lost during the sync', () => {
    assert.deepEqual(votesOf(LoneMember.in('FOLLOWER_BALLOT').run(350)), Array(3).fill('-> 1 true'));
  });

  it('waits for its candidate until that canvasses again, or the ballot is over', () => {
    assert.equal(LoneMember.in('FOLLOWER_BALLOT').msInState(canvass(2)), 1000);
    assert.equal(LoneMember.in('FOLLOWER_BALLOT').step(canvass(1)).state, 'CANVASS');
  });

  it('leaves its leader before it answers a candidate of a newer term', () => {
    const votes = (logPosition: number) => {
      const member = LoneMember.in('FOLLOWER_REPLAY');
      member.step(requestVote({ candidateTermId: 2, logLeadershipTermId: 1, logPosition }));
      assert.deepEqual([member.state, votesOf(member)], ['INIT', []]);
      return votesOf(member.run().step(...member.answers.splice(0)));
    };
    assert.deepEqual([votes(END), votes(0)], [['-> 1 true'], ['-> 1 false']]);
  });

  it('that has just failed to lead has no veto', () => {
    const member = LoneMember.in('LEADER_INIT').step({ type: 'failed', reason: 'an error' }).reach('CANVASS');
    assert.deepEqual(votesOf(member.step(requestVote({ candidateTermId: 2, logPosition: 0 }))), []);
    assert.deepEqual(votesOf(member.step(requestVote({ candidateTermId: 2, logLeadershipTermId: 1 }))), ['-> 1 true']);
  });
});

describe('the winner of a ballot', () => {
  const stateAfter = (state: Parameters<typeof LoneMember.in>[0], ...messages: Parameters<LoneMember['step']>) =>
    LoneMember.in(state).step(...messages).state;

  it('gives up when it hears of a newer term, and not for its own or an older one', () => {
    for (const state of ['LEADER_LOG_REPLICATION', 'LEADER_REPLAY', 'LEADER_READY'] as const) {
      assert.equal(stateAfter(state, announce({ leadershipTermId: 2 })), 'INIT');
      assert.equal(stateAfter(state, commit({ leadershipTermId: 2 })), 'INIT');
      assert.equal(stateAfter(state, requestVote({ candidateTermId: 2 })), 'INIT');
      assert.equal(stateAfter(state, canvass(1, { logLeadershipTermId: 2 })), 'INIT');
      assert.equal(
        stateAfter(state, announce({ leaderMemberId: 0 }), announce(), commit(), requestVote(), canvass(1)),
        state,
      );
    }
  });

  it('gives up when a member would have to drop entries of a term that it does not know', () => {
    const after = (message: ReturnType<typeof canvass>, votes = [1, 2]) => {
      const member = LoneMember.in('CANDIDATE_BALLOT', { candidateTermId: 2 });
      member.step(...votes.map((id) => vote(id, { candidateTermId: 3 }))).msInState();
      return member.step(message).state === 'INIT';
    };
    assert.equal(after(canvass(2, { logLeadershipTermId: 1, logPosition: END + 32 }), [1]), true);
    assert.equal(after(canvass(2, { logLeadershipTermId: 1 }), [1]), false);
    assert.equal(after(canvass(2, { logLeadershipTermId: 3, logPosition: END + 32 })), false);
    assert.equal(after(canvass(2, { logPosition: END + 32 })), true);
    assert.equal(after(canvass(2, { logPosition: END + 32 }), [1]), false);
  });

  it("gives up for such a log only once, unless one of Java's members votes", () => {
    const newer = canvass(2, { logLeadershipTermId: 1, logPosition: END + 32 });
    const givesUpAgain = (isUnstamped: boolean) => {
      const member = LoneMember.in('CANDIDATE_BALLOT', { candidateTermId: 2 });
      member.step(vote(1, { candidateTermId: 3, isUnstamped })).msInState();
      member.step(newer).reach('LEADER_LOG_REPLICATION');
      return member.step(newer).state === 'INIT';
    };
    assert.equal(givesUpAgain(false), false);
    assert.equal(givesUpAgain(true), true);
  });

  it('announces its term and commit position at each heartbeat interval, as soon as it has a log to offer', () => {
    const member = LoneMember.in('LEADER_LOG_REPLICATION');
    assert.deepEqual(member.run(100, canvass(1)).did(/newLeadershipTerm/), []);
    member.reach('LEADER_REPLAY').did();
    const lines = member
      .run(1000)
      .did(/-> 2/)
      .map((line) => line.split(' ')[2]);
    assert.deepEqual(lines, Array(5).fill(['commitPosition', 'newLeadershipTerm']).flat());
    assert.equal(member.step(canvass(1)).did(/-> 1 newLeadershipTerm/).length, 1);
  });

  it('appends the first entry of its term until the log takes it', () => {
    const member = LoneMember.in('LEADER_READY');
    member.refused = /^appendNew/;
    assert.equal(member.run(30).did(/^appendNew/).length, 3);
    member.refused = undefined;
    assert.equal(member.run().state, 'CLOSED');
    assert.equal(member.run().did(/-> 1 commitPosition/).length, 1);
  });
});
