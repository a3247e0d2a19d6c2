import { MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import { InvariantError } from '../../../../src/simulation/invariant-error.ts';
import { Story } from '../../../../src/simulation/story.ts';
import type { SuiteOptions } from '../suite.ts';
import { ClientProgram } from './client-program.ts';
import { Content } from './content.ts';
import { DriverStage } from './driver-stage.ts';
import { Excuses } from './excuses.ts';
import { FaultScript } from './fault-script.ts';
import { Journals } from './journal.ts';
import type { DriverScenario, StreamScenario, TransportScenario } from './scenario.ts';
import type { Stage } from './stage.ts';

/** Interval between checks for completion. */
const CHECK_INTERVAL_NS = 20 * MILLISECOND_NS;

/**
 * Runs one scenario:
 *
 *     traffic and faults | no more faults, until everything sent has arrived | all clients close, until nothing is left
 */
export class TransportRun implements Stage {
  readonly world: SimulatedWorld;
  readonly story: Story;
  readonly content: Content;
  readonly journals = new Journals();
  readonly excuses: Excuses;
  isCalm = false;
  isEnding = false;
  readonly #scenario: TransportScenario;
  readonly #hosts = new Map<string, DriverStage>();
  readonly #clients: readonly ClientProgram[];
  readonly #timeouts: DriverScenario;
  #failure: InvariantError | undefined;

  constructor(scenario: TransportScenario, options: SuiteOptions) {
    const { seed, cycleNs, idleNs, links, loopback } = scenario;
    this.#scenario = scenario;
    this.#timeouts = scenario.hosts[0]!.driver;
    this.world = new SimulatedWorld({ seed, cycleNs, idleNs, ...options });
    this.story = new Story(() => this.world.now);
    this.content = new Content(seed);
    this.excuses = new Excuses(() => this.world.now, recoveryNs(this.#timeouts));
    for (const host of scenario.hosts) {
      this.#hosts.set(host.name, new DriverStage(this, host, mayBeOverrun(scenario, host.name)));
    }
    this.world.setLinks(links);
    for (const { name } of scenario.hosts) {
      this.world.link(name, name).set(loopback);
    }
    this.#clients = scenario.clients.map(
      (client) => new ClientProgram(this, client, this.#timeouts.driverTimeoutMs, seed),
    );
  }

  get isDamaging(): boolean {
    return this.#scenario.isDamaging;
  }

  get trafficNs(): number {
    return this.world.now;
  }

  get deliveredMessages(): number {
    return this.#subscribers().reduce((sum, subscriber) => sum + subscriber.messages, 0);
  }

  host(name: string): DriverStage {
    return this.#hosts.get(name)!;
  }

  fail(message: string): never {
    if (this.#failure === undefined) {
      this.#failure = new InvariantError(message);
      this.story.tell(`BROKEN: ${message}`);
      this.#tellStates();
    }
    throw this.#failure;
  }

  onLateError(error: unknown): void {
    this.story.tell(`later: ${error}`);
  }

  /** @throws InvariantError; any other error of driver and client */
  play(): void {
    try {
      this.#play();
    } catch (error) {
      throw this.#failure ?? error;
    }
  }

  #play(): void {
    for (const host of this.#hosts.values()) {
      host.launch();
    }
    for (const client of this.#clients) {
      client.start();
    }
    new FaultScript(this, this.#scenario, this.#clients).begin();
    if (this.isDamaging) {
      this.story.visit('fault: damage');
    }
    this.#runFor(this.#scenario.faultsNs);
    this.#becomeCalm();
    this.#awaitAllDelivered();
    this.#endClients();
    this.#awaitNothingLeft();
    this.#endDrivers();
  }

  #becomeCalm(): void {
    this.story.tell('faults stop');
    this.isCalm = true;
    const { world } = this;
    for (const from of this.#hosts.keys()) {
      for (const to of this.#hosts.keys()) {
        world.link(from, to).reset();
      }
    }
  }

  #awaitAllDelivered(): void {
    const recovered = this.#runUntil(() => this.#missing() === undefined, 2 * recoveryNs(this.#timeouts));
    if (!recovered) {
      this.fail(`not everything was delivered after the faults had stopped: ${this.#missing()}`);
    }
    this.story.tell(`everything was delivered: ${this.deliveredMessages} messages`);
  }

  /** Describes what prevents the streams from being complete; undefined if nothing does. */
  #missing(): string | undefined {
    for (const host of this.#hosts.values()) {
      if (!host.isServing) {
        return `the driver of ${host.scenario.name} is not running`;
      }
    }
    const subscribers = this.#subscribers();
    for (const publisher of this.#clients.flatMap((client) => client.publishers)) {
      const { stream } = publisher.scenario;
      const hasReader = subscribers.some(
        ({ isOpen, scenario }) => isOpen && scenario.stream === stream && !scenario.isSpy,
      );
      if (publisher.isOpen && hasReader && !publisher.isDone && !this.#mayBeWrong(stream)) {
        return publisher.describe();
      }
    }
    for (const journal of this.journals.all.filter(({ stream }) => !this.#mayBeWrong(stream))) {
      const waiting = subscribers.find((subscriber) => !subscriber.hasAllOf(journal));
      if (waiting !== undefined) {
        return `session ${journal.sessionId}: ${waiting.describe()}`;
      }
    }
    return undefined;
  }

  #mayBeWrong({ kind }: StreamScenario): boolean {
    return this.isDamaging && kind !== 'ipc';
  }

  #endClients(): void {
    this.story.tell('all clients close');
    this.isEnding = true;
    const draw = Draw.seeded(this.#scenario.seed, 'ends');
    for (const client of this.#clients) {
      this.world.after(draw.between(0, 50 * MILLISECOND_NS), () =>
        client.scenario.end === 'close' ? client.close() : client.kill(),
      );
    }
    this.#runFor(51 * MILLISECOND_NS);
  }

  #awaitNothingLeft(): void {
    const leftovers = () => [...this.#hosts.values()].flatMap((host) => host.leftovers());
    const isFreed = this.#runUntil(() => leftovers().length === 0, 2 * recoveryNs(this.#timeouts));
    if (!isFreed) {
      this.fail(`not everything was released: ${leftovers().join(', ')}`);
    }
    this.story.tell('everything was released');
  }

  #endDrivers(): void {
    for (const host of this.#hosts.values()) {
      host.end();
    }
  }

  #runFor(durationNs: number): void {
    const endNs = this.world.now + durationNs;
    while (this.world.now < endNs) {
      this.#step();
    }
  }

  #runUntil(condition: () => boolean, withinNs: number): boolean {
    const deadlineNs = this.world.now + withinNs;
    let nextCheckNs = this.world.now;
    while (this.world.now < deadlineNs) {
      if (this.world.now >= nextCheckNs) {
        nextCheckNs = this.world.now + CHECK_INTERVAL_NS;
        if (condition()) {
          return true;
        }
      }
      this.#step();
    }
    return condition();
  }

  #step(): void {
    this.world.step();
    for (const host of this.#hosts.values()) {
      host.check();
    }
    for (const client of this.#clients) {
      client.notice();
    }
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
  }

  #subscribers() {
    return this.#clients.flatMap((client) => client.subscribers);
  }

  #tellStates(): void {
    for (const client of this.#clients) {
      for (const program of [...client.publishers, ...client.subscribers]) {
        this.story.tell(program.describe());
      }
    }
    for (const host of this.#hosts.values()) {
      host.tellCounters();
    }
  }
}

