import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { failure, runProgram } from '../program.ts';
import type { Deployment, Instance, InstanceState, Inventory, Runtime, TaskRun, Version } from '../runtime.ts';
import { Kubectl } from './kubectl.ts';
import { Lease } from './lease.ts';
import { MemberSet } from './member-set.ts';
import {
  containerOf,
  describePod,
  faultOf,
  INSTANCE_LABEL,
  isActive,
  isObserved,
  isReady,
  isWorkloadOf,
  type NodeSelector,
  type Pod,
  type PodTemplate,
  restartsOf,
  versionOf,
  type Workload,
} from './objects.ts';
import { TASK_LABEL, TaskPods } from './task-pods.ts';
import { APPLY_ON_SERVER, Versions } from './versions.ts';

const REPOSITORY = /^([A-Za-z0-9.-]+(:[0-9]+)?\/)?[a-z0-9][a-z0-9._/-]*$/;
const NAMESPACE_FILE = 'kubernetes/namespace.yaml';
const RECORD = 'aeron-deployment';
/** Differs for each start of a Deployment, so that its pods are replaced even by the same version. */
const START_ANNOTATION = 'aeron-ts/start';
const PRINT_FILE = "fs.existsSync(process.argv[1]) ? fs.readFileSync(process.argv[1], 'base64') : '-'";

export interface KubernetesOptions {
  readonly configuration: Version['configuration'];
  readonly report: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Deploys to the current context of kubectl, and pushes images to the repository in IMAGE. */
export class KubernetesRuntime implements Runtime {
  readonly location: string;
  readonly #deployment: Deployment;
  readonly #options: KubernetesOptions;
  readonly #repository: string;
  readonly #unlocked: Kubectl;
  readonly #kubectl: Kubectl;
  readonly #lease: Lease;
  readonly #versions: Versions;
  readonly #members: MemberSet;
  readonly #tasks: TaskPods;
  #platform = '';
  #nodeSelector: NodeSelector = {};
  #obsolete: readonly string[] = [];
  /** The version whose services and policies this run has last applied. */
  #sharedVersion: string | undefined;

