import { messageOf } from '../agrona/internal.ts';
import { type DeployedVersion, programOf, settingsOf } from './history.ts';
import { isMember, Operation, type OperationParts, type Store } from './operation.ts';
import { failure } from './program.ts';
import { type Instance, titleOf } from './runtime.ts';
import { ServiceCode } from './service-code.ts';
import { Supervisor } from './supervisor.ts';
import type { BackupPoint, BackupWish } from './tasks/data.ts';

export interface RestoreRequest extends Omit<BackupWish, 'from'> {
  /** The target's own, or that of the target that is copied. It is only read. */
  readonly store: Store;
}

/**
 * Replaces a cluster by a backup. No data is deleted, and none is moved before every member has its copy:
 *
 *     check ─▶ stop ─▶ save ─▶ stage all ─▶ swap each member ─▶ start
 *              └─ a failure starts the old ─┘└─ only a restore ─┘└─ a repeated run continues here
 *                 cluster again                 leads on
 *
 * @throws AeronError DEPLOYMENT_FAILED
 */
export async function restoreCluster(parts: OperationParts, request: RestoreRequest): Promise<void> {
  const operation = await Operation.begin(parts);
  if (operation.unreachable) {
    throw failure(
      `nothing was changed, because a restore needs all machines. Unreachable: ${operation.unreachable}. To use others, ` +
        `run: npx aeron target add ${parts.deployment.target} <members>`,
    );
  }
  // After a success, the restart lock has ended with the old members.
  await new Restore(operation, request).run().catch((error) => operation.abandon(error));
}

class Restore {
  readonly #operation: Operation;
  readonly #supervisor: Supervisor;
  readonly #store: Store;
  readonly #wish: BackupWish;

  constructor(operation: Operation, { store, ...wish }: RestoreRequest) {
    this.#operation = operation;
    this.#supervisor = new Supervisor(operation);
    this.#store = store;
    this.#wish = { ...wish, from: store.url };
  }

