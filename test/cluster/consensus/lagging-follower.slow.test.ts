import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { findSource } from '../../../src/cluster/admin/mod.ts';
import { Observer } from '../../../src/observe/mod.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { operatorIn } from '../../operations/simulated-operator.ts';
import { TextService } from '../text-service.ts';
import { ThreeMembers } from './three-members.ts';

const MS = 1_000_000;
const SECOND_NS = 1000 * MS;
const COST_NS = 20 * MS;
const CAPACITY = SECOND_NS / COST_NS;
const CALL = AtomicBuffer.ofString('add 1');

/** Members with the kit's timeouts, and a client that offers twice what they can do. */
class BusyCluster extends ThreeMembers {
  /** The factor by which the handler of each member is slower. */
  readonly slowness = [1, 1, 1, 1, 1];
  readonly services: TextService[];
  isLoaded = true;
  call = CALL;

  private constructor(memberCount: number) {
    const services: TextService[] = [];
    const compute = (id: number) => this.world.compute(COST_NS * this.slowness[id]!);
    super({
      memberCount,
      idleNs: 5 * MS,
      variables: { AERON_TIMEOUTS: 'local-network' },
      consensusModule: {
        leaderHeartbeatTimeoutNs: SECOND_NS,
        electionTimeoutNs: 100 * MS,
        logChannel: 'aeron:udp?term-length=256k',
      },
      newService: (id) => {
        services[id] = new (class extends TextService {
          override onSessionMessage(...message: Parameters<TextService['onSessionMessage']>) {
            compute(id);
            super.onSessionMessage(...message);
          }
        })();
        return services[id];
      },
    });
    this.services = services;
  }

  static async start(memberCount = 3) {
    const busy = new BusyCluster(memberCount);
    await busy.connect('', undefined, { newLeaderTimeoutNs: 30 * SECOND_NS });
    const leader = await busy.leader();
    await busy.until(() => busy.cluster.members.every(({ isInElection }) => !isInElection));
    const [first, second] = busy.cluster.members.filter((member) => member !== leader);
    busy.#offer();
    return { busy, leader, first: first!, second: second! };
  }

  #offer(): void {
    if (this.isLoaded) {
      this.client.session.offer(this.call);
      this.world.after(COST_NS / 2, () => this.#offer());
    }
  }

  /** The work that a member's service has done less than the furthest, in seconds of its own time. */
  lagOf({ id }: SimulatedMember): number {
    return (
      ((Math.max(...this.services.map(({ sum }) => sum)) - this.services[id]!.sum) * this.slowness[id]!) / CAPACITY
    );
  }

  async fallBehind(member: SimulatedMember, seconds: number): Promise<void> {
    this.slowness[member.id] = 4;
    await this.until(() => this.lagOf(member) > seconds);
  }

  /** The share of the capacity that is answered in the next seconds. */
  async shareFor(seconds: number): Promise<number> {
    const before = this.messages.length;
    await this.settle(seconds * SECOND_NS);
    return (this.messages.length - before) / seconds / CAPACITY;
  }

  /** Returns the seconds until another leader answers. */
  async failOver(leader: SimulatedMember): Promise<number> {
    const startNs = this.world.now;
    leader.kill();
    await this.leader();
    const before = this.messages.length;
    await this.until(() => this.messages.length > before);
    return (this.world.now - startNs) / SECOND_NS;
  }

  /** Ends the load, and waits until the services have the same state and read the live log. */
  async converge(...members: SimulatedMember[]): Promise<void> {
    this.isLoaded = false;
    this.slowness.fill(0.1);
    await this.settle();
    await this.until(() => members.every((member) => this.lagOf(member) === 0));
    await this.settle();
    for (const member of members) {
      assert.equal(viewOf(member).services[0]!.position, this.cluster.leader!.commitPosition);
      assert.equal(this.lagOf(member), 0);
    }
  }
}

