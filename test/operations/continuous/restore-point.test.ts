import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  BackupStore,
  findRestorePoint,
  findSettledPoint,
  QUIET,
  waitForMigration,
} from '../../../src/operations/continuous/mod.ts';
import { openStore } from '../../../src/operations/store/mod.ts';
import { rejection } from '../../robustness/place.ts';
import { FakeS3 } from '../store/fake-s3.ts';
import { adviceIn } from './backed-up-members.ts';
import { idOf, MadeUpStore } from './made-up-store.ts';

/** Timeline n begins at time 100 n, and has log up to position 10. */
async function withTimelines(count: number): Promise<MadeUpStore> {
  const made = new MadeUpStore();
  made.memory.now = () => 0;
  for (let number = 1; number <= count; number++) {
    await made.timeline(number, 100 * number);
    await made.add(number, 'snapshots', { from: 0, to: 0, timeMs: 0 });
    await made.add(number, 'log', { from: 0, to: 10, timeMs: 100 * number + 10 }, { isFollowing: true });
  }
  return made;
}

describe('The restore point in an object store', () => {
  it('is on the timeline that was in use at the time, and must be named if two were', async () => {
    const made = await withTimelines(3);
    for (const [timeMs, number] of [
      [199, 1],
      [200, 2],
      [299, 2],
      [999, 3],
    ] as const) {
      assert.equal((await findRestorePoint(made.store, { until: { timeMs } })).timeline.number, number);
    }
    await made.add(2, 'log', { from: 10, to: 20, timeMs: 305 });
    const advice = adviceIn(await rejection(findRestorePoint(made.store, {})));
    const points = await Promise.all(advice.map((wish) => findRestorePoint(made.store, wish)));
    assert.deepEqual(
      points.map(({ end }) => end.timeMs),
      [110, 305, 310],
    );
  });

  it('is refused if the store does not have it', async () => {
    await assert.rejects(findRestorePoint(new MadeUpStore().store, {}), /there is no backup/);
    const made = await withTimelines(1);
    await assert.rejects(findRestorePoint(made.store, { timeline: 'x' }), /no timeline x/);
    await assert.rejects(findRestorePoint(made.store, { until: { position: 11 } }), /only up to position 10/);
    await assert.rejects(findRestorePoint(made.store, { beforeMigration: true }), /no recent migration/);
    await made.timeline(2, 200);
    await assert.rejects(findRestorePoint(made.store, {}), /no intact backup/);
    const facts = { identity: { ancestors: [{ timeline: idOf(1), forkPosition: 10 }] } };
    await made.add(2, 'log', { from: 0, to: 5, timeMs: 105 }, { facts });
    await assert.rejects(findRestorePoint(made.store, {}), /only up to position 5, not 10/);
  });

  it('includes a late upload, and is refused while the backup keeps growing', async () => {
    const made = await withTimelines(1);
    let [to, uploads] = [10, 1];
    const sleep = async (): Promise<unknown> =>
      uploads-- > 0 && made.add(1, 'log', { from: to, to: ++to, timeMs: 200 }, { isFollowing: true });
    const settle = async (wish = {}) =>
      findSettledPoint(made.store, wish, await findRestorePoint(made.store, wish), QUIET, sleep);
    assert.equal((await settle()).end.to, 11);
    uploads = Infinity;
    const [wish] = adviceIn(await rejection(settle()));
    assert.deepEqual((await settle(wish)).until, { position: 13 });
  });

  it('is before the last migration, even if that is still being uploaded', async () => {
    const made = await withTimelines(1);
    const wish = { beforeMigration: true };
    const undoPoints: { position: number }[] = [];
    for (const position of [15, 25]) {
      undoPoints.push({ position });
      const manifest = { isFollowing: true, facts: { identity: { ancestors: [] }, undoPoints } };
      const range = { from: position - 5, to: position + 5, timeMs: 200 + position };
      await waitForMigration(made.store, wish, QUIET, () => made.add(1, 'log', range, manifest));
      assert.deepEqual((await findRestorePoint(made.store, wish)).until, { position });
    }
    await made.add(1, 'log', { from: 30, to: 40, timeMs: 300 });
    await waitForMigration(made.store, wish, QUIET, () => assert.fail('a single backup has no next upload'));
  });

  it("waits by the store's clock, whatever this machine's shows", async () => {
    await using s3 = await FakeS3.start();
    const made = await withTimelines(1);
    const store = new BackupStore(openStore(s3.url, { env: s3.env }), made.store.key);
    for (const [name, bytes] of made.memory.objects) {
      await store.objects.put(name, bytes);
    }
    const waits: number[] = [];
    for (const skewMs of [-60_000, 60_000]) {
      const storeMs = Math.floor(Date.now() / 1000) * 1000 + skewMs;
      s3.intercept = async ({ query, serve }) => {
        const reply = await serve();
        const body = `${reply.body}`.replace(/(?<=<LastModified>)[^<]*/g, new Date(storeMs - 4000).toISOString());
        return query.has('list-type') ? { ...reply, body, headers: { date: new Date(storeMs).toUTCString() } } : reply;
      };
      await findSettledPoint(store, {}, await findRestorePoint(store, {}), QUIET, async (ms) => waits.push(ms));
    }
    assert.deepEqual(waits, [11_000, 11_000]);
  });
});
