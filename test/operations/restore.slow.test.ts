import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describe, it } from 'node:test';
import { ClusterAdmin, restore } from 'aeron-ts/admin';
import { connect, defineService, type Service, serve } from 'aeron-ts/kit';
import { until } from '../robustness/place.ts';
import { notes } from './notes.ts';
import { newSite, PATIENCE_MS } from './site.ts';

describe('A restored cluster', () => {
  it('is a new timeline for live clients, subscribers, standbys and backups', async (context) => {
    const { aeron, members, place, root, start } = newSite(context, 3);
    const admin = new ClusterAdmin({ members });
    const old = [0, 1, 2].map((id) => start(id, 'old'));
    await using early = await connect<typeof notes>({ members });
    await early.add('kept');
    const first = await admin.backup({ to: `${root}/backups` });

    // The backup does not know this client, and its id may be assigned again.
    await using late = await connect<typeof notes>({ members });
    const seen: string[] = [];
    const following = late.follow('added', { after: 0, onReset: () => seen.push('RESET') });
    const reading = (async () => {
      for await (const note of following) {
        seen.push(note);
        if (note === 'last') {
          return;
        }
      }
    })();
    reading.catch(() => {});
    await late.add('lost');
    await until('both messages', () => seen.length === 2);
    const oldCursor = following.cursor!;
    await admin.backup({ to: `${root}/backups` });
    const standby = place.aeron(['standby', members.join(), '--dir', `${root}/standby`], {
      AERON_DIR: place.directory(),
    });
    await standby.line(/The standby follows member/, PATIENCE_MS);
    const before = (await admin.status()).identity!;
    await Promise.all(old.map((member) => member.kill('SIGKILL')));

    for (const id of [0, 1, 2]) {
      await restore({ from: first.directory, to: `${root}/new/notes-${id}` });
      start(id, 'new');
    }
    await using other = await connect<typeof notes>({ members });
    await until('the reset', () => seen.includes('RESET'));
    for (const [client, note] of [
      [other, 'a'],
      [other, 'b'],
      [late, 'c'],
      [other, 'last'],
    ] as const) {
      assert.equal(await client.add(note), note);
    }
    await reading;
    assert.deepEqual(seen, ['kept', 'lost', 'RESET', 'a', 'b', 'c', 'last']);
    assert.deepEqual(await late.all(), ['kept', 'a', 'b', 'c', 'last']);
    const resumed = other.follow('added', { after: oldCursor })[Symbol.asyncIterator]();
    await assert.rejects(resumed.next(), { code: 'TOPIC_RESET' });

    const after = (await admin.status()).identity!;
    assert.equal(after.cluster, before.cluster);
    const bothIds = new RegExp(`timeline ${after.timeline} .* timeline ${before.timeline}`);
    assert.match(await aeron(1, 'backup', members.join(), '--to', `${root}/backups`, '--keep', '1'), bothIds);
    assert.equal(readdirSync(`${root}/backups`).length, 2);
    assert.equal(await standby.exit(PATIENCE_MS), 1);
    assert.match(standby.output, bothIds);
  });

  it('starts with a list that still has a removed member, also from before the removal', async (context) => {
    const { members, root } = newSite(context, 2);
    const options = { member: 1, members, dir: root, fileSyncLevel: 0 } as const;
    const admin = new ClusterAdmin({ members });
    await using _removed = await serve(notes, { ...options, member: 0, members: members.slice(0, 1) });
    await using writer = await connect<typeof notes>({ members });
    await writer.add('kept');
    await writer.close();
    const { position } = await admin.backup({ to: `${root}/backups` });
    const [joined] = await Promise.all([serve(notes, { ...options, join: true }), admin.addMember(1, members[1]!)]);
    await using added = joined;
    await admin.removeMember(0);
    const { directory } = await admin.backup({ to: `${root}/backups` });
    await added.close();
    for (const [name, until] of [
      ['whole', undefined],
      ['early', { position }],
    ] as const) {
      await restore({ from: directory, to: `${root}/${name}/notes-1`, until });
      await using _member = await serve(notes, { ...options, dir: `${root}/${name}` });
      await using client = await connect<typeof notes>({ members });
      assert.deepEqual(await client.all(), ['kept']);
      assert.deepEqual(
        (await admin.status()).members.map(({ id }) => id),
        [1],
      );
    }
  });

  it('migrates a backup from before two upgrades', async (context) => {
    const { members, root } = newSite(context, 1);
    const step = (name: string) => (state: { all: string[] }) => ({ all: [...state.all, name] });
    const common = {
      name: 'notes',
      state: () => ({ all: [] as string[] }),
      commands: { add: (state: { all: string[] }, note: string) => state.all.push(note) },
      queries: { all: (state: { all: string[] }) => state.all },
    };
    const first = defineService(common);
    const second = { ...common, version: 2, migrate: { 1: step('to 2') } } as const;
    const third = { ...common, version: 3, migrate: { ...second.migrate, 2: step('to 3') } } as const;
    const start = (service: Service, dir: string) =>
      serve(service, { member: 0, members, dir: `${root}/${dir}`, fileSyncLevel: 0 });
    const admin = new ClusterAdmin({ members });
    await using original = await start(first, 'data');
    await using writer = await connect<typeof notes>({ members });
    await writer.add('in snapshot');
    await admin.snapshot();
    await writer.add('in log');
    await writer.close();
    const { directory } = await admin.backup({ to: `${root}/backups` });
    await original.close();

    for (const hasFirstVersion of [true, false]) {
      const dir = `restored-${hasFirstVersion}`;
      await restore({ from: directory, to: `${root}/${dir}/notes-0` });
      if (!hasFirstVersion) {
        // Only the code that answered the calls in the log can replay them.
        await using once = await start(first, dir);
        await admin.shutdown();
        await once.closed;
      }
      const previous: Service = hasFirstVersion ? defineService({ ...second, previous: first }) : defineService(second);
      await using member = await start(defineService({ ...third, previous }), dir);
      const migrated = async () => {
        await using client = await connect<typeof notes>({ members, signal: context.signal });
        while (!(await client.all()).includes('to 3')) {
          await new Promise((resolve) => setTimeout(resolve, 50));
        }
        await client.add('new');
        return await client.all();
      };
      assert.deepEqual(await Promise.race([migrated(), member.closed]), [
        'in snapshot',
        'in log',
        'to 2',
        'to 3',
        'new',
      ]);
    }
  });
});
