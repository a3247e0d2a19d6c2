import { messageOf } from '../agrona/internal.ts';
import { type RestartedCluster, restartInTurn, type Survey, untilHealthy } from '../operations/internal.ts';
import { type DeployedVersion, settingsOf } from './history.ts';
import { join, mustJoin } from './join.ts';
import { isMember, Operation, type OperationParts } from './operation.ts';
import { failure } from './program.ts';
import { type Instance, type InstanceState, titleOf } from './runtime.ts';
import { ServiceCode } from './service-code.ts';
import { Supervisor } from './supervisor.ts';
import { Switches } from './switches.ts';

/** A single survey may fall into an election. */
const MAX_SURVEYS = 3;

type States = ReadonlyMap<Instance, InstanceState>;

export interface UpOptions {
  /** Starts the version before the current one, instead of the working directory. */
  readonly rollback?: boolean | undefined;
  /** As for a deploy; true by default. */
  readonly compare?: boolean | undefined;
}

/**
 * Brings all processes that can be reached to one version.
 * @returns a sentence for each thing that was skipped
 * @throws AeronError DEPLOYMENT_FAILED
 */
export async function up(parts: OperationParts, { rollback, compare = true }: UpOptions = {}): Promise<string[]> {
  const operation = await Operation.begin(parts);
  const supervisor = new Supervisor(operation);
  const states = await supervisor.states(operation.instances);
  const installed = operation.members.filter((member) => states.get(member)!.version !== undefined);
  checkMachines(operation, installed);
  if (operation.unreachable) {
    parts.operator.report(`Continuing without ${operation.unreachable}.`);
  }
  let { instances } = operation;
  if (rollback) {
    const { id, processes } = await chooseEarlier(operation, states);
    operation.version = id;
    instances = instances.filter(({ process }) => processes.includes(process));
  } else {
    await operation.installSource();
  }
  if (installed.length === 0) {
    await confirmNewCluster(operation);
  }
  await permitFounding(operation, installed);
  const code = await ServiceCode.of(operation);
  const before = new Map([...states].filter(([instance]) => instances.includes(instance)));
  const update = new Update(operation, supervisor, code, before);
  const held = (await update.run(compare).catch((error) => operation.abandon(error))).map(titleOf).join(', ');
  const skipped = [
    operation.unreachable && `Skipped, because they cannot be reached: ${operation.unreachable}.`,
    held && `Not restarted, because the quorum needs them: ${held}. They keep their program, keys and variables.`,
  ].filter(Boolean);
  if (held && !code.isRelease) {
    const advice = 'Run this again when the missing member is back, or replace its machine';
    const lines = ['the other processes are updated, but the service runs its earlier code.', ...skipped, advice];
    return operation.abandon(failure(lines.join('\n')));
  }
  try {
    await operation.unlockRestarts();
    await operation.runtime.stop(operation.instances.filter((instance) => !instances.includes(instance)));
    await operation.finish(instances);
  } catch (cause) {
    // If the rollback was recorded, a repeat would undo it.
    if (rollback) {
      parts.operator.report(
        `WARNING: ${messageOf(cause)}\nThe rollback is complete, and the next \`up\` cleans up after it.`,
      );
      return skipped;
    }
    throw failure(`${messageOf(cause)}\nVersion ${operation.version} is running. Repeat the command to clean up.`, {
      cause,
    });
  }
  return skipped;
}

function checkMachines({ deployment, history, members, unreachable }: Operation, installed: readonly Instance[]): void {
  if (history.restore?.hasSwapped === false) {
    throw failure(
      `a restore has replaced the data of only some members. Finish it: repeat deploy/${deployment.target}/restore`,
    );
  }
  if (members.length <= deployment.members.length / 2) {
    throw failure(`nothing was changed, because a majority of the machines is needed. Unreachable: ${unreachable}`);
  }
  if (unreachable && members.length - installed.length > deployment.members.length / 2) {
    throw failure(`nothing was changed, because a new cluster needs all machines. Unreachable: ${unreachable}`);
  }
}

