import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { ThreeMembers } from './three-members.ts';

const { NEUTRAL, SHUTDOWN, SNAPSHOT } = ClusterControlToggle;
const SECOND_NS = 1_000_000_000;
/** How long the mark file of a killed component keeps another one from starting. */
const FORGOTTEN_NS = 11 * SECOND_NS;
const LOG = '/archive/0-0.rec';

/** Replaces a message in the middle of the log by zeros. */
function eraseFromLog({ host }: SimulatedMember, message: string): void {
  const { files } = host.process('vandal').platform;
  const log = files.readWhole(LOG);
  const offset = new TextDecoder('latin1').decode(log).indexOf(message);
  assert(offset > 0);
  files.writeWhole(LOG, log.fill(0, offset - 64, offset + 32));
}

describe('a cluster member that cannot read its own log', () => {
  it('copies the log of the others, although its own was the longest', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({ onError: (id, { message }) => errors.push(`${id}: ${message}`) });
    const { cluster, world } = three;
    await three.connect();
    const damaged = await three.leader();
    const others = cluster.members.filter((member) => member !== damaged);
    three.send('add 1');
    three.send('add 2');
    await three.until(() => three.messages.includes('sum 3'));
    world.partition(
      [damaged.host.name],
      others.map(({ host }) => host.name),
    );
    three.send('add 1000');
    await three.settle(SECOND_NS / 10);
    for (const member of cluster.members) {
      member.kill();
    }
    world.heal();
    await three.settle(FORGOTTEN_NS);
    eraseFromLog(damaged, 'add 2');
    for (const { id } of cluster.members) {
      cluster.start(id);
    }

    await three.until(() => /election state 17/.test(damaged.describe()), 'it follows');
    assert(others.some(({ isLeader }) => isLeader));
    const reports = errors.filter((error) => /has copied log and snapshots from the leader/.test(error));
    assert.equal(reports.length, 1, errors.join('\n'));
    three.toggle(cluster.leader!, NEUTRAL, SNAPSHOT);
    await three.until(() => three.logs.every((log) => log.some((line) => line.startsWith('SNAPSHOT'))));
    const snapshots = three.logs.map((log) => log.find((line) => line.startsWith('SNAPSHOT')));
    assert.deepEqual(new Set(snapshots).size, 1, `all have the same: ${snapshots}`);
  });

  it('copies the log of the others when a snapshot covers all of it', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({ onError: (id, { message }) => errors.push(`${id}: ${message}`) });
    const { members } = three.cluster;
    await three.connect();
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 1'));
    three.toggle(await three.leader(), NEUTRAL, SHUTDOWN);
    await three.until(() => members.every(({ isRunning }) => !isRunning), 'all have ended');
    await three.settle(FORGOTTEN_NS);
    for (const member of members) {
      member.kill();
    }
    await three.settle(FORGOTTEN_NS);
    const { files } = members[0]!.host.process('vandal').platform;
    const log = files.readWhole(LOG).slice();
    files.writeWhole(LOG, log.with(Buffer.from(log).indexOf('add 1') + 4, '7'.charCodeAt(0)));
    for (const { id } of members) {
      three.cluster.start(id);
    }
    await three.until(() => /election state 17/.test(members[0]!.describe()), 'it follows');
    assert.match(errors.join('\n'), /^0: .*has copied log and snapshots from the leader/m);
    const search = errors.find((error) => /looks for a leader to copy from/.test(error))!;
    assert.match(
      search,
      /its log is damaged: no action is needed if it finds one\. Only if it does not: .*aeron repair/,
    );
    await three.connect();
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 2'));
  });
});