function observe({ host }: SimulatedMember) {
  return new Observer(host.process('tool').platform, { directories: ['/cluster', '/archive'] }).observe();
}

const viewOf = (member: SimulatedMember) => observe(member).members[0]!;
const snapshotsOf = (member: SimulatedMember) => viewOf(member).log.filter(({ type }) => type === 'snapshot');

function assertWithin(value: number, min: number, max: number): void {
  assert(value >= min && value <= max, `${value} is from ${min} to ${max}`);
}

describe('A follower whose service lags', () => {
  it('acknowledges a new term at once, sets the pace, and takes a snapshot when it gets there', async () => {
    const { busy, leader, first, second } = await BusyCluster.start();
    await busy.fallBehind(first, 12);
    assertWithin(viewOf(first).backlogMs!, 11_000, 13_000);
    assertWithin(await busy.failOver(leader), 0, 3);
    assert(second.isLeader);
    assertWithin(await busy.shareFor(4), 0.1, 0.3);
    assertWithin(busy.lagOf(first), 5, 13);
    assert(second.takeSnapshot());
    await busy.converge(first, second);
    assert.equal(snapshotsOf(first)[0]!.logPosition, snapshotsOf(second)[0]!.logPosition);
  });

  it('skips a snapshot in its backlog when the leader dies, and takes the next one', async () => {
    const { busy, leader, first, second } = await BusyCluster.start();
    await busy.fallBehind(first, 12);
    assert(leader.takeSnapshot());
    await busy.settle(SECOND_NS);
    assertWithin(await busy.failOver(leader), 0, 3);
    await busy.converge(first, second);
    assert.deepEqual(snapshotsOf(first), []);
    assert(second.takeSnapshot());
    await busy.settle();
    assert.equal(snapshotsOf(first)[0]!.logPosition, snapshotsOf(second).at(-1)!.logPosition);
    assert.equal(observe(first).archives[0]!.recordingCount, 3, 'the log, and the two parts of one snapshot');
  });

  it('skips a snapshot that would keep it from receiving the log, if there is no majority without it', async () => {
    const { busy, leader, first, second } = await BusyCluster.start();
    await busy.fallBehind(first, 60);
    await busy.failOver(leader);
    busy.call = AtomicBuffer.ofString(`echo ${'x'.repeat(2000)}`);
    assert(second.takeSnapshot());
    const [startPosition, startSum] = [second.commitPosition!, busy.services[second.id]!.sum];
    await busy.until(() => second.commitPosition! > startPosition + 160 * 1024);
    assert(busy.services[first.id]!.sum < startSum, 'its service has yet to reach the snapshot');
    await busy.converge(first, second);
  });

  it('passes its log on if only it has all of it', async () => {
    const { busy, leader, first, second } = await BusyCluster.start();
    await busy.fallBehind(first, 12);
    busy.world.partition([leader.host.name], [second.host.name]);
    await busy.until(() => first.recordedLogPosition! > second.recordedLogPosition! + 500);
    assertWithin(await busy.failOver(leader), 0, 7);
    assert(second.isLeader);
    await busy.converge(first, second);
  });

  it('stays the winner while it applies its backlog, if the other lags as well', async () => {
    const { busy, leader, first, second } = await BusyCluster.start();
    busy.slowness[first.id] = 8;
    busy.slowness[second.id] = 8;
    await busy.settle(2 * SECOND_NS);
    await busy.failOver(leader);
    assert.doesNotMatch(busy.componentErrors.join(), /has not joined/);
  });

  it('does not apply the uncommitted end of the old log, which it reaches after the new term has begun', async () => {
    const { busy, leader, first } = await BusyCluster.start(5);
    await busy.fallBehind(first, 10);
    const others = busy.cluster.members.filter((member) => member !== leader && member !== first);
    busy.world.partition(
      [leader.host.name, first.host.name],
      others.map(({ host }) => host.name),
    );
    await busy.settle(500 * MS);
    await busy.failOver(leader);
    busy.world.heal();
    await busy.until(() => first.leadershipTermId === busy.cluster.leader!.leadershipTermId);
    assert.match(busy.componentErrors.join(), /truncating the log/);
    await busy.converge(first, ...others);
  });

  it('is not chosen as the successor, and can lead later', async () => {
    const { busy, leader, first, second } = await BusyCluster.start();
    await busy.fallBehind(first, 6);
    await busy.until(() => leader.askForChange(1n, { type: 'handOver', memberId: -1 })?.status === 'DONE');
    assert(second.isLeader);
    assert.equal(second.leadershipTermId, 1);
    await busy.converge(first);
    await busy.until(() => second.askForChange(2n, { type: 'handOver', memberId: first.id })?.status === 'DONE');
  });

  it('is waited for by a leader that stops, for a few seconds, if it has yet to reach a snapshot', async () => {
    const stop = async (lagSeconds: number) => {
      const { busy, leader, first } = await BusyCluster.start();
      await busy.fallBehind(first, lagSeconds);
      busy.slowness[first.id] = 1;
      assert(leader.takeSnapshot());
      await busy.settle(500 * MS);
      const startNs = busy.world.now;
      await busy.until(() => leader.prepareToClose());
      return { stopSeconds: (busy.world.now - startNs) / SECOND_NS, pauseSeconds: await busy.failOver(leader) };
    };
    const { stopSeconds, pauseSeconds } = await stop(16);
    assertWithin(stopSeconds, 2, 5);
    assertWithin(pauseSeconds, 0, 1);
    assertWithin((await stop(40)).stopSeconds, 6, 7);
  });

  it('is kept close if it is a little slower, and left behind if it is much slower', async () => {
    const { busy, first } = await BusyCluster.start();
    busy.slowness[first.id] = 1.25;
    assertWithin(await busy.shareFor(8), 0.7, 0.9);
    assertWithin(busy.lagOf(first), 0, 1);
    await busy.fallBehind(first, 8);
    assertWithin(await busy.shareFor(2), 0.9, 1.05);
  });
});

