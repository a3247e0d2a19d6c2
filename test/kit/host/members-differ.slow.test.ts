import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { SimulatedService } from '../simulated-service.ts';

const SECOND_NS = 1_000_000_000;

/** Has a die that each member rolls for itself, and of which no client sees the result until it asks. */
function dice(roll: () => number) {
  return defineService({
    name: 'dice',
    state: () => ({ last: 0 }),
    commands: {
      roll(state) {
        state.last = roll();
      },
    },
    queries: { last: ({ last }) => last },
  });
}

/** A cluster of such members. */
class Table {
  /** What each member rolls. */
  readonly rolls: Array<() => number>;
  readonly service: SimulatedService;

  constructor(memberCount: number) {
    this.rolls = Array.from({ length: memberCount }, () => () => 1);
    this.service = new SimulatedService((id: number) => dice(() => this.rolls[id]!()), { seed: 5, memberCount });
  }

  /** @param afterNs how long members have had a leader. In the first seconds they do not judge each other. */
  async client(afterNs = 5 * SECOND_NS) {
    await this.service.until('a member leads', () => this.service.cluster.leader !== undefined);
    this.service.world.run(afterNs);
    return this.service.connect<ReturnType<typeof dice>>();
  }

  get leader(): SimulatedMember {
    return this.service.cluster.leader!;
  }

  /** Lets a second pass, and returns which members have reported something like this since it was last asked for. */
  reporters(text: string): string {
    const { world, differences } = this.service;
    world.run(SECOND_NS);
    const found = differences.filter((each) => each.includes(text));
    this.service.differences = differences.filter((each) => !found.includes(each));
    return found
      .map((each) => each[0]!)
      .sort()
      .join();
  }

  /** Asks for a snapshot, and returns which members refuse to take one. */
  refusals(): string {
    assert(this.leader.takeSnapshot());
    return this.reporters('takes no snapshot, because');
  }
}

describe('members of a service', () => {
  it('report a member with a different state within a second, and only that one refuses snapshots until it is right', async () => {
    const table = new Table(3);
    const { service, rolls } = table;
    const client = await table.client();
    await service.settled(client.roll());
    assert.equal(table.reporters(''), '');

    const odd = service.cluster.members[(table.leader.id + 1) % 3]!;
    const others = [0, 1, 2].filter((id) => id !== odd.id).join();
    rolls[odd.id] = Math.random;
    await service.settled(client.roll());
    assert.equal(table.reporters(`this member, ${odd.id}, is wrong: most others made other changes`), `${odd.id}`);
    assert.equal(table.reporters(`wrong members: ${odd.id}. They made other changes`), others);
    table.reporters('');
    assert.equal(table.refusals(), `${odd.id}`);

    for (const isRight of [false, true]) {
      rolls[odd.id] = isRight ? () => 1 : Math.random;
      odd.kill();
      service.world.run(11 * SECOND_NS);
      service.cluster.start(odd.id);
      service.world.run(5 * SECOND_NS);
      assert.equal(table.reporters(`this member, ${odd.id}, is wrong`), isRight ? '' : `${odd.id}`);
      table.reporters('');
    }
    assert.equal(table.refusals(), '');
  });

  it('elect another leader when the leader has a different state', async () => {
    const table = new Table(3);
    const { service, rolls } = table;
    const client = await table.client();
    const odd = table.leader;
    rolls[odd.id] = Math.random;
    await service.settled(client.roll());
    await service.until('another one leads', () => table.leader !== undefined && table.leader !== odd);
    assert.equal(odd.isRunning, true);
    assert.equal(await service.settled(client.last()), 1);
    assert.equal(table.reporters('this member'), `${odd.id}`);
    assert.equal(table.refusals(), `${odd.id}`);
  });

  it('report a difference in the first change after an election', async () => {
    const table = new Table(3);
    const { service, rolls } = table;
    const client = await table.client();
    await service.settled(client.roll());
    service.world.run(SECOND_NS);
    const first = table.leader;
    first.kill();
    service.world.run(11 * SECOND_NS);
    service.cluster.start(first.id);
    await service.until('another one leads', () => table.leader !== undefined && table.leader !== first);
    service.world.run(5 * SECOND_NS);
    assert.equal(table.reporters(''), '');
    const odd = [0, 1, 2].find((id) => id !== first.id && id !== table.leader.id)!;
    rolls[odd] = Math.random;
    await service.settled(client.roll());
    assert.equal(table.reporters(`this member, ${odd}, is wrong`), `${odd}`);
  });

  it('continue when all were restarted with a changed handler', async () => {
    const table = new Table(3);
    const { service, rolls } = table;
    // Followers that have just been started tell at once that they agree, so the log has the old results of all.
    const client = await table.client(0);
    await service.settled(client.roll());
    service.world.run(SECOND_NS);
    const { members } = service.cluster;
    for (const member of members) {
      member.kill();
      rolls[member.id] = () => 2;
    }
    service.world.run(11 * SECOND_NS);
    for (const { id } of members) {
      service.cluster.start(id);
    }
    assert.equal(await service.settled(client.last()), 2);
    service.world.run(10 * SECOND_NS);
    assert(members.every(({ isRunning }) => isRunning));
    assert.deepEqual(service.differences, []);
    assert.equal(table.refusals(), '');
  });

  it('do not report a member that has not started yet, after all have ended and a handler was changed', async () => {
    const table = new Table(3);
    const { service, rolls } = table;
    const client = await table.client(0);
    await service.settled(client.roll());
    service.world.run(SECOND_NS);
    const { members } = service.cluster;
    for (const member of members) {
      member.kill();
      rolls[member.id] = () => 2;
    }
    service.world.run(11 * SECOND_NS);
    service.cluster.start(0);
    service.cluster.start(1);
    assert.equal(await service.settled(client.last()), 2);
    service.world.run(14 * SECOND_NS);
    service.cluster.start(2);
    service.world.run(10 * SECOND_NS);
    assert.deepEqual(service.differences, []);
    assert.equal(table.refusals(), '');
  });

  it('report a difference when there are only two, and both refuse snapshots', async () => {
    const table = new Table(2);
    const { service, rolls } = table;
    const client = await table.client();
    rolls[1] = Math.random;
    await service.settled(client.roll());
    assert.equal(table.reporters('no majority shows which ones are wrong'), '0,1');
    assert.equal(table.refusals(), '0,1');
    assert(table.leader.isRunning);
  });
});
