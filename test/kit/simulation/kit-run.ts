import assert from 'node:assert/strict';
import { AeronError, MILLISECOND_NS, SECOND_NS } from '../../../src/agrona/internal.ts';
import type { Cluster } from '../../../src/cluster/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decodeMessage, HandlerContext, KitService } from '../../../src/kit/host/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { disturb } from '../../../src/simulation/disturb.ts';
import {
  Draw,
  SimulatedCluster,
  SimulatedMediaDriver,
  type SimulatedMember,
  SimulatedWorld,
} from '../../../src/simulation/internal.ts';
import { Story } from '../../../src/simulation/story.ts';
import type { SuiteOptions } from '../../simulation/suites/suite.ts';
import { Model } from './model.ts';
import { defineNotebook, type Job, type Observer, type Release, summaryOf } from './notebook.ts';
import { Operator } from './operator.ts';
import { CLEAR, type Stage, User } from './user.ts';

// `connect` loads it when it is called. In a simulated world no real time passes for that.
await import('../../../src/kit/connection/open-client.ts');

export const FAULTS = [
  ...(['kill', 'pause', 'cut off', 'separate', 'kill all', 'busy', 'snapshot'] as const),
  ...(['clients cut off', 'answers lost', 'upgrade', 'rollout', 'shrink'] as const),
];
export type Fault = (typeof FAULTS)[number];
export const LIMIT_FAULTS = ['memory full', 'state full'] as const;
/** The virtual time within which users must be done, and within which all must be well after the last fault. */
const PATIENCE_NS = 300 * SECOND_NS;
const RECOVERY_MS = 30_000;
/** The time without faults after which no timer may be late any more. The longest chain of timers takes a second. */
const TIMERS_MS = 5000;
/** Requests for replays that meet the end of an earlier replay, or of their own session. Members ask again if they need to. */
const RETRIED = /clashing sessionId.*alias=catchup|control request for unknown session/;

export interface KitScenario {
  readonly seed: number;
  readonly members: number;
  readonly users: number;
  /** How often each user acts. */
  readonly acts: number;
  readonly loss: number;
  /** Whether copies of the service answer some queries, and take the snapshots. */
  readonly hasCopies: boolean;
  readonly faults: readonly Fault[];
  /** Faults that come first, in this order, however soon the users would be done. */
  readonly due: readonly Fault[];
  /** Limits that are reached one after the other, beside the faults. The state fills only if its version has a tight limit. */
  readonly limitFaults: ReadonlyArray<(typeof LIMIT_FAULTS)[number]>;
  /** The longest time between two requests to hand the leadership over; 0 if there are none. */
  readonly handOverMs: number;
  /** The cluster time that passes while all members are down, after the other faults; 0 for none. */
  readonly outageMs: number;
  /** The first version of the service, and those that upgrades bring. */
  readonly releases: readonly Release[];
}

/** A service in a whole cluster, its users, and faults. A model checks every run of a handler, and all that users get. */
export class KitRun implements Stage {
  readonly world: SimulatedWorld;
  readonly story: Story;
  readonly model = new Model((what) => this.visit(what));
  readonly members: readonly string[];
  seenVersion = 0;
  readonly #scenario: KitScenario;
  readonly #draw: Draw;
  readonly #cluster: SimulatedCluster;
  readonly #checks: Array<() => void> = [];
  /** The releases so far. */
  readonly #releases: Release[];
  /** The releases that each member has when it starts, oldest first. */
  readonly #programs: Array<readonly Release[]>;
  readonly #services: KitService[] = [];
  /** Called when a member has begun a switch to the next version. */
  #onPrepare: (() => void) | undefined;
  readonly #operator: Operator;
  /** While it is set, users continue beyond their number of acts. */
  #isFaultDue = false;
  #isMemoryFull = false;
  #failure: unknown;

