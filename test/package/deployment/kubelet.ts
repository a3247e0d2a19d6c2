import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { chownSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Child } from '../../interop/child.ts';
import { ControlPlane } from './control-plane.ts';
import { buildImage, type Image } from './image.ts';
import { outputOf, pathOf } from './programs.ts';
import { type Mount, type Runtime, type Sandbox, type World, writeScript } from './world.ts';

const NAMESPACE = 'tickets-production';
const API = `/api/v1/namespaces/${NAMESPACE}`;
const BACK_OFF_MS = 1000;

interface Container {
  name: string;
  image: string;
  command: string[];
  env: { name: string; value?: string; valueFrom?: { fieldRef: { fieldPath: string } } }[];
  envFrom?: { secretRef: { name: string } }[];
  volumeMounts: { name: string; mountPath: string; readOnly?: boolean }[];
  securityContext: { readOnlyRootFilesystem: boolean };
  readinessProbe?: { httpGet: { path: string; port: number } };
  livenessProbe?: Container['readinessProbe'];
}

interface Volume {
  name: string;
  secret?: { secretName: string; defaultMode: number };
  persistentVolumeClaim?: { claimName: string };
}

interface Pod {
  metadata: { name: string; uid: string; labels: Record<string, string>; deletionTimestamp?: string };
  spec: {
    nodeName?: string;
    nodeSelector?: Record<string, string>;
    hostname?: string;
    subdomain?: string;
    restartPolicy: string;
    serviceAccountName: string;
    securityContext: { fsGroup: number };
    containers: [Container];
    volumes: Volume[];
  };
  status: { phase: string; conditions?: { type: string; status: string }[] };
}

interface RunningPod {
  readonly sandbox: Sandbox;
  readonly launch: () => Child;
  child: Child;
  previous?: Child;
  restartCount: number;
  restartAtMs: number | undefined;
  probeAtMs: number;
  isReady: boolean;
  isStopping: boolean;
}

/** Stands in for the scheduler, the nodes and the registry: runs the pods that real controllers create, each at a new address. */
export class Kubelet implements Runtime {
  readonly variables: NodeJS.ProcessEnv;
  /** Each deletion of the pod of a running member, with the number of members that were left ready. */
  readonly disruptions: { name: string; othersReady: number }[] = [];
  /** The names of pods that remain after their deletion, as during a long shutdown. */
  readonly lingering = new Set<string>();
  readonly registry = new Map<string, Image>();
  readonly #world: World;
  readonly #plane: ControlPlane;
  readonly #built = new Map<string, Image>();
  readonly #claims = new Map<string, string>();
  readonly #pods = new Map<string, RunningPod>();
  readonly #held = new Set<string>();
  /** The last status of each pod, by its uid. */
  readonly #reported = new Map<string, string>();
  /** Has a script for each pod, which runs its arguments there. */
  readonly #entries: string;
  #isDestroying = false;
  #isRunning = true;

