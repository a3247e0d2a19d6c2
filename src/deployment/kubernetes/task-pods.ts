import { randomUUID } from 'node:crypto';
import { failure } from '../program.ts';
import { TASK_COMMAND, type TaskRun } from '../runtime.ts';
import type { Kubectl } from './kubectl.ts';
import {
  containerOf,
  describePod,
  faultOf,
  isActive,
  isReady,
  type Pod,
  type Resource,
  VERSION_LABEL,
  versionOf,
} from './objects.ts';
import type { Versions } from './versions.ts';

/** Its value is the member whose volume the pod has, or SCRATCH. */
export const TASK_LABEL = 'aeron-ts/task';
const SCRATCH = 'scratch';
const WITH_VOLUME = `${TASK_LABEL},${TASK_LABEL}!=${SCRATCH}`;
/** Ends the idle pods of a run that was killed, unless the next run deletes them sooner. */
const LIFETIME_SECONDS = 86_400;

/** Idle pods in which tasks are executed. They derive from the members' template, and so follow the user's edits of it. */
export class TaskPods {
  readonly #kubectl: Kubectl;
  readonly #versions: Versions;
  #queue: Promise<unknown> = Promise.resolve();
  /** A killed run may have left such pods. */
  #mayHoldVolumes = true;

  constructor(kubectl: Kubectl, versions: Versions) {
    this.#kubectl = kubectl;
    this.#versions = versions;
  }

  async run({ version, name, input, member, onLine }: TaskRun): Promise<void> {
    const pod = this.#queue.then(() => this.#podFor(version, member?.name ?? SCRATCH));
    this.#queue = pod.catch(() => {});
    const options = { title: name, input: `${input.trimEnd()}\n`, holdsInput: true, onLine };
    await this.#kubectl.run(['exec', '--stdin', '--container=admin', await pod, '--', ...TASK_COMMAND], options);
  }

  async releaseVolumes(): Promise<void> {
    if (this.#mayHoldVolumes) {
      await this.#kubectl.delete('pods', `--selector=${WITH_VOLUME}`);
      await this.#kubectl.waitForExit(WITH_VOLUME);
      this.#mayHoldVolumes = false;
    }
  }

  deleteAll(): Promise<void> {
    return this.#kubectl.uninterruptible.delete('pods', `--selector=${TASK_LABEL}`);
  }

