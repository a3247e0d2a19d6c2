import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { MediaDriver } from 'aeron-ts';
import { ClusterAdmin, restore } from 'aeron-ts/admin';
import { connect, serve } from 'aeron-ts/kit';
import type { Authenticator, SessionProxy } from '../../src/agrona/mod.ts';
import { isValidSnapshot, RecordingLog } from '../../src/cluster/files/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { until } from '../robustness/place.ts';
import { notes } from './notes.ts';
import { newSite, PATIENCE_MS } from './site.ts';

/** Accepts 'secret', and challenges 'ask me' to repeat it. */
function authenticatorSupplier(): Authenticator {
  const given = new Map<number, string>();
  const note = (sessionId: number, credentials: Uint8Array) =>
    void given.set(sessionId, Buffer.from(credentials).toString());
  const decide = (session: SessionProxy, isChallenged: boolean) => {
    const credentials = given.get(session.sessionId);
    if (credentials === 'secret') {
      session.authenticate(Buffer.from('admin'));
    } else if (credentials !== 'ask me') {
      session.reject();
    } else if (!isChallenged) {
      session.challenge(Buffer.from('secret'));
    }
  };
  return {
    onConnectRequest: note,
    onChallengeResponse: note,
    onConnectedSession: (session) => decide(session, false),
    onChallengedSession: (session) => decide(session, true),
  };
}

describe('The admin client', () => {
  it('passes credentials and answers challenges', async (context) => {
    const { aeron, members, root } = newSite(context, 1);
    const node = { consensusModule: { authenticatorSupplier } };
    await using _member = await serve(notes, { member: 0, members, dir: root, fileSyncLevel: 0, node });
    const address = members[0]!;
    writeFileSync(`${root}/token`, 'secret\n');
    writeFileSync(
      `${root}/supplier.mjs`,
      "export default { encodedCredentials: () => Buffer.from('ask me'), onChallenge: (bytes) => bytes };",
    );
    assert.match(
      await aeron(0, 'members', address, '--credentials', `${root}/token`),
      /^0 {2}localhost:\d+ {2}leader$/m,
    );
    await assert.rejects(new ClusterAdmin({ members }).health(), /has refused the request: .* pass credentials/);
    await aeron(0, 'cluster-tool', address, 'snapshot', '--credentials', `${root}/supplier.mjs`);
    await aeron(0, 'backup', address, '--to', `${root}/backups`, '--credentials', `${root}/supplier.mjs`);
    assert.equal((await restore({ from: `${root}/backups` })).service, 'notes');
  });

  it('leaves no memory mappings in its process', {
    skip: process.platform !== 'linux' && 'reads /proc',
  }, async (context) => {
    const { members, root } = newSite(context, 1);
    await using _member = await serve(notes, { member: 0, members, dir: root, fileSyncLevel: 0 });
    const admin = new ClusterAdmin({ members });
    const mappingsAfter = async (count: number) => {
      for (let i = 0; i < count; i++) {
        await admin.status();
        await admin.releases();
        await (await MediaDriver.launchEmbedded()).close();
      }
      // The shared mappings are the member's streams, which linger.
      const ranges = [...readFileSync('/proc/self/maps', 'utf8').matchAll(/^(\w+)-(\w+) (...)p/gm)];
      const mappings = ranges.map(([, start, end, access]) => ({
        mib: (Number(`0x${end}`) - Number(`0x${start}`)) / 2 ** 20,
        access,
      }));
      return {
        // The stack and the heap that the FFI library has for each thread
        blocks: mappings.filter(({ mib, access }) => access === 'rw-' && mib >= 1 && mib < 2.1).length,
        gib: mappings.reduce((sum, { mib }) => sum + mib / 1024, 0),
      };
    };
    const before = await mappingsAfter(2);
    const after = await mappingsAfter(15);
    assert(after.blocks - before.blocks < 25 && after.gib - before.gib < 30, JSON.stringify({ before, after }));
  });

  it('finds the leader from one address, and reports a shutdown when every member has the snapshot', async (context) => {
    const { aeron, members, root, start } = newSite(context, 3);
    const processes = [0, 1, 2].map((id) => start(id, 'data'));
    await using client = await connect<typeof notes>({ members });
    const admin = new ClusterAdmin({ members: members[0]! });
    while ((await admin.health()).problem !== undefined) {}
    await admin.transferLeadership(2);
    await assert.rejects(admin.removeMember(7), { code: 'CHANGE_REFUSED', message: /the members are 0, 1, 2/ });
    await admin.suspend();
    await assert.rejects(admin.snapshot(), /unable to SNAPSHOT while the cluster is SUSPENDED/);
    await admin.resume();
    await client.add('kept');
    await client.close();
    assert.match(await aeron(0, 'cluster-tool', members[0]!, 'shutdown'), /SHUTDOWN applied successfully/);
    for (const [id, member] of processes.entries()) {
      const entries = RecordingLog.read(nativePlatform(), `${root}/data/notes-${id}/cluster`);
      assert(entries.some(isValidSnapshot), member.output);
    }
    assert.deepEqual(await Promise.all(processes.map((member) => member.exit(PATIENCE_MS))), [0, 0, 0]);
  });

  it('stops a rollout at the first member that diverges', async (context) => {
    const { aeron, members, place, root, start } = newSite(context, 3);
    const processes = [0, 1, 2].map((id) => start(id, 'data'));
    await using client = await connect<typeof notes>({ members });
    const admin = new ClusterAdmin({ members });
    const replace = async ({ id }: { id: number }) => {
      await processes[id]!.kill('SIGTERM', PATIENCE_MS);
      const member = start(id, 'data', { NOTES_SUFFIX: '!' });
      await member.line(/^started with/, PATIENCE_MS);
      while ((await admin.health()).problem !== undefined) {}
      await client.sign();
      await until('the comparison', () => processes.some(({ output }) => output.includes('MEMBERS_DIFFER')));
    };
    await assert.rejects(admin.rollout({ replace }), {
      code: 'ROLLOUT_STOPPED',
      message: /have diverged .* Members replaced: \d\. /,
    });
    assert.match(await aeron(1, 'rollout', members.join(), '--check'), /the members have diverged/);

    const { directory } = await admin.backup({ to: `${root}/backups` });
    const check = ['restore', directory, '--check', '--service', 'build/test/operations/notes.js'];
    const files = readdirSync(directory, { recursive: true });
    await aeron(0, ...check);
    const edited = place.aeron(check, { NOTES_SUFFIX: '!' });
    assert.equal(await edited.exit(PATIENCE_MS), 1, edited.output);
    assert.match(edited.output, /members would refuse to serve this backup/);
    assert.deepEqual(readdirSync(directory, { recursive: true }), files);
  });
});
