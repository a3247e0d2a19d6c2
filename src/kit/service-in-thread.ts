import { heap, runWithin, ServiceCopy } from '../launch/internal.ts';
import { type RunningHandler, runningObserver } from './handler-watch.ts';
import { KitService, loadDefinition, type ServiceThread } from './host/mod.ts';
import { serviceModuleOf } from './service-module.ts';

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
  const found = await loadDefinition(module, name, 'option module =');
  return thread === undefined
    ? new KitService(found, ingressEndpoints)
    : new KitService(found, ingressEndpoints, serviceThreadOf(module, found.name, thread), {
        isReporting: true,
        observers: [runningObserver(found, thread.running)],
      });
}

function serviceThreadOf(
  module: string,
  name: string,
  { archiveDir, clusterDir, containerOptions }: MemberThread,
): ServiceThread {
  const service = { ...serviceModuleOf(module, name), ...containerOptions, clusterDir };
  return {
    runWithin,
    openCopy: (isBackground) => new ServiceCopy({ service, archiveDir, clusterDir }, isBackground),
    get hasRoomForCopy() {
      return heap.hasRoomForCopy;
    },
    heap,
  };
}
