import { AeronError } from '../agrona/internal.ts';
import { heap, runWithin, ServiceCopy } from '../launch/internal.ts';
import type { AnyService } from './definition/mod.ts';
import { type RunningHandler, watched } from './handler-watch.ts';
import { KitService, type ServiceThread } from './host/mod.ts';
import { serviceModuleOf, thisThread } from './service-module.ts';

/** The data that the worker thread of a member receives, besides its service. */
export interface MemberThread {
  /** Shared memory that tells the launching thread which handler is running. */
  readonly running: RunningHandler;
  readonly archiveDir: string;
  readonly clusterDir: string;
  /** The container options that also apply to the copy of the service. */
  readonly containerOptions: { readonly determinismGuard: boolean; readonly appVersion: number };
}

/**
 * Loads the module of a definition in the worker thread of a member, and creates its service.
 * @param module the URL of a module that exports the service
 * @param ingressEndpoints as for `KitService`
 * @param thread for the service of a member; without it, the service only replays a log
 * @throws AeronError CONFIGURATION
 */
export default async function loadKitService(
  module: string,
  name: string | undefined,
  ingressEndpoints: readonly string[] = [],
  thread?: MemberThread,
): Promise<KitService> {
  const exports = await load(module);
  const objects = Object.values(exports).filter((each) => typeof each === 'object' && each !== null);
  const service = (objects as Partial<AnyService>[]).find((each) =>
    name === undefined ? each.commands !== undefined : each.name === name,
  );
  if (service === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `option module = ${module} does not export ${name === undefined ? 'a service' : `the service '${name}'`}, but: ` +
        `${Object.keys(exports).join(', ') || 'nothing'}; write export const ${name ?? 'ledger'} = defineService({ ... }) there`,
    );
  }
  const found = service as AnyService;
  return thread === undefined
    ? new KitService(found, ingressEndpoints)
    : new KitService(
        watched(found, thread.running),
        ingressEndpoints,
        serviceThreadOf(module, found.name, thread),
        true,
      );
}

function serviceThreadOf(
  module: string,
  name: string,
  { running, archiveDir, clusterDir, containerOptions }: MemberThread,
): ServiceThread {
  const service = { ...serviceModuleOf(module, name), ...containerOptions, clusterDir };
  return {
    runWithin(limitMs, task) {
      const hasReturned = runWithin(limitMs, task);
      if (!hasReturned) {
        running[0] = 0;
      }
      return hasReturned;
    },
    openCopy: (isBackground) => new ServiceCopy({ service, archiveDir, clusterDir }, isBackground),
    get hasRoomForCopy() {
      return heap.hasRoomForCopy;
    },
    heap,
  };
}

async function load(module: string): Promise<Readonly<Record<string, unknown>>> {
  thisThread.isLoadingService = true;
  try {
    return await import(module);
  } catch (cause) {
    const reason = reasonOf(cause as Error, module);
    throw new AeronError('CONFIGURATION', `option module = ${module} cannot be loaded: ${reason}`, { cause });
  } finally {
    thisThread.isLoadingService = false;
  }
}

/** Explains why a module could not be loaded, in more detail than Node.js. */
function reasonOf({ name, message, code }: Error & { readonly code?: string }, module: string): string {
  if (code === 'ERR_UNKNOWN_FILE_EXTENSION' && /\.[cm]?ts$/.test(module)) {
    return 'this release of Node.js does not run TypeScript; compile the module and name its .js file, or use Node.js 22.18 or later';
  }
  if (code === 'ERR_MODULE_NOT_FOUND' && message.includes(`'${decodeURIComponent(new URL(module).pathname)}'`)) {
    return (
      "there is no such file; write new URL('./service.js', import.meta.url) for a file in the directory of your program. If it is TypeScript, compile it " +
      'first, or name the .ts file if your Node.js runs that'
    );
  }
  return name === 'SyntaxError' ? `${message}; run it with \`node\` to see where` : message;
}
