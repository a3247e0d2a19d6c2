import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { HEARTBEAT_TIMEOUT_NS, ThreeMembers } from './three-members.ts';

const SECOND_NS = 1_000_000_000;
/** Longer than any timeout of driver, clients and cluster. */
const LONG_NS = 25 * SECOND_NS;

describe('a cluster node in one thread that is paused', () => {
  for (const victim of ['leader', 'follower']) {
    it(`continues as a follower with all of its components when it was the ${victim}`, async () => {
      const errors: string[] = [];
      const three = new ThreeMembers({ onError: (memberId, { message }) => errors.push(`${memberId} ${message}`) });
      await three.connect();
      const leader = await three.leader();
      const member = victim === 'leader' ? leader : three.cluster.members.find((other) => other !== leader)!;
      three.send('add 1');
      await three.until(() => three.messages.includes('sum 1'));
      member.pause();
      await three.settle(LONG_NS);
      await three.leader();
      const next = three.cluster.leader!;
      three.send('add 2');
      await three.until(() => three.messages.includes('sum 3'));
      member.resume();
      await three.until(() => three.logs[member.id]!.length > 0 && member.isRunning, 'it goes on');
      await three.settle(HEARTBEAT_TIMEOUT_NS);
      assert.equal(member.isRunning, true, errors.join('\n'));
      assert.equal(three.cluster.leader, next, 'the one that has replaced it leads on');
      three.send('add 4');
      await three.until(() => three.messages.includes('sum 7'));
      await three.until(() => member.leadershipTermId === next.leadershipTermId, 'it follows');
      next.kill();
      await three.leader();
      three.send('add 8');
      await three.until(() => three.messages.includes('sum 15'), 'the quorum needs it');
    });
  }

  for (const [timeouts, heartbeatTimeoutNs, pauseNs] of [
    ['upstream', 10 * SECOND_NS, 8 * SECOND_NS],
    ['local-network', 5 * SECOND_NS, 2.5 * SECOND_NS],
  ] as const) {
    it(`still leads after less than the heartbeat timeout, although the drivers of the others had closed its images: ${timeouts}`, async () => {
      const three = new ThreeMembers({
        variables: { AERON_TIMEOUTS: timeouts },
        consensusModule: {
          leaderHeartbeatTimeoutNs: heartbeatTimeoutNs,
          startupCanvassTimeoutNs: 2 * heartbeatTimeoutNs,
        },
      });
      await three.connect();
      const leader = await three.leader();
      leader.pause();
      await three.settle(pauseNs);
      leader.resume();
      await three.settle(3 * SECOND_NS);
      const terms = three.cluster.members.map(({ leadershipTermId }) => leadershipTermId);
      assert.deepEqual([three.cluster.leader?.id, ...terms], [leader.id, 0, 0, 0]);
    });
  }
});
