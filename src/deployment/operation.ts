import { messageOf, printable } from '../agrona/internal.ts';
import type { LockResult, WaitClock, Waiter } from '../operations/internal.ts';
import { type History, latestOf, withVersion } from './history.ts';
import { failure } from './program.ts';
import type { Deployment, Instance, Inventory, Runtime, Version } from './runtime.ts';
import { PERMIT } from './tasks/data.ts';
import { OUTCOME, type TaskOutcome, type TaskRequest, type Tasks } from './tasks/tasks.ts';

interface CallOptions {
  readonly member?: Instance;
  readonly variables?: Store['variables'];
}

/** The person or the script that runs the command. */
export interface Operator {
  /** For the lock. */
  readonly name: string;
  readonly clock: WaitClock;
  readonly signal: AbortSignal;
  readonly report: (text: string) => void;
  /** Resolves with undefined if there is nobody to ask. */
  readonly ask: (question: string) => Promise<boolean | undefined>;
}

export interface Store {
  readonly url: string;
  readonly variables: Readonly<Record<string, string>>;
}

/** The working directory. */
export interface Source {
  /** The second part of the id that `build` will return. */
  readonly settings: string;
  readonly secrets: Version['secrets'];
  /** Where the target is backed up. */
  readonly store: Store | undefined;
  build(architectures: readonly string[], nodeVersions?: readonly number[]): Promise<Version>;
}

export interface OperationParts {
  readonly deployment: Deployment;
  readonly runtime: Runtime;
  readonly source: Source;
  readonly operator: Operator;
}

/** What `up` and `restore` have in common while they hold the lock. */
export class Operation implements OperationParts {
  readonly deployment: Deployment;
  readonly runtime: Runtime;
  readonly source: Source;
  readonly operator: Operator;
  readonly inventory: Inventory;
  readonly waiter: Waiter;
  history: History;
  /** The version that is deployed, and that runs the tasks. */
  version: string = '';
  #mayHoldRestartLock: boolean = false;

  private constructor({ deployment, runtime, source, operator }: OperationParts, inventory: Inventory) {
    this.deployment = deployment;
    this.runtime = runtime;
    this.source = source;
    this.operator = operator;
    this.inventory = inventory;
    this.history = latestOf(inventory.records);
    const { timeoutMs, target } = deployment;
    const timedOut = (reason: string): Error =>
      failure(`after ${timeoutMs / 1000} s (WAIT_SECONDS in deploy/${target}/lib/settings.sh), ${reason}`);
    this.waiter = { clock: operator.clock, report: operator.report, timeoutMs, timedOut };
  }

  static async begin(parts: OperationParts): Promise<Operation> {
    return new Operation(parts, await parts.runtime.lock(parts.operator.name));
  }

  /** Those that can be reached. */
  get instances(): Instance[] {
    return this.deployment.instances.filter(({ machine = '' }) => !this.inventory.unreachable.has(machine));
  }

  get members(): Instance[] {
    return this.instances.filter(isMember);
  }

  /** For a message: each machine that cannot be reached, with the reason. */
  get unreachable(): string {
    return [...this.inventory.unreachable].map(([machine, reason]) => `${machine} (${reason})`).join(', ');
  }

  async installSource(): Promise<void> {
    const version = await this.#build();
    if (this.version === version.id) {
      return;
    }
    this.operator.report(`Installing version ${version.id}.`);
    await this.runtime.install(version);
    this.version = version.id;
  }

  async #build(): Promise<Version> {
    const version = await this.source.build(this.inventory.architectures, this.inventory.nodeVersions);
    const { keys, variables } = version.secrets['member']!;
    const member = { keys, variables: { AERON_FOUNDING_PERMIT: PERMIT, ...variables } };
    return { ...version, secrets: { ...version.secrets, member } };
  }

  /** Whether a member without data waits for a running cluster, unless it has a permit. */
  get membersJoin(): boolean {
    return (this.source.secrets['member']!.variables['AERON_CLUSTER_JOIN'] ?? 'true') === 'true';
  }

  async call<Name extends keyof Tasks>(
    name: Name,
    input?: Parameters<Tasks[Name]>[1],
    { member, variables }: CallOptions = {},
  ): Promise<Awaited<ReturnType<Tasks[Name]>>> {
    const request: TaskRequest = { name, members: this.deployment.members, input, variables };
    let outcome: TaskOutcome = { error: `the step '${name}' ended without a result` };
    const onLine = (line: string): void => {
      if (line.startsWith(OUTCOME)) {
        outcome = JSON.parse(line.slice(OUTCOME.length));
      } else {
        this.operator.report(printable(line));
      }
    };
    await this.runtime.run({ version: this.version, name, input: `${JSON.stringify(request)}\n`, member, onLine });
    if (outcome.error !== undefined) {
      throw failure(outcome.error);
    }
    return outcome.result as Awaited<ReturnType<Tasks[Name]>>;
  }

  /** As `RestartedCluster.lock`. */
  async lockRestarts(): Promise<boolean> {
    this.#mayHoldRestartLock = true;
    const { isHeld, refusal } = await this.#claim(this.deployment.timeoutMs);
    if (refusal !== undefined) {
      this.#mayHoldRestartLock = false;
      throw failure(refusal);
    }
    return isHeld;
  }

  async unlockRestarts(): Promise<void> {
    if (this.#mayHoldRestartLock && !this.operator.signal.aborted) {
      this.#mayHoldRestartLock = false;
      await this.#claim(0);
    }
  }

  /** Ends a run that has failed. */
  async abandon(cause: unknown): Promise<never> {
    await this.unlockRestarts().catch((error) => {
      this.operator.report(`WARNING: ${messageOf(error)}\nA rollout may have to wait until the restart lock expires.`);
    });
    throw cause;
  }

  /** The runtime admits one run at a time, so all are one holder. */
  #claim(durationMs: number): Promise<LockResult> {
    const title = `an \`up\` or a restore of ${this.operator.name}`;
    return this.call('claim', { holder: 'deployment', title, durationMs });
  }

  get uploadKey(): string {
    return String(this.source.secrets['backup']!.keys['upload.key']);
  }

  timelinesIn({ url, variables }: Store): ReturnType<Tasks['stored']> {
    return this.call('stored', { url, key: this.uploadKey }, { variables });
  }

  /** @throws unless the operator agrees */
  async confirm(question: string, refusal: string): Promise<void> {
    const answer = await this.operator.ask(question);
    if (answer !== true) {
      throw failure(answer === false ? refusal : `${refusal}. To confirm without a terminal, add --yes`);
    }
  }

  async record(change: Partial<History>): Promise<void> {
    this.history = { ...this.history, ...change, needsPermits: true, serial: this.history.serial + 1 };
    await this.runtime.writeRecord(JSON.stringify(this.history));
  }

  /** Deletes what is no longer needed, and records a success. That comes last, because it tells a repeated run to start anew. */
  async finish(instances: readonly Instance[]): Promise<void> {
    const processes = [...new Set(instances.map(({ process }) => process))];
    const versions = withVersion(this.history, { id: this.version, timeMs: this.operator.clock.nowMs(), processes });
    const states = await Promise.all(this.members.map((member) => this.runtime.state(member)));
    const kept = new Set([...versions.map(({ id }) => id), ...states.flatMap(({ version }) => version ?? [])]);
    await this.runtime.finish(this.version, [...kept]);
    await this.record({ versions, restore: undefined });
  }
}

export function isMember({ memberId }: Instance): boolean {
  return memberId !== undefined;
}
