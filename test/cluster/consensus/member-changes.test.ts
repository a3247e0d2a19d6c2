import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Change, ChangeAnswer, ConsensusModuleOptions } from '../../../src/cluster/consensus/mod.ts';
import { MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { ElectionState } from '../../../src/cluster/protocol/mod.ts';
import { endpointsOf } from '../../../src/simulation/member-components.ts';
import { SimulatedMember } from '../../../src/simulation/simulated-member.ts';
import { copyMember } from '../../simulation/suites/cluster/copy-member.ts';
import { TextService } from '../text-service.ts';
import { ThreeMembers } from './three-members.ts';
import { restoreInPlace } from './ways-out.ts';

const SECOND_NS = 1_000_000_000;
const variables = { AERON_TIMEOUTS: 'local-network' };
const addressOf = (machine: number) => `10.0.0.${machine + 1}`;

/** A simulated cluster, machines for more members, and an operator. */
class Site {
  readonly three: ThreeMembers;
  /** The members, by the number of their machine. */
  readonly members: SimulatedMember[];
  readonly errors: string[] = [];
  readonly #options: ConsensusModuleOptions;
  #sum = 0;
  #changeId = 0n;

  constructor(memberCount: number, consensusModule: ConsensusModuleOptions = {}) {
    const onError = (id: number, error: Error) => this.errors.push(`${id}: ${error.message}`);
    this.#options = consensusModule;
    this.three = new ThreeMembers({
      memberCount,
      variables,
      consensusModule,
      onError,
      newService: () => new TextService(() => {}),
    });
    this.members = [...this.three.cluster.members];
  }

  get leader(): SimulatedMember | undefined {
    return this.members.find((member) => member?.isLeader);
  }

  /** Starts a member on a machine. Its options list the first machines, and this one at its id. */
  start(
    machine: number,
    { id = machine, joins = true, addresses = Array.from({ length: id }, (_, each) => addressOf(each)) } = {},
  ): SimulatedMember {
    const { world } = this.three;
    const host = this.members[machine]?.host ?? world.host(`member-${machine}`, { addresses: [addressOf(machine)] });
    const all = [...addresses.slice(0, id), addressOf(machine), ...addresses.slice(id + 1)];
    const settings = { addresses: all, fileSyncLevel: 0, serviceCount: 1, consensusModule: this.#options };
    const onError = (_: string, error: unknown) => this.errors.push(`${id}: ${(error as Error).message}`);
    const member = new SimulatedMember(host, { id, settings, variables, onError });
    member.joinsCluster = joins;
    this.members[machine] = member;
    this.restart(machine);
    return member;
  }

  restart(machine: number): void {
    const member = this.members[machine]!;
    member.kill();
    member.removeMarkFiles();
    member.start([new TextService(() => {})]);
  }

  async change(change: Change): Promise<string> {
    const id = ++this.#changeId;
    let last: ChangeAnswer | undefined;
    await this.three.until(
      () => {
        const answers = this.members.map((member) => member.askForChange(id, change));
        last ??= answers.find((answer) => answer?.status === 'DONE' || answer?.status === 'REFUSED');
        return last !== undefined;
      },
      `${JSON.stringify(change)} ends; ${this.errors.join('; ')}`,
    );
    return `${last!.status}: ${last!.text}`;
  }

  add(memberId: number, machine = memberId): Promise<string> {
    return this.change({ type: 'addMember', memberId, endpoints: endpointsOf(addressOf(machine)) });
  }

  remove(memberId: number): Promise<string> {
    return this.change({ type: 'removeMember', memberId });
  }

  /** The client gets an answer that shows all earlier messages. */
  async count(): Promise<void> {
    await this.three.until(
      () => this.three.client.leaderMemberId === this.leader?.id && this.three.client.state === 'CONNECTED',
    );
    this.three.send('add 1');
    const answer = `sum ${++this.#sum}`;
    await this.three.until(() => this.three.messages.includes(answer), `${answer}; ${this.errors.join('; ')}`);
  }

  /** Stops all members. The first `count` are restored from the data of the last one, and the others are left empty. */
  restore(count: number): void {
    const source = this.members.at(-1)!;
    source.kill();
    restoreInPlace(source.host.process('restore').platform);
    for (const member of this.members.slice(0, -1)) {
      member.wipe();
      if (member.id < count) {
        copyMember(source.host, member.host);
      }
    }
  }

  async snapshot(): Promise<void> {
    await this.three.until(() => this.leader?.takeSnapshot() === true);
    await this.three.settle(SECOND_NS / 2);
  }
}

describe('the members of a simulated cluster', () => {
  it('grow from one to three and shrink to another one, while a client keeps its session and learns them', async () => {
    const site = new Site(1, { purgeLog: true });
    await site.three.connect();
    await site.count();
    for (const id of [1, 2]) {
      site.start(id);
      assert.equal(await site.add(id), `DONE: member ${id} is added`);
      await site.count();
      await site.snapshot();
    }
    assert.equal(site.three.client.session.ingressEndpoints, '0=10.0.0.1:9002,1=10.0.0.2:9002,2=10.0.0.3:9002');
    assert.deepEqual(site.errors, []);

    // Its options say that it is alone, and its snapshot that it is not.
    site.members[0]!.kill();
    await site.count();
    site.restart(0);
    await site.three.settle();
    assert.notEqual(site.leader!.id, 0);

    for (const id of [site.leader!.id, 0]) {
      assert.equal(await site.remove(id), `DONE: member ${id} is removed`);
      await site.three.until(() => !site.members[id]!.isRunning);
      await site.count();
    }
    assert.match(await site.remove(site.leader!.id), /^REFUSED: member . is the only one/);

    // The log ends with a list, which services do not get.
    site.start(3);
    assert.equal(await site.add(3), 'DONE: member 3 is added');
    await site.three.until(() => site.leader!.request('ABORT'));
    await site.three.until(() => site.members.every(({ isRunning }) => !isRunning));
  });

  it('get another host for a dead one, which a member that was away then follows', async () => {
    const site = new Site(3);
    await site.three.connect();
    site.members[2]!.kill();
    assert.equal(await site.remove(2), 'DONE: member 2 is removed');
    site.start(3, { id: 2 });
    assert.equal(await site.add(2, 3), 'DONE: member 2 is added');
    site.members[1]!.kill();
    site.start(4, { id: 3 });
    assert.equal(await site.add(3, 4), 'DONE: member 3 is added');
    assert.equal(await site.change({ type: 'handOver', memberId: 3 }), 'DONE: member 3 leads');
    await site.count();

    // The old host comes back as well. Three of four members are needed.
    site.restart(1);
    site.restart(2);
    await site.three.settle();
    site.members[0]!.kill();
    await site.count();
  });

  it('count a list that is recorded and not committed, in an election and when they start again', async () => {
    const site = new Site(2, {
      leaderHeartbeatTimeoutNs: SECOND_NS / 2,
      startupCanvassTimeoutNs: SECOND_NS,
      electionTimeoutNs: SECOND_NS / 10,
    });
    site.start(2);
    assert.equal(await site.add(2), 'DONE: member 2 is added');
    const { world } = site.three;
    for (const id of [1, 2]) {
      world.link(`member-${id}`, 'member-0').set({ isDown: true });
    }
    site.members[0]!.askForChange(-1n, { type: 'removeMember', memberId: 2 });
    await site.three.settle(SECOND_NS / 10);
    site.members[0]!.kill();
    world.heal();

    // They are a majority of the list before, and must not win a ballot, not even for a moment.
    const hasWinner = () => site.members.some((member) => member.describe().includes('role 2'));
    assert.equal(world.runUntil(hasWinner, 2 * SECOND_NS), false);
    site.restart(1);
    site.restart(2);
    assert.equal(world.runUntil(hasWinner, 2 * SECOND_NS), false);
    site.restart(0);
    await site.three.until(() =>
      site.errors.some((error) => /^2: .* not in the list of members, and waits/.test(error)),
    );
    assert.notEqual(site.leader, undefined);
  });

  it('refuse a member with the data of another cluster', async () => {
    const site = new Site(1);
    await site.three.connect();
    const other = site.start(1, { id: 0, joins: false });
    await site.three.until(() => other.isLeader);
    other.kill();
    site.start(1);
    assert.match(await site.add(1), /^REFUSED: member 1 has the data of another cluster/);
    await site.count();
  });

  it('are those of the options when the directory was restored, also for a member that is added then', async () => {
    const site = new Site(1);
    site.start(1);
    assert.equal(await site.add(1), 'DONE: member 1 is added');
    await site.snapshot();
    const [first, second] = site.members as [SimulatedMember, SimulatedMember];
    const termId = first.leadershipTermId!;
    first.kill();
    second.wipe();
    const { files } = first.host.process('restore').platform;
    files.remove('/cluster/members');
    new MemberDirectory(files, '').replace('restored-term', String(termId));
    site.restart(0);
    await site.three.connect();
    await site.count();
    site.start(2, { id: 1 });
    assert.equal(await site.add(1, 2), 'DONE: member 1 is added');
    await site.count();
  });

  for (const [hasSnapshot, restoredCount] of [
    [false, 1],
    [true, 1],
    [true, 2],
  ] as const) {
    it(`are the new ones for an empty member, when ${restoredCount} of 3 were restored from ${hasSnapshot ? 'a snapshot' : 'a log'} with other members`, async () => {
      const site = new Site(3);
      await site.three.connect();
      await site.count();
      assert.match(await site.remove(0), /^DONE/);
      site.start(3, { id: 0, addresses: [0, 1, 2].map(addressOf) });
      assert.match(await site.add(0, 3), /^DONE/);
      if (hasSnapshot) {
        await site.snapshot();
      }
      await site.count();
      await site.three.settle();
      site.restore(restoredCount);
      const { three } = site;
      const members = site.members.slice(0, 3);
      const follows = (member: SimulatedMember) =>
        member.electionState === ElectionState.CLOSED && member.commitPosition === site.leader?.commitPosition;
      await three.until(() => {
        // A member that is told to copy a snapshot exits first.
        for (const { id } of members.filter(({ isRunning }) => !isRunning)) {
          site.restart(id);
        }
        return members.every(follows);
      });
      await three.connect();
      await site.count();
      members[1]!.kill();
      await site.count();
    });
  }
});