/** After an interrupted run, the version to go back to is the last that succeeded. */
async function chooseEarlier(operation: Operation, states: States): Promise<DeployedVersion> {
  const { history, inventory, source } = operation;
  const isInterrupted = [...states.values()].some(
    ({ version = '' }) => inventory.versions.includes(version) && !history.versions.some(({ id }) => id === version),
  );
  const earlier = history.versions[isInterrupted ? 0 : 1];
  if (earlier === undefined || !inventory.versions.includes(earlier.id)) {
    throw failure('no earlier version is kept on all machines; check out its source, and run this without --rollback');
  }
  operation.operator.report(`Going back to version ${earlier.id} of ${new Date(earlier.timeMs).toISOString()}.`);
  if (settingsOf(earlier.id) !== source.settings) {
    const difference =
      'its keys, variables or configuration differ from yours, so keys that were revoked since would work again';
    await operation.confirm(`Go back although ${difference}?`, `nothing was changed, because ${difference}`);
  }
  return earlier;
}

/** Empty machines and a backup mean that the cluster was lost. */
async function confirmNewCluster(operation: Operation): Promise<void> {
  const { source, deployment, history } = operation;
  if (history.serial === 0 && source.store !== undefined && (await operation.timelinesIn(source.store)).length > 0) {
    const situation = `${source.store.url} has a backup, and no member is installed`;
    await operation.confirm(
      `${situation}. Start without restoring it?`,
      `nothing was started, because ${situation}. To restore it, run deploy/${deployment.target}/restore. For a new cluster, ` +
        `choose another prefix: npx aeron target add ${deployment.target} --backup <url>`,
    );
  }
}

/** Until a deployment has succeeded, members may found the cluster. Later, a majority without data waits for a restore. */
async function permitFounding(operation: Operation, installed: readonly Instance[]): Promise<void> {
  const { history, members } = operation;
  if (history.versions.length === 0 && history.restore === undefined) {
    for (const member of members.filter((each) => !installed.includes(each))) {
      await operation.call('permit', member.memberId!, { member });
    }
    await operation.record({});
  }
}

/** The order of the steps. Until the service switches its code, a failure takes all of them back. */
class Update {
  readonly #operation: Operation;
  readonly #supervisor: Supervisor;
  readonly #code: ServiceCode;
  readonly #switches: Switches;
  readonly #before: States;
  /** Those that have yet to start. */
  readonly #due: Set<Instance>;
  #wasServing: boolean = true;

  constructor(operation: Operation, supervisor: Supervisor, code: ServiceCode, before: States) {
    this.#operation = operation;
    this.#supervisor = supervisor;
    this.#code = code;
    this.#before = before;
    this.#switches = new Switches(operation, supervisor, before);
    const done = [...before].filter(([, it]) => it.version === operation.version && it.isReady && !it.isSwitching);
    // Running a finished deployment again asks for a restart, as after an upgrade of Node.js.
    const isRestart = done.length === before.size && operation.history.versions[0]?.id === operation.version;
    this.#due = new Set(before.keys());
    for (const [instance, state] of isRestart ? [] : done) {
      this.#due.delete(instance);
      supervisor.expect(instance, state);
    }
  }

