import { setTimeout as delay } from 'node:timers/promises';
import type { AnyEffects } from '../kit/definition/mod.ts';
import { type EffectWorker, runEffects } from '../kit/mod.ts';
import { loadRelease, type Release } from '../kit/release/mod.ts';
import { buildRelease } from '../operations/internal.ts';
import { type ClusterEvent, DevCluster } from './dev-cluster.ts';
import { DevHttp, type GatewayModule, type HttpOptions } from './dev-http.ts';
import { importSource } from './import-source.ts';
import { DevProject } from './project.ts';
import { SourceWatch } from './source-watch.ts';

const POLL_INTERVAL_MS = 50;

type Part = 'service' | 'effects' | 'gateway' | 'web';
type OnFile = (path: string) => void;

export type DevEvent =
  | ClusterEvent
  | { readonly kind: 'deployed'; readonly release: Release; readonly isChanged: boolean; readonly durationMs: number }
  | { readonly kind: 'reloaded'; readonly part: Part }
  | { readonly kind: 'failed'; readonly part: Part; readonly error: unknown; readonly isServing: boolean };

export interface DevOptions extends HttpOptions {
  /** The module that exports the service. */
  readonly entry: string;
  readonly name: string | undefined;
  readonly members: readonly string[];
  readonly onEvent: (event: DevEvent) => void;
  /** Called when everything is running: after the start, and after each reset. */
  readonly onReady: (running: RunningService) => Promise<void>;
}

export interface RunningService {
  readonly name: string;
  readonly url: string;
  readonly hasPage: boolean;
  readonly directories: readonly string[];
  readonly clientKey: string;
}

/** Runs a project from its source, and applies each change. */
export class DevServer {
  readonly #options: DevOptions;
  readonly #project: DevProject;
  readonly #cluster: DevCluster;
  readonly #http: DevHttp;
  /** Aborted by a reset. */
  #session = new AbortController();
  #effects: { readonly functions: AnyEffects; readonly worker: EffectWorker } | undefined;

  /** @throws AeronError CONFIGURATION, ACTIVE_MARK_FILE */
  constructor(options: DevOptions) {
    this.#options = options;
    this.#project = new DevProject(options.entry);
    this.#cluster = new DevCluster(this.#project, options.members, options.onEvent);
    this.#http = new DevHttp(options);
  }

  /** Serves until the signal is aborted. Rejects if a port is in use or the members cannot start. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      process.env['AERON_DEV_URL'] = await this.#http.listen();
      while (!signal.aborted) {
        if (this.#session.signal.aborted) {
          this.#cluster.deleteData();
          this.#session = new AbortController();
        }
        await this.#runSession(AbortSignal.any([signal, this.#session.signal]));
      }
    } finally {
      this.#http.close();
      this.#project.close();
    }
  }

  /** Deletes the data and starts again with the current source. */
  reset(): void {
    this.#session.abort();
  }

  killLeader(): void {
    this.#cluster.killLeader();
  }

  async #runSession(signal: AbortSignal): Promise<void> {
    try {
      const release = this.#cluster.readRelease() ?? (await this.#createCluster(signal));
      this.#http.service = loadRelease(release);
      const client = await this.#cluster.start(signal);
      const watches = new Map<Part, SourceWatch>([
        ['service', new SourceWatch((onFile) => this.#deploy(onFile))],
        ['gateway', new SourceWatch((onFile) => this.#loadGateway(onFile))],
        ['effects', new SourceWatch((onFile) => this.#loadEffects(onFile, signal))],
        ['web', new SourceWatch((onFile) => this.#http.page.build(this.#project, onFile))],
      ]);
      for (const [part, watch] of watches) {
        await this.#poll(part, watch, signal);
      }
      this.#http.connect(client);
      await this.#options.onReady({
        name: release.name,
        url: this.#http.url,
        hasPage: this.#http.page.exists,
        directories: this.#cluster.directoriesOf(release.name),
        clientKey: this.#project.keys.pathOf('client'),
      });
      await this.#watch(watches, signal);
    } catch (error) {
      if (!signal.aborted) {
        throw error;
      }
    } finally {
      await this.#stopEffects();
      await Promise.all([this.#http.disconnect(), this.#cluster.stop()]);
    }
  }

  /** Waits until the source builds. */
  async #createCluster(signal: AbortSignal): Promise<Release> {
    const watch = new SourceWatch(async (onFile) => this.#cluster.create((await this.#build(onFile)).release));
    while (!(await this.#poll('service', watch, signal, false))) {
      await delay(POLL_INTERVAL_MS, undefined, { signal });
    }
    return this.#cluster.readRelease()!;
  }

  async #watch(watches: ReadonlyMap<Part, SourceWatch>, signal: AbortSignal): Promise<never> {
    for (;;) {
      await delay(POLL_INTERVAL_MS, undefined, { signal });
      for (const [part, watch] of watches) {
        if ((await this.#poll(part, watch, signal)) && part !== 'service') {
          this.#options.onEvent({ kind: 'reloaded', part });
        }
      }
    }
  }

  /** Resolves with whether the part was rebuilt successfully. */
  async #poll(part: Part, watch: SourceWatch, signal: AbortSignal, isServing = true): Promise<boolean> {
    try {
      return await watch.poll();
    } catch (error) {
      signal.throwIfAborted();
      this.#options.onEvent({ kind: 'failed', part, error, isServing });
      return false;
    }
  }

  #build(onFile: OnFile) {
    const { entry } = this.#project;
    onFile(entry);
    return buildRelease(entry, { name: this.#options.name, onFile });
  }

  async #deploy(onFile: OnFile): Promise<void> {
    const beginMs = performance.now();
    const { release, service } = await this.#build(onFile);
    const isChanged = await this.#cluster.deploy(release);
    this.#http.service = service;
    this.#options.onEvent({ kind: 'deployed', release, isChanged, durationMs: performance.now() - beginMs });
  }

  async #loadGateway(onFile: OnFile): Promise<void> {
    this.#http.module = await importSource<GatewayModule>(this.#project, 'gateway', ['authenticate', 'routes'], onFile);
  }

  async #loadEffects(onFile: OnFile, signal: AbortSignal): Promise<void> {
    const module = await importSource<{ effects: AnyEffects }>(this.#project, 'effects', ['effects'], onFile);
    const effects = module?.effects;
    if (effects === this.#effects?.functions) {
      return;
    }
    const connection = { members: this.#cluster.members, credentials: this.#project.keys.pathOf('operator'), signal };
    const next = effects && { functions: effects, worker: await runEffects({ ...connection, effects }) };
    next?.worker.closed.catch((error) =>
      this.#options.onEvent({ kind: 'failed', part: 'effects', error, isServing: false }),
    );
    await this.#stopEffects();
    this.#effects = next;
  }

  async #stopEffects(): Promise<void> {
    await this.#effects?.worker.close();
    this.#effects = undefined;
  }
}
