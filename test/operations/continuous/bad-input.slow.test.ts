import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { copyState } from '../../../src/operations/backup/mod.ts';
import { BackupStore } from '../../../src/operations/continuous/mod.ts';
import { rejection } from '../../robustness/place.ts';
import { testKeys } from '../store/memory-store.ts';
import { adviceIn, BackedUpMembers, KEYS, SNAPSHOT } from './backed-up-members.ts';

describe('A backup to a store', () => {
  it('refuses another key, another cluster, and members that were rolled back', async () => {
    const three = await BackedUpMembers.start();
    const early = three.commitPosition;
    await three.once();
    // The stored log ends at a snapshot.
    await three.snapshots(1);
    await three.once();
    const names = three.names(/./);
    const stranger = await three.machine({}, (await testKeys()).upload);
    await assert.rejects(three.finish(stranger.uploader.follow(stranger.connection)), { code: 'INVALID_BACKUP_KEY' });

    const { uploader, connection } = await three.machine();
    const state = await three.read({ until: { position: early } });
    for (const [cluster, message] of [
      [undefined, /have lost committed log/],
      ['0123456789abcdef', /has the backups of cluster/],
    ] as const) {
      for (const member of three.cluster.members) {
        member.kill();
        member.wipe();
        const files = copyState(member.host.process('copy').platform, state, '/.');
        if (cluster !== undefined) {
          files.replace('identity.json', JSON.stringify({ cluster, timeline: cluster, ancestors: [] }));
        }
        three.restart(member);
      }
      await three.until(() => three.cluster.leader !== undefined);
      await assert.rejects(three.finish(uploader.once(connection)), message);
    }
    assert.deepEqual(three.names(/./), names);
  });

  it('replaces damaged objects from the members', async () => {
    const three = await BackedUpMembers.start();
    await three.snapshots(1);
    await three.once();
    for (const kind of ['log/0+END-.*age', 'log/0+END-.*json', 'snapshots/']) {
      await three.write();
      const end = await three.once();
      await three.write();
      await three.once();
      three.objects.objects.set(three.names(new RegExp(kind.replace('END', `${end}`)))[0]!, Buffer.alloc(1));
      await assert.rejects(three.read(), { code: 'RESTORE_REFUSED' });
      assert.equal(await three.once(), await three.restorable());
    }
  });

  for (const [fault, code] of [
    ['full', 'STORE_FULL'],
    ['down', 'STORE_UNAVAILABLE'],
  ] as const) {
    it(`applies a lower retention although uploads fail with ${code}`, async () => {
      const three = await BackedUpMembers.start();
      await three.once();
      await three.snapshots(1);
      await three.once();
      await three.write();
      three.objects.fault = (operation) =>
        operation === 'put' && three.names(SNAPSHOT).length > 1 ? fault : undefined;
      await assert.rejects(three.once({ retention: { count: 1, ageMs: Infinity } }), { code });
      await three.once();
      assert.equal(await three.restorable(), three.commitPosition);
    });
  }

  it('warns when a restore drill has used its prefix, with advice that works', async () => {
    const three = await BackedUpMembers.start();
    const end = await three.once();
    const store = new BackupStore(three.objects, KEYS.upload);
    const [own] = await store.timelines();
    const drill = `index/${own!.cluster}/${'d'.repeat(16)}/timeline-2-0.json`;
    await store.put(drill, await store.manifest<object>(own!.manifestName!));
    await three.once();
    await assert.rejects(three.read(), { code: 'RESTORE_REFUSED' });
    assert.equal(await three.restorable(adviceIn(new Error(three.warnings.join()))[0]), end);
  });
});

describe('A restore from a store', () => {
  it('refuses a gap with advice that works, and gets around a damaged snapshot', async () => {
    const three = await BackedUpMembers.start();
    const { uploader, connection } = await three.machine();
    const ends: number[] = [];
    for (const step of [
      () => {},
      () => three.snapshots(1),
      () => three.write(),
      () => three.write(),
      () => three.write(),
    ]) {
      await step();
      ends.push((await three.finish(uploader.once(connection))).end.to);
    }
    const { objects } = three.objects;
    const damages = [
      (name: string) => objects.delete(name),
      (name: string, bytes: Buffer) => objects.set(name, bytes.subarray(0, -20)),
      (name: string, bytes: Buffer) => objects.set(name, Buffer.from(bytes.with(-20, bytes.at(-20)! ^ 1))),
    ];
    const chunk = three.names(new RegExp(`log/0+${ends[3]}-`));
    const snapshot = three.names(new RegExp(`/0+${ends[1]}-0+${ends[1]}-`));
    assert.deepEqual([chunk.length, snapshot.length], [2, 2]);
    for (const damage of damages) {
      for (const name of [...chunk, ...snapshot, ...three.names(/timeline-/)]) {
        const bytes = objects.get(name)!;
        damage(name, bytes);
        const wish = snapshot.includes(name) ? {} : adviceIn(await rejection(three.read()))[0]!;
        assert.equal(await three.restorable(wish), chunk.includes(name) ? ends[2] : ends[4], name);
        objects.set(name, bytes);
      }
    }
    // A new process fills the gap from the members, and uploads no snapshot again.
    objects.set(chunk[0]!, Buffer.alloc(1));
    await three.follow();
    await three.settle(3 * SECOND_NS);
    assert.equal(await three.restorable(), ends[4]);
    assert.equal(three.names(SNAPSHOT).length, 2);
  });

  it('warns of later log whose manifest is missing', async () => {
    const three = await BackedUpMembers.start();
    const first = await three.once();
    await three.write();
    const second = await three.once();
    three.objects.objects.delete(three.names(/log.*json/).at(-1)!);
    assert.equal(await three.restorable(), first);
    assert.match(three.warnings.join(), new RegExp(`up to position ${second}, an entry of .* has no manifest`));
  });

  it('to another position than that of the other members is refused when they start', async () => {
    const three = await BackedUpMembers.start();
    const position = await three.once();
    await three.write();
    await three.once();
    await three.restoreAll({}, { until: { position } });
    await three.write();
    const odd = three.cluster.members[2]!;
    assert.match(
      three.errors.join(),
      new RegExp(`2: this member .* at position ${position}\\), but .* run .aeron repair.`),
    );
    assert((odd.commitPosition ?? 0) <= position);
    odd.kill();
    odd.wipe();
    three.restart(odd);
    await three.until(() => odd.commitPosition === three.commitPosition);
  });
});
