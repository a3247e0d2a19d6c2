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
  async build(service: AnyService, onFile: (path: string) => void): Promise<string> {
    const code = await bundleSource(this.#project, 'effects', ['effects'], onFile);
    const functions = await this.#load(code).catch((cause) => {
      throw new AeronError('BUILD_FAILED', 'the effects failed to load', { cause });
    });
    const lost = Object.keys(service.effects).find((name) => this.#running?.functions[name] && !functions?.[name]);
    if (lost !== undefined) {
      throw new AeronError(
        'BUILD_FAILED',
        `the service declares the effect '${lost}', but its function was removed. Change both, or restart \`aeron dev\` if another worker runs it`,
      );
    }
    return code;
  }

  /** Starts the worker with the stored bundle, unless it is running. */
  async start(signal: AbortSignal): Promise<void> {
    try {
      const effects = this.#running ? undefined : await this.#load(this.#cluster.readEffects());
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

  async #load(code: string): Promise<AnyEffects | undefined> {
    return (await importBundle<{ effects: AnyEffects }>(this.#project, code))?.effects;
  }
}
