import { failure } from '../program.ts';
import type { Version } from '../runtime.ts';
import type { Kubectl } from './kubectl.ts';
import {
  type Container,
  isWorkloadOf,
  type NodeSelector,
  type Resource,
  VERSION_LABEL,
  type Workload,
} from './objects.ts';

const MANIFESTS_LABEL = 'aeron-ts/manifests';
/** Otherwise kubectl would copy a secret into an annotation. */
export const APPLY_ON_SERVER: readonly string[] = ['apply', '--server-side', '--force-conflicts'];

/** The objects of a version, with its image and the names of its secrets filled in. */
interface Manifests {
  readonly image: string;
  /** One for each process. */
  readonly workloads: readonly Workload[];
  /** Services, policies and whatever the user has added. */
  readonly shared: readonly Resource[];
}

/** The versions in a namespace. Each is a set of Secrets: two for each process, and one with its manifests, which is written last. */
export class Versions {
  readonly #kubectl: Kubectl;
  readonly #installed = new Map<string, Manifests>();

  constructor(kubectl: Kubectl) {
    this.#kubectl = kubectl;
  }

  get ids(): string[] {
    return [...this.#installed.keys()];
  }

  async load(): Promise<void> {
    for (const { metadata, data } of await this.#kubectl.get('secrets', `--selector=${MANIFESTS_LABEL}`)) {
      this.#installed.set(metadata.labels![VERSION_LABEL]!, JSON.parse(`${Buffer.from(data!['json']!, 'base64')}`));
    }
  }

  manifests(id: string): Manifests {
    const manifests = this.#installed.get(id);
    if (manifests === undefined) {
      throw failure(`version ${id} is not installed; choose one of: ${this.ids.join(', ')}`);
    }
    return manifests;
  }

  /** Returns a copy. */
  workload(id: string, process: string): Workload {
    const workload = this.manifests(id).workloads.find((it) => isWorkloadOf(process, it));
    if (workload === undefined) {
      throw failure(`version ${id} has no process '${process}'; deploy a version that has it`);
    }
    return structuredClone(workload);
  }

  /** @param nodeSelector for every pod that runs the image, unless its manifest sets the same labels */
  async install(version: Version, image: string, nodeSelector: NodeSelector): Promise<void> {
    const kubectl = this.#kubectl;
    const contents = new Map<string, Readonly<Record<string, string | Buffer>>>();
    for (const [process, { keys, variables }] of Object.entries(version.secrets)) {
      contents.set(`${process}-keys`, keys).set(`${process}-variables`, variables);
    }
    const manifests = await this.#render(version, image, nodeSelector, [...contents.keys()]);
    const { workloads, shared } = manifests;
    await kubectl.send(['apply', '--dry-run=server', '--validate=strict'], [...shared, ...workloads]);
    const secrets = [...contents].map(([name, files]) => secretOf(name, version.id, files));
    await kubectl.send(APPLY_ON_SERVER, secrets);
    await this.#store(version.id, manifests);
  }

  async keepOnly(kept: readonly string[]): Promise<void> {
    // The manifests go first, so that an interruption leaves no version that only seems complete.
    for (const label of [MANIFESTS_LABEL, VERSION_LABEL]) {
      await this.#kubectl.delete('secrets', `--selector=${label},${VERSION_LABEL} notin (${kept.join()})`);
    }
    for (const id of this.ids.filter((each) => !kept.includes(each))) {
      this.#installed.delete(id);
    }
  }

  async #render(
    { id, configuration }: Version,
    image: string,
    nodeSelector: NodeSelector,
    secrets: readonly string[],
  ): Promise<Manifests> {
    const { target, instances } = this.#kubectl.deployment;
    const path = `deploy/${target}/kubernetes/processes.yaml`;
    const parsed = await this.#kubectl.parse(configuration['kubernetes/processes.yaml'] ?? '', `reading ${path}`);
    const objects: Resource[] = JSON.parse(JSON.stringify(parsed), (key, value) => {
      if (key === 'image' && value === 'IMAGE') {
        return image;
      }
      if (Array.isArray(value?.containers) && value.containers.some((it: Container | null) => it?.image === image)) {
        return { ...value, nodeSelector: { ...nodeSelector, ...value.nodeSelector } };
      }
      return (key === 'name' || key === 'secretName') && secrets.includes(value) ? `${value}-${id}` : value;
    });
    const workloads = [...new Set(instances.map(({ process }) => process))].map((process) => {
      const workload = objects.find((it) => isWorkloadOf(process, it));
      const labels = workload?.spec?.template?.metadata?.labels;
      if (labels?.['app'] !== process) {
        throw failure(
          `${path} has no workload '${process}' whose pods have the label app: ${process}. ` +
            `Move the file away, and run: npx aeron target add ${target}`,
        );
      }
      labels[VERSION_LABEL] = id;
      return workload!;
    });
    return { image, workloads, shared: objects.filter((it) => !workloads.includes(it as Workload)) };
  }

  async #store(id: string, manifests: Manifests): Promise<void> {
    const secret = secretOf('manifests', id, { json: JSON.stringify(manifests) });
    secret.metadata.labels![MANIFESTS_LABEL] = 'true';
    await this.#kubectl.send(APPLY_ON_SERVER, [secret]);
    this.#installed.set(id, manifests);
  }
}

function secretOf(name: string, id: string, files: Readonly<Record<string, string | Buffer>>): Resource {
  const encoded = Object.entries(files).map(([key, value]) => [key, Buffer.from(value).toString('base64')]);
  const metadata = { name: `${name}-${id}`, labels: { [VERSION_LABEL]: id } };
  return { apiVersion: 'v1', kind: 'Secret', metadata, data: Object.fromEntries(encoded) };
}
