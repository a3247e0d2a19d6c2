import { AeronError, MILLISECOND_NS, messageOf } from '../../agrona/internal.ts';
import { type ClusteredService, ClusterTimeUnit } from '../../cluster/service/mod.ts';
import { installGuard } from '../../platform/guard/mod.ts';
import { SimulatedWorld } from '../../platform/simulated/mod.ts';
import { restart } from '../disturb.ts';
import { InvariantError } from '../invariant-error.ts';
import { SimulatedCluster } from '../simulated-cluster.ts';
import { SimulatedMediaDriver } from '../simulated-media-driver.ts';
import type { SimulatedMember } from '../simulated-member.ts';
import { Story } from '../story.ts';
import { TestLog } from '../test-log/mod.ts';
import { AppliedLog } from './applied-log.ts';
import { CheckedService, type Checks } from './checked-service.ts';
import { MemberCode } from './member-code.ts';
import { MemorySnapshots } from './memory-snapshots.ts';
import { type ClusterUnderTest, hit } from './schedule.ts';
import { type Show, showWith } from './show-bytes.ts';
import { type CheckOptions, checkInteger, type ServiceSource, wrongValue } from './test-options.ts';
import { WorldRunner } from './world-runner.ts';

export const CLIENTS_ADDRESS = '10.0.1.1';
/** Allows messages of almost 128 KiB. */
export const CHANNEL = 'aeron:udp?term-length=1m';
/** 2026-01-01T00:00Z. */
const START_EPOCH_MS = 1_767_225_600_000;
const MAX_MEMBERS = 9;
const MAX_SESSIONS = 4000;
const PATIENCE_MS = 60_000;
/** Without a new entry for this long, no message of a service and no reply is under way. */
const QUIET_MS = 5;
/** A service may keep itself busy forever. */
const MAX_SETTLE_ROUNDS = 20;

/** A simulated cluster whose services are checked, with the operations that `testCluster` and `simulate` share. */
export class CheckedCluster<Service extends ClusteredService = ClusteredService> implements ClusterUnderTest {
  readonly log = new AppliedLog();
  readonly serviceLog: TestLog;
  readonly runner: WorldRunner;
  readonly story: Story;
  readonly show: Show;
  readonly code: MemberCode<Service>;
  readonly cluster: SimulatedCluster;
  readonly clientDriver: SimulatedMediaDriver;
  /** The latest service of each member. */
  readonly services: Array<Pick<CheckedService<Service>, 'service' | 'position' | 'snapshotCount' | 'onTerminate'>> =
    [];
  readonly world: SimulatedWorld;
  readonly #endGuard: () => void;
  #skippedMs = 0n;

  /** @param loss the share of datagrams that the network drops */
  constructor(
    source: ServiceSource<Service>,
    options: CheckOptions<Service>,
    seed: number,
    loss: number,
    appVersion?: number,
    serviceLog: TestLog = new TestLog(true),
  ) {
    this.serviceLog = serviceLog;
    const { members = 3, checkSnapshots = true, determinismGuard = true, invariant = () => true } = options;
    checkInteger('members', members, 1, MAX_MEMBERS);
    if (options.schema !== undefined && typeof options.schema.dispatch !== 'function') {
      throw wrongValue(
        'schema',
        "a generated module, as from import * as schema from './generated/messages.js'",
        options.schema,
      );
    }
    this.show = showWith(options.schema);
    this.code = new MemberCode(members, source, appVersion);
    this.world = new SimulatedWorld({ seed, startEpochMs: START_EPOCH_MS, links: { latencyNs: 200_000, loss } });
    this.runner = new WorldRunner(this.world);
    this.story = new Story(() => this.world.now);
    const checks: Checks<Service> = {
      log: this.log,
      snapshots: checkSnapshots ? new MemorySnapshots() : undefined,
      determinismGuard,
      show: this.show,
      invariant,
      isAlone: members === 1,
      snapshotWriters: [],
      fail: (error) => this.runner.fail(error),
    };
    this.clientDriver = SimulatedMediaDriver.launch(this.world.host('clients', { addresses: [CLIENTS_ADDRESS] }));
    // One guard for all members, because one that is killed could not remove its own.
    this.#endGuard = installGuard();
    try {
      this.cluster = this.launch(members, checks);
    } catch (error) {
      this.#endGuard();
      throw error;
    }
  }

  /** The cluster time in milliseconds. */
  get time(): bigint {
    return BigInt(START_EPOCH_MS + Math.floor(this.world.now / MILLISECOND_NS)) + this.#skippedMs;
  }

  /** The members that have not been killed. */
  get living(): SimulatedMember[] {
    return this.cluster.members.filter(({ isThere }) => isThere);
  }

  /** Passive between faults, or endless faults would starve a workload that awaits a real timer. */
  async sleep(ms: number, isOver?: () => boolean): Promise<void> {
    await this.runner.until(isOver ?? (() => false), ms, isOver !== undefined);
  }

