import { checkEffects } from '../kit/client/mod.ts';
import type { AnyEffects, AnyService } from '../kit/definition/mod.ts';
import { type EffectWorker, runEffects } from '../kit/mod.ts';
import { AeronError } from '../platform/mod.ts';
import type { DevCluster } from './dev-cluster.ts';
import { bundleSource, importBundle } from './import-source.ts';
import type { DevProject } from './project.ts';

/** The worker that runs `effects.ts` as it was when the active release was deployed. */
export class DevEffects {
  readonly #project: DevProject;
  readonly #cluster: DevCluster;
  readonly #onError: (error: unknown) => void;
  #running: { readonly functions: AnyEffects; readonly worker: EffectWorker } | undefined;

  constructor(project: DevProject, cluster: DevCluster, onError: (error: unknown) => void) {
    this.#project = project;
    this.#cluster = cluster;
    this.#onError = onError;
  }

  /**
   * Returns the bundle of the current source, after checking that it loads and fits the next service.
   * @throws AeronError BUILD_FAILED
   */
  async build(active: AnyService, service: AnyService, onFile: (path: string) => void): Promise<string> {
    const code = await this.#bundle(onFile);
    const functions = await this.#load(code).catch((cause) => {
      throw new AeronError('BUILD_FAILED', 'the effects failed to load', { cause });
    });
    // A rename that is saved in only one of the files removes a function, or leaves one over.
    const before = this.#running?.functions;
    const hasSpare = Object.entries(functions ?? {}).some(
      ([name, each]) => typeof each === 'function' && !Object.hasOwn(service.effects, name),
    );
    const lost =
      before &&
      Object.keys(service.effects).find(
        (name) => !functions?.[name] && (before[name] || (hasSpare && !Object.hasOwn(active.effects, name))),
      );
    if (lost !== undefined) {
      throw new AeronError(
        'BUILD_FAILED',
        `the service declares the effect '${lost}', but \`effects\` has no function for it. Change both, or restart \`aeron dev\` if another worker runs it`,
      );
    }
    return code;
  }

  /** Starts the worker with the stored bundle, unless it is running. */
  async start(signal: AbortSignal): Promise<void> {
    if (this.#running !== undefined) {
      return;
    }
    try {
      // No bundle is stored until a save has been accepted.
      const code = this.#cluster.readEffects() ?? (await this.#bundle(() => {}).catch(() => ''));
      const effects = await this.#load(code);
      if (effects !== undefined) {
        const credentials = this.#project.keys.pathOf('operator');
        const worker = await runEffects({ members: this.#cluster.members, credentials, signal, effects });
        const running = { functions: effects, worker };
        this.#running = running;
        worker.closed.catch((error) => {
          this.#running = this.#running === running ? undefined : this.#running;
          this.#onError(error);
        });
      }
    } catch (error) {
      signal.throwIfAborted();
      this.#onError(error);
    }
  }

  async stop(): Promise<void> {
    await this.#running?.worker.close();
    this.#running = undefined;
  }

  #bundle(onFile: (path: string) => void): Promise<string> {
    return bundleSource(this.#project, 'effects', ['effects'], onFile);
  }

  async #load(code: string): Promise<AnyEffects | undefined> {
    const effects = (await importBundle<{ effects?: AnyEffects }>(this.#project, code))?.effects;
    if (effects !== undefined) {
      checkEffects(effects);
    }
    return effects;
  }
}