  constructor(world: World) {
    this.#world = world;
    this.#plane = new ControlPlane(world.place);
    this.variables = { ...this.#plane.variables, IMAGE: 'registry.example.com/tickets' };
    const unpack = `if [ $1 = build ]; then cd "$(mktemp -d -p '${world.disks}')" && tar -xzf - || exit; fi`;
    world.standIn('docker', (words, directory) => this.#docker(words, directory), unpack);
    this.#entries = world.newFolder();
    const route = `case " $* " in
      *' exec '*)
        case " $* " in *' --stdin '* | *' -i '*) ;; *) exec < /dev/null ;; esac
        while [ "$2" != -- ]; do shift; done
        pod=$1; shift 2; exec '${this.#entries}'/"$pod" "$@" ;;
      *' logs '*) ;;
      *) exec '${pathOf('kubectl')}' "$@" ;;
    esac`;
    world.standIn('kubectl', async (words) => this.#logs(words), route);
  }

  async start(): Promise<this> {
    await this.#plane.start();
    this.#plane.startControllers();
    const loop = async () => {
      for (; this.#isRunning; await setTimeout(250)) {
        for (const pod of await this.pods()) {
          await this.#reconcile(pod);
        }
      }
    };
    loop().catch(this.#world.fail);
    this.#stopOnClear();
    return this;
  }

  async destroy(): Promise<void> {
    this.#isDestroying = true;
    await this.#world.killAll();
    for (const kinds of ['deployment,statefulset --cascade=foreground', 'pod,pvc,secret,service,configmap,lease']) {
      await this.kubectl(`delete --all ${kinds}`);
    }
    for (const folder of this.#claims.values()) {
      rmSync(folder, { recursive: true });
    }
    this.#claims.clear();
    this.#isDestroying = false;
  }

  kubectl(words: string): Promise<string> {
    return outputOf(this.#plane.run(`kubectl --namespace ${NAMESPACE} ${words}`));
  }

  async pods(app?: string): Promise<Pod[]> {
    return (await this.#get<{ items: Pod[] }>(app ? `pods?labelSelector=app%3D${app}` : 'pods')).items;
  }

  async readyMembers(): Promise<string[]> {
    return (await this.pods('member'))
      .filter(
        ({ metadata, status }) =>
          !metadata.deletionTimestamp && status.conditions?.some((it) => it.type === 'Ready' && it.status === 'True'),
      )
      .map(({ metadata }) => metadata.name);
  }

  async crash(pod: string): Promise<void> {
    await this.#world.stop(this.#pods.get(pod)!.child, 'SIGKILL');
  }

  /** Kills the container. Until `release`, it does not restart, and a new pod of that name finds no node. */
  async holdDown(pod: string): Promise<void> {
    this.#held.add(pod);
    await this.crash(pod);
  }

  release(pod: string): void {
    this.#held.delete(pod);
  }

  async secretNames(): Promise<string[]> {
    return (await this.#get<{ items: Pick<Pod, 'metadata'>[] }>('secrets')).items.map(({ metadata }) => metadata.name);
  }

  /** Cleanups run last first, so this follows each launch. Otherwise, containers that they kill would be restarted. */
  #stopOnClear(): void {
    this.#world.place.onClear(() => {
      this.#isRunning = false;
    });
  }

  #logs(words: string[]): string {
    const { child, previous } = this.#pods.get(words.findLast((it) => it[0] !== '-')!)!;
    return (words.includes('--previous') && !child.ended ? previous : child)?.output ?? '';
  }

  async #docker(words: string[], directory: string): Promise<string> {
    assert.match(
      words.join(' '),
      /^(build --tag \S+ --file \S+ (--platform linux\/\w+ )?-|push \S+|manifest inspect \S+)$/,
    );
    if (words[0] === 'build') {
      this.#built.set(words[2]!, await buildImage(this.#world, directory, words[4]!));
    } else if (words[0] === 'push') {
      this.registry.set(words[1]!, this.#built.get(words[1]!)!);
    } else {
      assert(this.registry.has(words[2]!), 'no such manifest');
    }
    return '{}';
  }

  async #get<T>(path: string): Promise<T> {
    return JSON.parse((await this.#plane.request('GET', `${API}/${path}`)) ?? assert.fail(`there is no ${path}`));
  }

  async #reconcile(pod: Pod): Promise<void> {
    const { name, deletionTimestamp } = pod.metadata;
    const path = `${API}/pods/${name}`;
    const running = this.#pods.get(name);
    if (deletionTimestamp !== undefined) {
      if (running?.child.ended === false) {
        // In the background, because pods stop at the same time.
        if (!running.isStopping) {
          running.isStopping = true;
          if (pod.metadata.labels['app'] === 'member') {
            this.disruptions.push({ name, othersReady: (await this.readyMembers()).length });
          }
          this.#world.stop(running.child).catch(this.#world.fail);
        }
      } else if (!this.lingering.has(name)) {
        this.#remove(name);
        await this.#plane.request('DELETE', `${path}?gracePeriodSeconds=0`);
      }
    } else if (running !== undefined) {
      await this.#supervise(pod, running);
    } else if (pod.spec.nodeName === undefined) {
      if (!this.#held.has(name)) {
        await this.#plane.request('POST', `${path}/binding`, { metadata: { name }, target: { name: 'node' } });
      }
    } else if (this.registry.has(pod.spec.containers[0].image)) {
      await this.#start(pod);
    } else {
      await this.#report(pod, 'Pending', { waiting: { reason: 'ErrImagePull', message: 'manifest unknown' } });
    }
  }

  async #supervise(pod: Pod, running: RunningPod): Promise<void> {
    if (!running.child.ended) {
      if (Date.now() >= running.probeAtMs) {
        running.isReady = await passesProbes(pod, running.sandbox);
        running.probeAtMs = Date.now() + (running.isReady ? 2000 : 200);
      }
      return this.#report(pod, 'Running', { running: {} }, running);
    }
    running.isReady = false;
    if (pod.spec.restartPolicy === 'Never') {
      const exitCode = await running.child.exit();
      this.#unmount(running.sandbox);
      return this.#report(pod, exitCode === 0 ? 'Succeeded' : 'Failed', { terminated: { exitCode } });
    }
    await this.#report(pod, 'Running', { waiting: { reason: 'CrashLoopBackOff' } }, running);
    running.restartAtMs ??= Date.now() + BACK_OFF_MS * 2 ** running.restartCount;
    if (Date.now() >= running.restartAtMs && !this.#held.has(pod.metadata.name) && !this.#isDestroying) {
      running.previous = running.child;
      running.child = running.launch();
      this.#stopOnClear();
      running.restartCount++;
      running.restartAtMs = undefined;
    }
  }

  async #report({ metadata, spec }: Pod, phase: string, state: object, running?: RunningPod): Promise<void> {
    const [{ name, image }] = spec.containers;
    const { isReady = false, restartCount = 0 } = running ?? {};
    const containerStatuses = [{ name, image, imageID: '', ready: isReady, restartCount, state }];
    if (this.#reported.get(metadata.uid) !== JSON.stringify(containerStatuses)) {
      this.#reported.set(metadata.uid, JSON.stringify(containerStatuses));
      const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: new Date() }];
      const status = { phase, conditions, containerStatuses };
      await this.#plane.request('PATCH', `${API}/pods/${metadata.name}/status`, { status });
    }
  }

  #remove(name: string): void {
    const { sandbox } = this.#pods.get(name) ?? {};
    if (sandbox !== undefined) {
      this.#pods.delete(name);
      rmSync(join(this.#entries, name));
      this.#unmount(sandbox);
      sandbox.host.disconnect();
    }
  }

  #unmount({ mounts = [] }: Sandbox): void {
    for (const [folder] of mounts.filter(([each]) => ![...this.#claims.values()].includes(each))) {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  async #start({ metadata, spec }: Pod): Promise<void> {
    const [container] = spec.containers;
    const variables: Record<string, string> = {};
    for (const { secretRef } of container.envFrom ?? []) {
      Object.assign(variables, Object.fromEntries(await this.#secret(secretRef.name)));
    }
    for (const { name, value = '', valueFrom } of container.env) {
      variables[name] = valueFrom ? metadata.labels[valueFrom.fieldRef.fieldPath.split("'")[1]!]! : value;
    }
    const mounts: Mount[] = [];
    // Every sandbox has its own /dev/shm.
    for (const { name, mountPath, readOnly } of container.volumeMounts.filter((it) => it.mountPath !== '/dev/shm')) {
      const folder = await this.#folderOf(spec.volumes.find((it) => it.name === name)!, spec.securityContext.fsGroup);
      mounts.push([folder, mountPath, readOnly ? 'ro' : 'rw']);
    }
    const fullName = spec.subdomain && `${spec.hostname}.${spec.subdomain}.${NAMESPACE}.svc.cluster.local`;
    const sandbox = {
      ...this.registry.get(container.image)!(this.#world.addHost(fullName ?? container.name), variables, mounts),
      isReadOnly: container.securityContext.readOnlyRootFilesystem,
    };
    const command = container.command.map((word) => word.replace(/\$\((\w+)\)/g, (_, name) => variables[name]!));
    const launch = () =>
      spec.restartPolicy === 'Never'
        ? this.#world.run(sandbox, command)
        : this.#world.serve(container.name, sandbox, command);
    const initial = { restartCount: 0, restartAtMs: undefined, probeAtMs: 0, isReady: false, isStopping: false };
    this.#pods.set(metadata.name, { sandbox, launch, child: launch(), ...initial });
    this.#stopOnClear();
    writeScript(join(this.#entries, metadata.name), this.#world.entryTo(sandbox));
  }

  async #folderOf({ secret, persistentVolumeClaim: claim }: Volume, group: number): Promise<string> {
    const folder = this.#claims.get(claim?.claimName ?? '') ?? this.#world.newFolder(0o2770);
    chownSync(folder, 0, group);
    if (claim !== undefined) {
      await this.#get(`persistentvolumeclaims/${claim.claimName}`);
      const isInUse = [...this.#pods.values()].some(
        ({ sandbox, child }) => !child.ended && sandbox.mounts!.some(([from]) => from === folder),
      );
      assert(!isInUse, `two pods use ${claim.claimName}`);
      this.#claims.set(claim.claimName, folder);
    }
    for (const [name, content] of secret ? await this.#secret(secret.secretName) : []) {
      writeFileSync(join(folder, name), content, { mode: secret!.defaultMode });
    }
    return folder;
  }

  async #secret(name: string): Promise<[string, string][]> {
    const { data = {} } = await this.#get<{ data?: Record<string, string> }>(`secrets/${name}`);
    return Object.entries(data).map(([key, value]) => [key, atob(value)]);
  }
}

async function passesProbes({ spec }: Pod, { host }: Sandbox): Promise<boolean> {
  const [{ readinessProbe, livenessProbe }] = spec.containers;
  const urls = [readinessProbe?.httpGet, livenessProbe?.httpGet].flatMap((probe) =>
    probe ? `http://${host.address}:${probe.port}${probe.path}` : [],
  );
  const curl = ['netns', 'exec', host.namespace, 'curl', '--fail', '--fail-early', '--max-time', '5', '--noproxy', '*'];
  return urls.length === 0 || new Promise((resolve) => execFile('ip', [...curl, ...urls], (error) => resolve(!error)));
}
