import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { Aeron } from '../../../src/client/mod.ts';
import { MemberClockEncoder, MessageHeaderEncoder } from '../../../src/cluster/codecs/mod.ts';
import type { Cluster, ClusteredService, NewLeadershipTerm } from '../../../src/cluster/mod.ts';
import {
  SimulatedCluster,
  SimulatedMediaDriver,
  type SimulatedMember,
  SimulatedWorld,
} from '../../../src/simulation/mod.ts';

const SECOND_NS = 1_000_000_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const YEAR_MS = 365 * DAY_MS;
const CONSENSUS_STREAM_ID = 108;
const TICK_MS = 1000;

/** Sets a timer again and again, and notes the cluster time of each entry of the log. */
class TickingService implements ClusteredService {
  readonly times: number[] = [];
  #cluster!: Cluster;

  onStart(cluster: Cluster): void {
    this.#cluster = cluster;
  }

  onNewLeadershipTermEvent({ timestamp }: NewLeadershipTerm): void {
    this.#tick(timestamp);
  }

  onTimerEvent(_correlationId: bigint, timestamp: bigint): void {
    this.#tick(timestamp);
  }

  #tick(timestamp: bigint): void {
    this.times.push(Number(timestamp));
    while (!this.#cluster.scheduleTimer(1n, timestamp + BigInt(TICK_MS))) {
      this.#cluster.idleStrategy.idle(0);
    }
  }

  onSessionMessage(): void {}
  onTakeSnapshot(): void {}
}

/** Members that agree on the time, each with a clock that may be wrong. */
class Clocks {
  readonly world = new SimulatedWorld({ seed: 8 });
  readonly #right = this.world.host('right');
  readonly cluster: SimulatedCluster;
  readonly reports: string[] = [];
  readonly #services: TickingService[] = [];

  /** @param errorsMs how many milliseconds the clock of each member is ahead when it starts */
  constructor(errorsMs: readonly number[], agreedClusterTime = true) {
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount: errorsMs.length,
      newService: (id) => {
        if (this.#services[id] === undefined) {
          this.world.hosts.get(`member-${id}`)!.setClockOffset(errorsMs[id]!);
        }
        const service = new TickingService();
        this.#services[id] = service;
        return service;
      },
      consensusModule: { agreedClusterTime },
      variables: { AERON_TIMEOUTS: 'local-network' },
      onError: (id, _component, error) => {
        if (String(error).includes('clock')) {
          this.reports.push(`${id}: ${(error as Error).message}`);
        }
      },
    });
  }

  run(seconds: number): void {
    this.world.run(seconds * SECOND_NS);
  }

  leader(): SimulatedMember {
    assert(
      this.world.runUntil(() => this.cluster.leader !== undefined, 60 * SECOND_NS),
      'a member leads',
    );
    return this.cluster.leader!;
  }

  stop(member: SimulatedMember): void {
    member.kill();
    member.removeMarkFiles();
  }

  restart(members: readonly SimulatedMember[], whileDown: () => void = () => {}): void {
    for (const member of members) {
      this.stop(member);
    }
    whileDown();
    for (const { id } of members) {
      this.cluster.start(id);
    }
    this.run(4);
    this.leader();
    this.run(2);
  }

  setAll(errorMs: number): void {
    for (const { host } of this.cluster.members) {
      host.setClockOffset(errorMs);
    }
  }

  /** All entries that a member has applied since it was started. */
  timesOf({ id }: SimulatedMember): readonly number[] {
    return this.#services[id]!.times;
  }

  /** The last entry was written within a tick, by a clock that is ahead by this. */
  checkError(expectedMs = 0): void {
    const errorMs = this.timesOf(this.leader()).at(-1)! - this.#right.nowMs() - expectedMs;
    assert(errorMs <= 0 && errorMs > -1.2 * TICK_MS, `the last entry has a time that is wrong by ${errorMs} ms`);
  }

  /** The time has never gone back, and no timer was late for longer than an election takes. */
  checkSteps(most = 10 * TICK_MS): void {
    const times = this.timesOf(this.leader());
    times.forEach((time, index) => {
      const step = time - (times[index - 1] ?? time);
      assert(step >= 0 && step <= most, `after entry ${index} of ${times.length} the time goes ahead by ${step} ms`);
    });
  }
}

