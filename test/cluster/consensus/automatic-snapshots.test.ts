import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ConsensusModuleOptions } from '../../../src/cluster/consensus/mod.ts';
import { SnapshotDeferral } from '../../../src/cluster/service/snapshots/snapshot-deferral.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { NodeWorld } from './node-world.ts';
import { leaveFreeOn } from './purging-members.ts';
import { ThreeMembers } from './three-members.ts';

const KIB = 1024;
const SECOND_NS = 1_000_000_000;
const SNAPSHOT = 4;

const isSnapshot = (line: string) => line.startsWith('SNAPSHOT');

async function threeMembers(consensusModule: ConsensusModuleOptions) {
  const three = new ThreeMembers({ consensusModule });
  await three.connect();
  const leader = await three.leader();
  const snapshots = () => three.logs.map((log) => log.filter(isSnapshot).length);
  return { three, leader, snapshots };
}

/** Appends about 100 KiB to the log. */
async function write(three: ThreeMembers): Promise<void> {
  const before = three.messages.length;
  for (let i = 0; i < 100; i++) {
    three.send(`echo ${'x'.repeat(1000)}`);
  }
  await three.until(() => three.messages.length >= before + 100, 'all are answered');
}

describe('members with snapshotLogLength', () => {
  it('take a snapshot whenever the log has grown by that much, and start from it', async () => {
    const { three, leader, snapshots } = await threeMembers({ snapshotLogLength: 200 * KIB });
    await write(three);
    await three.settle();
    assert.deepEqual(snapshots(), [0, 0, 0]);
    await write(three);
    await write(three);
    await three.until(() => snapshots().every((count) => count === 1), 'each has one snapshot');
    await three.settle(5 * SECOND_NS);
    assert.deepEqual(snapshots(), [1, 1, 1]);
    const [follower] = three.cluster.members.filter((member) => member !== leader);
    follower!.kill();
    three.cluster.start(follower!.id);
    await three.until(() => three.logs[follower!.id]!.filter((line) => line.startsWith('START from')).length === 1);
  });

  it('count on where the last leader stopped', async () => {
    const { three, leader, snapshots } = await threeMembers({ snapshotLogLength: 200 * KIB });
    await write(three);
    await write(three);
    await three.until(() => snapshots().every((count) => count === 1), 'each has one snapshot');
    await write(three);
    leader.kill();
    await three.until(() => three.cluster.leader !== undefined && three.cluster.leader !== leader, 'another one leads');
    await three.leader();
    await three.settle(3 * SECOND_NS);
    assert.equal(Math.max(...snapshots()), 1);
    await write(three);
    await three.until(() => snapshots().filter((count) => count === 2).length === 2, 'both have another snapshot');
  });
});

describe('members with snapshotIntervalNs', () => {
  it('take a snapshot at that interval when something was logged, whatever their clocks say', async () => {
    const { three, snapshots } = await threeMembers({ snapshotIntervalNs: 10 * SECOND_NS });
    await three.until(() => snapshots().every((count) => count === 1), 'each has one snapshot');
    three.client.close();
    await three.settle(SECOND_NS);
    for (const { host } of three.cluster.members) {
      host.setClockOffset(-48 * 3600 * 1000);
    }
    await three.until(
      () => snapshots().every((count) => count === 2),
      'each has another one, with the end of the session',
    );
    for (const { host } of three.cluster.members) {
      host.setClockOffset(48 * 3600 * 1000);
    }
    await three.settle(25 * SECOND_NS);
    assert.deepEqual(snapshots(), [2, 2, 2]);
  });
});

