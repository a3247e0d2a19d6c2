import assert from 'node:assert/strict';
import { it } from 'node:test';
import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../src/agrona/internal.ts';
import { ArchiveConductor } from '../../src/archive/server/archive-conductor.ts';
import { ReadIndex } from '../../src/cluster/consensus/clients/read-index.ts';
import { Liveness } from '../../src/cluster/consensus/member/liveness.ts';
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

/** `call` makes calls together, and returns the time until the last reply. */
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
  return { call, cluster, world };
}

for (const fragmentLimit of [1, 50]) {
  it(`no call waits for a timer, across terms and segments, with polls of ${fragmentLimit} fragments`, async () => {
    const { call } = await connectedCluster(fragmentLimit);
    for (let i = 0; i < 800; i++) {
      const isBurst = i % 100 < 2;
      const ns = call(i % 2 === 0 ? 'command' : 'read', isBurst ? 8 : 8 + ((i * 37) % 900), isBurst ? 30 : 1);
      assert(ns < 3 * MILLISECOND_NS, `call ${i} took ${ns} ns`);
    }
  });
}

it('a read runs no archive, and only the service of the leader', async (test) => {
  const { call } = await connectedCluster(50);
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

it('at a low rate, most calls meet no periodic work, which still runs every 25 ms', async (test) => {
  const { call, world } = await connectedCluster(50);
  const ticks = test.mock.method(Liveness.prototype, 'update');
  const startNs = world.now;
  let disturbed = 0;
  for (let i = 0; i < 100; i++) {
    world.run(13 * MILLISECOND_NS);
    const before = ticks.mock.callCount();
    call(i % 2 === 0 ? 'command' : 'read', 8);
    disturbed += ticks.mock.callCount() > before ? 1 : 0;
  }
  assert(disturbed < 25, `${disturbed}`);
  assert(ticks.mock.callCount() >= (3 * (world.now - startNs)) / (26 * MILLISECOND_NS), `${ticks.mock.callCount()}`);
});

it('followers hear of a short command in the pause after it, of a series within 20 ms, and of a long one at once', async () => {
  const { call, cluster, world } = await connectedCluster(50);
  const lagAfter = (length: number, count = 1): number => {
    world.run(11 * MILLISECOND_NS);
    for (let i = 0; i < count; i++) {
      call('command', length);
    }
    const startNs = world.now;
    const isKnown = () => cluster.members.every((each) => each.commitPosition === cluster.leader!.commitPosition);
    assert(isKnown() || world.runUntil(isKnown, SECOND_NS));
    return (world.now - startNs) / MILLISECOND_NS;
  };
  const lagsAfter = (count: number) => Array.from({ length: 21 }, () => lagAfter(8, count)).sort((a, b) => a - b);
  const [single, series] = [lagsAfter(1), lagsAfter(30)];
  assert(single[10]! > 3 && single[20]! < 6, `${single}`);
  assert(series[10]! > 6 && series[20]! < 22, `${series}`);
  assert(lagAfter(5000) < 2);
});

it('a read asks one of two followers, and the other if that one is silent', async (test) => {
  const { call, cluster, world } = await connectedCluster(50);
  const checks = test.mock.method(ReadIndex.prototype, 'onLeaderCheck');
  for (let i = 0; i < 20; i++) {
    call('read', 8);
  }
  assert.equal(checks.mock.callCount(), 20 * 2, 'a check and its echo');
  for (const follower of cluster.members.filter(({ isLeader }) => !isLeader)) {
    follower.pause();
    const ns = call('read', 8);
    assert(ns < 3 * MILLISECOND_NS, `${ns}`);
    assert(call('read', 8) < MILLISECOND_NS);
    follower.resume();
    world.run(SECOND_NS / 10);
  }
});
