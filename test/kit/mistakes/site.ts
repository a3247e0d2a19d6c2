import assert from 'node:assert/strict';
import { MILLISECOND_NS, SECOND_NS } from '../../../src/agrona/internal.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { connect } from '../../../src/kit/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import {
  Draw,
  SimulatedCluster,
  SimulatedMediaDriver,
  type SimulatedMember,
  SimulatedWorld,
} from '../../../src/simulation/internal.ts';
import { Story } from '../../../src/simulation/story.ts';
import { Supervisor } from './supervisor.ts';
import { defineTill, type Till } from './till.ts';

// `connect` loads it when it is called. In a simulated world no real time passes for that.
await import('../../../src/kit/connection/open-client.ts');

const RECOVERY_MS = 60_000;

/** A simulated installation of the till: its members, their code, and a machine for clients. */
export class Site {
  readonly world: SimulatedWorld;
  readonly story: Story;
  readonly cluster: SimulatedCluster;
  /** The argument of `defineTill` in the build on each member's disk. */
  readonly builds: number[];
  readonly supervisor: Supervisor;
  readonly endpoints: string[];
  readonly #driver: SimulatedMediaDriver;
  #failure: unknown;

  /** @param newService replaces the till */
  constructor(
    seed: number,
    members: number,
    loss = 0,
    options: Partial<ConstructorParameters<typeof SimulatedWorld>[0]> = {},
    newService?: (id: number, site: Site) => KitService,
  ) {
    this.world = new SimulatedWorld({ seed, links: { latencyNs: 200_000, loss }, ...options });
    this.story = new Story(() => this.world.now);
    this.supervisor = new Supervisor(this.world, this.story, () => this.cluster);
    this.builds = new Array(members).fill(0);
    this.endpoints = this.builds.map((_, id) => `10.0.0.${id + 1}:9002`);
    const draw = Draw.seeded(seed, 'copies');
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount: members,
      fileSyncLevel: 1,
      consensusModule: { maxConcurrentSessions: 4000 },
      variables: { AERON_TIMEOUTS: 'local-network', AERON_CLUSTER_SNAPSHOTS_IN_BACKGROUND: 'true' },
      onError: (id, _component, error) => this.supervisor.report(id, error),
      newService: (id) => {
        if (newService !== undefined) {
          return newService(id, this);
        }
        const onDisk = () => defineTill(this.builds[id]);
        const thread = new SimulatedThread(
          draw,
          () => this.world.now,
          () => service,
          onDisk,
        );
        const service: KitService = new KitService(onDisk(), this.endpoints, thread, { verifies: true });
        return service;
      },
    });
    this.#driver = SimulatedMediaDriver.launch(this.world.host('clients', { addresses: ['10.0.1.1'] }));
  }

  /** What each member has reported since its last start. */
  get reports(): readonly string[] {
    return this.supervisor.reports;
  }

  /** Runs the world until the script has finished. @throws the first failure */
  async play(script: () => Promise<void>): Promise<void> {
    let isOver = false;
    this.beside(script().then(() => (isOver = true)));
    await this.world.settleUntil(() => isOver || this.#failure !== undefined, 600 * SECOND_NS);
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    assert(isOver, 'the run did not finish');
  }

  /** Fails the run if the task fails. */
  beside(task: Promise<unknown>): void {
    task.catch((error) => (this.#failure ??= error));
  }

  connect() {
    const { host, aeronDirectoryName } = this.#driver;
    return connect<Till>({ platform: host.process('client').platform, aeronDirectoryName, members: this.endpoints });
  }

  restart(member: SimulatedMember): void {
    this.supervisor.restart(member);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.world.after(ms * MILLISECOND_NS, resolve));
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    for (let ms = 0; !condition(); ms += 20) {
      if (ms > RECOVERY_MS) {
        assert.fail(
          `not within ${RECOVERY_MS} ms: ${what}; ${this.cluster.members.map((each) => each.describe()).join('; ')}`,
        );
      }
      await this.sleep(20);
    }
  }
}
