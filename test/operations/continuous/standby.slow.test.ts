import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { parseRange } from '../../../src/operations/continuous/layout.ts';
import type { Uploader } from '../../../src/operations/continuous/mod.ts';
import { filesOf } from '../../cluster/consensus/purging-members.ts';
import { MemoryStore } from '../store/memory-store.ts';
import { BackedUpMembers, SNAPSHOT } from './backed-up-members.ts';

const NEVER = new Promise<void>(() => {});

/** Starts two backups at the same instant. */
async function startPair(three: BackedUpMembers) {
  const { scheduler } = three.cluster.members[0]!.host.process('timer').platform;
  const options = { snapshotTakeoverMs: 30_000 };
  const machines = [await three.machine(options), await three.machine(options)];
  const pair = {
    uploaders: machines.map(({ uploader }) => uploader),
    uploadMs: 1000,
    /** The last one to upload log. */
    active: machines[0]!.uploader,
    fault: (_name: string, _uploader: Uploader): Promise<void> | undefined => undefined,
    async stop(...uploaders: Uploader[]): Promise<void> {
      const indexes = uploaders.map((each) => pair.uploaders.indexOf(each));
      for (const index of indexes) {
        machines[index]!.stop.abort();
      }
      await three.finish(Promise.all(indexes.map((index) => running[index])));
    },
  };
  three.delay = (name, uploader) => {
    pair.active = name.includes('/log/') ? uploader : pair.active;
    return (
      pair.fault(name, uploader) ??
      new Promise((resolve) => scheduler.after(pair.uploadMs, resolve, { keepAlive: true }))
    );
  };
  const running = machines.map(({ uploader, connection }) => uploader.follow(connection));
  await three.settle(5 * SECOND_NS);
  assert(
    pair.uploaders.every((each) => each.isUpToDate),
    three.warnings.join('\n'),
  );
  return pair;
}

function chunksAfter(three: BackedUpMembers, position: number): { from: number; to: number }[] {
  return three
    .names(/\/log\/.*json$/)
    .map((name) => parseRange({ name, length: 0, ageMs: 0 })!)
    .filter(({ to }) => to > position);
}

function assertStoredOnce(three: BackedUpMembers, position: number): void {
  const chunks = chunksAfter(three, position);
  assert(chunks.length > 1);
  assert.deepEqual(
    chunks.slice(1).map(({ from }) => from),
    chunks.slice(0, -1).map(({ to }) => to),
  );
}

/** Makes two calls a second. The lag of each uploader must stay below 15 s, and the store must have every older call. */
async function keepCalling(three: BackedUpMembers, seconds: number, uploaders: readonly Uploader[]): Promise<void> {
  const calls: { timeNs: number; position: number }[] = [];
  while (calls.length < 2 * seconds) {
    three.send('add 0');
    await three.settle(SECOND_NS / 2);
    calls.push({ timeNs: three.world.now, position: three.commitPosition });
    for (const { lagMs } of uploaders) {
      const promised = calls.findLast(({ timeNs }) => timeNs < three.world.now - lagMs * 1e6)?.position ?? 0;
      assert(lagMs < 15_000 && chunksAfter(three, promised - 1).length > 0, `a lag of ${lagMs} ms`);
    }
  }
}

describe('Two continuous backups', () => {
  it('store everything once, let the members purge, and lose less than 15 s when one is lost', async () => {
    const three = await BackedUpMembers.start();
    const pair = await startPair(three);
    const [position, snapshotCount] = [three.commitPosition, three.names(SNAPSHOT).length];
    await three.snapshots(3);
    await keepCalling(three, 30, pair.uploaders);
    assertStoredOnce(three, position);
    const snapshots = three
      .names(SNAPSHOT)
      .slice(snapshotCount)
      .map((name) => name.split('-')[0]);
    assert(snapshots.length > 0 && new Set(snapshots).size === snapshots.length);
    assert(pair.uploaders.every((each) => each.snapshotLagMs === 0));
    assert(filesOf(three.cluster.leader!).logStart > position);

    const lost = pair.active;
    const others = pair.uploaders.filter((each) => each !== lost);
    pair.fault = (_, uploader) => (uploader === lost ? NEVER : undefined);
    await keepCalling(three, 25, others);
    await pair.stop(...others);
    assert.equal(await three.restorable(), three.commitPosition);
    assert.deepEqual(three.warnings, []);
  });

  it('stop overlapping once uploads take less than two seconds again', async () => {
    const three = await BackedUpMembers.start();
    const pair = await startPair(three);
    pair.uploadMs = 3000;
    await keepCalling(three, 12, []);
    pair.uploadMs = 1500;
    await keepCalling(three, 1, []);
    const position = three.commitPosition;
    await keepCalling(three, 22, []);
    assertStoredOnce(three, position);
  });

  it('store full chunks once, and the rest when both are stopped', async () => {
    const three = await BackedUpMembers.start();
    const pair = await startPair(three);
    const position = three.commitPosition;
    while (three.commitPosition < position + 10 * 2 ** 20) {
      await three.write();
    }
    await three.settle(3 * SECOND_NS);
    assertStoredOnce(three, position);
    await three.write();
    await pair.stop(...pair.uploaders);
    assert.equal(await three.restorable(), three.commitPosition);
  });

  it('have every call after 15 s if the active one is lost together with the leader', async () => {
    const three = await BackedUpMembers.start();
    const pair = await startPair(three);
    await keepCalling(three, 10, pair.uploaders);
    const lost = pair.active;
    const standby = pair.uploaders.find((each) => each !== lost)!;
    pair.fault = (_, uploader) => (uploader === lost ? NEVER : undefined);
    await three.until(() => standby.lagMs > 9500);
    const position = three.commitPosition;
    three.cluster.leader!.kill();
    await three.settle(5.5 * SECOND_NS);
    assert((await three.restorable()) >= position);
  });

  it('report a snapshot that the active one cannot upload, until the standby has stored it', async () => {
    const three = await BackedUpMembers.start();
    const pair = await startPair(three);
    await keepCalling(three, 10, pair.uploaders);
    const { active } = pair;
    pair.fault = (name, uploader) =>
      uploader === active && SNAPSHOT.test(name) ? Promise.reject(new Error('no space')) : undefined;
    await three.snapshots(1);
    await three.settle(25 * SECOND_NS);
    assert(pair.uploaders.every((each) => each.isUpToDate && each.snapshotLagMs > 24_000));
    await three.until(() => pair.uploaders.every((each) => each.snapshotLagMs === 0));
    assert((await three.read()).snapshots[0]!.logPosition > 0);
  });

  it('continue when the cluster is replaced twice by the same copy from another prefix', async () => {
    const three = await BackedUpMembers.start();
    await three.snapshots(1);
    await three.write();
    await three.once();
    const [production, staging] = [three.objects, new MemoryStore()];
    let pair: Awaited<ReturnType<typeof startPair>> | undefined;
    for (const seconds of [3, 1]) {
      three.objects = production;
      await three.restoreAll();
      three.objects = staging;
      pair ??= await startPair(three);
      await keepCalling(three, seconds, []);
      await three.settle(15 * SECOND_NS);
      assert(
        pair.uploaders.every((each) => each.isUpToDate),
        three.warnings.join('\n'),
      );
      assert.equal(await three.restorable(), three.commitPosition);
    }
    await three.restoreAll();
    await three.write();
  });
});
