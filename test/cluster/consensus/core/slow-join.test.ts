import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { announce, append, canvass, commit, END, LoneMember, requestVote } from './lone-member.ts';

const SECOND_NS = 1_000_000_000;
/** A sync counts beyond the heartbeat interval, so the allowance for syncs is 3 s. */
const SLOW = {
  syncMs: 1200,
  config: { leaderHeartbeatTimeoutNs: SECOND_NS, joinTimeoutNs: SECOND_NS, leaderHeartbeatIntervalNs: SECOND_NS / 5 },
};
const FAST = { ...SLOW, syncMs: 0 };
/** The report of member 1 while it copies term 0, of which it has half. */
const COPYING = append(1, END / 2, { leadershipTermId: 0 });
const secondsIn = (member: LoneMember, ...events: Parameters<LoneMember['msInState']>) =>
  Math.round(member.msInState(...events) / 1000);

describe('a follower on a slow disk', () => {
  const hasVoted = () => new LoneMember(SLOW).step(requestVote()).run();

  it('waits for its archive once the source of a copy has answered', () => {
    const copy = () => {
      const base = 2 * END;
      const member = hasVoted().step(
        announce({ logPosition: base, termBaseLogPosition: base, nextTermBaseLogPosition: base }),
      );
      return member.run();
    };
    assert.equal(secondsIn(copy()), 4);
    const answered = copy().run(2000).step({ type: 'replicationProgress', recordingId: 7, position: END });
    assert.equal(secondsIn(answered), 7);
    assert.match(answered.did(/^-> 1 appendPosition/)[0]!, /leadershipTermId=0 logPosition=640/);
  });

  it('waits for its archive at the start of a catch-up', () => {
    const member = hasVoted();
    member.answers = [];
    member.step(announce({ logPosition: 2 * END })).reach('FOLLOWER_CATCHUP');
    assert.equal(secondsIn(member), 7);
  });

  it('allows for the syncs of a new leader, until that has committed an entry', () => {
    const following = () => {
      const member = hasVoted();
      member.answers = [];
      return member.step(announce()).reach('CLOSED');
    };
    assert.equal(secondsIn(following()), 4);
    assert.equal(secondsIn(following().step(commit({ logPosition: END + 64 }))), 1);
  });
});

describe('a winner', () => {
  const winner = () => LoneMember.in('LEADER_LOG_REPLICATION', FAST).step(canvass(1, { logPosition: END / 2 }));

  it('waits for a copy that has begun, although it does not grow', () => {
    assert.equal(secondsIn(winner()), 2);
    assert.equal(secondsIn(winner(), COPYING), Infinity);
  });

  it('does not wait for the third such copy', () => {
    const member = winner();
    for (let copies = 0; copies < 2; copies++) {
      member.run(5000, COPYING).step(canvass(1, { logPosition: END / 2 }));
    }
    assert.equal(member.state, 'LEADER_LOG_REPLICATION');
    assert.equal(secondsIn(member, COPYING), 2);
  });
});

describe('a leader without a quorum', () => {
  function committed(member: LoneMember): LoneMember {
    Object.assign(member.tick, { appendPosition: END + 64, publicationPosition: END + 64 });
    return member.run(10, append(2, END + 64));
  }

  it('waits for a member between its copy and its join', () => {
    assert.equal(secondsIn(committed(LoneMember.in('LEADING', FAST))), 1);
    assert.equal(secondsIn(committed(LoneMember.in('LEADING', FAST)).step(COPYING)), 2);
  });

  it('waits for slow disks, until it has committed an entry', () => {
    assert.equal(secondsIn(LoneMember.in('LEADING', SLOW)), 7);
    assert.equal(secondsIn(committed(LoneMember.in('LEADING', SLOW))), 1);
  });
});
