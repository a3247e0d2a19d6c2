import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MILLISECOND_NS, SECOND_NS } from '../../src/agrona/internal.ts';
import { Aeron } from '../../src/client/internal.ts';
import { ClusterClient, SessionState } from '../../src/cluster/client/mod.ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';

const COUNT = 300;

it(`A failover keeps ${COUNT} sessions and loses no reply, although each duty cycle takes 5 ms`, async (test) => {
  const world = new SimulatedWorld({ seed: 1, cycleNs: 5 * MILLISECOND_NS, idleNs: 5 * MILLISECOND_NS });
  const timeouts = 'local-network';
  let closedCount = 0;
  const cluster = SimulatedCluster.launch(world, {
    newService: () => ({
      onSessionMessage: (session) => void session?.offer(new Uint8Array(1)),
      onSessionClose: () => void closedCount++,
    }),
    consensusModule: { maxConcurrentSessions: COUNT },
    variables: { AERON_TIMEOUTS: timeouts },
  });
  assert(world.runUntil(() => cluster.leader !== undefined, 30 * SECOND_NS));
  const leader = cluster.leader!;
  const { host } = SimulatedMediaDriver.launch(world.host('clients', { addresses: ['10.0.0.9'] }), { timeouts });
  const { platform } = host.process('clients');
  const aeron = Aeron.connectBlocking({ platform });
  const clients: ClusterClient[] = [];
  const told: ClusterClient[] = [];
  let replyCount = 0;
  for (let i = 0; i < COUNT; i++) {
    void ClusterClient.connect({
      aeron,
      platform,
      ingressChannel: 'aeron:udp?term-length=64k',
      ingressEndpoints: cluster.ingressEndpoints.split(',')[leader.id]!,
      egressChannel: 'aeron:udp?endpoint=10.0.0.9:0|term-length=64k',
      onMessage: () => void replyCount++,
    }).then((client) => {
      clients.push(client);
      client.on('newLeader', () => {
        told.push(client);
        void client.send('again');
      });
    });
  }
  assert(await world.settleUntil(() => clients.length === COUNT, 10 * SECOND_NS));
  const busy = clients.reduce((a, b) => (a.clusterSessionId > b.clusterSessionId ? a : b));
  for (let i = 0; i < 20; i++) {
    void busy.send('work');
  }
  assert(await world.settleUntil(() => replyCount === 20, SECOND_NS));
  await world.settleUntil(() => false, 100 * MILLISECOND_NS);
  replyCount = 0;
  leader.kill();
  const killedNs = world.now;
  const hasMoved = ({ state, leaderMemberId }: ClusterClient): boolean =>
    state === SessionState.CONNECTED && leaderMemberId !== leader.id;
  await world.settleUntil(() => replyCount === COUNT, 3 * SECOND_NS);
  test.diagnostic(`${(world.now - killedNs) / MILLISECOND_NS} ms`);
  assert.deepEqual([clients.filter(hasMoved).length, replyCount, closedCount], [COUNT, COUNT, 0]);
  assert(told.indexOf(busy) < COUNT / 2, `${told.indexOf(busy)} idle clients were reached before the busy one`);
});
