import { describe, it } from 'node:test';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { ThreeMembers } from './three-members.ts';

const SECOND_NS = 1_000_000_000;
/** How long the mark file of a killed component keeps another one from starting. */
const FORGOTTEN_NS = 11 * SECOND_NS;

/** Starts members again that were killed, and waits until they follow the leader. */
async function restart(three: ThreeMembers, ...members: readonly SimulatedMember[]): Promise<void> {
  for (const { id } of members) {
    three.cluster.start(id);
  }
  for (const { id } of members) {
    await three.until(() => three.cluster.members[id]!.electionState === 17, `member ${id} follows`);
  }
}

describe('a member whose host name has moved to another address', () => {
  for (const isEmpty of [false, true]) {
    it(`is found by the other members and by clients, ${isEmpty ? 'without' : 'with'} its files`, async () => {
      const three = new ThreeMembers({ useHostNames: true });
      const { world } = three;
      await three.connect();
      // Each time a leader is killed, the others are a majority only if those that have moved were found.
      for (let kill = 1; kill <= 4; kill++) {
        const leader = await three.leader();
        isEmpty ? leader.wipe() : leader.kill();
        await three.leader();
        three.send('add 1');
        await three.until(() => three.messages.includes(`sum ${kill}`));
        world.run(FORGOTTEN_NS);
        world.move(leader.host.name, [`10.0.5.${kill}`]);
        await restart(three, leader);
      }
      await three.connect();
      three.send('add 1');
      await three.until(() => three.messages.includes('sum 5'));
    });
  }

  it('is found when another member has taken over its address', async () => {
    const three = new ThreeMembers({ useHostNames: true });
    const { world, cluster } = three;
    await three.connect();
    const leader = await three.leader();
    const [one, other] = cluster.members.filter((member) => member !== leader) as [SimulatedMember, SimulatedMember];
    one.kill();
    other.wipe();
    world.move(one.host.name, ['10.0.5.1']);
    world.move(other.host.name, [`10.0.0.${one.id + 1}`]);
    world.run(FORGOTTEN_NS);
    await restart(three, other, one);
  });
});
