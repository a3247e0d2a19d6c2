import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { NodeStateFile } from '../../../src/cluster/files/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { directoryOf, filesOf, Operated } from './operated.ts';

/** Kills a member, and changes its node state. */
function editNodeState(member: SimulatedMember, edit: (nodeState: NodeStateFile) => void): void {
  member.kill();
  const nodeState = new NodeStateFile(member.host.process('operator').platform, CLUSTER_DIRECTORY, false, 0);
  edit(nodeState);
  nodeState.close();
}

describe('a member that cannot follow the leader', () => {
  it('has a way back after it has committed an entry alone, as earlier versions could', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    three.world.partition([a.host.name], [b.host.name, c.host.name]);
    three.send('add 1000');
    await three.until(() => a.recordedLogPosition! > a.commitPosition!);
    const position = a.recordedLogPosition!;
    editNodeState(a, (nodeState) => nodeState.setCommitPosition(position));
    three.world.heal();
    assert.equal(await three.add(10), 11);

    three.start(a);
    await three.reported(new RegExp(`^${a.id}: .*stop member ${a.id}, and run .aeron repair.`));
    a.kill();
    for (const directory of [ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY]) {
      filesOf(a).rename(directory, `${directory}.old`);
    }
    three.start(a);
    await three.caughtUp(a, b, c);
    three.cluster.leader!.kill();
    assert.equal(await three.add(1), 12);
  });

  it('makes it step down if it has voted in a later term, even while it has no vote', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    editNodeState(c, (nodeState) => nodeState.proposeMaxCandidateTermId(50, 0, 0));
    directoryOf(c).replace('joining', '');
    three.start(c);
    await three.caughtUp(a, b, c);
    assert.ok(c.leadershipTermId! > 50, `it follows the leader of term ${c.leadershipTermId}`);
    assert.equal(await three.add(1), 2);
  });
});