  private constructor(deployment: Deployment, options: KubernetesOptions, repository: string, context: string) {
    this.location = `the Kubernetes context ${context}`;
    this.#deployment = deployment;
    this.#options = options;
    this.#repository = repository;
    this.#unlocked = new Kubectl(context, deployment, options.signal);
    this.#lease = new Lease(this.#unlocked);
    const signal = AbortSignal.any([options.signal, this.#lease.lost]);
    this.#kubectl = new Kubectl(context, deployment, signal, () => this.#lease.check());
    this.#versions = new Versions(this.#kubectl);
    this.#members = new MemberSet(this.#kubectl, this.#versions);
    this.#tasks = new TaskPods(this.#kubectl, this.#versions);
  }

  static async open(deployment: Deployment, options: KubernetesOptions): Promise<KubernetesRuntime> {
    const repository = process.env['IMAGE'] ?? '';
    if (!REPOSITORY.test(repository)) {
      throw failure(
        `IMAGE='${repository}' must be a repository without a tag, as in: ` +
          `IMAGE=registry.example.com/${deployment.name} deploy/${deployment.target}/up kubernetes`,
      );
    }
    // Read once, in case another terminal switches it.
    const context = await runProgram(['kubectl', 'config', 'current-context'], { signal: options.signal });
    return new KubernetesRuntime(deployment, options, repository, context.trim());
  }

  async lock(owner: string): Promise<Inventory> {
    const { name, instances } = this.#deployment;
    await this.#applyNamespace();
    await this.#lease.acquire(owner, this.#options.report);
    await this.#tasks.deleteAll();
    await this.#versions.load();
    const isWanted = (workload: Workload) => instances.some(({ process }) => isWorkloadOf(process, workload));
    const all = await this.#kubectl.get<Workload>('statefulsets,deployments');
    const obsolete = all.filter((it) => !isWanted(it) && isGenerated(it, name));
    await this.#members.takeOver();
    this.#obsolete = obsolete.map(({ metadata }) => metadata.name);
    const nodes = await this.#architecturesOfNodes();
    this.#platform = process.env['DOCKER_DEFAULT_PLATFORM'] || this.#platformFor(nodes);
    this.#nodeSelector = nodeSelectorFor(this.#platform, nodes);
    return {
      unreachable: new Map(),
      architectures: this.#platform.split(',').map(architectureOf),
      versions: this.#versions.ids,
      records: (await this.#kubectl.get('configmap', RECORD)).flatMap(({ data }) => data?.['record'] ?? []),
      obsolete: this.#obsolete.map((process) => ({ name: process, process })),
    };
  }

  async install(version: Version): Promise<void> {
    const { report, signal } = this.#options;
    const image = `${this.#repository}:${version.id}`;
    await this.#lease.check();
    // Another build could have another base image, and a registry may refuse to move a tag.
    const isPushed = await runProgram(['docker', 'manifest', 'inspect', image], { signal }).catch(() => '');
    if (!isPushed) {
      report(`Building and pushing ${image}`);
      const file = `deploy/${this.#deployment.target}/Dockerfile`;
      const build = ['docker', 'build', '--tag', image, '--file', file, '--platform', this.#platform, '-'];
      await runProgram(build, { title: 'docker build', input: createReadStream(version.archive), signal });
      await runProgram(['docker', 'push', image], { title: 'docker push', signal });
    }
    await this.#versions.install(version, image, this.#nodeSelector);
  }

  async state(instance: Instance): Promise<InstanceState> {
    const { workload, pods } = await this.#inspect(instance);
    const active = pods.filter(isActive);
    const hasFault = active.some((pod) => faultOf(pod) !== undefined);
    const restarts = active.reduce((sum, pod) => sum + restartsOf(pod), 0);
    const template = pods[0] ?? workload?.spec.template;
    const version = template && versionOf(template);
    if (instance.process === 'member') {
      const [pod] = active;
      if (pod !== undefined && !hasFault) {
        return { version, runId: `${pod.metadata.uid}/${restarts}`, isReady: isReady(pod) };
      }
    } else if (workload?.spec.replicas && !hasFault) {
      // Its pods appear one by one, and that is a single start.
      const runId = `${startOf(workload.spec.template)}/${restarts}`;
      return { version, runId, isReady: isRolledOut(workload) && active.every(isReady) };
    }
    return { version, runId: undefined, isReady: false };
  }

  async start({ name, process }: Instance, version: string): Promise<void> {
    const workload = this.#versions.workload(version, process);
    await this.#applyShared(version);
    if (process === 'member') {
      await this.#tasks.releaseVolumes();
      return this.#members.start(name, version);
    }
    const { metadata } = workload.spec.template;
    metadata.annotations = { ...metadata.annotations, [START_ANNOTATION]: randomUUID() };
    const [live] = await this.#kubectl.send<Workload>(['apply'], [workload]);
    // A manifest may leave the number to an autoscaler, which does not start a stopped Deployment.
    if (live?.spec.replicas === 0 && workload.spec.replicas === undefined) {
      await this.#kubectl.run(['scale', `deployment/${process}`, '--replicas=1']);
    }
  }

  async stop(instances: readonly Instance[]): Promise<void> {
    const own = async () =>
      (await this.#kubectl.get<Workload>('statefulsets,deployments')).filter((it) =>
        instances.some(({ process }) => isWorkloadOf(process, it)),
      );
    const names = (await own()).map(({ kind, metadata }) => `${kind}/${metadata.name}`);
    if (names.length > 0) {
      await this.#kubectl.run(['scale', ...names, '--replicas=0']);
      await this.#kubectl.waitWhile(async () =>
        (await own()).every(isObserved) ? undefined : `${names} did not stop`,
      );
    }
    if (instances.length > 0) {
      await this.#kubectl.waitForExit(`app in (${instances.map(({ process }) => process)}),!${TASK_LABEL}`);
    }
  }

  async logs(instance: Instance): Promise<string> {
    const { pods } = await this.#inspect(instance);
    const pod = pods.find((it) => !isReady(it)) ?? pods.find((it) => restartsOf(it) > 0) ?? pods[0];
    if (pod === undefined) {
      return `${instance.name} has no pod. See: kubectl events --namespace ${this.#deployment.name}`;
    }
    const words = ['logs', '--tail=30', `--container=${containerOf(pod).name}`, pod.metadata.name];
    // A container that has never started has no log.
    const read = (...flags: string[]) => this.#kubectl.run([...words, ...flags]).catch(() => '');
    const current = await read();
    // The container may have restarted since its status was read. While it waits for a restart, both logs are the same.
    const previous = await read('--previous');
    return `${previous === current ? '' : previous}${current}${describePod(pod)}`;
  }

  async readFile({ name }: Instance, path: string): Promise<Buffer | undefined> {
    const output = await this.#kubectl.run(['exec', '--container=member', name, '--', 'node', '-p', PRINT_FILE, path]);
    const text = output.split('\n').at(-2) ?? '';
    return text === '-' ? undefined : Buffer.from(text, 'base64');
  }

  run(task: TaskRun): Promise<void> {
    return this.#tasks.run(task);
  }

  async writeRecord(record: string): Promise<void> {
    const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: RECORD }, data: { record } };
    await this.#kubectl.send(APPLY_ON_SERVER, [map]);
  }

  async finish(version: string, kept: readonly string[]): Promise<void> {
    await this.#applyShared(version);
    const { shared } = this.#versions.manifests(version);
    for (const process of this.#obsolete.filter((each) => !shared.some((it) => isWorkloadOf(each, it)))) {
      await this.#kubectl.delete('deployment', process);
    }
    await this.#versions.keepOnly([version, ...kept]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Both end by themselves, so a failure here must not hide the result of the run.
    const warn = (error: Error) => this.#options.report(`WARNING: could not clean up: ${error.message}`);
    if (this.#lease.isHeld) {
      await this.#tasks.deleteAll().catch(warn);
    }
    await this.#lease.release().catch(warn);
  }

  /** Returns only the pods of the latest start. */
  async #inspect({ name, process }: Instance): Promise<{ workload: Workload | undefined; pods: Pod[] }> {
    const { workload, pods } = await this.#kubectl.inspect(process);
    const start = workload && startOf(workload.spec.template);
    const isOwn = (pod: Pod) => (process === 'member' ? pod.metadata.name === name : startOf(pod) === start);
    return { workload, pods: pods.filter(isOwn) };
  }

