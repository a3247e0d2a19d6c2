import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ConsensusEvent } from '../../../../src/cluster/consensus/core/events.ts';
import { Invariants } from '../../../../src/cluster/consensus/core/invariants.ts';
import type { NewLeadershipTerm } from '../../../../src/cluster/consensus/core/messages.ts';
import { ClusterRole, ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import {
  announce,
  append,
  canvass,
  commit,
  END,
  LoneMember,
  type LoneOptions,
  requestVote,
  vote,
} from './lone-member.ts';

const FAILED = { type: 'failed', reason: 'an error' } as const;
const LOG_ENDED = { type: 'logImageClosed', isEndOfStream: true } as const;
const takeOver = (successorMemberId: number) =>
  ({ type: 'takeOver', leadershipTermId: 1, logPosition: END, leaderMemberId: 1, successorMemberId }) as const;
const termReplayed = (leadershipTermId: number, termBaseLogPosition: number) =>
  ({
    type: 'termReplayed',
    leadershipTermId,
    termBaseLogPosition,
    logPosition: termBaseLogPosition + 64,
    timestamp: 77n,
  }) as const;
const termsAt = (...bases: number[]) =>
  bases.map((termBaseLogPosition, leadershipTermId) => ({
    leadershipTermId,
    termBaseLogPosition,
    logPosition: bases[leadershipTermId + 1] ?? -1,
  }));
/** A follower whose leader, member 1, has closed. */
const orphan = () => LoneMember.in('FOLLOWING').step(commit(), LOG_ENDED).reach('CANVASS');

/** Lets the election fail, and returns the member in its next canvass. */
function again(member: LoneMember): LoneMember {
  member.step(FAILED).reach('CANVASS').did();
  return member;
}

/** The end of the log that the member reports in its next duty cycle, as `term:position`. */
function reported(member: LoneMember): string {
  member.did();
  return member
    .run()
    .did(/-> 1 (canvass|append)Position/)
    .map((line) => /TermId=(\S+) logPosition=(\S+)/.exec(line)!.slice(1).join(':'))
    .join();
}

describe('the beginning of an election', () => {
  it('ends the leadership at once, also that of a member that was only about to lead', () => {
    assert.equal(
      LoneMember.in('LEADING')
        .step(commit({ leadershipTermId: 2 }))
        .did()[0],
      'role LEADER => FOLLOWER',
    );
    assert.equal(LoneMember.in('LEADER_INIT').step(FAILED).run().core.role, ClusterRole.FOLLOWER);
  });

  it('is planned only when the leader hands over', () => {
    const isPlanned = (event: ConsensusEvent) =>
      LoneMember.in('FOLLOWING')
        .run(10, event)
        .did(/^electionStarted/)
        .map((line) => line.includes('isPlanned=true'));
    assert.deepEqual([takeOver(2), LOG_ENDED].flatMap(isPlanned), [true, false]);
  });

  it('does not wait for space on the disk unless something has failed', () => {
    const member = LoneMember.in('FOLLOWING');
    member.tick.hasRoom = false;
    assert.equal(
      member
        .run()
        .step(LOG_ENDED)
        .step(...member.answers).state,
      'CANVASS',
    );
  });

  it('leaves the log again after another error during its pause', () => {
    const member = new LoneMember().step(FAILED).run();
    assert.equal(
      member
        .step(...member.answers, FAILED)
        .run()
        .did(/^prepare/).length,
      2,
    );
  });

  it('waits for a leader that has not closed, and for one that has announced itself since', () => {
    const stateOf = (member: LoneMember) => member.reach('CANVASS').run(10, canvass(2)).state;
    assert.equal(stateOf(LoneMember.in('FOLLOWING').step(commit({ leadershipTermId: 2 }))), 'CANVASS');
    assert.equal(
      stateOf(LoneMember.in('FOLLOWING').step(announce(), { ...LOG_ENDED, isEndOfStream: false })),
      'CANVASS',
    );
    assert.equal(stateOf(orphan()), 'NOMINATE');
    assert.equal(stateOf(orphan().step(announce({ logLeadershipTermId: 7, termBaseLogPosition: 0 }))), 'CANVASS');
  });

  it('waits for all members since the start of this one, whatever its clock showed then', () => {
    assert.equal(
      new LoneMember({ startMs: 5000, config: { startupCanvassTimeoutNs: 50e6 } }).msInState(canvass(1)),
      50,
    );
  });

  it('waits for a lost leader for a whole timeout after its last heartbeat', () => {
    const member = LoneMember.in('FOLLOWING', { config: { leaderHeartbeatTimeoutNs: 100e6 } }).run(200, commit());
    assert.equal(
      member
        .step({ ...LOG_ENDED, isEndOfStream: false })
        .reach('CANVASS')
        .msInState(canvass(2)),
      100,
    );
  });
});

describe('the successor that a leader has named', () => {
  it('asks for votes at once, also after a long canvass, but has only one such ballot', () => {
    const member = orphan().run(300).step(takeOver(0)).run(20);
    assert.equal(member.state, 'CANDIDATE_BALLOT');
    assert.equal(member.step(vote(2, { candidateTermId: 2, vote: false })).run(50).state, 'CANVASS');
  });

  it('gets time from the member that would have been the first choice', () => {
    assert.equal(orphan().run(10, canvass(2)).step(takeOver(2)).msInState(), 380);
  });
});

describe('a member that has no leader yet', () => {
  it('asks for votes without any delay if it is the first choice', () => {
    const member = LoneMember.in('NOMINATE');
    assert.equal(member.step(member.tick).state, 'CANDIDATE_BALLOT');
  });

  it('tells its position to a late member until the ballot begins', () => {
    const answers = (ms: number) => {
      const member = orphan().run(ms, canvass(2));
      member.did();
      return member.step(canvass(1)).did(/-> 1 canvassPosition/).length;
    };
    assert.deepEqual([10, 20].map(answers), [1, 0]);
  });

  it('leaves the first choice time before it challenges an older leader', () => {
    assert.equal(
      new LoneMember({ candidateTermId: 5, config: { memberId: 2 } }).step(canvass(0), announce()).msInState(),
      380,
    );
  });

  it('wins at once by the vote of a member that it had not heard before', () => {
    const member = new LoneMember({ candidateTermId: 5 }).step(announce()).run();
    assert.equal(member.run(10, vote(1, { candidateTermId: 6 })).state, 'LEADER_LOG_REPLICATION');
  });

  it('refuses its vote to a log that lacks a single byte, or a single term', () => {
    for (const log of [{ logPosition: END - 1 }, { logLeadershipTermId: -1 }]) {
      assert.match(new LoneMember().step(requestVote(log)).did().join(), /vote=false/);
    }
  });

  it('follows a leader in each state of the ballot, but not its own late announcement', () => {
    for (const state of ['CANVASS', 'NOMINATE', 'CANDIDATE_BALLOT', 'FOLLOWER_BALLOT'] as const) {
      assert.deepEqual(
        LoneMember.in(state)
          .step(announce({ leaderMemberId: 0, leadershipTermId: 0 }))
          .did(),
        [],
      );
      const { core } = LoneMember.in(state).step(announce());
      assert.deepEqual([core.followedMemberId, core.role], [1, ClusterRole.FOLLOWER]);
    }
  });

  it('follows again in a term that it has entered before the leader', () => {
    assert.equal(again(LoneMember.in('FOLLOWER_REPLAY')).step(announce()).state, 'FOLLOWER_REPLAY');
  });

  it('restarts with what a leader of its own term has said about its purged log', () => {
    const message = {
      type: 'logPurged',
      leadershipTermId: 0,
      logPosition: 4096,
      logStartPosition: 2048,
      followerLogPosition: END,
      leaderMemberId: 1,
    } as const;
    assert.deepEqual(new LoneMember().step(message).last.restartFromSnapshot, { type: 'restartFromSnapshot', message });
  });

  it('is not confused by a late vote of an earlier ballot', () => {
    const member = LoneMember.in('CANDIDATE_BALLOT').step(
      vote(1),
      vote(2),
      vote(2, { candidateTermId: 0, vote: false }),
    );
    assert.equal(member.run().state, 'LEADER_LOG_REPLICATION');
  });
});

describe('a member that is about to lead', () => {
  /** A winner whose announcements nobody answers. */
  function winner(options?: LoneOptions, voters = [1, 2]): LoneMember {
    const member = LoneMember.in('CANDIDATE_BALLOT', options);
    member.refused = /newLeadershipTerm /;
    member.step(...voters.map((id) => vote(id))).msInState();
    member.answers = member.answers.filter(({ type }) => type === 'logPublicationAdded');
    return member;
  }

  it('answers a member that canvasses in its new term, but counts it only when it has joined', () => {
    const member = winner({ commitPosition: END })
      .reach('LEADER_READY')
      .run(20, canvass(1, { logLeadershipTermId: 1 }));
    assert.deepEqual(
      [member.state, member.did(/-> 1 newLeadershipTerm logLeadershipTermId=1/).length],
      ['LEADER_READY', 2],
    );
    assert.equal(member.run(10, append(1, END)).state, 'CLOSED');
  });

  it('commits earlier terms before a quorum has entered its own only if they are applied, even when all have voted', () => {
    const commits = (member: LoneMember) => member.run().did(/-> 1 commitPosition .*logPosition=640/).length > 0;
    assert.deepEqual([winner(), winner({ commitPosition: END }, [1]), winner({}, [1])].map(commits), [
      false,
      true,
      false,
    ]);
  });

  it('enters its term before the others only if it is the appointed leader', () => {
    assert.deepEqual(
      [0, -1].map((appointedLeaderId) => winner({ config: { appointedLeaderId } }).did(/^appendTerm/).length),
      [1, 0],
    );
  });

  it('announces its term as soon as it has a new publication, and never that of an earlier attempt', () => {
    const member = again(LoneMember.in('LEADER_INIT', { config: { appointedLeaderId: 0 } })).reach(
      'LEADER_LOG_REPLICATION',
    );
    assert.deepEqual(member.run(20).did(/newLeadershipTerm/), []);
    assert.equal(member.run(10, { type: 'logPublicationAdded', sessionId: 6 }).did(/logSessionId=6/).length, 2);
    assert.equal(member.reach('CLOSED').did(/^joinLogAsLeader/).length, 1);
  });

  it('sends heartbeats in a second attempt, although it can commit less than in the first', () => {
    const member = LoneMember.in('LEADER_REPLAY')
      .step(commit({ leadershipTermId: 2 }))
      .reach('CANDIDATE_BALLOT');
    member.step(vote(1, { candidateTermId: 2 })).msInState();
    member.did();
    assert.deepEqual(member.run().did(/-> 1 commitPosition/), [
      '-> 1 commitPosition leadershipTermId=2 logPosition=0 leaderMemberId=0',
    ]);
  });

  it('still counts itself when its services take longer than a heartbeat timeout to join', () => {
    const member = LoneMember.in('LEADER_INIT', { config: { leaderHeartbeatTimeoutNs: 100e6 } });
    assert.equal(member.run(410, append(1, END)).did(/-> 1 commitPosition .*logPosition=640/).length, 3);
  });

  it('takes no other answer for the one that it waits for', () => {
    for (const state of ['LEADER_REPLAY', 'LEADER_INIT'] as const) {
      assert.equal(LoneMember.in(state).run().step(termReplayed(0, 0)).state, state);
    }
  });
});

describe('a member that knows its leader', () => {
  /** Lets a member catch up in term 5. Returns how far it may apply the log while that is not being recorded. */
  function limitWithoutRecording(member: LoneMember, base: number): number {
    member.answers = [];
    member.step(
      announce({
        leadershipTermId: 5,
        nextTermBaseLogPosition: base,
        termBaseLogPosition: base,
        logPosition: 4096,
        commitPosition: 4096,
      }),
    );
    return member.reach('FOLLOWER_CATCHUP').core.logLimit(-1);
  }
  /** Term 3 begins at 1920. Term 1 is the next one for this member. */
  const FAR_AHEAD = { leadershipTermId: 3, termBaseLogPosition: 1920, logPosition: 1920, nextLogPosition: 1280 };

  it('logs each step with its terms and positions, and remembers its last vote', () => {
    const member = new LoneMember({ candidateTermId: 5, commitPosition: 64, config: { appointedLeaderId: 1 } });
    const first = {
      type: 'electionStateChanged',
      from: ElectionState.INIT,
      to: ElectionState.CANVASS,
      leaderMemberId: -1,
      candidateTermId: 5,
      leadershipTermId: 0,
      logPosition: 64,
      logLeadershipTermId: 0,
      appendPosition: END,
      catchupPosition: -1,
      reason: '',
    };
    assert.deepEqual(member.last.electionStateChanged, first);
    const entered = { ...first, leadershipTermId: 2, logLeadershipTermId: 2 };
    assert.deepEqual(member.step(announce({ leadershipTermId: 2, logPosition: 1280 })).last.electionStateChanged, {
      ...entered,
      from: ElectionState.CANVASS,
      to: ElectionState.FOLLOWER_REPLAY,
      leaderMemberId: 1,
      catchupPosition: 1280,
    });
    assert.deepEqual(again(member).last.electionStateChanged, entered);
  });

  it('continues where its recording ends: after a start, an error, a truncation or a replication', () => {
    const prepared = (member: LoneMember, appendPosition: number) =>
      member.run(200).step({ type: 'prepared', logPosition: 0, appendPosition });
    const inSecondTerm = new LoneMember({ terms: termsAt(0, 320), logLeadershipTermId: 1 });
    const shorter = announce({ logLeadershipTermId: 1, leadershipTermId: 2, nextTermBaseLogPosition: 256 });
    for (const [member, end] of [
      [new LoneMember(), END],
      [prepared(new LoneMember().step(FAILED), 704), 704],
      [prepared(inSecondTerm.step(shorter), -1), 256],
      [LoneMember.in('FOLLOWER_LOG_REPLICATION').reach('CANVASS'), 1280],
    ] as const) {
      assert.deepEqual([reported(member), limitWithoutRecording(member, end)], [`0:${end}`, end]);
    }
  });

  it('enters the term of its snapshot with the recording that its first replication makes', () => {
    const member = LoneMember.in('FOLLOWER_LOG_REPLICATION', {
      terms: [],
      termBaseLogPosition: 64,
      logRecordingId: -1,
    }).run();
    assert.deepEqual(member.step({ type: 'replicationProgress', recordingId: 3, position: 704 }).did(/^appendTerm/), [
      'appendTerm recordingId=3 leadershipTermId=0 termBaseLogPosition=64',
    ]);
  });

  it('is in the next term as soon as it has replicated a part of that', () => {
    const member = LoneMember.in('FOLLOWER_LOG_REPLICATION').reach('CANVASS');
    member.step(announce({ ...FAR_AHEAD, nextTermBaseLogPosition: 1280, nextLogPosition: 1600 })).run(20);
    assert.equal(reported(member.step({ type: 'replicationProgress', recordingId: 7, position: 1344 })), '1:1344');
    assert.equal(member.state, 'FOLLOWER_LOG_REPLICATION');
  });

  it('enters an empty term without a replication', () => {
    const member = new LoneMember().step(announce({ ...FAR_AHEAD, nextLogPosition: END })).run();
    assert.deepEqual([member.did(/^start/), reported(member)], [[], '1:640']);
  });

  it('replays only what is committed and not applied yet', () => {
    const next = (commitPosition: number) => {
      const message = announce({ leadershipTermId: 0, termBaseLogPosition: 0, commitPosition });
      return LoneMember.in('CANVASS', { commitPosition: 128 }).step(message).run().did().at(-1);
    };
    assert.deepEqual([0, 64, 128, 192].map(next), [
      '-> 1 appendPosition leadershipTermId=0 logPosition=640 followerMemberId=0 isCatchup=false isReplaying=true',
      'FOLLOWER_REPLAY => CANVASS "log replay rejected: logPosition=128 is greater than quorumPosition=64"',
      'FOLLOWER_REPLAY => CANVASS "log replay rejected: logPosition=128 is equal to quorumPosition=128"',
      'startReplay position=128 stopPosition=192',
    ]);
  });

  it('tells its services that the whole cluster has started, and joins once', () => {
    const member = new LoneMember().step(announce({ isStartup: true })).reach('FOLLOWER_READY');
    assert.deepEqual(member.did(/^join/), ['joinLogAsFollower joinPosition=640 isStartup=true']);
    assert.equal(member.step({ type: 'joinedLogAsFollower', recordingId: 3 }).core.logRecordingId, 7);
  });

  it('joins in its next attempt when it has failed while it joined', () => {
    const member = LoneMember.in('FOLLOWER_LOG_AWAIT');
    again(member.run(10, ...member.answers))
      .step(announce())
      .reach('FOLLOWER_LOG_AWAIT');
    assert.deepEqual(member.run(20).did(/^join/), [], 'the image of the first attempt is gone');
    assert.equal(member.reach('CLOSED').did(/^join/).length, 1);
  });
});

describe('a member that catches up', () => {
  const AHEAD: NewLeadershipTerm = announce({ logPosition: 1280 });

  it('says so with its position, a heartbeat interval after it has asked for the replay', () => {
    const member = LoneMember.in('FOLLOWER_CATCHUP').step(termReplayed(1, END));
    assert.deepEqual(member.run(180).did(/^->/), []);
    assert.deepEqual(member.run().did(), [
      '-> 1 appendPosition leadershipTermId=1 logPosition=640 followerMemberId=0 isCatchup=true',
    ]);
  });

  it('has the whole timeout for progress after it has joined', () => {
    const member = LoneMember.in('FOLLOWER_CATCHUP_AWAIT', { config: { joinTimeoutNs: 100e6 } });
    assert.equal(member.run(50).reach('FOLLOWER_CATCHUP').msInState(), 100);
  });

  it('enters a term that it finds in the log with the time of that entry', () => {
    const member = LoneMember.in('FOLLOWER_CATCHUP').step(termReplayed(2, 704));
    assert.deepEqual(member.did(/^appendTerm/), [
      'appendTerm recordingId=7 leadershipTermId=2 termBaseLogPosition=704 timestamp=77',
    ]);
    assert.match(
      again(member)
        .run()
        .did(/-> 1 canvass/)
        .join(),
      / logLeadershipTermId=2 /,
    );
  });

  it('continues until it has applied what the leader has committed meanwhile', () => {
    const member = LoneMember.in('FOLLOWER_CATCHUP').step(termReplayed(1, END), commit({ logPosition: 1920 }));
    const after = (position: number) => {
      member.tick.appendPosition = member.tick.logPosition = position;
      return member.run(10, { type: 'stopCatchup', leadershipTermId: 1, followerMemberId: 0 }).did(/^add|=>/);
    };
    assert.deepEqual([1280, 1920].map(after), [
      [],
      ['addLogDestination destination=live', 'FOLLOWER_CATCHUP => FOLLOWER_LOG_INIT'],
    ]);
    assert.match(member.step(requestVote()).did().join(), / vote .*logPosition=1920 /);
  });

  it('uses neither the endpoint nor the live log of an earlier attempt', () => {
    const member = LoneMember.in('FOLLOWER_CATCHUP');
    member.tick.appendPosition = 1280;
    member.run().step({ type: 'logDestinationAdded' });
    member.tick.appendPosition = END;
    assert.deepEqual(again(member).step(AHEAD).reach('FOLLOWER_CATCHUP_INIT').run(20).did(/^->/), []);
    assert.deepEqual(member.reach('FOLLOWER_CATCHUP').did(/^->/), [
      '-> 1 catchupPosition leadershipTermId=1 logPosition=640 followerMemberId=0 catchupEndpoint=u0:1',
    ]);
    member.tick.appendPosition = 1280;
    assert.deepEqual(member.run().did(), ['addLogDestination destination=live']);
  });
});

describe('a member whose own components report the impossible', () => {
  it('terminates, in an election and after it', () => {
    assert.throws(
      () => LoneMember.in('LEADER_INIT').step({ type: 'replayDone', position: 1280 }),
      /nothing is applied before a quorum has it/,
    );
    assert.throws(
      () => LoneMember.in('FOLLOWING').run().step(termReplayed(0, 0)),
      /the term of a member never goes back/,
    );
  });
});

describe('a member that protects what is committed', () => {
  it('keeps its log when a leader lacks a part of that, and tries again after a heartbeat timeout', () => {
    const member = LoneMember.in('CANVASS', { commitPosition: 128, config: { leaderHeartbeatTimeoutNs: 100e6 } });
    member.step(announce({ nextTermBaseLogPosition: 64 })).reach('CANVASS');
    assert.match(member.did(/^report|^truncate/).join('\n'), /^report .*lacks what is committed here.*$/);
    assert.equal(member.nowMs, 100);
  });

  it('takes no request for its vote that is more than a million terms ahead', () => {
    const states = [1_000_000, 1_000_001].map(
      (candidateTermId) => new LoneMember().step(requestVote({ candidateTermId })).state,
    );
    assert.deepEqual(states, ['FOLLOWER_BALLOT', 'CANVASS']);
  });

  for (const [check, what] of [
    ['onVote', 'the vote'],
    ['onTransition', 'its next state'],
  ] as const) {
    it(`sends no vote when ${what} would break a rule`, (t) => {
      const member = LoneMember.in('CANVASS');
      t.mock.method(Invariants.prototype, check, () => assert.fail('a broken rule'));
      assert.throws(() => member.step(requestVote()), /a broken rule/);
      assert.deepEqual(member.did(), []);
    });
  }
});
