import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterClient } from '../../../src/cluster/mod.ts';
import type { StandbyOptions } from '../../../src/cluster/standby/mod.ts';
import { SimulatedMediaDriver } from '../../../src/simulation/mod.ts';
import { onHost, SimulatedStandby, snapshotsOn } from '../../simulation/suites/standby/simulated-standby.ts';
import { ThreeMembers } from '../consensus/three-members.ts';
import { TextService } from '../text-service.ts';

async function setUp(memberCount: number) {
  const members = new ThreeMembers({ memberCount });
  // `members.connect` would take the address of the standby.
  const { host } = SimulatedMediaDriver.launch(members.world.host('client', { addresses: ['10.0.1.1'] }));
  void ClusterClient.connect({
    platform: host.process('client').platform,
    ingressChannel: 'aeron:udp',
    ingressEndpoints: members.cluster.ingressEndpoints,
    egressChannel: 'aeron:udp?endpoint=10.0.1.1:0',
    onMessage: () => void members.messages.push('answer'),
  }).then((client) => (members.client = client));
  await members.until(() => members.client !== undefined);
  const leader = await members.leader();
  const standby = new SimulatedStandby(members.world);
  const addresses = members.cluster.members.map(({ id }) => `10.0.0.${id + 1}`);
  const add = async () => {
    const { length } = members.messages;
    members.send('add 1');
    await members.until(() => members.messages.length > length);
  };
  return {
    members,
    leader,
    standby,
    add,
    start: (options: StandbyOptions = {}, services: TextService[] = []) => standby.start(addresses, services, options),
    reports: (pattern: RegExp) =>
      members.until(() => standby.errors.some(({ message }) => pattern.test(message)), `${pattern}`),
    /** Appends an entry, and waits until the standby has it. */
    async follows() {
      await add();
      await members.until(() => standby.position >= leader.commitPosition!);
    },
    async snapshot() {
      await add();
      await members.until(() => leader.takeSnapshot());
      await members.settle();
    },
  };
}

describe('The source of a standby', () => {
  it('is a follower, and the leader only on request or when no follower answers', async () => {
    const { members, leader, standby, start, follows } = await setUp(3);
    start({ sourceType: 'LEADER' });
    await follows();
    assert.equal(standby.sourceId, leader.id);

    start();
    const cutOff: string[] = [];
    for (const isLeader of [false, false, true]) {
      await follows();
      assert.equal(standby.sourceId === leader.id, isLeader);
      cutOff.push(members.cluster.members[standby.sourceId!]!.host.name);
      members.world.partition(['standby'], cutOff);
    }
  });

  it('is replaced when it becomes the leader, if only followers may be used', async () => {
    const { members, leader, standby, start, follows } = await setUp(3);
    start({ sourceType: 'FOLLOWER' });
    await follows();
    const memberId = standby.sourceId!;
    leader.askForChange(1n, { type: 'handOver', memberId });
    await members.until(() => members.cluster.leader?.id === memberId && standby.sourceId !== memberId);
  });

  it('is reported as missing or of the wrong type, and is found when it returns', async () => {
    const { members, leader, start, follows, reports } = await setUp(1);
    start({ sourceType: 'FOLLOWER' });
    await reports(/not of sourceType=FOLLOWER/);
    members.world.partition(['standby'], [leader.host.name]);
    start();
    await reports(/no member answers at 10\.0\.0\.1:9003/);
    members.world.heal();
    await follows();
  });
});

describe('The snapshots of a standby', () => {
  it('begin with the latest one on request, and are each copied once', async () => {
    const { members, leader, standby, start, snapshot } = await setUp(1);
    for (let i = 0; i < 20; i++) {
      members.send('add 1'.padEnd(8000));
    }
    await members.until(() => members.messages.length === 20);
    await snapshot();
    await snapshot();
    start({ initialReplayStart: 'LATEST_SNAPSHOT' });
    await members.until(() => standby.position > 0);
    await snapshot();
    await members.settle(5e9);
    assert.deepEqual(snapshotsOn(standby.host), snapshotsOn(leader.host).slice(1));
    const firstSegments = onHost(standby.host, ({ files }) => files.list('/archive')).filter((name) =>
      name.endsWith('-0.rec'),
    );
    assert.equal(firstSegments.length, 4, 'two recordings for each snapshot, and none with the start of the log');
  });

  it('need as many services as the members have', async () => {
    const { start, snapshot, reports } = await setUp(1);
    await snapshot();
    start({ initialReplayStart: 'LATEST_SNAPSHOT' }, [new TextService(), new TextService()]);
    await reports(/the members have 1 services/);
  });

  it('continue after its service has failed to take one', async () => {
    const { members, leader, standby, start, follows, reports } = await setUp(1);
    const service = new TextService();
    service.onTakeSnapshot = () => assert.fail('cannot serialise');
    start({}, [service]);
    await follows();
    await members.until(() => leader.request('STANDBY_SNAPSHOT'));
    await reports(/service 0 has failed/);
    assert.deepEqual(snapshotsOn(standby.host), []);

    service.onTakeSnapshot = TextService.prototype.onTakeSnapshot;
    await follows();
    await members.until(() => leader.request('STANDBY_SNAPSHOT'));
    await members.settle();
    assert.deepEqual([snapshotsOn(standby.host).length, service.sum], [1, 2]);
  });
});
