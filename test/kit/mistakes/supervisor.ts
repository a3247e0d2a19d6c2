import {
  AeronError,
  formatError,
  MILLISECOND_NS,
  rethrowingErrorHandler,
  SECOND_NS,
} from '../../../src/agrona/internal.ts';
import { Aeron } from '../../../src/client/mod.ts';
import { createAdminContext } from '../../../src/cluster/admin/mod.ts';
import { MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { isFileDamage } from '../../../src/launch/member/auto-repair.ts';
import { repairFiles } from '../../../src/launch/member/repair-files.ts';
import { derivedPlatform } from '../../../src/platform/mod.ts';
import type { SimulatedProcess } from '../../../src/platform/simulated/mod.ts';
import {
  type SimulatedCluster,
  SimulatedMediaDriver,
  type SimulatedMember,
  type SimulatedWorld,
} from '../../../src/simulation/internal.ts';
import { CONSENSUS_PORT } from '../../../src/simulation/member-components.ts';
import type { Story } from '../../../src/simulation/story.ts';

/** Starts simulated members again as `serve` does: after they have ended in order to copy, and after `repairFiles`. */
export class Supervisor {
  /** What each member has reported since its last start. */
  readonly reports: string[] = [];
  /** The members that it leaves alone. */
  readonly held = new Set<SimulatedMember>();
  /** Called with the process that is about to repair the files of a member. */
  onRepair = (_member: SimulatedMember, _process: SimulatedProcess): void => {};
  readonly #world: SimulatedWorld;
  readonly #story: Story;
  readonly #cluster: () => SimulatedCluster;
  readonly #repairs = new Map<SimulatedMember, { process: SimulatedProcess; driver: SimulatedMediaDriver }>();
  #repairCount = 0;

  constructor(world: SimulatedWorld, story: Story, cluster: () => SimulatedCluster) {
    this.#world = world;
    this.#story = story;
    this.#cluster = cluster;
  }

  isRepairing(member: SimulatedMember): boolean {
    return this.#repairs.get(member)?.process.isAlive === true;
  }

  kill(member: SimulatedMember): void {
    const repair = this.#repairs.get(member);
    this.#repairs.delete(member);
    repair?.process.kill();
    repair?.driver.kill();
    member.kill();
  }

  restart(member: SimulatedMember): void {
    this.#story.tell(`member ${member.id} starts`);
    this.kill(member);
    member.removeMarkFiles();
    this.reports[member.id] = '';
    try {
      this.#cluster().start(member.id);
    } catch (error) {
      this.report(member.id, error);
    }
  }

  report(id: number, error: unknown): void {
    this.reports[id] = (this.reports[id] ?? '') + formatError(error);
    this.#story.tell(`member ${id}: ${String(error).slice(0, 400)}`);
    for (let cause = error; AeronError.is(cause); cause = cause.cause) {
      this.#story.visit(`reported: ${cause.code}`);
      if (cause.code === 'FALLEN_BEHIND') {
        this.#soon(id, 0, (member) => this.restart(member));
      }
    }
    if (isFileDamage(error)) {
      this.#soon(id, 100, (member) => !(member.isRunning || member.isBusy) && this.#repair(member));
    }
  }

  /** Acts outside the events of the world, where a start may block. */
  #soon(id: number, ms: number, act: (member: SimulatedMember) => unknown): void {
    void new Promise<void>((resolve) => this.#world.after(ms * MILLISECOND_NS, resolve)).then(() => {
      const member = this.#cluster().members[id]!;
      this.held.has(member) || this.isRepairing(member) || act(member);
    });
  }

  #repair(member: SimulatedMember): void {
    const { members } = this.#cluster();
    if (members.length < 3) {
      return;
    }
    this.kill(member);
    const aeronDirectoryName = `/dev/shm/repair-${++this.#repairCount}`;
    const driver = SimulatedMediaDriver.launch(member.host, { aeronDirectoryName });
    const process = member.host.process('repair');
    this.#repairs.set(member, { process, driver });
    const warn = (text: string) => this.#story.tell(`member ${member.id}: ${text}`);
    const environment = Object.assign(Object.create(process.platform.environment), { warn });
    const platform = derivedPlatform(process.platform, { environment });
    const handlers = { errorHandler: () => {}, subscriberErrorHandler: rethrowingErrorHandler };
    const aeron = Aeron.connectBlocking({ platform, aeronDirectoryName, useConductorAgentInvoker: true, ...handlers });
    const endpoints = members.map(({ id }) => `10.0.0.${id + 1}:${CONSENSUS_PORT}`);
    const context = createAdminContext(platform, endpoints, { clusterBackupResponseTimeoutNs: 2 * SECOND_NS });
    const steps = repairFiles({ aeron, context }, platform, new MemberDirectory(platform.files, ''));
    this.onRepair(member, process);
    const step = (): boolean => {
      try {
        aeron.conductorAgentInvoker!.invoke();
        const { done, value } = steps.next();
        value === true && this.#story.visit('repair: of unreadable files');
        return done === true;
      } catch (error) {
        // Such as a full disk. `AutoRepair` warns too, and the member exits.
        if (!AeronError.is(error) || !process.isAlive) {
          throw error;
        }
        warn(error.message);
        return true;
      }
    };
    const loop = process.run(() => {
      if (step()) {
        loop.stop();
        process.kill();
        this.#soon(member.id, 0, () => this.restart(member));
      }
      return 0;
    });
  }
}
