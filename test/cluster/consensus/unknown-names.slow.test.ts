import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ThreeMembers } from './three-members.ts';

const SECOND_NS = 1_000_000_000;
/** How long a system tries to resolve a name whose servers do not answer. */
const SILENCE_NS = 30 * SECOND_NS;
/** How long the mark file of a killed component keeps another one from starting. */
const FORGOTTEN_NS = 11 * SECOND_NS;
/** The time that members need to find each other and to elect a leader. */
const ELECTION_NS = 10 * SECOND_NS;

/**
 * Members that know each other by name. The names of some cannot be resolved when the others start, and those members
 * are not there.
 */
function startWithout(unknown: readonly number[], lookUpNs = SILENCE_NS): ThreeMembers {
  const three = new ThreeMembers({ useHostNames: true });
  const { world, cluster } = three;
  for (const member of cluster.members) {
    member.kill();
  }
  for (const id of unknown) {
    world.setName(`member-${id}`, [], lookUpNs);
  }
  world.run(FORGOTTEN_NS);
  for (const { id } of cluster.members) {
    if (!unknown.includes(id)) {
      cluster.start(id);
    }
  }
  return three;
}

function startNamed({ world, cluster }: ThreeMembers, id: number): void {
  world.setName(`member-${id}`, [`10.0.0.${id + 1}`]);
  cluster.start(id);
}

describe('cluster members whose host names cannot be resolved yet', () => {
  it('do not keep the others from electing a leader, and follow it once their names are known', async () => {
    const three = startWithout([1]);
    const { world, cluster } = three;
    assert(await world.settleUntil(() => cluster.leader !== undefined, ELECTION_NS), 'two of three elect');
    await three.connect();
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 1'));
    startNamed(three, 1);
    await three.until(() => three.logs[1]!.some((line) => line.startsWith('OPEN')), 'the third has the log');
  });

  for (const [answer, lookUpNs] of [
    ['does not answer', SILENCE_NS],
    ['denies them', 0],
  ] as const) {
    it(`are reached when their names become known during an election, though the name server first ${answer}`, async () => {
      const three = startWithout([0, 2], lookUpNs);
      const { world, cluster } = three;
      world.run(5 * SECOND_NS);
      startNamed(three, 0);
      startNamed(three, 2);
      assert(await world.settleUntil(() => cluster.leader !== undefined, 2 * ELECTION_NS), 'they elect');
      await three.connect();
      three.send('add 1');
      await three.until(() => three.messages.includes('sum 1'));
      await three.until(
        () => three.logs.every((log) => log.some((line) => line.startsWith('OPEN'))),
        'all have the log',
      );
    });
  }

  it('are found by a client once their names are known', async () => {
    const three = new ThreeMembers();
    const { world } = three;
    world.after(2 * SECOND_NS, () => world.setName('later', ['10.0.0.1']));
    await three.connect('', '0=later:9002', { messageTimeoutNs: 5 * SECOND_NS });
  });

  it('do not keep a client from the other members, nor from the next leader', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({ useHostNames: true, onError: (_, { message }) => errors.push(message) });
    const { world } = three;
    world.setName('nowhere', [], SILENCE_NS);
    const startNs = world.now;
    await three.connect('', `${three.cluster.ingressEndpoints},7=nowhere:9002`);
    assert(world.now - startNs < ELECTION_NS, `${(world.now - startNs) / SECOND_NS} s`);
    const first = await three.leader();
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 1'));
    first.kill();
    world.setName(first.host.name, [], SILENCE_NS);
    await three.leader();
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 2'));
    assert(world.now - startNs < 2 * SILENCE_NS, `${(world.now - startNs) / SECOND_NS} s`);
    await three.settle(SILENCE_NS);
    const isError = (message: string) => !message.startsWith('WARN - ');
    assert.deepEqual(errors.filter(isError), []);
  });
});
