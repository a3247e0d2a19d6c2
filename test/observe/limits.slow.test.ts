import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { ClusterControlToggle, type Limit } from '../../src/cluster/protocol/mod.ts';
import { diagnose, type Observation, Observer, renderMetrics } from '../../src/observe/mod.ts';
import type { SimulatedMember } from '../../src/simulation/mod.ts';
import { ThreeMembers } from '../cluster/consensus/three-members.ts';
import { onHost } from '../simulation/suites/standby/simulated-standby.ts';

const MS = 1e6;
const KIB = 1024;
const STEP_NS = 250 * MS;
/** A limit is named at the end of the first period of five seconds in which it binds for long enough. */
const WITHIN_NS = 12_000 * MS;

/** Three members whose services need `costsNs` for a message, and a client. */
async function start(memberCount: number = 3) {
  const costsNs = [0, 0, 0];
  const three: ThreeMembers = new ThreeMembers({
    memberCount,
    fileSyncLevel: 1,
    idleNs: 50 * MS,
    consensusModule: {
      authorisationServiceName: 'ALLOW_ALL',
      leaderHeartbeatTimeoutNs: 20_000 * MS,
      startupCanvassTimeoutNs: 40_000 * MS,
      logChannel: 'aeron:udp?term-length=256k',
      lowStorageSpaceThreshold: 64 * KIB,
    },
    newService: (id) => ({
      onSessionMessage: () => three.world.compute(costsNs[id]!),
      onTakeSnapshot: () => three.world.compute(3000 * MS),
    }),
  });
  await three.connect('', undefined, { ingressChannel: 'aeron:udp?term-length=1m' });
  const leader = await three.leader();
  const followers = three.cluster.members.filter((member) => member !== leader);
  const observe = ({ host }: SimulatedMember): Observation =>
    onHost(host, (platform) => new Observer(platform, { directories: ['/archive', '/cluster'] }).observe());
  const named = (member: SimulatedMember): string[] =>
    [...renderMetrics(observe(member), undefined).text.matchAll(/^aeron_cluster_limited\{.*limit="(\w+)"\} 1$/gm)].map(
      ([, limit]) => limit!,
    );
  /** Offers so many messages in each step until the metric names this limit and no other. Returns what doctor then says. */
  const expect = async (limit: Limit, count: number = 0, length: number = 8): Promise<string> => {
    const message = AtomicBuffer.allocate(length);
    const expected = limit === 'none' ? '' : limit;
    for (const endNs = three.world.now + WITHIN_NS; three.world.now < endNs && named(leader).join() !== expected;) {
      for (let sent = 0; sent < count && three.client.session.offer(message) > 0; sent++) {}
      await three.settle(STEP_NS);
    }
    assert.equal(named(leader).join(), expected);
    assert.deepEqual(followers.flatMap(named), []);
    return diagnose([{ observation: observe(leader), lines: [] }])
      .filter(({ severity }) => severity !== 'past')
      .map(({ advice, cause, sentence }) => `${cause}: ${sentence} ${advice}`)
      .join('\n');
  };
  return { three, leader, followers, costsNs, expect };
}

describe('The metric and doctor name the limit of a leader:', () => {
  it('none while it is idle, a suspension, and none afterwards', async () => {
    const { three, leader, expect } = await start(1);
    await three.settle(6000 * MS);
    assert.equal(await expect('none'), '');
    three.toggle(leader, ClusterControlToggle.NEUTRAL, ClusterControlToggle.SUSPEND);
    assert.match(await expect('suspension'), /^suspended cluster: .*$/);
    three.toggle(leader, ClusterControlToggle.SUSPEND, ClusterControlToggle.RESUME);
    assert.equal(await expect('none'), '');
  });

  it('its service', async () => {
    const { costsNs, expect } = await start(1);
    costsNs.fill(40 * MS);
    await expect('service', 20);
  });

  it('its disk', async () => {
    const { leader, expect } = await start(1);
    leader.disk.set({ syncLatencyNs: 400 * MS });
    assert.match(await expect('disk', 4, 8000), /wait for the leader's disk.* faster disk/);
  });

  it('the disks of the majority', async () => {
    const { followers, expect } = await start();
    for (const { disk } of followers) {
      disk.set({ syncLatencyNs: 2000 * MS });
    }
    assert.match(await expect('replication', 20), /wait for a majority.* disks of the followers/);
  });

  it('a follower that would miss the log', async () => {
    const { followers, expect } = await start();
    followers[0]!.disk.set({ syncLatencyNs: 100 * MS });
    assert.match(await expect('follower_log', 12, 8000), /wait for a follower that stores the log too slowly/);
  });

  it('the services of its followers', async () => {
    const { leader, costsNs, expect } = await start();
    costsNs.fill(100 * MS)[leader.id] = 40 * MS;
    assert.match(await expect('follower_service', 10), /wait for a follower whose service is behind.* CPU time/s);
  });

  it('a snapshot', async () => {
    const { three, leader, expect } = await start(1);
    three.toggle(leader, ClusterControlToggle.NEUTRAL, ClusterControlToggle.SNAPSHOT);
    assert.match(await expect('snapshot'), /wait for a snapshot/);
  });

  it('a transfer that waits for the log to commit', async () => {
    const { three, leader, expect } = await start();
    leader.disk.set({ syncLatencyNs: 10_000 * MS });
    three.send('one more');
    three.client.transferLeadership().catch(() => {});
    assert.match(await expect('handover'), /wait for a leadership transfer/);
  });

  it('a full disk', async () => {
    const { leader, expect } = await start(1);
    leader.disk.setCapacity(leader.disk.totalLength - leader.disk.usableLength + 32 * KIB);
    assert.match(await expect('full_disk'), /^full disk: /);
  });
});