  async #applyShared(version: string): Promise<void> {
    if (this.#sharedVersion !== version) {
      this.#sharedVersion = undefined;
      await this.#kubectl.send(['apply'], this.#versions.manifests(version).shared);
      this.#sharedVersion = version;
    }
  }

  /** The admin of a namespace may change what is in it, but not the Namespace itself. */
  async #applyNamespace(): Promise<void> {
    const { configuration, report } = this.#options;
    const input = configuration[NAMESPACE_FILE];
    if (input === undefined) {
      return;
    }
    await this.#unlocked.run(['apply', '--validate=strict', '--filename=-'], { input }).catch((error: Error) => {
      if (!/cannot \w+ resource "namespaces"/.test(error.message)) {
        throw error;
      }
      const { name, target } = this.#deployment;
      report(
        `You may not create or change the Namespace ${name}, so it is left as it is. If it is missing or you have edited its ` +
          `file, ask a cluster admin to run: kubectl apply --filename deploy/${target}/${NAMESPACE_FILE}`,
      );
    });
  }

  async #architecturesOfNodes(): Promise<string[]> {
    const words = ['get', 'nodes', '--output=jsonpath={.items[*].status.nodeInfo.architecture}'];
    // A user may have rights only in the namespace.
    return [...new Set((await this.#kubectl.run(words).catch(() => '')).match(/\w+/g))].sort();
  }

  #platformFor(found: readonly string[]): string {
    const own = process.arch === 'x64' ? 'amd64' : process.arch;
    const platform = `linux/${found.includes(own) ? own : (found[0] ?? own)}`;
    if (found.length > 1) {
      this.#options.report(
        `The nodes are ${found.join(' and ')}. Building for ${platform}; to choose, set DOCKER_DEFAULT_PLATFORM.`,
      );
    }
    return platform;
  }
}

/** Keeps pods on the nodes that the image is built for. If there is none, the nodes may emulate its processor. */
function nodeSelectorFor(platform: string, nodes: readonly string[]): NodeSelector {
  const built = architectureOf(platform).replace('x64', 'amd64');
  return !platform.includes(',') && (nodes.length === 0 || nodes.includes(built))
    ? { 'kubernetes.io/arch': built }
    : {};
}

function architectureOf(platform: string): string {
  const [name] = platform.replace(/^linux\//, '').split('/');
  return name!.replace(/amd64|x86_64/, 'x64').replace('aarch64', 'arm64');
}

/** Tells the Deployment of a process from others that the user runs in the namespace. */
function isGenerated({ kind, metadata, spec }: Workload, instance: string): boolean {
  const { envFrom = [] } = containerOf(spec.template);
  const hasVariables = envFrom.some(({ secretRef }) => secretRef?.name.startsWith(`${metadata.name}-variables`));
  return kind === 'Deployment' && metadata.labels?.[INSTANCE_LABEL] === instance && hasVariables;
}

function startOf(pod: PodTemplate): string {
  return pod.metadata.annotations?.[START_ANNOTATION] ?? versionOf(pod);
}

function isRolledOut(workload: Workload): boolean {
  const { replicas, updatedReplicas, availableReplicas } = workload.status ?? {};
  const counts = [replicas, updatedReplicas, availableReplicas];
  return isObserved(workload) && counts.every((count) => count === workload.spec.replicas);
}
