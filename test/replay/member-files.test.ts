import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isValidSnapshot, RecordingLog } from '../../src/cluster/files/mod.ts';
import { MemberFiles } from '../../src/replay/mod.ts';
import { CLUSTER_DIRECTORY } from '../../src/simulation/member-components.ts';
import { PurgingMembers, snapshotsOf } from '../cluster/consensus/purging-members.ts';

describe('the files of a member whose recording log lists a deleted recording', () => {
  /** Returns the positions of three snapshots, and of those that are left without one recording of one of them. */
  async function without(snapshot: number, serviceId: number): Promise<[all: number[], left: number[]]> {
    const three = new PurgingMembers({ purgeLog: false });
    const [leader] = await three.begin();
    await three.snapshots(3);
    leader.kill();
    const all = snapshotsOf(leader);
    const { platform } = leader.host.process('tool');
    const entries = RecordingLog.read(platform, CLUSTER_DIRECTORY).map((entry) =>
      isValidSnapshot(entry) && entry.logPosition === all[snapshot] && entry.serviceId === serviceId
        ? { ...entry, recordingId: 1000 }
        : entry,
    );
    RecordingLog.rewrite(platform, CLUSTER_DIRECTORY, entries);
    const files = new MemberFiles(platform, '/');
    files.close();
    return [all, files.snapshotsOf(0).map(({ logPosition }) => logPosition)];
  }

  for (const serviceId of [0, -1]) {
    it(`lack a snapshot of which a purge has deleted the part of service ${serviceId}`, async () => {
      const [all, left] = await without(0, serviceId);
      assert.deepEqual(left, all.slice(1));
    });
  }

  it('have the latest snapshot, so that its loss is reported', async () => {
    const [all, left] = await without(2, 0);
    assert.deepEqual(left, all);
  });
});
