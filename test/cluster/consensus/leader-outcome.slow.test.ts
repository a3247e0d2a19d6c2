import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterClient } from '../../../src/cluster/mod.ts';
import type { LinkFaults } from '../../../src/platform/simulated/mod.ts';
import { CONSENSUS_PORT, INGRESS_PORT } from '../../../src/simulation/member-components.ts';
import { SimulatedMediaDriver, type SimulatedMember } from '../../../src/simulation/mod.ts';
import { ThreeMembers } from './three-members.ts';

const SECOND_NS = 1_000_000_000;
const LONG_TEXT = 'x'.repeat(2000);

/** Three members with the kit's timeouts, and a client on the host 'client 10.0.0.100'. */
async function start(isOneLoop = true) {
  const errors: string[] = [];
  const three = new ThreeMembers({
    isOneLoop,
    fileSyncLevel: 1,
    idleNs: SECOND_NS / 100,
    variables: { AERON_TIMEOUTS: 'local-network', AERON_ADAPTIVE_CONGESTION_CONTROL: 'true' },
    consensusModule: { leaderHeartbeatTimeoutNs: SECOND_NS, electionTimeoutNs: SECOND_NS / 10 },
    onError: (id, { message }) => errors.push(`${id} ${message}`),
  });
  await three.connect();
  const leader = await three.leader();
  await three.settle();
  const { world, cluster } = three;
  const followers = cluster.members.filter((member) => member !== leader);
  const firstTerm = leader.leadershipTermId!;
  const termsSince = () =>
    Math.max(...cluster.members.map(({ leadershipTermId }) => leadershipTermId ?? 0)) - firstTerm;
  const harm = (from: readonly SimulatedMember[], to: readonly SimulatedMember[], faults: Partial<LinkFaults>) => {
    for (const a of from) {
      for (const b of to.filter((each) => each !== a)) {
        world.link(a.host.name, b.host.name).set(faults);
      }
    }
  };
  /** Returns the seconds until a follower leads. */
  const untilReplaced = async () => {
    const startNs = world.now;
    await three.until(() => followers.some(({ isLeader }) => isLeader));
    return (world.now - startNs) / SECOND_NS;
  };
  /** Starts a client that cannot reach the ingress of the first leader, and keeps trying. */
  const addShutOutClient = (number: number) => {
    const address = `10.0.1.${number}`;
    const { host } = SimulatedMediaDriver.launch(world.host(address, { addresses: [address] }));
    world.link(address, leader.host.name).set({ blockedPorts: [INGRESS_PORT] });
    const connect = (): Promise<unknown> =>
      ClusterClient.connect({
        platform: host.process('client').platform,
        timeouts: 'local-network',
        ingressChannel: 'aeron:udp?term-length=64k',
        ingressEndpoints: cluster.ingressEndpoints,
        egressChannel: `aeron:udp?endpoint=${address}:0|term-length=64k`,
      }).catch(connect);
    void connect();
  };
  return { three, leader, followers, errors, termsSince, harm, untilReplaced, addShutOutClient };
}

describe('A leader gives way', () => {
  it('if its long packets are lost, and nobody blames a disk', async () => {
    const { three, leader, followers, errors, harm, untilReplaced } = await start();
    harm([leader], followers, { mtu: 400 });
    three.send(LONG_TEXT);
    assert((await untilReplaced()) < 4);
    assert.match(errors.join('\n'), new RegExp(`^${leader.id} .*unhealthy: as the leader, it did not commit`, 'm'));
    assert.doesNotMatch(errors.join('\n'), /records the log too slowly/);
  });

  it('if its service is stuck, although the reports of a follower do not reach it', async () => {
    const { three, leader, followers, harm, untilReplaced } = await start(false);
    harm([followers[0]!], [leader], { blockedPorts: [CONSENSUS_PORT] });
    leader.pauseComponent('service-0');
    three.send('add 1');
    assert((await untilReplaced()) < 4.5);
  });

  it('if its log does not reach the only follower that runs', async () => {
    const { three, leader, followers, harm, termsSince } = await start();
    followers[0]!.kill();
    harm([leader], followers, { mtu: 400 });
    three.send(LONG_TEXT);
    await three.until(() => termsSince() > 0 || !leader.isLeader);
  });

  it('if neither a client nor the followers reach its ingress', async () => {
    const { three, leader, followers, errors, harm, untilReplaced, addShutOutClient } = await start();
    three.world.link('client 10.0.0.100', leader.host.name).set({ blockedPorts: [INGRESS_PORT] });
    harm(followers, [leader], { blockedPorts: [INGRESS_PORT] });
    addShutOutClient(1);
    assert((await untilReplaced()) < 6);
    assert.match(errors.join('\n'), /cannot be reached by clients: check the firewall of its ingress port/);
  });

  it('if two clients do not reach its ingress, and no other does', async () => {
    const { three, untilReplaced, addShutOutClient } = await start();
    void three.client.close();
    [1, 2].forEach(addShutOutClient);
    assert((await untilReplaced()) < 10);
  });
});

describe('A leader stays', () => {
  it('if only one client cannot reach it', async () => {
    const { three, termsSince, addShutOutClient } = await start();
    void three.client.close();
    addShutOutClient(1);
    await three.settle(12 * SECOND_NS);
    assert.equal(termsSince(), 0);
  });

  it('if it serves a client, whoever else cannot reach it', async () => {
    const { three, leader, followers, harm, termsSince, addShutOutClient } = await start();
    harm(followers, [leader], { blockedPorts: [INGRESS_PORT] });
    [1, 2].forEach(addShutOutClient);
    for (let call = 0; call < 16; call++) {
      three.send('add 1');
      await three.settle(SECOND_NS / 2);
    }
    assert.equal(termsSince(), 0);
  });

  it('if its packets only have to be split', async () => {
    const { three, harm, termsSince } = await start();
    const { members } = three.cluster;
    harm(members, members, { mtu: 1280 });
    const before = members[0]!.commitPosition!;
    three.send(LONG_TEXT);
    await three.settle(6 * SECOND_NS);
    assert.equal(termsSince(), 0);
    assert(members.every(({ commitPosition }) => commitPosition! > before + LONG_TEXT.length));
  });

  for (const isOneLoop of [true, false]) {
    it(`during a handler of several seconds (${isOneLoop ? 'one thread' : 'separate threads'})`, async () => {
      const { three, leader, termsSince } = await start(isOneLoop);
      const resumes = three.cluster.members.map((member) =>
        isOneLoop ? void member.beBusy(6 * SECOND_NS) : member.pauseComponent('service-0'),
      );
      three.send('add 1');
      await three.settle(6 * SECOND_NS);
      resumes.forEach((resume) => void resume?.());
      await three.until(() => three.messages.length > 0);
      assert.deepEqual([termsSince(), leader.isLeader], [0, true]);
    });
  }
});
