import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { NodeWorld } from './node-world.ts';
import { ThreeMembers } from './three-members.ts';

const SNAPSHOT = 4;
const KIB = 1024;
const SECOND_NS = 1_000_000_000;

/** Other programs fill the disk up to the last `rest` bytes. Returns a function that removes their files. */
function fill({ disk }: SimulatedMember, rest: number): () => void {
  const { totalLength } = disk;
  disk.setCapacity(totalLength - disk.usableLength + rest);
  return () => disk.setCapacity(totalLength);
}

/** A cluster whose members need 64 KiB for new work. */
async function threeMembers() {
  const errors: string[] = [];
  const three = new ThreeMembers({
    consensusModule: { lowStorageSpaceThreshold: 64 * KIB },
    onError: (id, { message }) => errors.push(`${id}: ${message}`),
  });
  await three.connect();
  const leader = await three.leader();
  three.send('add 1');
  await three.until(() => three.messages.includes('sum 1'));
  await three.settle();
  const followers = three.cluster.members.filter((member) => member !== leader);
  const haveAll = () => three.cluster.members.every(({ isRunning }) => isRunning);
  return { three, leader, followers, errors, haveAll };
}

describe('a snapshot that is too long for the disk', () => {
  it('leaves no recording, and the member continues and takes the next one', () => {
    const node = new NodeWorld().start({ lowStorageSpaceThreshold: 0 });
    const client = node.client();
    client.send('grow 500000', 'add 1');
    node.until(() => client.messages.includes('sum 1'));
    const disk = node.host.disk('/archive');
    const length = disk.totalLength;
    const recordings = () =>
      node.host
        .process('reader')
        .platform.files.list('/archive')
        .filter((name) => name.endsWith('.rec'));
    const before = recordings();
    disk.setCapacity(length - disk.usableLength + 100 * KIB);
    const usable = disk.usableLength;
    node.toggle(SNAPSHOT);
    node.untilError(/service=0 failed to take snapshot/);
    client.send('add 2');
    node.until(() => client.messages.includes('sum 3'));
    assert.deepEqual(recordings(), before);
    assert(disk.usableLength > usable - 8 * KIB, `${disk.usableLength} of ${usable}`);
    disk.setCapacity(length);
    node.toggle(SNAPSHOT);
    const count = node.counter(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID);
    node.until(() => count.get() === 1);
  });
});

describe('three members of a cluster', () => {
  it('refuse new work while all disks are full, keep running, and continue when there is space', async () => {
    const { three, errors, haveAll } = await threeMembers();
    const makeRoom = three.cluster.members.map((member) => fill(member, 32 * KIB));
    await three.settle();
    three.send('add 2');
    await three.settle(20 * SECOND_NS);
    assert(haveAll());
    assert.deepEqual(three.messages, ['sum 1']);
    assert.equal(
      errors.filter((error) => /no space for new work: .* has 32768 bytes left/.test(error)).length,
      3,
      errors.join('\n'),
    );
    for (const make of makeRoom) {
      make();
    }
    await three.settle();
    three.send('add 4');
    await three.until(() => three.messages.includes('sum 5'));
  });

  it('lose no answered message when all disks fill up under load, and continue when there is space', async () => {
    const { three, haveAll } = await threeMembers();
    const makeRoom = three.cluster.members.map((member) => fill(member, 0));
    for (let i = 0; i < 20; i++) {
      three.send('grow 1000');
    }
    await three.settle(20 * SECOND_NS);
    assert(haveAll());
    for (const make of makeRoom) {
      make();
    }
    await three.settle();
    await three.connect();
    three.send('add 2');
    await three.until(() => three.messages.includes('sum 3'));
  });

  it('elect another leader when only the disk of the leader is full', async () => {
    const { three, leader, haveAll } = await threeMembers();
    fill(leader, 32 * KIB);
    await three.until(() => three.cluster.leader !== undefined && three.cluster.leader !== leader, 'another one leads');
    await three.leader();
    three.send('add 2');
    await three.until(() => three.messages.includes('sum 3'));
    assert(haveAll());
  });

  it('continue while the disk of one follower is full, which rejoins by itself', async () => {
    const { three, followers, haveAll } = await threeMembers();
    const [full] = followers;
    const makeRoom = fill(full!, 0);
    for (let i = 0; i < 200; i++) {
      three.send('x'.repeat(1000));
    }
    three.send('add 2');
    await three.until(() => three.messages.includes('sum 3'));
    await three.settle(20 * SECOND_NS);
    assert(haveAll());
    makeRoom();
    await three.until(() => full!.leadershipTermId === three.cluster.leader?.leadershipTermId, 'it is back');
    await three.until(() => full!.recordedLogPosition === three.cluster.leader?.recordedLogPosition, 'it has the log');
  });

  for (const [end, rest] of [
    ['kill', 0],
    ['stop', 0],
    ['stop', 96 * KIB],
  ] as const) {
    it(`start on disks with ${rest} free bytes after a ${end}, and continue when there is space`, async () => {
      const { three, haveAll } = await threeMembers();
      const { members } = three.cluster;
      for (const member of members) {
        member[end]();
      }
      await three.settle(11 * SECOND_NS);
      const makeRoom = members.map((member) => fill(member, rest));
      for (const { id } of members) {
        three.cluster.start(id);
      }
      await three.settle(10 * SECOND_NS);
      assert(haveAll());
      for (const make of makeRoom) {
        make();
      }
      await three.settle();
      await three.until(() => three.cluster.leader !== undefined);
      await three.connect();
      three.send('add 2');
      await three.until(() => three.messages.includes('sum 3'));
    });
  }
});
