import { isMainThread } from 'node:worker_threads';
import { AeronError } from '../agrona/internal.ts';
import type { ClusteredService, GivenServiceOptions } from '../cluster/service/mod.ts';
import { moduleUrl } from './module-url.ts';

/** A service given as a module, which can be loaded in another thread, with the options of its container. */
export interface ServiceModule extends Omit<GivenServiceOptions, 'clusteredService'> {
  /**
   * The URL or path of a module. Its default export is the service, or a class or function that creates it from
   * `serviceArguments`; the function may be async.
   */
  readonly serviceModule: string | URL;
  /** Arguments for the constructor or function: any values that `structuredClone` accepts. */
  readonly serviceArguments?: readonly unknown[];
}

/** Replaces the path of the module with its URL. */
export function withLocation(module: ServiceModule): ServiceModule {
  return { ...module, serviceModule: moduleUrl(module.serviceModule) };
}

let loadingCount = 0;

/** Whether this worker thread is running the top-level code of a service module. */
export function isLoadingService(): boolean {
  return !isMainThread && loadingCount > 0;
}

/**
 * Loads the module into this thread.
 * @param module with `needsSnapshots`, the service must be able to write and load a snapshot
 * @param construct runs the constructor or factory
 * @throws AeronError CONFIGURATION when it has no service
 */
export async function loadService(
  module: ServiceModule & { readonly needsSnapshots?: boolean },
  construct: (make: () => unknown) => unknown = (run) => run(),
): Promise<GivenServiceOptions> {
  const { serviceModule, serviceArguments = [], needsSnapshots, ...options } = module;
  const exports = await importModule(String(serviceModule));
  const clusteredService = await construct(() => make(exports.default, serviceArguments));
  if (typeof (clusteredService as Partial<ClusteredService> | undefined)?.onSessionMessage !== 'function') {
    throw new AeronError(
      'CONFIGURATION',
      `serviceModule ${serviceModule}: its default export must be a clustered service, or a class or function that creates one`,
    );
  }
  const missing = ['onTakeSnapshot', 'onStart'].filter((name) => !(name in (clusteredService as object)));
  if (needsSnapshots && missing.length > 0) {
    throw new AeronError(
      'CONFIGURATION',
      `the service of ${serviceModule} lacks ${missing.join(' and ')}, so its state would be lost when the log is purged. Save the ` +
        'state in onTakeSnapshot and load it in onStart; a service without state can leave both empty',
    );
  }
  return { ...options, clusteredService: clusteredService as ClusteredService };
}

async function importModule(location: string): Promise<{ readonly default?: unknown }> {
  loadingCount++;
  try {
    return await import(location);
  } catch (cause) {
    throw new AeronError('CONFIGURATION', `serviceModule ${location} cannot be loaded: ${(cause as Error).message}`, {
      cause,
    });
  } finally {
    loadingCount--;
  }
}

function make(exported: unknown, parameters: readonly unknown[]): unknown {
  if (typeof exported !== 'function') {
    return exported;
  }
  return /^class\b/.test(Function.prototype.toString.call(exported))
    ? Reflect.construct(exported, parameters)
    : exported(...parameters);
}
