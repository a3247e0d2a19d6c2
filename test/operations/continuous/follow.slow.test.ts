import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { filesOf, snapshotsOf } from '../../cluster/consensus/purging-members.ts';
import { rejection } from '../../robustness/place.ts';
import { adviceIn, BackedUpMembers, SNAPSHOT } from './backed-up-members.ts';

/** Writes, lets something happen, and checks that the calls can be restored 15 s after their answer. */
async function assertSafe(three: BackedUpMembers, meanwhile: () => unknown = () => {}): Promise<void> {
  await three.write();
  const [position, dueNs] = [three.commitPosition, three.world.now + 15 * SECOND_NS];
  await meanwhile();
  await three.settle(dueNs - three.world.now);
  assert((await three.restorable()) >= position, three.warnings.join('\n'));
}

/** Holds up the matching uploads until the returned function is called. */
function hold(three: BackedUpMembers, pattern: RegExp): () => void {
  let release = (): void => {};
  const held = new Promise<void>((resolve) => (release = resolve));
  three.delay = (name) => (pattern.test(name) ? held : undefined);
  return release;
}

describe('A continuous backup', () => {
  it('has every call after 15 s, through purges, a stalled snapshot upload, a failover and a removal', async () => {
    const three = await BackedUpMembers.start();
    const { uploader } = await three.follow();
    const release = hold(three, SNAPSHOT);
    await assertSafe(three, () => three.snapshots(3));
    assert(filesOf(three.cluster.leader!).logStart > 0);
    assert.equal(three.names(SNAPSHOT).length, 1);
    const leader = three.cluster.leader!;
    await assertSafe(three, () => leader.kill());
    release();
    three.restart(leader);
    await three.until(() => leader.commitPosition === three.commitPosition);
    // The backup was given only the address of this member.
    await three.until(() => {
      three.cluster.leader?.askForChange(1n, { type: 'removeMember', memberId: 0 });
      return !three.cluster.members[0]!.isRunning;
    });
    await three.leader();
    await assertSafe(three);
    const { directory, snapshots } = await three.read();
    assert.match(directory.read('backup.json')!, /"members":"1,[^|]*\|2,[^|]*"/);
    assert.equal(snapshots[0]!.logPosition, snapshotsOf(three.cluster.leader!).at(-1));
    assert.equal(three.names(SNAPSHOT).length, 2);
    assert(uploader.lagMs < 11_000);
  });

  it('stores no uncommitted entry, and all committed ones when the majority is lost', async () => {
    const three = await BackedUpMembers.start();
    await three.follow();
    await three.write();
    const [leader, position] = [three.cluster.leader!, three.commitPosition];
    for (const member of three.cluster.members.filter((each) => each !== leader)) {
      member.kill();
    }
    three.send('add 1000');
    await three.until(() => leader.recordedLogPosition! > position);
    await three.settle(15 * SECOND_NS);
    assert.equal(await three.restorable(), position);
  });

  it('lets the members purge while the store is full, shows the lag, and continues at a snapshot', async () => {
    const three = await BackedUpMembers.start();
    const { uploader } = await three.follow();
    // A real store takes its time to fail.
    const { scheduler } = three.cluster.members[0]!.host.process('timer').platform;
    three.delay = () => new Promise((resolve) => scheduler.after(7000, resolve, { keepAlive: true }));
    three.objects.fault = (operation) => (operation === 'put' ? 'full' : undefined);
    await three.write();
    const before = three.commitPosition;
    await three.until(() => uploader.failureCount > 0);
    await three.write();
    const lost = three.commitPosition;
    await three.snapshots(3);
    await three.until(() => filesOf(three.cluster.leader!).logStart > lost);
    assert(uploader.lagMs > 12_000 && uploader.failureCount > 0 && !uploader.isUpToDate);
    three.objects.fault = () => undefined;
    three.delay = () => undefined;
    await three.until(() => uploader.isUpToDate);
    assert.match(three.warnings.join(), new RegExp(`not possible from position ${before} `));
    const advice = adviceIn(await rejection(three.read({ until: { position: lost } })));
    assert.deepEqual(await Promise.all(advice.map((wish) => three.restorable(wish))), [before, three.commitPosition]);
  });

  it('skips to a snapshot if the log grows faster than it is uploaded', async () => {
    const three = await BackedUpMembers.start();
    const { uploader } = await three.follow({ maxBacklogGrowth: 100_000 });
    const release = hold(three, /\/log\//);
    await three.write();
    await three.settle(11 * SECOND_NS);
    for (let round = 0; round < 32; round++) {
      await three.write();
    }
    await three.snapshots(1);
    await three.settle(10 * SECOND_NS);
    release();
    await three.until(() => uploader.lagMs < 1000);
    assert.match(three.warnings.join(), /grows faster.*continues at a snapshot/);
    assert.equal(await three.restorable(), three.commitPosition);
  });

  it('tolerates a second writer and lost replies, and replaces objects that vanish', async () => {
    const three = await BackedUpMembers.start();
    const first = await three.follow();
    await three.write();
    const second = await three.follow();
    let puts = 0;
    three.objects.fault = (operation) => (operation === 'put' && [1, 4].includes(++puts) ? 'lost-reply' : undefined);
    for (let round = 0; round < 4; round++) {
      await assertSafe(three);
    }
    await second.stop();
    three.objects.objects.clear();
    await three.snapshots(1);
    await three.until(() => /objects are missing/.test(three.warnings.join()));
    await three.settle(2 * SECOND_NS);
    await three.write();
    await first.stop();
    assert.equal(await three.restorable(), three.commitPosition);
  });

  it('continues on the new timeline after a restore, and a second restore picks the right one', async () => {
    const three = await BackedUpMembers.start();
    await three.snapshots(1);
    const { uploader } = await three.follow({ retention: { count: 1, ageMs: Infinity } });
    await three.write();
    const good = three.commitPosition;
    await three.settle();
    // The abandoned timeline is the longer one.
    for (let count = 0; count < 100; count++) {
      three.send('add 1000'.padEnd(7000));
    }
    await three.settle(12 * SECOND_NS);
    const abandoned = (await three.read()).log;
    const old = three.names(/./);

    const release = hold(three, SNAPSHOT);
    await three.restoreAll({ until: { position: good } });
    await assertSafe(three);
    assert(!uploader.isUpToDate);
    release();
    await three.snapshots(1);
    await assertSafe(three);
    assert.deepEqual(
      old.filter((name) => !three.objects.objects.has(name)),
      [],
    );
    assert.equal(three.names(SNAPSHOT).length, 2);
    assert.equal(await three.restorable({ until: { timeMs: abandoned.timeMs + 1000 } }), abandoned.position);
    assert.equal(await three.restorable({ until: { position: good } }), good);
    await three.restoreAll();
    await three.write();
  });

  it('uploads the chunk that had failed, also if every member is lost before the store returns', async () => {
    const three = await BackedUpMembers.start();
    const { uploader } = await three.follow();
    three.objects.fault = () => 'down';
    await three.write();
    const position = three.commitPosition;
    await three.settle();
    for (const member of three.cluster.members) {
      member.kill();
    }
    await three.until(() => uploader.failureCount > 2);
    three.objects.fault = () => undefined;
    await three.settle(5 * SECOND_NS);
    assert.equal(await three.restorable(), position);
  });

  it('recovers from a full store when old objects expire', async () => {
    const three = await BackedUpMembers.start();
    const { uploader } = await three.follow({ retention: { count: Infinity, ageMs: 45_000 } });
    await three.snapshots(1);
    await three.until(() => three.names(SNAPSHOT).length === 2);
    three.objects.fault = (operation) => (operation === 'put' && three.names(SNAPSHOT).length > 1 ? 'full' : undefined);
    await three.write();
    await three.until(() => !uploader.isUpToDate);
    await three.until(() => uploader.isUpToDate);
    assert.equal(await three.restorable(), three.commitPosition);
  });
});
