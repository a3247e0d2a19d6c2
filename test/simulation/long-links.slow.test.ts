import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MILLISECOND_NS, SECOND_NS } from '../../src/agrona/internal.ts';
import { ClusterClient } from '../../src/cluster/mod.ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';

const MB = 1_000_000;
const BLOCK = new Uint8Array(8192);

it('distant members replicate at the rate of their lossy links, and one catches up without an election', async (test) => {
  const world = new SimulatedWorld({
    seed: 1,
    cycleNs: 100_000,
    links: { latencyNs: 30 * MILLISECOND_NS, bandwidth: 4 * MB, queueLength: 8 * MB, loss: 0.01 },
    variablesOf: () => ({ AERON_ADAPTIVE_CONGESTION_CONTROL: 'true', AERON_TIMEOUTS: 'local-network' }),
  });
  const appliedLengths = [0, 0, 0];
  const terms = new Set<unknown>();
  const cluster = SimulatedCluster.launch(world, {
    consensusModule: { logChannel: 'aeron:udp?term-length=4m' },
    newService: (id) => {
      appliedLengths[id] = 0;
      return {
        onStart: () => {},
        onTakeSnapshot: () => {},
        onNewLeadershipTermEvent: ({ leadershipTermId }) => void terms.add(leadershipTermId),
        onSessionMessage: () => {
          appliedLengths[id]! += BLOCK.length;
        },
      };
    },
  });
  assert(world.runUntil(() => terms.size > 0 && cluster.leader !== undefined, 60 * SECOND_NS));
  const { host } = SimulatedMediaDriver.launch(world.host('client', { addresses: ['10.0.1.1'] }));
  let client: ClusterClient | undefined;
  void ClusterClient.connect({
    platform: host.process('client').platform,
    ingressChannel: 'aeron:udp?term-length=1m',
    ingressEndpoints: cluster.ingressEndpoints,
    egressChannel: 'aeron:udp?endpoint=10.0.1.1:9100',
  }).then((connected) => {
    client = connected;
  });
  assert(await world.settleUntil(() => client !== undefined, 10 * SECOND_NS));
  const leaderId = cluster.leader!.id;
  const termCount = terms.size;
  /** Offers blocks every 10 ms. Returns the committed MB/s. */
  const write = (seconds: number, blockCount: number): number => {
    const before = appliedLengths[leaderId]!;
    for (let step = 0; step < seconds * 100; step++) {
      for (let i = 0; i < blockCount; i++) {
        client!.session.offer(BLOCK);
      }
      world.run(10 * MILLISECOND_NS);
    }
    return (appliedLengths[leaderId]! - before) / seconds / MB;
  };

  write(1, 6);
  const fullRate = write(1, 6);
  const followerId = (leaderId + 1) % 3;
  cluster.members[followerId]!.kill();
  write(2, 6);
  cluster.start(followerId);
  const liveRate = write(6, 1);
  const lagLength = appliedLengths[leaderId]! - appliedLengths[followerId]!;
  const seen = JSON.stringify({ fullRate, liveRate, lagLength });
  test.diagnostic(seen);
  assert(fullRate > 2.5 && liveRate > 0.75 && lagLength < MB / 2, seen);
  assert.equal(terms.size, termCount);
});