it('An empty follower reaches the live log of a saturated leader over a long link', async () => {
  const { busy, first } = await BusyCluster.start();
  busy.world.setLinks({ latencyNs: 30 * MS });
  first.kill();
  first.wipe();
  await busy.settle(3 * SECOND_NS);
  busy.cluster.start(first.id);
  assertWithin(await busy.shareFor(6), 0.5, 0.9);
  await busy.until(() => !first.isInElection && busy.lagOf(first) < 0.5);
  await busy.settle(2 * SECOND_NS);
  assertWithin(await busy.shareFor(2), 0.85, 1.05);
});

it('A burst does not cut a follower off that pauses briefly, and does not wait for one that pauses for good', async () => {
  const three = new ThreeMembers({ variables: { AERON_TIMEOUTS: 'local-network' } });
  await three.connect();
  await three.settle();
  const leader = await three.leader();
  const follower = three.cluster.members.find((member) => member !== leader)!;
  const burst = async () => {
    follower.pause();
    for (let i = 0; i < 100; i++) {
      three.send(`echo ${'x'.repeat(4000)}`);
    }
    await three.settle(100 * MS);
  };
  await burst();
  follower.resume();
  await three.settle();
  assert.equal(follower.commitPosition, leader.commitPosition);
  await burst();
  await three.settle();
  assert.equal(three.messages.length, 200);
});

it('A backup copies from the leader rather than from a follower with a backlog', async () => {
  const { busy, leader, first } = await BusyCluster.start();
  const { run, asking } = operatorIn(busy.world);
  const endpoints = [first, leader].map(({ id }) => `10.0.0.${id + 1}:9003`);
  const source = () => run(findSource({ ...asking, context: { ...asking.context, endpoints } })).offer.memberId;
  assert.equal(source(), first.id);
  await busy.fallBehind(first, 5);
  assert.equal(source(), leader.id);
});