  async #podFor(version: string, owner: string): Promise<string> {
    const pods = await this.#kubectl.get<Pod>('pods', `--selector=${TASK_LABEL}=${owner}`);
    const pod = pods.find((it) => isReady(it) && versionOf(it) === version);
    if (pod !== undefined) {
      return pod.metadata.name;
    }
    const accounts = this.#versions.manifests(version).shared.filter(({ kind }) => kind === 'ServiceAccount');
    await this.#kubectl.send(['apply'], accounts);
    return owner === SCRATCH ? this.#create(version, owner) : (await this.#mountVolumes(version)).get(owner)!;
  }

  /**
   * A new volume may be bound to the node of its first pod, which must then suit the member. So all members get a pod at once,
   * and those whose volumes are already bound take their nodes first.
   */
  async #mountVolumes(version: string): Promise<Map<string, string>> {
    await this.releaseVolumes();
    this.#mayHoldVolumes = true;
    const claims = await this.#kubectl.get<Resource & { spec: { volumeName?: string } }>('persistentvolumeclaims');
    const claimOf = (name: string) => claims.find(({ metadata }) => metadata.name === name);
    const rank = (member: string) => (claimOf(`data-${member}`)?.spec.volumeName ? 0 : 1);
    const members = this.#kubectl.deployment.members.map((_, id) => `member-${id}`).sort((a, b) => rank(a) - rank(b));
    const { volumeClaimTemplates = [] } = this.#versions.workload(version, 'member').spec;
    const missing = volumeClaimTemplates
      .flatMap((it) => members.map((member) => claimFrom(it, member)))
      .filter(({ metadata }) => claimOf(metadata.name) === undefined);
    await this.#kubectl.send(['create'], missing);
    const pods = new Map<string, string>();
    for (const member of members) {
      pods.set(member, await this.#create(version, member));
    }
    return pods;
  }

  async #create(version: string, owner: string): Promise<string> {
    const name = `task-${owner}-${randomUUID().slice(0, 8)}`;
    const metadata = { name, labels: { app: 'admin', [TASK_LABEL]: owner, [VERSION_LABEL]: version } };
    const spec = this.#specOf(version, owner);
    await this.#kubectl.send(['create'], [{ apiVersion: 'v1', kind: 'Pod', metadata, spec }]);
    await this.#kubectl.waitWhile(async () => {
      const [pod] = await this.#kubectl.get<Pod>('pod', name);
      if (pod === undefined || !isActive(pod) || faultOf(pod) !== undefined) {
        throw failure(
          `cannot run ${this.#versions.manifests(version).image}: ${pod ? describePod(pod) : `pod ${name} was deleted`}. ` +
            'Check that the nodes can pull and run this image',
        );
      }
      return isReady(pod) ? undefined : describePod(pod);
    });
    return name;
  }

  #specOf(version: string, owner: string): object {
    const { template, volumeClaimTemplates = [] } = this.#versions.workload(version, 'member').spec;
    const { spec } = template;
    const backup = this.#versions.manifests(version).workloads.find(({ metadata }) => metadata.name === 'backup');
    const isScratch = owner === SCRATCH;
    const member = containerOf(template);
    const container = {
      ...without(member, 'args', 'envFrom', 'ports', 'lifecycle', 'startupProbe', 'readinessProbe', 'livenessProbe'),
      name: 'admin',
      command: ['sleep', `${LIFETIME_SECONDS}`],
      env: member.env?.filter(({ name }) => name !== 'MEMBER' && name !== 'AERON_MONITOR'),
      // It has to fit beside the members.
      ...(isScratch && { resources: { requests: { cpu: '100m', memory: '256Mi' } } }),
    };
    const data = volumeClaimTemplates.map(({ metadata: { name } }) =>
      isScratch ? { name, emptyDir: {} } : { name, persistentVolumeClaim: { claimName: `${name}-${owner}` } },
    );
    return {
      ...without(spec, 'initContainers', 'readinessGates', 'topologySpreadConstraints'),
      affinity: { ...spec.affinity, podAntiAffinity: isScratch ? undefined : forTasks(spec.affinity?.podAntiAffinity) },
      topologySpreadConstraints: isScratch ? undefined : forTasks(spec.topologySpreadConstraints),
      // The identity that may read the store.
      serviceAccountName: backup?.spec.template.spec.serviceAccountName ?? spec.serviceAccountName,
      restartPolicy: 'Never',
      // As process 1, sleep ignores SIGTERM.
      terminationGracePeriodSeconds: 1,
      containers: [container],
      volumes: [...(spec.volumes ?? []), ...data],
    };
  }
}

function claimFrom(template: Resource, member: string): Resource {
  const { name, labels, annotations } = template.metadata;
  const metadata = { name: `${name}-${member}`, labels: { ...labels, app: 'member' }, annotations };
  return { ...template, apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata };
}

/** Turns rules that keep members apart into rules for the pods that have their volumes. */
function forTasks(rules: object | undefined): object | undefined {
  const matchExpressions = [
    { key: TASK_LABEL, operator: 'Exists' },
    { key: TASK_LABEL, operator: 'NotIn', values: [SCRATCH] },
  ];
  const replace = (key: string, value: unknown) =>
    key === 'labelSelector' && JSON.stringify(value).includes('"member"') ? { matchExpressions } : value;
  return rules && JSON.parse(JSON.stringify(rules, replace));
}

function without(object: object, ...keys: string[]): object {
  return Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)));
}
