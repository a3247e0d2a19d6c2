import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { HEARTBEAT_TIMEOUT_NS, ThreeMembers } from './three-members.ts';

const SECOND_NS = 1_000_000_000;
const FORGOTTEN_NS = 11 * SECOND_NS;

describe('a cluster member whose disk returns errors', () => {
  for (const victim of ['leader', 'follower']) {
    it(`ends as ${victim} with one error, and restarts when the disk works again`, async () => {
      const errors: string[] = [];
      let victimId = -1;
      const three = new ThreeMembers({
        onError: (memberId, { message }) => memberId === victimId && errors.push(message),
      });
      await three.connect();
      const leader = await three.leader();
      three.send('add 1');
      await three.until(() => three.messages.includes('sum 1'));
      await three.settle();
      const member = victim === 'leader' ? leader : three.cluster.members.find((other) => other !== leader)!;
      victimId = member.id;
      member.disk.set({ writeError: 1, syncError: 1 });
      three.send('add 2');
      await three.until(() => !member.isRunning, 'it ends');
      const failedAt = three.world.now;
      await three.leader();
      assert(three.world.now - failedAt < 2 * SECOND_NS, 'nobody waits for a timeout');
      three.send('add 4');
      await three.until(() => three.messages.some((message) => message === 'sum 7' || message === 'sum 5'));
      await three.settle(FORGOTTEN_NS);
      const [why, ...rest] = errors;
      assert.match(
        why!,
        /^the archive cannot record the log: .* failed to write .*check its disk, then start it again$/,
      );
      assert(rest.length <= 1 && rest.every((message) => message.includes('cluster-mark.dat')), errors.join('\n'));

      member.kill();
      member.disk.set({ writeError: 0, syncError: 0 });
      three.cluster.start(member.id);
      await three.until(() => member.leadershipTermId === three.cluster.leader?.leadershipTermId, 'it is back');
    });
  }

  it('ends when it cannot write during an election', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({ onError: (_, { message }) => errors.push(message) });
    await three.connect();
    const leader = await three.leader();
    const [member] = three.cluster.members.filter((other) => other !== leader);
    member!.disk.set({ writeError: 1 });
    leader.kill();
    await three.until(() => !member!.isRunning, 'it ends');
    assert(
      // Either the archive notices it first, or the consensus module when it enters the term.
      errors.some((message) =>
        /^(clusterDir=|the archive cannot record the log: ).* this member terminates/.test(message),
      ),
      errors.join('\n'),
    );
  });
});

it('a leader whose disk takes 6 s for a sync is replaced, and its successor keeps the message that waited', async () => {
  const three = new ThreeMembers({ fileSyncLevel: 1 });
  await three.connect();
  const leader = await three.leader();
  leader.disk.set({ syncLatencyNs: 6 * SECOND_NS });
  three.send('add 1');
  await three.settle(3 * HEARTBEAT_TIMEOUT_NS);
  leader.disk.set({ syncLatencyNs: 0 });
  assert.notEqual(await three.leader(), leader);
  three.send('add 2');
  await three.until(() => three.messages.includes('sum 3'));
});
