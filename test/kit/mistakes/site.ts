import assert from 'node:assert/strict';
import { AeronError, formatError, MILLISECOND_NS, SECOND_NS } from '../../../src/agrona/internal.ts';
import { doubtAbout, isFileDamage } from '../../../src/cluster/admin/mod.ts';
import { MemberDirectory, readIdentityRecord, readTermMarks, writeRepairNote } from '../../../src/cluster/files/mod.ts';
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
  /** What each member has reported since its last start. */
  readonly reports: string[] = [];
  readonly endpoints: string[];
  readonly #driver: SimulatedMediaDriver;
  /** Whether members with damaged files repair themselves. */
  repairs = false;
  readonly #repairing = new Set<SimulatedMember>();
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
    this.builds = new Array(members).fill(0);
    this.endpoints = this.builds.map((_, id) => `10.0.0.${id + 1}:9002`);
    const draw = Draw.seeded(seed, 'copies');
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount: members,
      fileSyncLevel: 1,
      consensusModule: { maxConcurrentSessions: 4000 },
      variables: { AERON_TIMEOUTS: 'local-network', AERON_CLUSTER_SNAPSHOTS_IN_BACKGROUND: 'true' },
      onError: (id, _component, error) => this.#report(id, error),
      newService: (id) => {
        this.reports[id] = '';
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
    this.story.tell(`member ${member.id} starts`);
    member.kill();
    member.removeMarkFiles();
    try {
      this.cluster.start(member.id);
    } catch (error) {
      this.#report(member.id, error);
    }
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

  /** As `serve` does, with a supervisor that starts it again until there is a leader. */
  async #repair(member: SimulatedMember): Promise<void> {
    await this.sleep(0);
    if (member.isRunning || this.#repairing.has(member)) {
      return;
    }
    this.#repairing.add(member);
    member.kill();
    await this.until('the others have a leader', () => this.cluster.leader?.commitPosition !== undefined);
    await this.sleep(1000);
    const open = ({ host }: SimulatedMember) => {
      const { platform } = host.process('repair');
      return [platform, new MemberDirectory(platform.files, '')] as const;
    };
    const { leader } = this.cluster;
    const [, theirs] = open(leader ?? member);
    const answer = leader && {
      lineage: readIdentityRecord(theirs),
      marks: readTermMarks(theirs)?.marks,
      position: leader.commitPosition!,
    };
    const doubt = doubtAbout(...open(member), answer);
    this.story.tell(`member ${member.id} repairs itself: ${doubt ?? 'no doubt'}`);
    if (doubt === undefined) {
      member.wipe();
      const [{ files }, directory] = open(member);
      files.makeDirectories(directory.clusterDir);
      writeRepairNote(directory, 'emptied');
    }
    this.#repairing.delete(member);
    this.restart(member);
  }

  #report(id: number, error: unknown): void {
    this.reports[id] += formatError(error);
    this.story.tell(`member ${id}: ${String(error).slice(0, 400)}`);
    for (let cause = error; AeronError.is(cause); cause = cause.cause) {
      this.story.visit(`reported: ${cause.code}`);
      if (cause === error && this.repairs && isFileDamage(error)) {
        this.beside(this.#repair(this.cluster.members[id]!));
      } else if (cause.code === 'FALLEN_BEHIND') {
        // `serve` relaunches such a member.
        this.beside(this.sleep(0).then(() => this.restart(this.cluster.members[id]!)));
      }
    }
  }
}
