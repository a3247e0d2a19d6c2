import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronArchive, SourceLocation } from '../../../src/archive/client/mod.ts';
import { ClusterControlToggle, type ConsensusModuleOptions } from '../../../src/cluster/consensus/mod.ts';
import { addUndoPoint, MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { NodeWorld } from './node-world.ts';
import {
  filesOf,
  LONG_MESSAGE,
  leaveFreeOn,
  PurgingMembers,
  SEGMENT,
  segmentOf,
  snapshotsOf,
} from './purging-members.ts';

const SECOND_NS = 1_000_000_000;
const MIB = 1024 * 1024;
const IPC = { controlRequestChannel: 'aeron:ipc', controlResponseChannel: 'aeron:ipc' };

/** An only member, whose log grows by more than a segment before each snapshot. */
function oneMember(options: ConsensusModuleOptions = { purgeLog: true }) {
  const node = new NodeWorld().start(options);
  const client = node.client();
  const count = node.counter(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID);
  let sum = 0;
  const write = () => {
    client.send(...Array.from({ length: 20 }, () => LONG_MESSAGE));
    sum += 20;
    node.until(() => client.messages.includes(`sum ${sum}`));
  };
  const snapshots = (times: number) => {
    for (let i = 0; i < times; i++) {
      write();
      const before = count.get();
      node.toggle(ClusterControlToggle.SNAPSHOT);
      node.until(() => count.get() > before);
      node.pass(SECOND_NS / 5);
    }
  };
  const tool = (...words: string[]) => {
    const lines: string[] = [];
    const { platform } = node.host.process('tool');
    return [runClusterTool(platform, ['/cluster', ...words], { out: (line) => lines.push(line) }), ...lines];
  };
  /** Starts a replay whose subscriber reads nothing. Returns a function that ends it. */
  const stalledReplay = (recordingId: number) => {
    const { aeron, process } = node.aeron('slow reader');
    const archive = AeronArchive.connectBlocking({ aeron, platform: process.platform, ...IPC });
    aeron.asyncAddSubscription('aeron:ipc', 77);
    archive.startReplay(recordingId, 'aeron:ipc', 77).block();
    return () => archive.stopAllReplays(recordingId).block();
  };
  const leaveFree = (free: number) => {
    leaveFreeOn(node.host, free);
    node.pass(SECOND_NS / 5);
  };
  return { node, client, count, write, snapshots, tool, stalledReplay, leaveFree };
}

describe('a member with purgeLog', () => {
  it('keeps two snapshots and the log since the earlier one, and can start from that', () => {
    const { node, snapshots, tool } = oneMember();
    snapshots(1);
    assert.deepEqual(filesOf(node), { logStart: 0, others: 2 });
    snapshots(3);
    const kept = snapshotsOf(node);
    assert.equal(kept.length, 2);
    assert.deepEqual(filesOf(node), { logStart: segmentOf(kept[0]!), others: 4 });
    assert.deepEqual(node.errors, []);
    node.stopAll();
    tool('invalidate-latest-snapshot');
    node.start({ purgeLog: true });
    const client = node.client();
    client.send('add 1');
    node.until(() => client.messages.includes('sum 81'));
    assert.match(node.serviceLog.findLast((line) => line.startsWith('START'))!, /^START from sum=60 /);
  });

  it('does not start without a snapshot that its log reaches back to', () => {
    const { node, snapshots, tool } = oneMember();
    snapshots(2);
    node.stopAll();
    tool('invalidate-latest-snapshot');
    tool('invalidate-latest-snapshot');
    node.start({ purgeLog: true });
    node.untilError(/the log is purged up to position 131072, and there is no valid snapshot at or after it/);
  });

  it('restores a lost recording log from what is left', () => {
    const { node, snapshots } = oneMember();
    snapshots(3);
    node.stopAll();
    node.host.process('script').platform.files.remove('/cluster/recording.log');
    node.start({ purgeLog: true });
    const client = node.client();
    client.send('add 1');
    node.until(() => client.messages.includes('sum 61'));
  });

  it('keeps the log that a replay has to read, until the replay ends', () => {
    const { node, snapshots, stalledReplay } = oneMember();
    snapshots(1);
    const end = stalledReplay(0);
    snapshots(2);
    assert.deepEqual(filesOf(node), { logStart: 0, others: 4 });
    end();
    node.pass(6 * SECOND_NS);
    assert.equal(filesOf(node).logStart, 2 * SEGMENT);
    assert.deepEqual(node.errors, []);
  });

  it('keeps a snapshot that is being replayed, and the log after it', () => {
    const { node, client, snapshots, stalledReplay } = oneMember();
    client.send('grow 300000');
    snapshots(1);
    const end = stalledReplay(1);
    snapshots(2);
    assert.deepEqual(filesOf(node), { logStart: SEGMENT, others: 6 });
    assert.equal(snapshotsOf(node).length, 3);
    end();
    node.pass(6 * SECOND_NS);
    assert.deepEqual(filesOf(node), { logStart: 2 * SEGMENT, others: 4 });
  });

  it('deletes what a kill has left of a snapshot, and of a purge', () => {
    const options = { purgeLog: true, purgeUnlistedRecordings: true };
    const { node, snapshots } = oneMember(options);
    const { aeron, process } = node.aeron('killed service');
    const archive = AeronArchive.connectBlocking({ aeron, platform: process.platform, ...IPC });
    for (const streamId of [106, 5]) {
      archive.startRecording('aeron:ipc', streamId, SourceLocation.LOCAL, true).block();
      const id = aeron.asyncAddExclusivePublication('aeron:ipc', streamId);
      node.pass(SECOND_NS / 10);
      aeron.getExclusivePublication(id)!.close();
    }
    archive.close();
    process.kill();
    node.pass(SECOND_NS);
    assert.equal(filesOf(node).others, 2);
    snapshots(3);
    const expected = { logStart: 2 * SEGMENT, others: 5 };
    assert.deepEqual(filesOf(node), expected, 'only the recording of another stream stays');
    node.stopAll();
    // The catalog is changed before the files are deleted.
    for (const name of [`0-${SEGMENT}.rec`, '3-0.rec']) {
      node.host.process('script').platform.files.writeWhole(`/archive/${name}`, new Uint8Array(SEGMENT));
    }
    node.start(options).pass(SECOND_NS);
    assert.deepEqual(filesOf(node), expected);
  });
});

describe('a member with purgeLog whose disk fills', () => {
  const options = { purgeLog: true, purgeStorageSpaceThreshold: 2 * MIB, lowStorageSpaceThreshold: MIB / 4 };

  it('warns, keeps one snapshot, takes the next ones early, refuses work, and continues when there is space', () => {
    const { node, client, count, write, snapshots, leaveFree } = oneMember(options);
    snapshots(2);
    leaveFree(3 * MIB);
    assert.match(node.errors.join(), /little space: the disk of \/cluster has less than 4194304 bytes left; with half/);
    assert.equal(snapshotsOf(node).length, 2);
    leaveFree(1.4 * MIB);
    assert.match(node.errors.at(-1)!, /less than 2097152 bytes left, so this member keeps only its latest snapshot/);
    assert.deepEqual(filesOf(node), { logStart: 2 * SEGMENT, others: 2 });
    // Twice as much as the disk has space for.
    for (let i = 0; i < 20; i++) {
      write();
    }
    assert(count.get() >= 8, `${count.get()} snapshots`);
    assert.deepEqual(
      node.errors.filter((error) => !error.includes('little space')),
      [],
    );
    node.pass(SECOND_NS);
    leaveFree(MIB / 8);
    assert.match(node.errors.at(-1)!, /no space for new work/);
    client.send('add 1000');
    node.pass(SECOND_NS);
    leaveFree(10 * MIB);
    client.send('add 1');
    node.until(() => client.messages.includes('sum 441'));
  });

  it('stops a replay that keeps old log, but only when half of the threshold is left', () => {
    const { node, snapshots, stalledReplay, leaveFree } = oneMember(options);
    snapshots(1);
    stalledReplay(0);
    snapshots(1);
    leaveFree(1.5 * MIB);
    node.pass(6 * SECOND_NS);
    assert.equal(filesOf(node).logStart, 0);
    leaveFree(MIB / 2);
    node.pass(6 * SECOND_NS);
    assert.match(node.errors.at(-1)!, /the replays of recording 0 are stopped/);
    assert.equal(filesOf(node).logStart, 2 * SEGMENT);
  });
});

describe('a member with retentionSeconds', () => {
  it('keeps the state before a migration for a quarter of them, or until its disk fills', () => {
    for (const isFilling of [false, true]) {
      const { node, snapshots, leaveFree } = oneMember({ purgeLog: true, retentionSeconds: 24 });
      const { files, clock } = node.host.process('service').platform;
      snapshots(2);
      const held = snapshotsOf(node)[1]!;
      addUndoPoint(MemberDirectory.ofCluster(files, '/cluster'), { position: held + 1, timeMs: clock.epochTimeMs() });
      snapshots(3);
      assert.equal(snapshotsOf(node)[0], held);
      if (isFilling) {
        leaveFree(MIB / 2);
      } else {
        node.pass(6 * SECOND_NS);
        assert.deepEqual(node.errors, []);
      }
      assert(snapshotsOf(node)[0]! > held);
    }
  });

  it('warns of a stalled replay and stops it in time', () => {
    const { node, write, stalledReplay } = oneMember({ purgeLog: true, retentionSeconds: 24 });
    write();
    stalledReplay(0);
    node.pass(14 * SECOND_NS);
    assert.deepEqual([filesOf(node).logStart, node.errors], [0, []]);
    node.pass(10 * SECOND_NS);
    assert.match(node.errors.join(), /retention is overdue.*beyond its retention/);
    assert.equal(filesOf(node).logStart, SEGMENT);
  });
});

describe('cluster-tool purge', () => {
  it('overwrites old entries in the file that stays, and the member recovers and purges as before', () => {
    const { node, client, snapshots, tool, write } = oneMember();
    const { files } = node.host.process('script').platform;
    const hasEntries = () =>
      files.list('/archive').some((name) => Buffer.from(files.readWhole(`/archive/${name}`)).includes('add 0 '));
    write();
    client.send(...Array.from({ length: 10 }, () => 'add 0'.padEnd(7000)));
    for (let i = 0; i < 2; i++) {
      node.pass(SECOND_NS / 2);
      tool('snapshot');
    }
    assert(hasEntries());
    assert.equal(tool('purge')[0], 0);
    assert(!hasEntries());
    snapshots(2);
    assert.equal(filesOf(node).logStart, segmentOf(snapshotsOf(node)[0]!));
    tool('purge');
    assert.deepEqual(node.errors, []);
    node.stopAll();
    files.remove('/cluster/recording.log');
    const next = node.start({ purgeLog: true }).client();
    next.send('add 1');
    node.until(() => next.messages.includes('sum 61'));
  });

  it('says what would go and what keeps the rest, and deletes that without --dry-run', () => {
    const { node, snapshots, tool, stalledReplay } = oneMember({});
    snapshots(1);
    const young = 'The log from position 0 is kept until there are 2 snapshots after its start.';
    assert.deepEqual(tool('purge'), [0, 'Nothing to delete.', young]);
    snapshots(2);
    const [first, second, third] = snapshotsOf(node);
    const start = second! - 96;
    const log = `the log from position 0 to ${start}: ${start} bytes.`;
    const kept = `The log from position ${start} is kept for the snapshots at ${second} and ${third}.`;
    const [exitCode, snapshot, ...rest] = tool('purge', '--dry-run');
    assert.match(
      `${exitCode} ${snapshot}`,
      new RegExp(`^0 Would delete the snapshot at position ${first}: \\d+ bytes\\.$`),
    );
    assert.deepEqual(rest.slice(0, 2), [`Would delete ${log}`, kept]);
    assert.throws(() => tool('purge', 'dry'), /purge takes only --dry-run, not 'dry'/);
    assert.deepEqual(filesOf(node), { logStart: 0, others: 6 });
    const end = stalledReplay(0);
    assert.match(`${tool('purge')[2]}`, /^The log from position 0 is kept for a running replay of recording 0/);
    end();
    node.pass(SECOND_NS);
    assert.deepEqual(tool('purge').slice(0, 3), [0, `Deleted ${log}`, kept]);
    node.pass(SECOND_NS);
    assert.deepEqual(filesOf(node), { logStart: 2 * SEGMENT, others: 4 });
    assert.deepEqual(snapshotsOf(node), [second, third]);
  });
});

describe('a member that has fallen behind the purged log', () => {
  it('copies the latest snapshot when it was cut off, and counts for the quorum again', async () => {
    const three = new PurgingMembers();
    const [leader, member, other] = await three.begin();
    await three.write();
    three.world.partition([member.host.name], [leader.host.name, other.host.name]);
    await three.settle(3 * SECOND_NS);
    await three.snapshots(3);
    await three.settle(10 * SECOND_NS);
    three.world.heal();
    await three.until(() => !member.isRunning, 'it terminates');
    const { logStart } = filesOf(leader);
    await three.snapshots(1);
    assert.equal(filesOf(leader).logStart, logStart, 'the leader keeps its log for the member');
    assert.match(await three.restartWhenBehind(member), /^START from sum=100 /);
    await three.until(() => filesOf(leader).logStart > logStart, 'the leader purges again');
    assert.match(three.errors.join('\n'), new RegExp(`member ${member.id} has to copy the latest snapshot`));
    await three.until(() => member.recordedLogPosition === leader.recordedLogPosition, 'it has the log');
    assert.equal(filesOf(member).others, 2);
    other.kill();
    await three.write();
  });

  it('gets the log after its copy from a leader that is short of space, while that can spare it', async () => {
    const three = new PurgingMembers({ purgeStorageSpaceThreshold: 64 * MIB, lowStorageSpaceThreshold: MIB / 4 });
    const [leader, member, other] = await three.begin();
    leaveFreeOn(leader.host, 16 * MIB);
    await three.write();
    three.world.partition([member.host.name], [leader.host.name, other.host.name]);
    await three.settle(3 * SECOND_NS);
    await three.snapshots(3);
    await three.settle(10 * SECOND_NS);
    assert.equal(snapshotsOf(leader).length, 1);
    three.world.heal();
    await three.until(() => !member.isRunning, 'it terminates');
    const { logStart } = filesOf(leader);
    await three.snapshots(3);
    assert.equal(filesOf(leader).logStart, logStart, 'the leader keeps its log for the member');
    leaveFreeOn(leader.host, MIB);
    await three.settle(SECOND_NS);
    assert.equal(snapshotsOf(leader).length, 1, 'the leader needs the space itself');
    assert.equal(filesOf(leader).logStart, segmentOf(snapshotsOf(leader)[0]!));
    assert.match(await three.restartWhenBehind(member), /^START from sum=140 /);
  });

  it('copies it from the only other member, which has no quorum', async () => {
    const three = new PurgingMembers();
    const [member] = await three.begin();
    await three.write();
    // It was the leader, so the beginning of the next term is purged as well.
    member.kill();
    await three.until(() => three.cluster.leader !== undefined, 'another one leads');
    await three.leader();
    await three.snapshots(3);
    (await three.leader()).kill();
    await three.settle(3 * SECOND_NS);
    three.restart(member);
    assert.match(await three.restartWhenBehind(member), /^START from sum=80 /);
    await three.connect();
    await three.write();
  });
});
