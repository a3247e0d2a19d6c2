import { messageOf } from '../agrona/internal.ts';
import { type RestartedCluster, restartInTurn } from '../operations/internal.ts';
import { isMember, type Operation } from './operation.ts';
import { type Instance, type InstanceState, titleOf } from './runtime.ts';
import type { Supervisor } from './supervisor.ts';

/** Moves instances to the new version, and back after a failure. */
export class Switches {
  readonly #operation: Operation;
  readonly #supervisor: Supervisor;
  readonly #before: ReadonlyMap<Instance, InstanceState>;
  /** Those that may have the new version, also from an interrupted run. */
  readonly #touched = new Set<Instance>();
  readonly #problems: string[] = [];

  constructor(operation: Operation, supervisor: Supervisor, before: ReadonlyMap<Instance, InstanceState>) {
    this.#operation = operation;
    this.#supervisor = supervisor;
    this.#before = before;
    for (const [instance, { version, isSwitching }] of before) {
      if ((version === operation.version || isSwitching) && this.#fallbackOf(instance) !== operation.version) {
        this.#touched.add(instance);
      }
    }
  }

  /** Starts them all, and then waits for them. */
  async forward(instances: readonly Instance[]): Promise<void> {
    for (const instance of instances) {
      this.#touched.add(instance);
      await this.#supervisor.start(instance, this.#operation.version);
    }
    await this.#supervisor.untilReady(instances);
  }

  /**
   * Takes back the processes that have failed, and then all others. Returns sentences that say what runs now.
   * @param reasonToStay asked before a working process goes back
   */
  async undo(reasonToStay: () => Promise<string | undefined>): Promise<string[]> {
    if (this.#touched.size === 0) {
      return ['No process was restarted.'];
    }
    const { version, operator } = this.#operation;
    const failed = new Set([...this.#supervisor.failed].map(({ process }) => process));
    operator.report('The deployment has failed. Going back.');
    await this.#attempt(() => this.#undoStoppedMembers());
    await this.#undoClients(({ process }) => failed.has(process));
    await this.#attempt(async () => {
      const reason = this.#touched.size > 0 ? await reasonToStay() : undefined;
      if (reason !== undefined) {
        this.#problems.push(reason);
        return;
      }
      await this.#undoClients(() => true);
      await this.#undoRunningMembers();
    });
    const left = [...this.#touched].map(titleOf).join(', ');
    return [
      left ? `These keep version ${version}: ${left}.` : 'Every process has its earlier version.',
      ...this.#problems,
    ];
  }

  /** The version with which it worked, or else the last that worked for all. Undefined for a new instance. */
  #fallbackOf(instance: Instance): string | undefined {
    const { version, isReady } = this.#before.get(instance)!;
    const { version: wanted, history } = this.#operation;
    if (version === undefined || (isReady && version !== wanted)) {
      return version;
    }
    const other = [...this.#before.values()].find((each) => each.isReady && each.version !== wanted);
    return history.versions[0]?.id ?? other?.version ?? version;
  }

  /** Returns the touched instances that need a restart to go back, last first. */
  async #due(isChosen: (instance: Instance) => boolean): Promise<Instance[]> {
    const due: Instance[] = [];
    for (const instance of [...this.#touched].reverse().filter(isChosen)) {
      await this.#attempt(async () => {
        const { version, isSwitching, runId } = await this.#operation.runtime.state(instance);
        const fallback = this.#fallbackOf(instance);
        if (version === fallback && !isSwitching && (runId !== undefined || version === undefined)) {
          this.#touched.delete(instance);
        } else if (fallback !== undefined || !isMember(instance)) {
          due.push(instance);
        }
      });
    }
    return due;
  }

  /** The quorum does not count on these, so they need no turn. */
  async #undoStoppedMembers(): Promise<void> {
    const unready = await this.#supervisor.unready(await this.#due(isMember));
    if (unready.length > 0) {
      // The survey runs in the new version, which may be what is broken.
      const survey = await this.#operation.call('survey', []).catch(() => undefined);
      const answering = survey?.members.filter(({ answers }) => answers).map(({ id }) => id) ?? [];
      await this.#back(unready.filter(({ memberId }) => !answering.includes(memberId!)));
    }
  }

  async #undoRunningMembers(): Promise<void> {
    const operation = this.#operation;
    const members = await this.#due(isMember);
    const restarted: number[] = [];
    const cluster: RestartedCluster = {
      lock: () => operation.lockRestarts(),
      survey: () => operation.call('survey', restarted),
      restart: async (id) => {
        const member = members.filter(({ memberId }) => memberId === id);
        restarted.push(id);
        try {
          await this.#back(member);
        } catch (error) {
          // The earlier version may be unable to read what the new one has written.
          await this.forward(await this.#supervisor.unready(member));
          throw error;
        }
      },
      verify: async () => {},
    };
    // A member that keeps exiting may never catch up, so its turn would not come.
    for (const member of members.filter((each) => this.#supervisor.failed.has(each))) {
      if (await this.#supervisor.keepsExiting(member)) {
        await cluster.restart(member.memberId!, false);
      }
    }
    const ids = members.map(({ memberId }) => memberId!).filter((id) => !restarted.includes(id));
    if ((await restartInTurn(cluster, ids, operation.waiter)).length > 0) {
      this.#problems.push('While a member is down, the quorum needs all others.');
    }
  }

  async #undoClients(isChosen: (instance: Instance) => boolean): Promise<void> {
    for (const instance of await this.#due((each) => !isMember(each) && isChosen(each))) {
      await this.#attempt(() => this.#back([instance]));
    }
  }

  async #back(instances: readonly Instance[]): Promise<void> {
    const { runtime } = this.#operation;
    for (const instance of instances) {
      const version = this.#fallbackOf(instance);
      await (version === undefined ? runtime.stop([instance]) : this.#supervisor.start(instance, version));
      this.#touched.delete(instance);
    }
    await this.#supervisor.untilReady(instances.filter((each) => isMember(each) || this.#before.get(each)!.isReady));
  }

  async #attempt(step: () => Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      this.#operation.operator.signal.throwIfAborted();
      this.#problems.push(`While going back: ${messageOf(error)}.`);
    }
  }
}