describe('the cluster time with agreedClusterTime', () => {
  it('continues when the clock of the leader is two days ahead, and when that leader dies; a warning names it', () => {
    const clocks = new Clocks([0, 0, 0]);
    const leader = clocks.leader();
    clocks.run(3);
    leader.host.setClockOffset(2 * DAY_MS);
    clocks.run(8);
    clocks.checkSteps();
    assert.deepEqual(clocks.reports, [
      `${leader.id}: WARN - the clock of member ${leader.id} is 2 days fast, compared with most other members; let all machines ` +
        'synchronise their clocks, for example with chrony',
    ]);
    clocks.stop(leader);
    assert.notEqual(clocks.leader(), leader);
    clocks.run(3);
    clocks.checkSteps();
    clocks.checkError();
  });

  it('is right from the first entry of the log, although one of three clocks is two days ahead', () => {
    for (const wrong of [0, 1, 2]) {
      const clocks = new Clocks([0, 1, 2].map((id) => (id === wrong ? 2 * DAY_MS : 0)));
      clocks.leader();
      clocks.run(1);
      clocks.checkSteps();
      clocks.checkError();
    }
  });

  it('ignores clock messages of unknown members, and those that come from another host', () => {
    const clocks = new Clocks([0, 0, 0]);
    const channel = `aeron:udp?endpoint=10.0.0.${clocks.leader().id + 1}:9003|term-length=64k`;
    const { host, aeronDirectoryName } = SimulatedMediaDriver.launch(
      clocks.world.host('other', { addresses: ['10.0.0.9'] }),
    );
    const sender = host.process('sender');
    const aeron = Aeron.connectBlocking({
      platform: sender.platform,
      aeronDirectoryName,
      useConductorAgentInvoker: true,
    });
    sender.run(() => aeron.conductorAgentInvoker!.invoke());
    const registrationId = aeron.asyncAddPublication(channel, CONSENSUS_STREAM_ID);
    clocks.run(2);
    const publication = aeron.getPublication(registrationId)!;
    const buffer = AtomicBuffer.allocate(64);
    const message = new MemberClockEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
    for (const memberId of [7, 8, 9, 0, 1, 2]) {
      message.memberId(memberId).epochMs(host.nowMs() + DAY_MS);
      assert(publication.offer(buffer, 0, message.limit) > 0);
    }
    clocks.run(3);
    clocks.checkError();
  });

  it('jumps ahead when all members were stopped for a day', () => {
    const clocks = new Clocks([0, 0, 0]);
    const { cluster } = clocks;
    clocks.leader();
    clocks.run(3);
    for (const member of cluster.members) {
      clocks.stop(member);
    }
    clocks.run(DAY_MS / 1000);
    for (const { id } of cluster.members) {
      cluster.start(id);
    }
    clocks.leader();
    clocks.run(2);
    clocks.checkSteps(DAY_MS + 10 * TICK_MS);
    clocks.checkError();
  });

  it('continues from the log or snapshot when the clock was set back by an hour before a restart', () => {
    for (const end of ['kill', 'shut down'] as const) {
      const clocks = new Clocks([0]);
      const { cluster, world } = clocks;
      const member = clocks.leader();
      clocks.run(3);
      const last = clocks.timesOf(member).at(-1)!;
      if (end === 'shut down') {
        assert(member.request('SHUTDOWN'));
        assert(
          world.runUntil(() => !member.isRunning, 10 * SECOND_NS),
          'the member ends',
        );
      }
      clocks.stop(member);
      member.host.setClockOffset(-HOUR_MS);
      cluster.start(member.id);
      clocks.leader();
      clocks.run(6);
      clocks.checkSteps();
      assert.match(
        clocks.reports.join(),
        /^0: WARN - the cluster time is (60 minutes|1 hours) ahead of the clocks of most/,
      );
      const times = clocks.timesOf(member);
      assert(times.at(-1)! > last && times.at(-1)! < last + 10 * TICK_MS, `${end}: ${times}, after ${last}`);
    }
  });

  it('is the clock of the leader without that option, as in upstream', () => {
    const errorsMs = [HOUR_MS, 2 * HOUR_MS, 3 * HOUR_MS];
    const clocks = new Clocks(errorsMs, false);
    const leader = clocks.leader();
    clocks.run(1);
    clocks.checkError(errorsMs[leader.id]);
  });
});

describe('the cluster time when all clocks jump a year ahead', () => {
  function jumped(memberCount: number): Clocks {
    const clocks = new Clocks(new Array(memberCount).fill(0));
    clocks.leader();
    clocks.run(2);
    clocks.setAll(YEAR_MS);
    clocks.run(3);
    return clocks;
  }

  for (const memberCount of [1, 3]) {
    it(`continues with ${memberCount} members, also after a restart of the leader and of all`, () => {
      const clocks = jumped(memberCount);
      clocks.checkError();
      assert.equal(clocks.reports.filter((text) => /have jumped .* confirm-time/.test(text)).length, memberCount);
      clocks.restart([clocks.leader()]);
      clocks.checkError();
      clocks.restart(clocks.cluster.members, () => clocks.run(DAY_MS / 1000));
      clocks.checkError();
    });
  }

  it('continues when one member after the other starts with such a clock', () => {
    const clocks = new Clocks([0, 0, 0]);
    clocks.leader();
    for (const member of [...clocks.cluster.members]) {
      clocks.restart([member], () => member.host.setClockOffset(YEAR_MS));
      clocks.checkError();
    }
  });

  it('needs no confirmation for a long shutdown once the clock is corrected', () => {
    const running = jumped(1);
    running.setAll(0);
    running.run(2);
    running.checkSteps();
    running.restart(running.cluster.members, () => running.setAll(2 * YEAR_MS));
    running.checkError(2 * YEAR_MS);
    const stopped = jumped(1);
    stopped.restart(stopped.cluster.members, () => stopped.setAll(7 * DAY_MS));
    stopped.checkError(7 * DAY_MS);
  });
});
