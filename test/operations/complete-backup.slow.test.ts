import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connect } from 'aeron-ts/kit';
import { NodeStateFile } from '../../src/cluster/files/mod.ts';
import {
  BackupStore,
  ClusterAdmin,
  completeBackup,
  createBackupKeys,
  openStore,
  readUploadKey,
  restore,
} from '../../src/operations/internal.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import type { notes } from './notes.ts';
import { newSite, PATIENCE_MS } from './site.ts';
import { FakeS3 } from './store/fake-s3.ts';

it('A backup gets the committed log of a killed member, and no more', async (context) => {
  const { members, root, start } = newSite(context, 1);
  await using s3 = await FakeS3.start();
  Object.assign(process.env, s3.env);
  await createBackupKeys(root);
  const [key, directory] = [`${root}/backup/upload.key`, `${root}/data/notes-0`];
  const source = { from: `${s3.url}/notes`, key: `${root}/backup/restore.key` };
  const complete = async (url = source.from, from = directory) =>
    completeBackup(new BackupStore(openStore(url), await readUploadKey(key)), from);

  const member = start(0, 'data');
  await using client = await connect<typeof notes>({ members });
  await client.add('first');
  const { position } = await new ClusterAdmin({ members }).backup({ to: source.from, key });
  // These are fragmented, and fill several chunks and terms.
  for (let count = 0; count < 200; count++) await client.add('x'.repeat(100_000));
  await client.close();
  await member.kill('SIGKILL');

  assert.match((await complete(`${s3.url}/other`))!, /there is no backup/);
  assert.match((await complete(source.from, `${root}/backup`))!, /there is no archive/);

  const state = new NodeStateFile(nativePlatform(), `${directory}/cluster`, false, 0);
  const [committed, earlier] = [state.commitPosition(), position + 256_000];
  state.setCommitPosition(earlier);
  assert.equal(await complete(), undefined);
  const reached = (await restore(source)).position;
  assert(reached > position && reached <= earlier);
  state.setCommitPosition(committed);
  state.close();

  assert.equal(await complete(), undefined);
  const objectCount = s3.objects.size;
  assert.equal(await complete(), undefined);
  assert.equal(s3.objects.size, objectCount);

  await restore({ ...source, to: `${root}/restored/notes-0` });
  await start(0, 'restored').line(/^started with/, PATIENCE_MS);
  await using later = await connect<typeof notes>({ members });
  assert.equal(await later.sign(), 202);
});