  /** @throws AeronError SIMULATION_STUCK if the condition does not hold within a minute of virtual time */
  async expect(what: string, condition: () => boolean): Promise<void> {
    if (!(await this.runner.until(condition, PATIENCE_MS))) {
      const members = this.cluster.members.map((member) => `\n  member ${member.id}: ${member.describe()}`).join('');
      throw new AeronError(
        'SIMULATION_STUCK',
        `still waiting for ${what} after ${PATIENCE_MS} ms of virtual time:${members}`,
      );
    }
  }

  /** Runs the cluster until a promise of the simulated world settles. */
  async complete<Result>(what: string, promise: Promise<Result>): Promise<Result> {
    let isSettled = false;
    const onSettled = (): void => {
      isSettled = true;
    };
    promise.then(onSettled, onSettled);
    await this.expect(what, () => isSettled);
    return promise;
  }

  /** Waits for a leader, and until all living members have applied the log as it is now. */
  async catchUp(): Promise<SimulatedMember> {
    const { position } = this.log;
    const isCurrent = ({ id, isInElection, leadershipTermId }: SimulatedMember): boolean =>
      this.services[id]!.position >= position && !isInElection && leadershipTermId === this.log.termId;
    await this.expect(
      'a leader that all members follow',
      () => this.living.every(isCurrent) && this.cluster.leader !== undefined,
    );
    return this.cluster.leader!;
  }

  /** Like `catchUp`, but also waits for the entries and replies that follow at once. */
  async settle(): Promise<void> {
    for (let round = 0, position = -1; round < MAX_SETTLE_ROUNDS && position !== this.log.position; round++) {
      position = this.log.position;
      await this.catchUp();
      await this.sleep(QUIET_MS);
    }
  }

  /** Moves the cluster clock from one timer to the next. Heartbeats and timeouts use other clocks, so a day costs nothing. */
  async advanceTo(end: bigint): Promise<void> {
    const { timers } = this.log;
    for (let isLast = false; !isLast;) {
      const { nextDeadline = end } = this.log;
      const next = nextDeadline < end ? nextDeadline : end;
      this.#skippedMs += next > this.time ? next - this.time : 0n;
      isLast = this.time >= end;
      const due = [...timers].filter(([, { deadline }]) => deadline <= this.time);
      await this.expect('the timers that are due', () => due.every(([id, timer]) => timers.get(id) !== timer));
      await this.settle();
    }
  }

  async snapshot(): Promise<void> {
    const leader = await this.catchUp();
    const counts = this.services.map(({ snapshotCount }) => snapshotCount);
    let isRequested = false;
    await this.expect('a snapshot', () => {
      isRequested ||= leader.takeSnapshot();
      return (
        isRequested &&
        this.living.every(({ id, isActive }) => isActive && this.services[id]!.snapshotCount > counts[id]!)
      );
    });
    this.story.tell('a snapshot was taken');
  }

  /** Kills these members if they live, and starts them from their files. */
  async restart(members: readonly SimulatedMember[]): Promise<void> {
    await Promise.all(members.map((member) => (members.length === 1 ? hit(this, member, 'kill') : member.kill())));
    for (const member of members) {
      restart(this.cluster, member);
    }
    await this.catchUp();
  }

  /** @throws a failure that no wait has reported */
  close(): void {
    for (const member of this.living) {
      const service = this.services[member.id]!;
      if (service.position >= 0) {
        service.onTerminate();
      }
      member.kill();
    }
    this.#endGuard();
    const { failure } = this.runner;
    this.runner.failure = {
      error: new AeronError('CLOSED', 'the test cluster is closed; await each call before it closes'),
      isReported: true,
    };
    if (failure?.isReported === false) {
      throw failure.error;
    }
  }

  private launch(memberCount: number, checks: Checks<Service>): SimulatedCluster {
    return SimulatedCluster.launch(this.world, {
      memberCount,
      serviceLog: this.serviceLog,
      newService: (id) => {
        const service = new CheckedService(id, this.code.of(id), checks);
        this.services[id] = service;
        return service;
      },
      appVersionOf: (id) => this.code.of(id).appVersion,
      onError: (id, component, cause) => {
        if (AeronError.hasCode(AeronError.hasCode(cause, 'START_FAILED') ? cause.cause : cause, 'APP_VERSION')) {
          const advice = 'Keep the major version of appVersion: a member refuses a log or a snapshot with another one.';
          checks.fail(new InvariantError(`member ${id} refuses to run: ${messageOf(cause)}\n${advice}`, { cause }));
        } else if (component.startsWith('service') && !(AeronError.is(cause) && cause.message.startsWith('WARN - '))) {
          const place = `after log position ${Math.max(0, this.services[id]!.position)}`;
          checks.fail(new InvariantError(`the service of member ${id} fails ${place}: ${messageOf(cause)}`, { cause }));
        }
      },
      consensusModule: {
        maxConcurrentSessions: MAX_SESSIONS,
        ingressChannel: CHANNEL,
        logChannel: CHANNEL,
        clusterClock: { timeUnit: ClusterTimeUnit.MILLIS, time: () => this.time },
      },
      variables: { AERON_TIMEOUTS: 'local-network', AERON_CLUSTER_SNAPSHOT_CHANNEL: 'aeron:ipc?term-length=8m' },
    });
  }
}
