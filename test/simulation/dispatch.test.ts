import assert from 'node:assert/strict';
import { it } from 'node:test';
import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../src/agrona/internal.ts';
import { ArchiveConductor } from '../../src/archive/server/archive-conductor.ts';
import { type Cluster, ClusterClient, type ClusteredService, sendReply } from '../../src/cluster/mod.ts';
import { ClusteredServiceAgent } from '../../src/cluster/service/clustered-service-agent.ts';
import { acceptReads } from '../../src/cluster/service/mod.ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';

const READ = { schemaId: 7, templateId: 7 };
const SHORT_TERMS = 'aeron:udp?term-length=64k';

function echo(): ClusteredService {
  let cluster: Cluster;
  return {
    onStart(started) {
      cluster = started;
    },
    onSessionMessage(session, _timestamp, _buffer, _offset, length) {
      acceptReads(cluster, { ...READ, onRead: (reader) => sendReply(cluster, reader, AtomicBuffer.allocate(8)) });
      sendReply(cluster, session!, AtomicBuffer.allocate(length));
    },
    onTakeSnapshot() {},
  };
}

/** Returns a function that makes calls together, and returns the time until the last reply. */
async function connectedCluster(fragmentLimit: number) {
  const world = new SimulatedWorld({ seed: 1 });
  const cluster = SimulatedCluster.launch(world, {
    memberCount: 3,
    newService: echo,
    fileSyncLevel: 1,
    consensusModule: { logChannel: SHORT_TERMS, ingressFragmentLimit: fragmentLimit, logFragmentLimit: fragmentLimit },
  });
  assert(world.runUntil(() => cluster.leader !== undefined, 60 * SECOND_NS));
  const { host } = SimulatedMediaDriver.launch(world.host('client', { addresses: ['10.0.1.1'] }));
  let client: ClusterClient | undefined;
  let answered = 0;
  void ClusterClient.connect({
    onMessage: () => void answered++,
    platform: host.process('client').platform,
    ingressChannel: SHORT_TERMS,
    ingressEndpoints: cluster.ingressEndpoints,
    egressChannel: `${SHORT_TERMS}|endpoint=10.0.1.1:9100`,
  }).then((connected) => {
    client = connected;
  });
  assert(await world.settleUntil(() => client !== undefined, 10 * SECOND_NS));
  const { session } = client!;
  const call = (kind: 'command' | 'read', length: number, count = 1): number => {
    const startNs = world.now;
    const message = new Uint8Array(length);
    message.set(kind === 'read' ? [0, 0, READ.templateId, 0, READ.schemaId, 0] : []);
    let sent = 0;
    answered = 0;
    const isDone = () => {
      while (sent < count && (session.offer(message) > 0 || session.offer(message) > 0)) {
        sent++;
      }
      session.controlledPollEgress();
      return answered >= count;
    };
    isDone();
    assert(world.runUntil(isDone, SECOND_NS));
    return world.now - startNs;
  };
  call('command', 8);
  // For a second after an election, members poll.
  world.run(2 * SECOND_NS);
  return call;
}

for (const fragmentLimit of [1, 50]) {
  it(`no call waits for a timer, across terms and segments, with polls of ${fragmentLimit} fragments`, async () => {
    const call = await connectedCluster(fragmentLimit);
    for (let i = 0; i < 800; i++) {
      const isBurst = i % 100 < 2;
      const ns = call(i % 2 === 0 ? 'command' : 'read', isBurst ? 8 : 8 + ((i * 37) % 900), isBurst ? 30 : 1);
      assert(ns < 3 * MILLISECOND_NS, `call ${i} took ${ns} ns`);
    }
  });
}

it('a read runs no archive, and only the service of the leader', async (test) => {
  const call = await connectedCluster(50);
  const archives = test.mock.method(ArchiveConductor.prototype, 'doWork');
  const services = test.mock.method(ClusteredServiceAgent.prototype, 'doWork');
  const counts = Array.from({ length: 51 }, () => {
    archives.mock.resetCalls();
    services.mock.resetCalls();
    call('read', 8);
    return archives.mock.callCount() + new Set(services.mock.calls.map((each) => each.this)).size;
  });
  // The median leaves out the reads that coincide with periodic work.
  assert.equal(counts.sort((a, b) => a - b)[25], 1, `${counts}`);
});
