import type { Kubectl } from './kubectl.ts';
import { describePod, isActive, isObserved, isReady, type Pod, versionOf, type Workload } from './objects.ts';
import type { Versions } from './versions.ts';

/** With any other strategy, the controller replaces members without regard to the quorum. Edited manifests get it too. */
const ON_DELETE = { updateStrategy: { type: 'OnDelete', rollingUpdate: null } };

/**
 * The StatefulSet of the members. Every new pod comes from its one template, also after an eviction. So the template has another
 * version only while a pod is being replaced, and otherwise the one with which most members are ready.
 */
export class MemberSet {
  readonly #kubectl: Kubectl;
  readonly #versions: Versions;
  /** Members whose pods were created along with that of another one, and so need no restart. */
  readonly #fresh = new Set<string>();

  constructor(kubectl: Kubectl, versions: Versions) {
    this.#kubectl = kubectl;
    this.#versions = versions;
  }

  /** Repairs what a killed run has left. No pod restarts. */
  async takeOver(): Promise<void> {
    const { workload, pods } = await this.#kubectl.inspect('member');
    if (workload === undefined) {
      return;
    }
    const patch = JSON.stringify({ spec: ON_DELETE });
    await this.#kubectl.run(['patch', 'statefulset', 'member', '--type=merge', `--patch=${patch}`]);
    const proven = this.#provenVersion(pods);
    if (proven !== undefined && proven !== versionOf(workload.spec.template)) {
      await this.#setTemplate(this.#kubectl, proven, workload.spec.replicas!);
    }
  }

  async start(name: string, version: string): Promise<void> {
    const kubectl = this.#kubectl;
    const { workload, pods } = await kubectl.inspect('member');
    const old = pods.find(({ metadata }) => metadata.name === name);
    if (this.#fresh.delete(name) && old !== undefined && isActive(old) && versionOf(old) === version) {
      return;
    }
    const replicas = Math.max(workload?.spec.replicas ?? 0, kubectl.deployment.members.length);
    let present = pods;
    try {
      await this.#setTemplate(kubectl, version, replicas);
      present = [...pods.filter((pod) => pod !== old), await this.#replace(name, version, old)];
    } finally {
      const proven = this.#provenVersion(present) ?? version;
      if (proven !== version) {
        await this.#setTemplate(kubectl.uninterruptible, proven, replicas);
        await this.#deleteStrays(name, version, pods);
      }
    }
    if (pods.length === 0) {
      for (const other of kubectl.deployment.instances.filter((it) => it.process === 'member' && it.name !== name)) {
        this.#fresh.add(other.name);
      }
    }
  }

  async #replace(name: string, version: string, old: Pod | undefined): Promise<Pod> {
    let pod: Pod | undefined;
    await this.#kubectl.waitWhile(async () => {
      [pod] = await this.#kubectl.get<Pod>('pod', name);
      if (pod === undefined) {
        return `the StatefulSet has not created pod ${name}`;
      }
      if (pod.metadata.deletionTimestamp === undefined) {
        if (pod.metadata.uid !== old?.metadata.uid && versionOf(pod) === version) {
          return undefined;
        }
        await this.#kubectl.delete('pod', name);
      }
      return describePod(pod);
    });
    return pod!;
  }

  /** A member that was evicted during the replacement has got the same version. It goes back, unless it already serves. */
  async #deleteStrays(replaced: string, version: string, before: readonly Pod[]): Promise<void> {
    const kubectl = this.#kubectl.uninterruptible;
    for (const pod of (await kubectl.inspect('member')).pods) {
      const { name } = pod.metadata;
      const hadAnother = before.some((it) => it.metadata.name === name && versionOf(it) !== version);
      if (name !== replaced && hadAnother && versionOf(pod) === version && !isReady(pod)) {
        await kubectl.delete('pod', name);
      }
    }
  }

  async #setTemplate(kubectl: Kubectl, version: string, replicas: number): Promise<void> {
    const set = this.#versions.workload(version, 'member');
    await kubectl.send(['apply'], [{ ...set, spec: { ...set.spec, ...ON_DELETE, replicas } }]);
    await kubectl.waitWhile(async () => {
      const [live] = await kubectl.get<Workload>('statefulset', 'member');
      return live && isObserved(live) ? undefined : 'the controller has not seen the change of the StatefulSet';
    });
  }

  /** The version with the most ready pods, or else with the most pods. */
  #provenVersion(pods: readonly Pod[]): string | undefined {
    const count = (id: string, among: readonly Pod[]) => among.filter((pod) => versionOf(pod) === id).length;
    const ready = pods.filter(isReady);
    return pods
      .map(versionOf)
      .filter((id) => this.#versions.ids.includes(id))
      .sort((a, b) => count(b, ready) - count(a, ready) || count(b, pods) - count(a, pods))[0];
  }
}
