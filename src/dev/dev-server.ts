import { setTimeout as delay } from 'node:timers/promises';
import { AeronError, messageOf } from '../agrona/internal.ts';
import { loadRelease, type Release } from '../kit/code/release/mod.ts';
import type { AnyService } from '../kit/definition/mod.ts';
import { acceptedBy, CANCELLED, isAccepted, type MigrationReport } from '../kit/host/mod.ts';
import { buildRelease } from '../operations/internal.ts';
import { type ClusterEvent, DevCluster } from './dev-cluster.ts';
import { DevEffects } from './dev-effects.ts';
import type { Checkpoint } from './dev-history.ts';
import { DevHttp, type GatewayModule, type HttpOptions } from './dev-http.ts';
import { editedMigrations } from './edited-migrations.ts';
import { bundleSource, importBundle } from './import-source.ts';
import { DevProject } from './project.ts';
import { SourceWatch } from './source-watch.ts';

const POLL_INTERVAL_MS = 50;

type Part = 'service' | 'effects' | 'gateway' | 'web';
type OnFile = (path: string) => void;

export type DevEvent =
  | ClusterEvent
  | { readonly kind: 'deployed'; readonly release: Release; readonly isChanged: boolean; readonly durationMs: number }
  | { readonly kind: 'note'; readonly text: string }
  | { readonly kind: 'migration'; readonly report: MigrationReport }
  | { readonly kind: 'restored'; readonly release: Release; readonly laterCallCount: number }
  | { readonly kind: 'reloaded'; readonly part: Part }
  | {
      readonly kind: 'failed';
      readonly part: Part;
      readonly error: unknown;
      readonly isServing: boolean;
      readonly offeredVersion?: number | undefined;
    };

export interface DevOptions extends HttpOptions {
  /** The module that exports the service. */
  readonly entry: string;
  readonly name: string | undefined;
  readonly members: readonly string[];
  readonly onEvent: (event: DevEvent) => void;
  /** Called when everything is running: after the start, and after each reset or undo. */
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
  /** Aborted in order to run `#whileStopped`. */
  #session = new AbortController();
  #whileStopped: (() => unknown) | undefined;
  /** Earlier data that fits the source, which has a lower version than the present data. */
  #offered: Checkpoint | undefined;
  /** Whether the source is ahead of an undo, and must not be deployed until it is saved again. */
  #awaitsSave = false;
  /** The hash of the last release for which the data went back. A failed attempt is not repeated. */
  #rerunHash: string | undefined;
  /** The release that was not deployed because it loses data, and whether the user has accepted that since. */
  #lossy: { readonly hash: string; readonly losses: readonly string[]; isAccepted: boolean } | undefined;
  #serviceWatch: SourceWatch | undefined;
  readonly #effects: DevEffects;

