import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { historyOf } from '../../../src/kit/history/mod.ts';
import { connect } from '../../../src/kit/mod.ts';
import { ClusterAdmin, restore } from '../../../src/operations/mod.ts';
import { ownPorts } from '../../ports.ts';
import { serve } from '../bundled-serve.ts';
import { type Fees, feesRelease } from './fees.ts';

it('The backup of an unsecured cluster names the releases that it lacks, and takes them from this disk', async (test) => {
  const dir = mkdtempSync(join(tmpdir(), 'aeron-unsecured-'));
  test.after(() => rmSync(dir, { recursive: true, force: true }));
  const { hash, bytes } = feesRelease(7);
  writeFileSync(join(dir, 'fees.release'), bytes);
  const members = [`localhost:${ownPorts()}`];
  await using _member = await serve(join(dir, 'fees.release'), { member: 0, members, dir, snapshotOnStop: false });
  await using client = await connect<Fees>({ members });
  await client.pay();
  const admin = new ClusterAdmin({ members });

  const bare = await admin.backup({ to: join(dir, 'backups') });
  assert.deepEqual(bare.missingReleases, [hash]);
  assert.deepEqual((await restore({ from: bare.directory })).missingReleases, [hash]);

  const [from, to] = [join(dir, 'whole.tar.gz'), join(dir, 'restored')];
  assert.equal((await admin.backupToFile(from, { releases: join(dir, 'fees-0') })).missingReleases, undefined);
  assert.deepEqual(new Uint8Array(readFileSync((await restore({ from, to })).release!)), bytes);
  assert.match(JSON.stringify((await historyOf({ directory: to })).calls), /fee: 7/);
});
