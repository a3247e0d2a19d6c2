import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connectCluster } from 'aeron-ts';
import { Observer } from '../../src/observe/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { Place, until } from '../robustness/place.ts';

it('three real members of a ClusteredService keep their state and a session through a failover', async (test) => {
  const place = new Place();
  test.after(() => place.clear());
  const shop = new MemberProcesses(place, 3);
  await Promise.all([0, 1, 2].map((member) => shop.start(member, '../launch/member-main')));
  // A member counts towards the quorum only after it has caught up once.
  const observer = new Observer(nativePlatform(), { directories: [shop.dir] });
  const joined = () => observer.observe().members.filter(({ electionState }) => electionState === 'CLOSED');
  await until('all members have joined', () => shop.leader >= 0 && joined().length === 3);
  await using client = await connectCluster({ members: shop.members });
  const buy = async (count: string) => {
    await client.send(count);
    const { value } = await client.messages({ signal: AbortSignal.timeout(120_000) }).next();
    return new TextDecoder().decode(value!.data);
  };
  assert.equal(await buy('2'), '98');

  const killed = client.leaderMemberId;
  const elected = new Promise((resolve) => client.on('newLeader', resolve));
  await shop.processes[killed]!.kill('SIGKILL');
  await elected;
  assert.equal(await buy('3'), '95');
  assert.notEqual(client.leaderMemberId, killed);
});
