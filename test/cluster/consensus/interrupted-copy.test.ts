import assert from 'node:assert/strict';
import { it } from 'node:test';
import { RecordingLog } from '../../../src/cluster/files/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import { PurgingMembers } from './purging-members.ts';

const SECOND_NS = 1_000_000_000;

it('a member with emptied directories that is killed while it copies the log does not start from that part', async () => {
  const three = new PurgingMembers({ purgeLog: false });
  const [, emptied] = await three.begin();
  for (let i = 0; i < 4; i++) {
    await three.write();
  }
  emptied.kill();
  const { platform } = emptied.host.process('operator');
  platform.files.removeTree(ARCHIVE_DIRECTORY);
  platform.files.removeTree(CLUSTER_DIRECTORY);
  await three.settle(11 * SECOND_NS);
  three.restart(emptied);
  await three.until(() => platform.files.exists(`${ARCHIVE_DIRECTORY}/0-131072.rec`), 'it has a part of the log');
  emptied.kill();
  assert.deepEqual(RecordingLog.read(platform, CLUSTER_DIRECTORY), []);

  await three.settle(11 * SECOND_NS);
  three.restart(emptied);
  await three.until(() => /election state 17/.test(emptied.describe()), 'it follows');
  assert.doesNotMatch(three.errors.join('\n'), /restored from the log in the archive/);
  await three.write();
  await three.until(() => emptied.commitPosition === three.cluster.leader?.commitPosition);
});