  constructor(scenario: KitScenario, options: SuiteOptions) {
    const { seed, members, loss, releases, hasCopies } = scenario;
    this.#scenario = scenario;
    this.#releases = releases.slice(0, 1);
    this.#programs = new Array(members).fill(releases.slice(0, 1));
    this.#draw = Draw.seeded(seed, 'faults');
    this.world = new SimulatedWorld({ seed, links: { latencyNs: 200_000, loss }, ...options });
    this.story = new Story(() => this.world.now);
    this.members = Array.from({ length: members }, (_, id) => `10.0.0.${id + 1}:9002`);
    this.#cluster = SimulatedCluster.launch(this.world, {
      memberCount: members,
      consensusModule: { maxConcurrentSessions: 4000 },
      newService: (id) => this.#newService(id),
      variables: { AERON_TIMEOUTS: 'local-network', AERON_CLUSTER_SNAPSHOTS_IN_BACKGROUND: String(hasCopies) },
      onError: (id, component, error) => this.#onError(id, component, error),
    });
    this.#operator = new Operator(this.world, this.#cluster, this.story);
  }

  get history(): number {
    return Math.min(...this.#releases.map(({ history }) => history));
  }

  get isForgetful(): boolean {
    const silenceMs = 100_000 + this.#scenario.outageMs;
    return this.#releases.some(({ limits }) => limits.maxClients < 100 || limits.clientTimeoutMs < silenceMs);
  }

  /** @throws the first violated invariant or unexpected error */
  async play(): Promise<void> {
    let isOver = false;
    this.#run().then(
      () => (isOver = true),
      (error) => this.fail(error),
    );
    await this.world.settleUntil(() => isOver || this.#failure !== undefined, PATIENCE_NS);
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    assert(isOver, `calls have no answer: ${this.#cluster.members.map((member) => member.describe()).join('; ')}`);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.world.after(ms * MILLISECOND_NS, resolve));
  }

  tell(text: string): void {
    this.story.tell(text);
  }

  visit(what: string): void {
    this.story.visit(what);
  }

  fail(error: unknown): void {
    this.#failure ??= error;
  }

  checkLater(check: () => void): void {
    this.#checks.push(check);
  }

  async #run(): Promise<void> {
    const { seed, users: count, acts } = this.#scenario;
    const driver = SimulatedMediaDriver.launch(this.world.host('clients', { addresses: ['10.0.1.1'] }));
    const newUser = (name: string) => new User(name, this, Draw.seeded(seed, name), driver);
    const users = Array.from({ length: count }, (_, i) => newUser(`user-${i}`));
    let isOver = false;
    const work = async (user: User) => {
      await user.connect();
      for (let act = 0; act < acts; act++) {
        await user.act();
      }
      while (this.#isFaultDue) {
        await user.act();
        await this.sleep(50 * count);
      }
    };
    await Promise.all([
      Promise.all(users.map(work)).then(() => (isOver = true)),
      this.#disturb(() => isOver),
      this.#handOver(() => isOver),
      this.#reachLimits(() => newUser('filler')),
    ]);
    if (this.#scenario.outageMs > 0) {
      await this.#retryAfterOutage(newUser('payer'));
    }

    await this.#untilSwitched();
    await this.#until('the memory limit ends', () => this.#services.every(({ core }) => !core.isGrowthLimited));
    const [last] = users as [User];
    await this.#untilTimersHaveRun(last);
    while (!(await last.work([]))) {}
    await this.#until('all followers have read all messages', () => users.every(({ hasReadAll }) => hasReadAll));
    for (const check of this.#checks) {
      check();
    }
  }

  /** The model notices if the retry is applied again, or if a command overtakes the timers that the outage has made overdue. */
  async #retryAfterOutage(user: User): Promise<void> {
    const cluster = this.#cluster;
    await this.#untilWell();
    const retry = await user.workWithKey();
    this.visit('fault: long outage');
    this.tell(`all members are down for ${this.#scenario.outageMs} ms`);
    const restores = cluster.members.map((each) => disturb(this.world, cluster, each, 'kill'));
    for (const { host } of cluster.members) {
      host.setClockOffset(this.#scenario.outageMs);
    }
    restores.forEach((restore) => void restore());
    await retry();
  }

  /** A timer that can never succeed stays, so one that has failed only has to be retried when that is due. */
  async #untilTimersHaveRun(user: User): Promise<void> {
    const timers = () => this.model.data.timers;
    while (!(await user.work([]))) {}
    const endMs = this.model.nowMs + 1000;
    // A timer can set one that repeats.
    const hasRepeating = () => timers().some(({ intervalMs }) => intervalMs !== undefined);
    const owed = () => timers().filter((timer) => (timer.retryMs ?? 0) <= endMs);
    for (let calmMs = 0; calmMs === 0 || hasRepeating() || owed().length > 0; calmMs += 100) {
      assert(calmMs < TIMERS_MS, `timers do not expire: ${owed().map(({ job }) => job.id)}`);
      while (hasRepeating() && !(await user.work(CLEAR))) {}
      await this.sleep(100);
    }
  }

  /** Sets a timer that needs room, adds ballast until that is refused, and removes it after the timer was due. */
  async #reachLimits(newUser: () => User): Promise<void> {
    const { seed, limitFaults } = this.#scenario;
    if (limitFaults.length === 0) {
      return;
    }
    const draw = Draw.seeded(seed, 'limits');
    const user = newUser();
    await user.connect();
    const keys = Array.from({ length: 10 }, (_, i) => `ballast ${i}`);
    for (const [index, fault] of limitFaults.entries()) {
      await this.sleep(draw.magnitude(20, 2000));
      this.visit(`fault: ${fault}`);
      this.tell(fault);
      this.#isMemoryFull = fault === 'memory full';
      this.model.mayLackMemory ||= this.#isMemoryFull;
      const job: Job = {
        id: `timer ${index} of filler`,
        steps: [{ what: 'write', key: '1', length: 3000 }],
        length: 1,
      };
      await user.work([{ what: 'after', ms: 800, job }]);
      for (let i = 0; i < keys.length && (await user.work([{ what: 'write', key: keys[i]!, length: 2500 }])); i++) {
        await this.sleep(50);
      }
      await this.sleep(draw.between(800, 2000));
      this.tell(`${fault} is over`);
      this.#isMemoryFull = false;
      while (!(await user.work(keys.map((key) => ({ what: 'erase', key }))))) {}
    }
  }

  async #disturb(isOver: () => boolean): Promise<void> {
    const { faults } = this.#scenario;
    const due = [...this.#scenario.due];
    this.#isFaultDue = due.length > 0;
    while (this.#isFaultDue || (faults.length > 0 && !isOver())) {
      await this.sleep(this.#draw.magnitude(20, 2000));
      const fault = due.shift() ?? this.#draw.pick(faults);
      this.#isFaultDue ||= fault === 'rollout';
      await this.#until('a member leads', () => this.#cluster.leader !== undefined);
      this.visit(`fault: ${fault}`);
      const restore = await this.#cause(fault);
      this.#isFaultDue = due.length > 0;
      await this.sleep(this.#draw.magnitude(10, 4000));
      this.tell('the fault is over');
      restore();
      await this.#until('all members run', () => this.#cluster.members.every(({ isRunning }) => isRunning));
    }
  }

  /** Asks for hand-overs, whatever else is going on. */
  async #handOver(isOver: () => boolean): Promise<void> {
    const { seed, members, handOverMs } = this.#scenario;
    const draw = Draw.seeded(seed, 'hand-overs');
    while (handOverMs > 0 && !isOver()) {
      await this.sleep(draw.between(1, handOverMs));
      this.#operator.handOver(draw.between(-1, members - 1));
    }
  }

  /** Returns a function that ends the fault. */
  async #cause(fault: Fault): Promise<() => void> {
    const { world } = this;
    const cluster = this.#cluster;
    const leader = cluster.leader!;
    const member = this.#draw.chance(0.7) ? leader : this.#draw.pick(cluster.members);
    const hosts = cluster.members.map(({ host }) => host.name);
    this.tell(`${fault}: member ${member.id}, while ${leader.id} leads`);
    const killAll = () => {
      const restores = cluster.members.map((each) => disturb(world, cluster, each, 'kill'));
      return () => restores.forEach((restore) => void restore());
    };
    switch (fault) {
      case 'kill all':
        return killAll();
      case 'busy':
        member.beBusy(this.#draw.magnitude(1, 2000) * MILLISECOND_NS);
        return () => {};
      case 'snapshot':
        leader.takeSnapshot();
        return () => {};
      case 'clients cut off':
        world.partition(['clients'], hosts);
        return () => world.heal();
      case 'answers lost':
        world.partitionOneWay(hosts, ['clients']);
        return () => world.heal();
      case 'upgrade':
        return (await this.#shutDown()) ? killAll() : () => {};
      case 'rollout':
        return this.#rollOut();
      case 'shrink':
        await this.#untilWell();
        return this.#operator.remove(this.#someButNotAll());
      default:
        return disturb(world, cluster, member, fault);
    }
  }

  /** Ends the cluster with a snapshot, as an operator does who has looked that all is well. The next release is installed then. */
  async #shutDown(): Promise<boolean> {
    const cluster = this.#cluster;
    const next = this.#scenario.releases[this.#releases.length];
    if (next === undefined) {
      return false;
    }
    await this.#untilSwitched();
    await this.#untilWell();
    await this.sleep(3000);
    await this.#until('the leader takes a request', () => cluster.leader?.request('SHUTDOWN') === true);
    await this.#until('all members have ended', () => cluster.members.every(({ isRunning }) => !isRunning));
    this.tell(`all members have ended, and get version ${next.version}`);
    this.#releases.push(next);
    this.#programs.fill([next]);
    return true;
  }

  /**
   * Gives the next release to one member after the other, whether or not the last switch is over, and often kills some in the
   * middle of the switch, or removes them. Otherwise the switch falls among the next faults.
   */
  async #rollOut(): Promise<() => void> {
    const { world } = this;
    const cluster = this.#cluster;
    const draw = this.#draw;
    const next = this.#scenario.releases[this.#releases.length];
    if (next === undefined) {
      return () => {};
    }
    this.#releases.push(next);
    // The switch does not wait for members that are still to be added, so they come first.
    const isOutside = ({ id }: SimulatedMember) => Number(this.#operator.outside.has(id));
    for (const member of draw
      .some(cluster.members, cluster.members.length)
      .sort((a, b) => isOutside(b) - isOutside(a))) {
      await (draw.chance(0.7) ? this.#untilWell() : this.sleep(draw.magnitude(1, 1000)));
      this.tell(`member ${member.id} gets version ${next.version}`);
      this.#programs[member.id] = [...this.#programs[member.id]!, next];
      disturb(world, cluster, member, 'kill')();
    }
    if (draw.chance(0.3)) {
      return () => {};
    }
    let hasBegun = false;
    await new Promise<void>((resolve, reject) => {
      this.#onPrepare = () => {
        hasBegun = true;
        // A snapshot may fall between the two entries of the switch.
        draw.chance(0.3) && cluster.leader?.takeSnapshot();
        world.after(draw.magnitude(1, 3000) * 1000, resolve);
      };
      this.#until('a switch begins', () => hasBegun).catch(reject);
    });
    if (this.#scenario.faults.includes('shrink') && this.#operator.outside.size === 0 && draw.chance(0.3)) {
      this.visit('switch: a removal in it');
      return this.#operator.remove(this.#someButNotAll());
    }
    const victims = draw.some(cluster.members, draw.between(1, cluster.members.length));
    this.visit('switch: a kill in it');
    this.tell(`members ${victims.map(({ id }) => id)} are killed in the switch`);
    const restores = victims.map((each) => disturb(world, cluster, each, 'kill'));
    return () => restores.forEach((restore) => void restore());
  }

  #someButNotAll(): SimulatedMember[] {
    const { members } = this.#cluster;
    return this.#draw.some(members, Math.min(this.#draw.between(1, 2), members.length - 1));
  }

  #untilWell(): Promise<void> {
    const cluster = this.#cluster;
    return this.#until(
      'all members are active',
      () =>
        this.#operator.outside.size === 0 &&
        cluster.members.every(
          (member) => member.isActive && member.leadershipTermId === cluster.leader?.leadershipTermId,
        ),
    );
  }

  async #untilSwitched(): Promise<void> {
    const { version } = this.#releases.at(-1)!;
    await this.#untilWell();
    await this.#until(`all members use version ${version}`, () =>
      this.#services.every((each) => each.version === version),
    );
  }

  #observerOf(release: Release): Observer {
    return (kind, state, job, context) => {
      try {
        const place = HandlerContext.placeOf(context as HandlerContext);
        const { version } = state;
        this.model.onRun({
          place,
          kind,
          job: structuredClone(job),
          nowMs: context.now,
          release,
          version,
          summary: summaryOf(state),
        });
      } catch (error) {
        this.fail(error);
      }
    };
  }

  #newService(id: number): KitService {
    const program = this.#programs[id]!.reduce<AnyService | undefined>(
      (previous, release) => defineNotebook(release, this.#observerOf(release), previous) as unknown as AnyService,
      undefined,
    );
    const onMessage = (kind: string | undefined) => {
      if (kind === 'prepareVersion') {
        this.#onPrepare?.();
        this.#onPrepare = undefined;
      } else if (kind === 'useVersion') {
        this.visit('switch: done');
        this.tell(`member ${id} uses version ${service.version}`);
      }
    };
    let cluster: Cluster;
    const nowNs = () => cluster.aeron.context.platform.clock.nanoTime();
    const thread = this.#scenario.hasCopies
      ? new SimulatedThread(this.#draw.fork('copies'), nowNs, () => service)
      : undefined;
    const share = () => (this.#isMemoryFull ? 0.99 : 0.6);
    const heap = {
      get share() {
        return share();
      },
      collect() {},
    };
    // As with tables, the memory can be freed without a change of the data.
    Object.defineProperty(heap, 'streamedLength', { get: () => 1, set() {} });
    const onEnd = (error: unknown) => {
      try {
        if (AeronError.is(error) && ['MEMORY_FULL', 'STATE_TOO_LARGE'].includes(error.code)) {
          this.model.onRefused(error.code);
        }
      } catch (failure) {
        this.fail(failure);
      }
    };
    const service: KitService = new (class extends KitService {
      override onStart(...parameters: Parameters<KitService['onStart']>): void {
        [cluster] = parameters;
        super.onStart(...parameters);
      }

      override onSessionMessage(...parameters: Parameters<KitService['onSessionMessage']>): void {
        super.onSessionMessage(...parameters);
        const [session, , buffer, offset, length] = parameters;
        onMessage(session === undefined ? decodeMessage(buffer, offset, length)?.kind : undefined);
      }
    })(program!, this.members, thread, { heap, observers: [{ onEnd }] });
    this.#services[id] = service;
    return service;
  }

  #onError(id: number, component: string, error: unknown): void {
    const code = AeronError.is(error) ? error.code : undefined;
    if (code !== 'HANDLER_FAILED') {
      this.tell(`${component} of member ${id}: ${String(error).slice(0, 200)}`);
      const isRemoved = code === 'CONSENSUS_MODULE_GONE' && this.#operator.outside.has(id);
      const isRetried = component === 'archive' && RETRIED.test(String(error));
      if (code !== 'CLUSTER_EVENT' && !isRemoved && !isRetried) {
        this.fail(error);
      }
    }
  }

  async #until(what: string, condition: () => boolean): Promise<void> {
    for (let ms = 0; !condition(); ms += 10) {
      assert(
        ms < RECOVERY_MS,
        `not within ${RECOVERY_MS} ms: ${what}; ${this.#cluster.members.map((member) => member.describe()).join('; ')}`,
      );
      await this.sleep(10);
    }
  }
}
