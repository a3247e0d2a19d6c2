import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterControlToggle } from '../../../../src/cluster/consensus/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../../src/simulation/member-components.ts';
import { CONSENSUS_MODULE, recordedSnapshot } from '../../snapshot-recording.ts';
import { ThreeMembers } from '../three-members.ts';

describe('The snapshots of three members', () => {
  it('have the same bytes after two leaders were killed and have returned', async () => {
    const three = new ThreeMembers();
    await three.connect();
    for (const kill of [1, 2]) {
      const leader = await three.leader();
      leader.kill();
      await three.leader();
      three.send('add 1');
      await three.until(() => three.messages.includes(`sum ${kill}`));
      three.cluster.start(leader.id);
      await three.until(() => /election state 17/.test(leader.describe()));
    }
    three.toggle(await three.leader(), ClusterControlToggle.NEUTRAL, ClusterControlToggle.SNAPSHOT);
    await three.settle();
    for (const serviceId of [CONSENSUS_MODULE, 0]) {
      const [first, ...others] = three.cluster.members.map(({ host }) =>
        recordedSnapshot(host.process('reader').platform, CLUSTER_DIRECTORY, ARCHIVE_DIRECTORY, serviceId),
      );
      assert(first!.fragments.length > 0);
      assert.deepEqual(others, [first, first]);
    }
  });
});
