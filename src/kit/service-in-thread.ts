import { messageOf } from '../agrona/internal.ts';
import { heap, runWithin, ServiceCopy } from '../launch/internal.ts';
import { defaultPlatform } from '../platform/mod.ts';
import { type RunningHandler, runningObserver } from './handler-watch.ts';
import {
  copyDiffers,
  type HostOptions,
  KitService,
  loadDefinition,
  type Outline,
  type ServiceThread,
} from './host/mod.ts';
import { type LoadedCode, loadedCode } from './loaded-code.ts';
import { RunningCall } from './running-call.ts';
import { serviceModuleOf } from './service-module.ts';

const ORIGIN = 'option module =';

/** The data that the worker thread of a member receives, besides its service. */
export interface MemberThread {
  /** The definition that was given to `serve`. */
  readonly outline: Outline;
  readonly options: Omit<HostOptions, 'observers' | 'viewer'>;
  /** Shared memory that tells the launching thread which handler is running. */
  readonly running: RunningHandler;
  readonly archiveDir: string;
  readonly clusterDir: string;
  /** The container options that also apply to the copy of the service. */
  readonly containerOptions: { readonly determinismGuard: boolean; readonly appVersion: number };
}

/** The data that the thread of a copy receives. That of a standby gets no `code`, and a restore only `options`. */
interface CopyThread {
  readonly outline?: Outline;
  readonly options?: MemberThread['options'];
  readonly code?: LoadedCode;
}

/**
 * Loads the module of a definition in a worker thread, and creates its service.
 * @param module the URL of a module that exports the service
 * @param ingressEndpoints as for `KitService`
 * @param thread given by `serve`, and to copies
 * @throws AeronError CONFIGURATION, COPY_DIFFERS
 */
export default async function loadKitService(
  module: string,
  name: string | undefined,
  ingressEndpoints: readonly string[] = [],
  thread?: MemberThread | CopyThread,
): Promise<KitService> {
  if (thread === undefined || !('running' in thread)) {
    const found = await (thread?.code === undefined
      ? loadDefinition(module, name, ORIGIN, thread?.outline)
      : loadSameCode(module, name!, thread.outline!, thread.code));
    return new KitService(found, ingressEndpoints, undefined, { verifies: 'replay', ...thread?.options });
  }
  const { outline, options, running, archiveDir, clusterDir, containerOptions } = thread;
  const { files } = defaultPlatform();
  const found = await loadDefinition(module, name, ORIGIN, outline);
  const copied: CopyThread = {
    outline,
    code: loadedCode(found, module, files),
    options: { verifies: 'copy', directory: options.directory },
  };
  const service = {
    ...serviceModuleOf(module, name),
    serviceArguments: [module, name, [], copied],
    ...containerOptions,
    clusterDir,
  };
  const copies: ServiceThread = {
    runWithin,
    openCopy: (isBackground) => new ServiceCopy({ service, archiveDir, clusterDir }, isBackground),
    get hasRoomForCopy() {
      return heap.hasRoomForCopy;
    },
    heap,
  };
  return new KitService(found, ingressEndpoints, copies, {
    ...options,
    observers: [runningObserver(found, running), new RunningCall(found, options.directory!)],
  });
}

async function loadSameCode(module: string, name: string, outline: Outline, ofMember: LoadedCode) {
  const found = await loadDefinition(module, name, ORIGIN, outline).catch((error) => {
    throw copyDiffers(name, messageOf(error));
  });
  const own = loadedCode(found, module, defaultPlatform().files);
  const changed = [...ofMember].find(([part, hash]) => own.get(part) !== hash);
  if (changed !== undefined) {
    throw copyDiffers(name, `${changed[0]} has changed since the member started`);
  }
  return found;
}
