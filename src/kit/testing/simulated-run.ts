import { AeronError, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import { installGuard } from '../../platform/guard/mod.ts';
import {
  AFTERWARDS_MS,
  CALM_MS,
  type ClusterUnderTest,
  COMMON_FAULTS,
  causeFaults,
  type Disturbance,
  Draw,
  disturb,
  hitAndRecover,
  InvariantError,
  type RunOutcome,
  type RunSize,
  runSteps,
  SimulatedCluster,
  SimulatedMediaDriver,
  type SimulatedMember,
  SimulatedWorld,
  Story,
} from '../../simulation/internal.ts';
import { TestLog } from '../../simulation/test-log/mod.ts';
import { type AnyEffects, type AnyService, CallError, Rejection } from '../definition/mod.ts';
import type { ReleaseSource } from '../host/mod.ts';
import { checkFakes } from './check-fakes.ts';
import { checkedService, type Inspection } from './checked-service.ts';
import { checkHistory } from './history.ts';
import { Reference } from './reference.ts';
import { CLIENTS_ADDRESS, isDenial, SimulatedClient } from './simulated-client.ts';
import { deployRelease, OPERATOR_STREAM_ID, releaseOf } from './simulated-deploy.ts';
import { unreliable } from './simulated-effects.ts';

/**
 * The faults during a run. The leader is killed, paused, or disconnected from everything or from the other members
 * only; a member is killed, and restarts from a new snapshot (`restart`); a client loses its session while calls
 * are in flight (`reconnect`). The service of the leader computes for seconds (`busy`), and some queries take long
 * (`slow queries`).
 */
export type Fault = Disturbance | 'restart' | 'reconnect' | 'busy' | 'slow queries';

export const FAULTS: readonly Fault[] = [...COMMON_FAULTS, 'busy', 'slow queries'];

/** The complete definition of a run: the same scenario always gives the same result. */
export interface Scenario extends RunSize<Fault> {
  readonly define: () => AnyService;
  /** The previous version of the service, with which the cluster starts. */
  readonly previous: (() => AnyService) | undefined;
  readonly isDeploy?: boolean;
  readonly effects?: AnyEffects | ((draw: Draw) => AnyEffects) | undefined;
  readonly workload: (client: never, draw: Draw) => unknown;
  readonly invariant: ((state: never) => unknown) | undefined;
}

/** The virtual time limit of a run. After the faults have ended, a cluster answers within seconds. */
const PATIENCE_NS = 600 * SECOND_NS;
const POLL_MS = 10;
/** The number of sessions that the members of `serve` accept. */
const MAX_SESSIONS = 4000;
/** The port at which simulated members take the messages of clients. */
const INGRESS_PORT = 9002;
const MAX_BUSY_MS = 2000;
const WORKERS = 2;
/** How long a run waits for effects that are requested after the last call, which timers may do without end. */
const LATER_EFFECTS_NS = 5 * SECOND_NS;

/** Runs a scenario. */
export async function play(scenario: Scenario): Promise<RunOutcome> {
  // The run installs the guard for all members, because one that is killed could not remove its own.
  const endGuard = installGuard();
  try {
    return await new SimulatedRun(scenario).play();
  } finally {
    endGuard();
  }
}

class SimulatedRun implements Inspection, ClusterUnderTest {
  readonly reference: Reference;
  readonly ingressEndpoints: readonly string[];
  readonly releases: ReleaseSource | undefined;
  readonly #scenario: Scenario;
  readonly world: SimulatedWorld;
  readonly cluster: SimulatedCluster;
  readonly #clients: readonly SimulatedClient[];
  readonly #workers: readonly SimulatedClient[];
  readonly #fakes: AnyEffects;
  readonly #draw: Draw;
  readonly story: Story = new Story(() => this.world.now);
  /** The log position of each member's last snapshot. */
  readonly #snapshots: number[] = [];
  /** Creates the definition that each member gets when it starts. */
  readonly #programs: Array<() => AnyService>;
  #failure: unknown;
  #hasUncaughtDenial = false;

  constructor(scenario: Scenario) {
    const { seed, members, clients, faults, define, previous, invariant, effects } = scenario;
    this.#scenario = scenario;
    this.releases = scenario.isDeploy ? releaseOf(define) : undefined;
    this.#programs = new Array(members).fill(previous ?? define);
    this.ingressEndpoints = this.#programs.map((_, id) => `10.0.0.${id + 1}:${INGRESS_PORT}`);
    this.#draw = Draw.seeded(seed, 'faults');
    this.world = new SimulatedWorld({ seed, links: { latencyNs: 200_000, loss: 0.01 } });
    this.reference = new Reference({
      define: previous ?? define,
      next: previous && define,
      invariant: invariant as ((state: unknown) => unknown) | undefined,
      onLateFailure: (error) => this.fail(error),
    });
    const slowQueries = faults.includes('slow queries') ? Draw.seeded(seed, 'slow queries') : undefined;
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount: members,
      serviceLog: new TestLog(true),
      newService: (id) => checkedService(this.#programs[id]!(), id, this, slowQueries),
      onError: (_id, _component, error) => {
        if (AeronError.hasCode(error, 'UPGRADE_FAILED')) {
          this.fail(error);
        }
      },
      consensusModule: { maxConcurrentSessions: MAX_SESSIONS },
      variables: {
        AERON_TIMEOUTS: 'local-network',
        AERON_CLUSTER_SNAPSHOTS_IN_BACKGROUND: 'true',
      },
    });
    const tell = (text: string) => this.story.tell(text);
    const driver = SimulatedMediaDriver.launch(this.world.host('clients', { addresses: [CLIENTS_ADDRESS] }));
    this.#clients = Array.from(
      { length: clients },
      (_, index) => new SimulatedClient(this.world, this.cluster, driver, index + 1, tell),
    );
    this.#workers = Array.from(
      { length: effects === undefined ? 0 : WORKERS },
      (_, index) => new SimulatedClient(this.world, this.cluster, driver, clients + index + 1, tell),
    );
    const fakes = (typeof effects === 'function' ? effects(Draw.seeded(seed, 'fakes')) : effects) ?? {};
    if (effects !== undefined) {
      checkFakes(fakes, previous === undefined ? [define()] : [define(), previous()]);
    }
    this.#fakes = unreliable(fakes, {
      draw: Draw.seeded(seed, 'effects'),
      sleep: (ms) => this.sleep(ms),
      tell,
      fail: (error) => this.fail(error),
    });
  }

  async play(): Promise<RunOutcome> {
    let isOver = false;
    this.#run().then(
      () => {
        isOver = true;
      },
      (error) => this.fail(error),
    );
    const isInTime = await this.world.settleUntil(() => isOver || this.#failure !== undefined, PATIENCE_NS);
    if (!isInTime) {
      const members = this.cluster.members.map((member) => member.describe()).join('; ');
      this.fail(
        new InvariantError(
          `calls had no answer after ${PATIENCE_NS / SECOND_NS} s: ${members}. Does the workload wait for real timers or I/O?`,
        ),
      );
    }
    // A workload that catches its denials tests the access rules. One that does not has forgotten its user.
    const hasReachedService = this.#clients.some(
      (client) => client.hasReachedService || (client.isDenied && !this.#hasUncaughtDenial),
    );
    return { failure: this.#failure, story: this.story.lines, hasReachedService };
  }

  fail(error: unknown): void {
    this.#failure ??= error;
  }

  onSnapshot(member: number, position: number): void {
    this.#snapshots[member] = position;
  }

  async #run(): Promise<void> {
    const { previous, define } = this.#scenario;
    const disturb = (isOver: () => boolean) => this.#disturb(isOver);
    if (previous !== undefined) {
      await this.#work(previous(), disturb);
      if (this.#scenario.isDeploy) {
        await this.#work(previous(), () => this.#deploy().catch((error) => this.fail(error)), ' in the deploy');
      } else if (previous().version < define().version) {
        await this.#work(previous(), () => this.#replaceMembers(previous, define), ' in the upgrade');
      } else {
        await this.#restartMembers(define);
      }
    }
    await this.#work(define(), disturb);
    checkHistory(
      this.#clients.flatMap(({ sent }) => sent),
      this.reference,
    );
  }

  /**
   * Runs the steps of all clients, while something happens to the cluster.
   * @param service the version that the clients know
   * @param phase gives the clients other random values than before
   */
  async #work(service: AnyService, meanwhile: (isOver: () => boolean) => Promise<void>, phase = ''): Promise<void> {
    let isOver = false;
    for (const worker of this.#workers) {
      this.#startWorker(worker);
    }
    const faults = meanwhile(() => isOver);
    faults.catch((error) => this.fail(error));
    await Promise.all(this.#clients.map((client) => this.#steps(client, service, phase)));
    isOver = true;
    await faults;
    if (this.#workers.length > 0) {
      await this.#finishEffects();
    }
    await Promise.all(this.#clients.map((client) => client.close()));
    await this.sleep(AFTERWARDS_MS);
  }

  #startWorker(worker: SimulatedClient): void {
    worker.work(this.#fakes).catch((error) => this.fail(error));
  }

  async #finishEffects(): Promise<void> {
    const active = () => this.reference.activeEffects(Object.keys(this.#fakes));
    const requested = new Set(active());
    const endNs = this.world.now + LATER_EFFECTS_NS;
    await this.#until(() => active().every((id) => !requested.has(id) && this.world.now >= endNs));
    await Promise.all(this.#workers.map((worker) => worker.close()));
  }

  #steps(client: SimulatedClient, service: AnyService, phase: string): Promise<void> {
    const step = (draw: Draw) => this.#scenario.workload(client.open(service) as never, draw);
    return runSteps(this, this.#scenario, `${client.name} of version ${service.version}${phase}`, step, (error) => {
      this.#hasUncaughtDenial ||= isDenial(error);
      // A client of the old version may call what the new one has removed.
      return isOrdinary(error) || (phase !== '' && AeronError.hasCode(error, 'UNKNOWN_CALL'));
    });
  }

  #disturb(isOver: () => boolean): Promise<void> {
    const faults = this.#scenario.faults.filter((fault) => fault !== 'slow queries');
    const clients = [...this.#clients, ...this.#workers].map((client) => ({
      name: client.name,
      dropSession: () =>
        this.#workers.includes(client) ? client.close().then(() => this.#startWorker(client)) : client.close(),
    }));
    return causeFaults(this, faults, clients, this.#draw, isOver, { busy: () => this.#keepBusy() });
  }

  /** Has the leader's service compute for a while. The member must remain the leader. */
  async #keepBusy(): Promise<void> {
    const leader = await this.catchUp();
    const ms = this.#draw.between(1, MAX_BUSY_MS);
    this.story.tell(`the service of member ${leader.id}, the leader, computes for ${ms} ms`);
    const { leadershipTermId } = leader;
    leader.beBusy(ms * MILLISECOND_NS);
    await this.sleep(ms + 100);
    if (this.cluster.leader !== leader || leader.leadershipTermId !== leadershipTermId) {
      throw new InvariantError(`member ${leader.id} has lost its leadership while its service was computing`);
    }
  }

  async catchUp(): Promise<SimulatedMember> {
    const { members } = this.cluster;
    // The leader of two members keeps its role only once the other one follows it.
    const isReady = (member: SimulatedMember) => member.isRunning && (members.length !== 2 || !member.isInElection);
    while (!members.every(isReady) || this.cluster.leader === undefined) {
      await this.sleep(POLL_MS);
    }
    return this.cluster.leader;
  }

  /** Waits until all members have taken a snapshot at the same position, and returns that position. */
  async snapshot(): Promise<number> {
    await this.catchUp();
    const before = this.#snapshots[0] ?? 0;
    await this.#until(() => this.cluster.leader?.takeSnapshot() === true);
    await this.#until(
      () =>
        this.#snapshots[0]! > before &&
        this.cluster.members.every(({ id }) => this.#snapshots[id] === this.#snapshots[0]),
    );
    // The archive and the consensus module still have to record the snapshot.
    await this.sleep(1000);
    this.story.tell('a snapshot was taken');
    return this.#snapshots[0]!;
  }

  async #deploy(): Promise<void> {
    const faults = this.#disturb(() => this.reference.isUpgraded).catch((error) => this.fail(error));
    const operator = this.#clients[0]!.connectOn(OPERATOR_STREAM_ID);
    await this.sleep(this.#draw.between(...CALM_MS));
    this.story.tell('the deploy begins');
    await deployRelease(operator, () => this.sleep(POLL_MS));
    this.story.tell('all members switch to the new code');
    await Promise.all([operator.close(), faults]);
  }

  /** Gives one member after the other both versions, and waits for the switch. */
  async #replaceMembers(previous: () => AnyService, define: () => AnyService): Promise<void> {
    const { members } = this.cluster;
    const { version } = define();
    for (const member of this.#draw.some(members, members.length)) {
      await this.#until(() => members.every(({ isActive }) => isActive));
      this.#programs[member.id] = () => ({ ...define(), previous: previous() });
      this.story.tell(`member ${member.id} gets version ${version} of the service`);
      await hitAndRecover(this, member, 'kill');
    }
    await this.#until(() => this.reference.isUpgraded);
    this.story.tell(`all members switch to version ${version} of the service`);
  }

  /** Stops all members after a snapshot, and restarts them with the new definition. */
  async #restartMembers(define: () => AnyService): Promise<void> {
    const position = await this.snapshot();
    const restores = this.cluster.members.map((member) => disturb(this.world, this.cluster, member, 'kill'));
    this.#programs.fill(define);
    this.reference.upgrade(position);
    this.story.tell(`all members start again, with version ${define().version} of the service`);
    for (const restore of restores) {
      restore();
    }
    await this.#until(() => this.cluster.leader !== undefined);
  }

  /** The time limit is that of the whole run. */
  expect(_what: string, condition: () => boolean): Promise<void> {
    return this.#until(condition);
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      await this.sleep(POLL_MS);
    }
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.world.after(ms * MILLISECOND_NS, resolve);
    });
  }
}

/** Whether a client has to expect this error: rejections, denials, and calls with an unknown outcome after the loss of a session. */
function isOrdinary(error: unknown): boolean {
  const isLost = error instanceof CallError && (error.outcome === 'unknown' || error.code === 'CLOSED');
  return Rejection.is(error) || isDenial(error) || isLost;
}