  async run(): Promise<void> {
    const operation = this.#operation;
    const { members, instances, history, deployment, operator } = operation;
    const { from, until, timeline, beforeMigration } = this.#wish;
    const wish = JSON.stringify([from, until, timeline, beforeMigration]);
    const earlier = history.restore?.wish === wish && history.restore.hasSwapped ? history.restore : undefined;
    // A restored cluster that serves may have acknowledged calls, so it is not restored a second time.
    if (earlier !== undefined && (await this.#supervisor.unready(members)).length < members.length) {
      operator.report(
        'The last run has restored this backup already, so this one only finishes it. Another run would restore it anew.',
      );
      await this.#useVersion(earlier.version);
    } else {
      const point = await this.#step(() => this.#check(), `${deployment.name} was not stopped and keeps its data.`);
      await this.#stage(point);
      await this.#step(async () => {
        const restore = { wish, version: operation.version, hasSwapped: false };
        await operation.record({ restore });
        for (const member of members) {
          await operation.call('swap', member.memberId!, { member });
        }
        await operation.record({ restore: { ...restore, hasSwapped: true } });
      }, `${deployment.name} is stopped, and no data was deleted. Fix the cause, and repeat the command.`);
    }
    await this.#step(async () => {
      await this.#start(instances, () => operation.version);
      await (await ServiceCode.of(operation)).activate(true);
      await this.#supervisor.checkSteady();
    }, `The data is restored. Repeat the command, or if the program needs a fix, run deploy/${deployment.target}/up.`);
    // An error would invite a repeat, which restores again if only the answer was lost.
    await operation.finish(instances).catch((error) => {
      operator.report(`WARNING: ${messageOf(error)}\nThe restore is complete, and the next \`up\` cleans up after it.`);
    });
  }

  async #step<Result>(run: () => Promise<Result>, consequence: string): Promise<Result> {
    try {
      return await run();
    } catch (cause) {
      throw failure(`${messageOf(cause)}\n${consequence}`, { cause });
    }
  }

  /** A kept version is used only with the operator's settings, which may have newer keys or other machines. */
  #isUsable(id: string): boolean {
    const { inventory, source } = this.#operation;
    return inventory.versions.includes(id) && settingsOf(id) === source.settings;
  }

  async #useVersion(id: string = ''): Promise<void> {
    if (this.#isUsable(id)) {
      this.#operation.version = id;
    } else {
      await this.#operation.installSource();
    }
  }

  get #isCopy(): boolean {
    return this.#store.url !== this.#operation.source.store?.url;
  }

  /** A wrong key, store or point must not stop a running cluster. */
  async #check(): Promise<BackupPoint> {
    const operation = this.#operation;
    await this.#useVersion(operation.history.versions[0]?.id);
    await this.#lockRestarts();
    operation.operator.report(`Checking ${this.#store.url}.`);
    const point = await operation.call('check', this.#wish, this.#store);
    operation.operator.report(`The backup can be restored up to ${describe(point)}.`);
    await this.#checkOwnStore(point);
    await this.#confirmLeftOut();
    await this.#chooseProgram(point);
    await this.#lockRestarts();
    return point;
  }

  /** A cluster without a leader cannot be locked, and no rollout stops any of its members. */
  async #lockRestarts(): Promise<void> {
    const states = await this.#supervisor.states(this.#operation.members);
    if ([...states.values()].some(({ runId }) => runId !== undefined)) {
      await this.#operation.lockRestarts();
    }
  }

  async #confirmLeftOut(): Promise<void> {
    const operation = this.#operation;
    if (this.#wish.beforeMigration) {
      await operation.confirm('Start a new timeline without the later calls?', 'the restore was not confirmed');
    } else if (!this.#isCopy && this.#wish.until === undefined) {
      const states = await this.#supervisor.states(operation.members);
      if ([...states.values()].some(({ isReady }) => isReady)) {
        operation.operator.report(
          'WARNING: the cluster still serves. It will answer no calls until the restore is complete.',
        );
        await operation.confirm('Replace the serving cluster?', 'the restore was not confirmed');
      }
    }
  }

  /** A prefix holds one cluster, and a copy is the cluster of its original. */
  async #checkOwnStore({ timeline }: BackupPoint): Promise<void> {
    const operation = this.#operation;
    const own = operation.source.store;
    if (own === undefined || !this.#isCopy) {
      return;
    }
    const original = (await operation.timelinesIn(this.#store)).find(({ id }) => id === timeline);
    if ((await operation.timelinesIn(own)).some(({ cluster }) => cluster !== original?.cluster)) {
      throw failure(
        `the copy could not be backed up to ${own.url}, which has another cluster. Choose a new prefix: ` +
          `npx aeron target add ${operation.deployment.target} --backup ${own.url.replace(/\/+$/, '')}-copy`,
      );
    }
  }

  async #chooseProgram(point: BackupPoint): Promise<void> {
    const operation = this.#operation;
    const then = this.#versionAt(point)?.id ?? '';
    if (this.#isUsable(then)) {
      operation.version = then;
      operation.operator.report(`Version ${then} was running at that time, and will start again.`);
    } else if (!(await ServiceCode.of(operation)).isRelease && programOf(then) !== programOf(operation.version)) {
      // The service's code is the operator's choice here, so it comes from the working directory.
      await operation.installSource();
      const risk = 'this service has no release, so the code of the working directory will replay the backup';
      operation.operator.report(`WARNING: ${risk}. Other code may give other results, or migrate the state.`);
      await operation.confirm(
        'Is that the code that wrote the backup?',
        `check out the code that wrote the backup: ${risk}`,
      );
    }
  }

  #versionAt(point: BackupPoint): DeployedVersion | undefined {
    const { until, timeline, beforeMigration } = this.#wish;
    const atMs = until?.timeMs ?? (until || timeline || beforeMigration ? point.timeMs : Infinity);
    return this.#isCopy ? undefined : this.#operation.history.versions.find(({ timeMs }) => timeMs <= atMs);
  }

  async #stage(checked: BackupPoint): Promise<void> {
    const operation = this.#operation;
    const { runtime, operator, instances, members, inventory, deployment } = operation;
    const before = await this.#supervisor.states(instances);
    const pinned = ({ timeline, position }: BackupPoint): BackupWish => ({
      ...this.#wish,
      timeline,
      until: { position },
      beforeMigration: false,
    });
    try {
      operator.report(`Stopping ${deployment.name}.`);
      // Only stopping the members ends the calls of all clients, so the backups outlast them.
      const [, backups, clients] = groupsOf([...instances, ...inventory.obsolete]);
      for (const group of [clients!, members, backups!]) {
        await runtime.stop(group);
      }
      const wasServing = members.some((member) => before.get(member)!.isReady);
      for (const member of members.filter((each) => before.get(each)!.version !== undefined)) {
        await this.#save(member, wasServing);
      }
      // The first member finds where the backup ends now. The original of a copy keeps growing.
      let wish = this.#isCopy || this.#wish.beforeMigration ? pinned(checked) : this.#wish;
      for (const member of members) {
        const point = await operation.call('stage', { ...wish, id: member.memberId! }, { ...this.#store, member });
        operator.report(`${titleOf(member)} has the backup up to ${describe(point)}.`);
        wish = pinned(point);
      }
    } catch (cause) {
      operator.signal.throwIfAborted();
      const running = instances.filter((instance) => before.get(instance)!.runId !== undefined);
      const outcome = await this.#start(running, (instance) => before.get(instance)!.version!).then(
        () => (running.length > 0 ? 'is running again' : 'is stopped, as before'),
        (error) => `did not start again (${messageOf(error)}); to start it, run deploy/${deployment.target}/up`,
      );
      throw failure(
        `${messageOf(cause)}\nNo data was replaced. ${deployment.name} ${outcome}. You can delete any data/restoring* that is left.`,
        { cause },
      );
    }
  }

  /** A backup may lag or be down, so the last calls come from the members' disks. That includes those of an interrupted run. */
  async #save(member: Instance, wasServing: boolean): Promise<void> {
    const operation = this.#operation;
    const { store } = operation.source;
    if (store === undefined) {
      return;
    }
    try {
      const input = { url: store.url, key: operation.uploadKey, id: member.memberId! };
      await operation.call('save', input, { ...store, member });
    } catch (cause) {
      operation.operator.signal.throwIfAborted();
      const problem = `the last calls of ${titleOf(member)} could not be added to ${store.url}: ${messageOf(cause)}`;
      if (wasServing) {
        throw failure(`${problem}\nTo restore without them, stop all members first.`, { cause });
      }
      operation.operator.report(`WARNING: ${problem}`);
      await operation.confirm('Restore without them?', 'the restore was not confirmed');
    }
  }

  /** A failed start does not keep the rest from serving. */
  async #start(instances: readonly Instance[], versionOf: (instance: Instance) => string): Promise<void> {
    const errors: unknown[] = [];
    for (const group of groupsOf(instances)) {
      const started: Instance[] = [];
      try {
        for (const instance of group) {
          await this.#startUnlessReady(instance, versionOf(instance)).then(
            () => started.push(instance),
            (error) => errors.push(error),
          );
        }
        await this.#supervisor.untilReady(started);
      } catch (error) {
        errors.push(error);
        if (group.some(isMember) && group.filter((it) => this.#supervisor.failed.has(it)).length >= group.length / 2) {
          break;
        }
      }
    }
    if (errors.length > 0) {
      throw errors[0];
    }
  }

  async #startUnlessReady(instance: Instance, version: string): Promise<void> {
    const state = await this.#operation.runtime.state(instance);
    if (!state.isReady || state.version !== version) {
      await this.#supervisor.start(instance, version);
    }
  }
}

/** In the order in which they start: members, backups, and clients. */
function groupsOf(instances: readonly Instance[]): Instance[][] {
  const rankOf = (instance: Instance): number => (isMember(instance) ? 0 : instance.process === 'backup' ? 1 : 2);
  return [0, 1, 2].map((rank) => instances.filter((instance) => rankOf(instance) === rank));
}

function describe({ timeline, position, timeMs }: BackupPoint): string {
  return `position ${position} of timeline ${timeline}, an entry of ${new Date(timeMs).toISOString()}`;
}
