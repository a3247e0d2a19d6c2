import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { ThreeMembers } from './three-members.ts';

/** Asks the leader to shut down while a message is in flight. Returns the seconds until it is ready to. */
async function shutDownLeader({ areFollowersStalled }: { areFollowersStalled: boolean }) {
  const three = new ThreeMembers();
  await three.connect();
  const leader = await three.leader();
  await three.settle();
  for (const member of three.cluster.members.filter((each) => areFollowersStalled && each !== leader)) {
    member.pause();
  }
  three.send('add 1');
  await three.settle(SECOND_NS / 20);
  const startNs = three.world.now;
  await three.until(() => leader.prepareToClose());
  return { three, leader, seconds: (three.world.now - startNs) / SECOND_NS };
}

describe('a leader that is asked to shut down', () => {
  it('transfers the leadership first', async () => {
    const { three, leader, seconds } = await shutDownLeader({ areFollowersStalled: false });
    assert(seconds < 0.5, `${seconds} s`);
    assert.notEqual(await three.leader(), leader);
  });

  it('waits at most a second for a follower to catch up', async () => {
    const { seconds } = await shutDownLeader({ areFollowersStalled: true });
    assert(Math.abs(seconds - 1) < 0.1, `${seconds} s`);
  });
});
