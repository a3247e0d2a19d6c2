import assert from 'node:assert/strict';
import { it } from 'node:test';
import { chainFrom } from '../../../src/operations/continuous/layout.ts';
import { BackupStore, findRestorePoint } from '../../../src/operations/continuous/mod.ts';
import { expire } from '../../../src/operations/continuous/retention.ts';
import { openStore } from '../../../src/operations/store/mod.ts';
import { startSeaweed, WITHOUT_SEAWEED } from '../store/seaweed.ts';
import { idOf, MadeUpStore } from './made-up-store.ts';

it('Retention in SeaweedFS deletes more than a page of objects, and keeps more than a page', {
  skip: WITHOUT_SEAWEED,
}, async () => {
  const [base, end] = [520, 1050];
  const made = new MadeUpStore();
  await made.timeline(1, 0);
  const kept = [...made.memory.objects.keys()];
  for (let to = 1; to <= end; to++) {
    const names = [
      ...(await made.add(1, 'log', { from: to - 1, to, timeMs: to })),
      ...(to % 260 === 0 ? await made.add(1, 'snapshots', { from: to, to, timeMs: to }) : []),
    ];
    kept.push(...(to >= base ? names : []));
  }
  await using s3 = await startSeaweed();
  const store = new BackupStore(openStore(`${s3.url}/shop`, { env: s3.env }), made.store.key);
  for (const left = [...made.memory.objects]; left.length > 0;) {
    await Promise.all(left.splice(0, 16).map(([name, bytes]) => store.objects.put(name, bytes)));
  }

  assert.equal(await expire(store, idOf(1), { count: Infinity, ageMs: 400 }, end), 2 * base);
  assert.deepEqual((await store.names('')).sort(), kept.sort());
  const { snapshots, timeline } = await findRestorePoint(store, { until: { timeMs: end - 400 } });
  assert.equal(snapshots.at(-1)?.to, base);
  assert.equal(chainFrom(base, await store.chunks(timeline.path, base)).at(-1)?.to, end);
});