  /** Returns the members that the quorum could not spare. */
  async run(compare: boolean): Promise<Instance[]> {
    const { deployment, operator, members, version, waiter } = this.#operation;
    const earlier = (): Instance[] =>
      members.filter((it) => this.#due.has(it) && this.#before.get(it)!.version !== version);
    // Outside the `try`, because a refused run must not take back an interrupted one.
    const isLocked =
      members.some((it) => this.#before.get(it)!.runId !== undefined) && (await this.#operation.lockRestarts());
    try {
      await this.#startMissingMembers();
      const survey = await untilHealthy({ survey: () => this.#survey() }, waiter);
      if (!isLocked) {
        await this.#operation.lockRestarts();
      }
      const current = this.#operation.history.versions[0]?.id;
      await this.#code.review(
        earlier().find((it) => this.#before.get(it)!.version === current) ?? earlier()[0],
        compare,
      );
      if (this.#wasServing) {
        await this.#startClients(
          (it) => ['backup', ...deployment.workers].includes(it.process) && !this.#isFailingBackup(it),
        );
      }
      await this.#restartMembers();
      await this.#code.activate(earlier().length === 0 && survey.members.length === members.length);
      await this.#startClients((it) => !this.#isFailingBackup(it));
      await this.#startClients(() => true);
      await this.#supervisor.checkSteady();
      return earlier();
    } catch (cause) {
      operator.signal.throwIfAborted();
      // An exit may be why another step has failed.
      const exit =
        this.#supervisor.failed.size > 0 ? undefined : await this.#supervisor.checkRunning().catch(messageOf);
      const failed = [...this.#supervisor.failed];
      const outcome = await this.#switches.undo(() => this.#reasonToStay(failed));
      throw failure(
        [messageOf(cause), ...(exit ? [exit] : []), ...outcome, 'Fix the cause, and repeat the command.'].join('\n'),
        { cause },
      );
    }
  }

  /** An outage of the store must not keep a fix from the other processes. */
  #isFailingBackup(instance: Instance): boolean {
    const { version, isReady } = this.#before.get(instance)!;
    return instance.process === 'backup' && version !== undefined && !isReady;
  }

  async #reasonToStay(failed: readonly Instance[]): Promise<string | undefined> {
    if (failed.length > 0 && failed.every((it) => this.#isFailingBackup(it))) {
      return 'The backup was failing before.';
    }
    if (!this.#wasServing) {
      return 'The cluster was not serving before.';
    }
    return (await this.#code.hasSwitched())
      ? 'The service has switched to the new code, which keeps running.'
      : undefined;
  }

  /** They may need each other to become ready, and the quorum needs them before another member stops. */
  async #startMissingMembers(): Promise<void> {
    const operation = this.#operation;
    const { members } = operation;
    const unready = await this.#supervisor.unready(members);
    const isStopped = !operation.unreachable && members.every((it) => this.#before.get(it)!.runId === undefined);
    const survey = isStopped && unready.length === members.length ? { members: [] } : await this.#firstSurvey(unready);
    this.#wasServing = survey.members.length > 0;
    const joining = unready.filter((member) => mustJoin(operation, survey, member));
    const answers = ({ memberId }: Instance): boolean => survey.members.some((it) => it.id === memberId && it.answers);
    await this.#start(unready.filter((member) => !answers(member) && !joining.includes(member)));
    for (const member of joining) {
      await join(operation, this.#supervisor, survey, member);
      this.#due.delete(member);
    }
  }

  async #firstSurvey(unready: readonly Instance[]): Promise<Survey> {
    for (let attempt = 0; attempt < MAX_SURVEYS; attempt++) {
      const survey = await this.#operation.call('survey', []);
      if (survey.members.length > 0 || unready.length === this.#operation.members.length) {
        return survey;
      }
    }
    throw failure(
      "members are ready, but none answers to your member.key at the target's addresses. Use the credentials folder of this " +
        'cluster. To replace all its keys, stop the members first',
    );
  }

  async #survey(): Promise<Survey> {
    await this.#supervisor.checkRunning();
    return this.#operation.call('survey', idsOf(this.#operation.members));
  }

  async #restartMembers(): Promise<void> {
    const members = [...this.#due].filter(isMember);
    const cluster: RestartedCluster = {
      lock: () => this.#operation.lockRestarts(),
      survey: () => this.#survey(),
      restart: (id) => this.#start(members.filter(({ memberId }) => memberId === id)),
      verify: () => this.#code.compareMembers(),
    };
    await restartInTurn(cluster, idsOf(members), this.#operation.waiter);
  }

  /** Those that are down start together, and the others one at a time. */
  async #startClients(isChosen: (instance: Instance) => boolean): Promise<void> {
    const chosen = (): Instance[] => [...this.#due].filter((it) => !isMember(it) && isChosen(it));
    await this.#start(chosen().filter((it) => !this.#before.get(it)!.isReady));
    for (const instance of chosen()) {
      await this.#start([instance]);
    }
  }

  #start(instances: readonly Instance[]): Promise<void> {
    for (const instance of instances) {
      this.#due.delete(instance);
    }
    return this.#switches.forward(instances);
  }
}

function idsOf(members: readonly Instance[]): number[] {
  return members.map(({ memberId }) => memberId!);
}
