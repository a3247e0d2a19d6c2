import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { LogPurged } from '../../../../src/cluster/consensus/core/messages.ts';
import { canvass, END, LoneMember } from './lone-member.ts';

const purged = (rest: Partial<LogPurged> = {}): LogPurged => ({
  type: 'logPurged',
  leadershipTermId: 1,
  logPosition: 10 * END,
  logStartPosition: 5 * END,
  followerLogPosition: END,
  leaderMemberId: 1,
  ...rest,
});

describe('a leader whose log is purged', () => {
  for (const state of ['LEADING', 'LEADER_INIT'] as const) {
    it(`offers a snapshot instead of its log to a member that lacks more, in ${state}`, () => {
      const member = LoneMember.in(state);
      member.tick.logStartPosition = END / 2;
      member.run().did();
      const answerTo = (logPosition: number) =>
        member
          .step(canvass(2, { logPosition }))
          .did(/^-> 2/)
          .map((line) => line.split(' ')[2]);
      assert.deepEqual(answerTo(END / 2), ['newLeadershipTerm']);
      assert.equal(member.core.offersCopies, state === 'LEADING');
      assert.deepEqual(answerTo(END / 2 - 32), ['logPurged']);
      assert.equal(member.core.offersCopies, true);
    });
  }
});

describe('a member that is told that the log is purged', () => {
  const restarts = (member: LoneMember, message: LogPurged) => member.step(message).did(/^restartFromSnapshot/).length;

  it('restarts in order to copy a snapshot', () => {
    assert.equal(restarts(LoneMember.in('CANVASS'), purged()), 1);
  });

  it('does so too when the answer is so late that it already tries to follow', () => {
    for (const state of ['FOLLOWER_LOG_REPLICATION', 'FOLLOWER_CATCHUP_INIT'] as const) {
      assert.equal(restarts(LoneMember.in(state), purged()), 1, state);
    }
  });

  it('does not when that is about an earlier log, of an earlier term or of a stranger, or when it follows a leader', () => {
    assert.equal(restarts(LoneMember.in('CANVASS'), purged({ followerLogPosition: 0 })), 0);
    assert.equal(restarts(LoneMember.in('CANVASS'), purged({ leadershipTermId: -1 })), 0);
    assert.equal(restarts(LoneMember.in('CANVASS'), purged({ leaderMemberId: 9 })), 0);
    assert.equal(restarts(LoneMember.in('FOLLOWING'), purged()), 0);
  });
});