/**
 * Whether senders may exceed a receiver's window: if flow control does not wait for that receiver yet, or has forgotten
 * it while it was disconnected; or if the receiver has no memory for the data that it has requested.
 */
function mayBeOverrun({ clients, faults }: TransportScenario, host: string): boolean {
  const isCut = faults.some(
    ({ kind }) => ['partition', 'pause-client', 'full-memory'].includes(kind) || kind.endsWith('-driver'),
  );
  const subscribers = clients.filter((client) => client.host === host).flatMap((client) => client.subscribers);
  const areAllHeard = subscribers.every(({ isCounted, mayBeLeftBehind }) => isCounted && !mayBeLeftBehind);
  return isCut || !areAllHeard;
}

/** The maximum time until a failure is noticed, its resources are released, and everything works again. */
function recoveryNs(timeouts: DriverScenario): number {
  return (
    timeouts.driverTimeoutMs * MILLISECOND_NS +
    2 * timeouts.clientLivenessTimeoutNs +
    2 * timeouts.imageLivenessTimeoutNs +
    timeouts.publicationConnectionTimeoutNs +
    timeouts.publicationLingerTimeoutNs +
    timeouts.flowControlReceiverTimeoutNs +
    timeouts.untetheredWindowLimitTimeoutNs +
    timeouts.untetheredRestingTimeoutNs +
    3 * timeouts.timerIntervalNs +
    3 * SECOND_NS
  );
}