  /** @throws AeronError CONFIGURATION, ACTIVE_MARK_FILE */
  constructor(options: DevOptions) {
    this.#options = options;
    this.#project = new DevProject(options.entry);
    this.#cluster = new DevCluster(this.#project, options.members, options.onEvent, options.inspect);
    this.#effects = new DevEffects(this.#project, this.#cluster, (error) =>
      options.onEvent({ kind: 'failed', part: 'effects', error, isServing: false }),
    );
    this.#http = new DevHttp(options);
  }

  /** Serves until the signal is aborted. Rejects if a port is in use or the members cannot start. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      process.env['AERON_DEV_URL'] = await this.#http.listen();
      while (!signal.aborted) {
        if (this.#session.signal.aborted) {
          this.#session = new AbortController();
          await this.#whileStopped?.();
          continue;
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
    this.#restart(() => this.#cluster.deleteData());
  }

  /** The version of the data to which `undo` would return; undefined if there is none. */
  get undoVersion(): number | undefined {
    return (this.#offered ?? this.#cluster.history.find())?.version;
  }

  /** Returns to the data that was offered, or else to the code and data from before the last deploy. */
  undo(): void {
    const target = this.#offered ?? this.#cluster.history.find();
    if (target !== undefined) {
      this.#goBack(target, target === this.#offered);
    }
  }

  /** Deploys the release that was held back because it loses data, if there is one and the source still builds it. */
  acceptLoss(): void {
    if (this.#lossy !== undefined) {
      this.#lossy.isAccepted = true;
      this.#serviceWatch?.invalidate();
    }
  }

  #restart(whileStopped: () => unknown): void {
    this.#lossy = undefined;
    this.#offered = undefined;
    this.#awaitsSave = false;
    this.#whileStopped = whileStopped;
    this.#session.abort();
  }

  /** @param isForSource whether the source is deployed onto the earlier data */
  #goBack(target: Checkpoint, isForSource: boolean): void {
    const { onEvent } = this.#options;
    this.#restart(async () => {
      try {
        const laterCallCount = await this.#cluster.goBack(target, isForSource);
        this.#awaitsSave = !isForSource;
        this.#rerunHash = undefined;
        onEvent({ kind: 'restored', release: this.#cluster.readRelease()!, laterCallCount });
      } catch (error) {
        onEvent({ kind: 'note', text: `The data could not go back: ${messageOf(error)}` });
      }
    });
  }

  /** Only the last step reruns by itself: an earlier one may be weeks of data away. */
  #checkMigrations(active: AnyService, next: AnyService, { hash }: Release): void {
    for (const step of editedMigrations(active, next)) {
      const isLast = step === active.version - 1 && hash !== this.#rerunHash;
      const target = isLast ? this.#cluster.history.find(step) : undefined;
      const outcome = target
        ? `Running it on the data of version ${target.version}.`
        : `It does not run, because the data already has version ${active.version}. Raise \`version\` and add a step, or press r to reset.`;
      this.#options.onEvent({ kind: 'note', text: `migrate[${step}] has changed. ${outcome}` });
      if (target !== undefined) {
        this.#rerunHash = hash;
        this.#goBack(target, true);
      }
    }
  }

  killLeader(): void {
    this.#cluster.killLeader();
  }

  async #runSession(signal: AbortSignal): Promise<void> {
    try {
      const release = this.#cluster.readRelease() ?? (await this.#createCluster(signal));
      this.#http.service = loadRelease(release);
      const client = await this.#cluster.start(signal);
      this.#serviceWatch = new SourceWatch((onFile) => this.#deploy(onFile, signal));
      const watches = new Map<Part, SourceWatch>([
        ['service', this.#serviceWatch],
        ['gateway', new SourceWatch((onFile) => this.#loadGateway(onFile))],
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
      await this.#effects.stop();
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
      if (AeronError.is(error) && error.message.includes(CANCELLED.message)) {
        this.#options.onEvent({ kind: 'note', text: 'The deploy was cancelled.' });
        return false;
      }
      this.#options.onEvent({ kind: 'failed', part, error, isServing, offeredVersion: this.#offered?.version });
      return false;
    }
  }

  #build(onFile: OnFile) {
    const { entry } = this.#project;
    onFile(entry);
    return buildRelease(entry, { name: this.#options.name, onFile });
  }

  /** Switches the service and its effects together, or neither. */
  async #deploy(onFile: OnFile, signal: AbortSignal): Promise<void> {
    const beginMs = performance.now();
    let isReloaded = false;
    const awaitsSave = this.#awaitsSave;
    const lossy = this.#lossy;
    this.#awaitsSave = false;
    this.#offered = undefined;
    this.#lossy = undefined;
    try {
      const { release, service } = await this.#build(onFile);
      const effects = await this.#effects.build(this.#http.service!, service, onFile);
      if (awaitsSave) {
        return;
      }
      this.#checkMigrations(this.#http.service!, service, release);
      signal.throwIfAborted();
      this.#offered =
        service.version < this.#http.service!.version ? this.#cluster.history.find(service.version) : undefined;
      isReloaded = effects !== this.#cluster.readEffects();
      if (isReloaded) {
        await this.#effects.stop(); // The old functions must not get the effects of the new release.
      }
      const accepted = lossy?.isAccepted && lossy.hash === release.hash ? lossy.losses : [];
      const isChanged = await this.#cluster.deploy(
        release,
        effects,
        (report) => this.#confirm(report, release, accepted),
        (text) => this.#onConverting(text),
      );
      this.#offered = undefined;
      this.#http.service = service;
      this.#options.onEvent({ kind: 'deployed', release, isChanged, durationMs: performance.now() - beginMs });
    } finally {
      await this.#effects.start(signal);
    }
    if (isReloaded) {
      this.#options.onEvent({ kind: 'reloaded', part: 'effects' });
    }
  }

  /** A save cancels a long change, whose result it would replace. */
  #onConverting(text: string): void {
    this.#options.onEvent({ kind: 'note', text });
    if (this.#serviceWatch!.isOutdated) {
      this.#cluster.cancelDeploy();
    }
  }

  /** The question does not block, so that a save can answer it too. */
  #confirm(report: MigrationReport, { hash }: Release, accepted: readonly string[]): boolean {
    const isConfirmed = isAccepted(report, accepted);
    if (!isConfirmed || accepted.length === 0) {
      this.#options.onEvent({ kind: 'migration', report });
    }
    this.#lossy = isConfirmed ? undefined : { hash, losses: acceptedBy(report), isAccepted: false };
    return isConfirmed;
  }

  async #loadGateway(onFile: OnFile): Promise<void> {
    const code = await bundleSource(this.#project, 'gateway', ['authenticate', 'routes'], onFile);
    this.#http.module = await importBundle<GatewayModule>(this.#project, code);
  }
}