describe('a member that takes snapshots by itself', () => {
  const start = (options: ConsensusModuleOptions) => {
    const node = new NodeWorld().start(options);
    const count = () => node.counter(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID).get();
    return { node, count };
  };

  it('takes one after restarts that come more often than the interval', () => {
    const options = { snapshotIntervalNs: 100 * SECOND_NS };
    const { node } = start(options);
    const attempts = () => node.serviceLog.filter(isSnapshot).length;
    for (let i = 0; i < 4; i++) {
      node.pass(30 * SECOND_NS);
      node.stopAll();
      node.start(options);
    }
    node.until(() => attempts() === 1);
    node.pass(10 * SECOND_NS);
    assert.equal(attempts(), 1);
  });

  it('tries again a minute after a snapshot has failed', () => {
    const { node, count } = start({ snapshotIntervalNs: SECOND_NS, lowStorageSpaceThreshold: 0 });
    const client = node.client();
    client.send('grow 500000');
    node.until(() => count() > 0);
    const disk = node.host.disk('/archive');
    const length = disk.totalLength;
    disk.setCapacity(length - disk.usableLength + 100 * KIB);
    const before = count();
    const failures = () => node.errors.filter((error) => /service=0 failed to take snapshot/.test(error)).length;
    client.send('add 1');
    node.until(() => failures() === 1);
    disk.setCapacity(length);
    node.pass(50 * SECOND_NS);
    assert.equal(count(), before);
    node.until(() => count() === before + 1);
  });

  it('carries out what an operator asks for meanwhile', () => {
    const { node, count } = start({ snapshotIntervalNs: SECOND_NS });
    node.until(() => count() === 1);
    node.toggle(SNAPSHOT);
    node.until(() => count() === 2);
  });

  it('refuses values that can only be mistakes', () => {
    assert.throws(() => start({ snapshotLogLength: 256 }), /snapshotLogLength.* must be at least 64k/);
    assert.throws(() => start({ snapshotIntervalNs: 60 }), /snapshotIntervalNs.* must be at least 1s/);
  });
});

describe('members with maxReplayNs', () => {
  /** Their state has 450 KiB, and they have just taken a snapshot. */
  async function withLargeState(maxReplay: string) {
    const three = new ThreeMembers({
      consensusModule: {
        snapshotLogLength: 100 * KIB,
        purgeStorageSpaceThreshold: 1024 * KIB,
        lowStorageSpaceThreshold: 0,
      },
      variables: { AERON_CLUSTER_SERVICE_MAX_REPLAY: maxReplay },
    });
    await three.connect();
    const leader = await three.leader();
    const count = () => three.logs[leader.id]!.filter(isSnapshot).length;
    three.send(`grow ${450 * KIB}`);
    await write(three);
    await three.until(() => count() === 1);
    await three.settle();
    const writesUntilNext = async () => {
      let writes = 0;
      for (const before = count(); count() === before; writes++) {
        await write(three);
        await three.settle(SECOND_NS / 5);
      }
      return writes;
    };
    return { three, leader, writesUntilNext };
  }

  it('wait until the log is as long as the last snapshot', async () => {
    const { writesUntilNext } = await withLargeState('30s');
    assert.deepEqual([await writesUntilNext(), await writesUntilNext()], [5, 5]);
  });

  it('do not wait without it', async () => {
    const { writesUntilNext } = await withLargeState('0');
    assert.equal(await writesUntilNext(), 1);
  });

  it('do not wait when the disk could not hold the longer log beside two snapshots', async () => {
    const { leader, writesUntilNext } = await withLargeState('30s');
    leaveFreeOn(leader.host, 3000 * KIB);
    assert.equal(await writesUntilNext(), 1);
  });
});

describe('SnapshotDeferral', () => {
  it('ends when the log since the start of the last stored snapshot has taken its time', () => {
    let length = 0;
    const deferral = new SnapshotDeferral({ setRelease: (value) => void (length = value) }, 30);
    const after = (durationNs: number) => {
      deferral.onApplied(durationNs);
      return length;
    };
    after(100);
    deferral.onBegin();
    after(10);
    deferral.onStored(5000);
    assert.equal(after(19), 5000);
    deferral.onBegin(); // This one fails.
    assert.equal(after(1), 0);
  });
});
