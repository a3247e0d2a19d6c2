import { AeronError, messageOf } from '../../agrona/internal.ts';
import type { ClusteredService } from '../../cluster/service/mod.ts';
import { Draw } from '../draw.ts';
import { playOrExplain, type RunOutcome, type RunSize } from '../shrink.ts';
import { CheckedCluster } from './checked-cluster.ts';
import { SessionClient, type TestClient } from './test-client.ts';
import { type CheckOptions, checkInteger, checkOneOf, checkOptionNames, type ServiceSource } from './test-options.ts';

const FAULTS = ['kill', 'pause', 'cut off', 'separate', 'restart', 'reconnect', 'clock jump'] as const;
type Fault = (typeof FAULTS)[number];

export interface SimulateOptions<Service = ClusteredService> extends CheckOptions<Service> {
  /**
   * One step of a client. An AeronError MESSAGE_LOST ends the step; any other error fails the test, so the workload can contain
   * assertions. Await only the client, and take random values from `draw`, so that a seed always produces the same run.
   */
  readonly workload: (client: TestClient, draw: Draw) => unknown;
  /** The number of seeds to run, starting with 1, or a list of seeds; 10 by default. */
  readonly seeds?: number | readonly number[];
  /** The number of concurrent clients; 3 by default. */
  readonly clients?: number;
  /** The number of times that each client runs the workload; 20 by default. */
  readonly steps?: number;
  /**
   * The faults that may occur; all by default. The leader is killed, paused, cut off from everything, or separated from the
   * other members; a member restarts from a new snapshot; a client loses its session; the clock jumps to the next timer.
   */
  readonly faults?: readonly Fault[];
}

const LOSS = 0.01;
const MAX_THINK_MS = 100;
const MIN_CALM_MS = 50;
const MAX_CALM_MS = 800;
/** A year. A later deadline probably means never. */
const MAX_JUMP_MS = 31_622_400_000n;
/** How long the members continue to run after the last step, so that short timers expire. */
const AFTERWARDS_MS = 1000;

/**
 * Runs a workload against a service while members and clients fail, with the checks of `testCluster`:
 *
 *     await simulate(CounterService, { workload: (client, draw) => client.request(draw.pick(['to', 'be'])) });
 *
 * @throws AeronError INVARIANT_BROKEN with the shortest failing run, and the options that repeat it; CONFIGURATION
 */
export async function simulate<Service extends ClusteredService>(
  service: ServiceSource<Service>,
  options: SimulateOptions<Service>,
): Promise<void> {
  if (typeof options?.workload !== 'function') {
    throw new AeronError(
      'CONFIGURATION',
      "simulate needs the option workload, such as (client) => client.send('hello')",
    );
  }
  checkOptionNames(options, ['workload', 'seeds', 'clients', 'steps', 'faults']);
  const { seeds = 10, clients = 3, steps = 20, faults = FAULTS } = options;
  checkInteger('the number of seeds', typeof seeds === 'number' ? seeds : seeds.length, 1);
  checkInteger('clients', clients, 1);
  checkInteger('steps', steps, 1);
  for (const fault of faults) {
    checkOneOf('fault', fault, FAULTS);
  }
  for (const seed of typeof seeds === 'number' ? Array.from({ length: seeds }, (_, index) => index + 1) : seeds) {
    await playOrExplain({ seed, clients, steps, faults }, (size) =>
      new WorkloadRun(new CheckedCluster(service, options, seed, LOSS), size, options.workload).play(),
    );
  }
}

class WorkloadRun {
  readonly #checked: CheckedCluster;
  readonly #size: RunSize<Fault>;
  readonly #workload: SimulateOptions['workload'];
  readonly #clients: readonly SessionClient[];
  #isOver = false;

  constructor(checked: CheckedCluster, size: RunSize<Fault>, workload: SimulateOptions['workload']) {
    this.#checked = checked;
    this.#size = size;
    this.#workload = workload;
    this.#clients = Array.from(
      { length: size.clients },
      (_, index) => new SessionClient(checked, index + 1, async () => {}),
    );
  }

  async play(): Promise<RunOutcome> {
    const checked = this.#checked;
    try {
      try {
        await checked.catchUp();
        await Promise.all([this.#work(), this.#disturb()]);
        await checked.settle();
      } finally {
        checked.close();
      }
      return { failure: undefined, story: checked.story.lines };
    } catch (error) {
      return { failure: error ?? 'the workload threw nothing', story: checked.story.lines };
    }
  }

  async #work(): Promise<void> {
    await Promise.all(this.#clients.map((client) => this.#steps(client)));
    this.#isOver = true;
    await this.#checked.runner.sleep(AFTERWARDS_MS);
  }

  async #steps(client: SessionClient): Promise<void> {
    const draw = Draw.seeded(this.#size.seed, client.name);
    const thinking = draw.fork('thinking');
    for (let step = 0; step < this.#size.steps; step++) {
      await this.#checked.runner.sleep(thinking.between(0, MAX_THINK_MS));
      try {
        await this.#workload(client, draw);
      } catch (error) {
        if (!AeronError.hasCode(error, 'MESSAGE_LOST')) {
          throw error;
        }
        this.#checked.story.tell(messageOf(error));
      }
    }
  }

  async #disturb(): Promise<void> {
    const { seed, faults } = this.#size;
    const draw = Draw.seeded(seed, 'faults');
    while (!this.#isOver && faults.length > 0) {
      // Passive, or endless faults would starve a workload that awaits a real timer.
      await this.#checked.runner.until(() => this.#isOver, draw.between(MIN_CALM_MS, MAX_CALM_MS), true);
      await this.#cause(draw.pick(faults), draw);
    }
  }

  async #cause(fault: Fault, draw: Draw): Promise<void> {
    const checked = this.#checked;
    if (fault === 'reconnect') {
      const client = draw.pick(this.#clients);
      checked.story.tell(`${client.name} loses its session`);
      await client.dropSession();
      return;
    }
    if (fault === 'clock jump') {
      const { nextDeadline } = checked.log;
      if (nextDeadline !== undefined && nextDeadline - checked.time <= MAX_JUMP_MS) {
        checked.story.tell(`the clock jumps to the next timer, at ${nextDeadline}`);
        await checked.advanceTo(nextDeadline);
      }
      return;
    }
    if (fault === 'restart') {
      await checked.snapshot();
    }
    const member = fault === 'restart' ? draw.pick(checked.living) : await checked.catchUp();
    const restore = await checked.disturb(member, fault === 'restart' ? 'kill' : fault);
    restore();
    const leader = await checked.catchUp();
    checked.story.tell(`member ${member.id} is back, and member ${leader.id} leads`);
  }
}
