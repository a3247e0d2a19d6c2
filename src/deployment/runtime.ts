/** One process on one machine. In Kubernetes: a member's pod, or a whole Deployment. */
export interface Instance {
  /** Such as 'member-0' or 'gateway'. */
  readonly name: string;
  /** Its entry in `aeron.processes`, or 'backup'. */
  readonly process: string;
  /** Undefined in Kubernetes. */
  readonly machine?: string | undefined;
  readonly memberId?: number | undefined;
  readonly probe?: { readonly port: string; readonly path: string } | undefined;
}

/** What a target should run. */
export interface Deployment {
  /** The project and the target, as in 'shop-production'. */
  readonly name: string;
  readonly target: string;
  /** The addresses by which the members know each other. */
  readonly members: readonly string[];
  readonly instances: readonly Instance[];
  /** The processes that must be able to perform new effects before the service requests them. */
  readonly workers: readonly string[];
  /** The limit for each wait. */
  readonly timeoutMs: number;
}

export interface Secrets {
  /** By file name, such as 'member.key'. */
  readonly keys: Readonly<Record<string, Buffer>>;
  readonly variables: Readonly<Record<string, string>>;
}

/** A program with its configuration, keys and variables. It never changes once it is installed. */
export interface Version {
  /** Hashes of the program and of all the rest, as in '3f9c1a7b-e204d1'. */
  readonly id: string;
  /** The path of a .tar.gz with the program and its packages. It has deploy/<target> too, but no secrets. */
  readonly archive: string;
  /** The files in deploy/<target>, by their paths below it. */
  readonly configuration: Readonly<Record<string, string>>;
  /** By process. */
  readonly secrets: Readonly<Record<string, Secrets>>;
}

export interface InstanceState {
  /** The version with which it starts. Undefined if it has none. */
  readonly version: string | undefined;
  /** Set if a start was cut short, so that it may have another version. */
  readonly isSwitching?: boolean;
  /** Changes whenever the process starts again. Undefined if it is stopped or has exited, but not while a start is under way. */
  readonly runId: string | undefined;
  /** Whether it runs and passes its probe, if it has one. */
  readonly isReady: boolean;
}

/** What a runtime finds when it takes the lock. */
export interface Inventory {
  /** The reason for each machine that could not be reached. Nothing is done there. */
  readonly unreachable: ReadonlyMap<string, string>;
  /** As in `process.arch`. */
  readonly architectures: readonly string[];
  /** The major versions of the machines' Node.js. Undefined if the processes run in an image. */
  readonly nodeVersions?: readonly number[] | undefined;
  /** The versions that are completely installed on all reachable machines. */
  readonly versions: readonly string[];
  /** Each copy of what `writeRecord` has stored. */
  readonly records: readonly string[];
  /** Installed processes that the deployment no longer has. Never members. */
  readonly obsolete: readonly Instance[];
}

export interface TaskRun {
  readonly version: string;
  /** What is done, for messages. */
  readonly name: string;
  /** One line for standard input, which then stays open: the task ends when it closes. It may have secrets, so it is never stored. */
  readonly input: string;
  /** The stopped member whose data must be in `data`. Otherwise, `data` is any writable folder on a disk. */
  readonly member?: Instance | undefined;
  /** Gets each line of standard output. */
  readonly onLine: (line: string) => void;
}

/** Runs in the folder of a version, on the members' network, as their user, and with their key in AERON_CREDENTIALS. */
export const TASK_COMMAND: readonly string[] = ['node', 'node_modules/aeron-ts/build/dist/deployment-task.js'];

/**
 * systemd, Compose or Kubernetes. A runtime decides nothing: it restarts a process only when it is told to, or after a crash, and then
 * with the same version. Every method can be repeated, and fails with DEPLOYMENT_FAILED. Disposing releases the lock.
 */
export interface Runtime extends AsyncDisposable {
  /** For messages: the machines, or the Kubernetes context. */
  readonly location: string;
  /** Comes first. The lock ends by itself soon after this process does. Once it is lost, the other methods fail. */
  lock(owner: string): Promise<Inventory>;
  /** Stores a version beside the others. No process uses it yet, not even after a crash. */
  install(version: Version): Promise<void>;
  state(instance: Instance): Promise<InstanceState>;
  /**
   * Stops the instance gracefully if it runs, also with the same version, and starts it with an installed one. Afterwards `state`
   * describes the new process, which need not be ready. Calls do not overlap.
   */
  start(instance: Instance, version: string): Promise<void>;
  /** Resolves when they have exited. They stay stopped, and keep their data. Members are only ever stopped all together. */
  stop(instances: readonly Instance[]): Promise<void>;
  /** The last lines. */
  logs(instance: Instance): Promise<string>;
  /** Reads a file of the program that a ready member runs. Undefined if it has none at that relative path. */
  readFile(member: Instance, path: string): Promise<Buffer | undefined>;
  /** Runs `TASK_COMMAND`, and fails unless it exits with 0. */
  run(task: TaskRun): Promise<void>;
  /** Stores one line without secrets, for later runs. */
  writeRecord(record: string): Promise<void>;
  /** After a success: removes the obsolete instances, and all versions but the kept ones, which include all that are in use. */
  finish(version: string, kept: readonly string[]): Promise<void>;
}

export function titleOf({ name, machine }: Instance): string {
  return machine === undefined ? name : `${name} on ${machine}`;
}
