import { messageOf } from '../agrona/internal.ts';
import { heap, isFollowingDebugger, runWithin, ServiceCopy, watchdog } from '../launch/internal.ts';
import { defaultPlatform } from '../platform/mod.ts';
import { type LoadedCode, loadDefinition, loadedCode, type Outline } from './code/definition/mod.ts';
import { adoptedIn, isReleaseFile, loadRelease, readRelease } from './code/release/mod.ts';
import type { AnyService } from './definition/mod.ts';
import { copyDiffers, type HostOptions, KitService, RunningCall, type ServiceThread } from './host/mod.ts';
import { debuggerOptions } from './member/debugger-options.ts';
import { type RunningHandler, runningObserver } from './member/handler-watch.ts';
import { type ReleasePolicy, releaseStoreOf } from './member/member-releases.ts';
import { serviceModuleOf } from './service-module.ts';

const ORIGIN = 'option module =';
/** Copies run with a low priority. */
const LOAD_TIMEOUT_MS = 120_000;

/** The data that the worker thread of a member receives, besides its service. */
export interface MemberThread {
  /** The definition that was given to `serve`. */
  readonly outline: Outline;
  readonly options: Omit<HostOptions, 'observers' | 'onSnapshotLoaded' | 'releases'>;
  readonly policy?: ReleasePolicy;
  /** Shared memory that tells the launching thread which handler is running. */
  readonly running: RunningHandler;
  readonly archiveDir: string;
  readonly clusterDir: string;
  /** The container options that also apply to the copy of the service. */
  readonly containerOptions: { readonly determinismGuard: boolean; readonly appVersion: number };
}

/** The data that the thread of a copy receives. That of a standby gets no `code`, and a restore no `outline` either. */
interface CopyThread {
  readonly outline?: Outline;
  readonly options?: MemberThread['options'];
  /** Where a restore expects the file `running-call`. */
  readonly runningCallDirectory?: string;
  readonly code?: LoadedCode | undefined;
  readonly policy?: ReleasePolicy;
}

/**
 * Loads the module of a definition in a worker thread, and creates its service.
 * @param module the URL of a module that exports the service, or of a release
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
  const { files } = defaultPlatform();
  const release = isReleaseFile(module) ? readRelease(module, files) : undefined;
  const directory = thread?.options?.directory;
  const adopted = directory && adoptedIn(directory, files);
  // This instance applies only the log before the first switch.
  const released =
    release &&
    loadRelease(adopted ? readRelease(adopted, files) : release, { timeoutMs: LOAD_TIMEOUT_MS, asDefinition: true });
  const policy = { program: module, ...thread?.policy };
  const releases = releaseStoreOf(policy, ingressEndpoints.length > 0 ? release : undefined);
  if (thread === undefined || !('running' in thread)) {
    const found =
      released ??
      (await (thread?.code === undefined
        ? loadDefinition(module, name, ORIGIN, thread?.outline)
        : loadSameCode(module, name!, thread.outline!, thread.code)));
    return new KitService(found, ingressEndpoints, undefined, {
      verifies: true,
      ...thread?.options,
      ...(thread?.runningCallDirectory !== undefined && { observers: [new RunningCall(thread.runningCallDirectory)] }),
      releases,
      watchdog,
      heapLimit: heap.limit,
    });
  }
  const { outline, options, running, archiveDir, clusterDir, containerOptions } = thread;
  const found = released ?? (await loadDefinition(module, name, ORIGIN, outline));
  const copied: CopyThread = {
    outline,
    policy: { ...policy, program: module },
    code: released ? undefined : loadedCode(found, module, files),
    options: { role: 'copy', directory: options.directory },
  };
  // The queries of a release are immutable, so it no longer matters whether the module has changed.
  const service = () => ({
    ...serviceModuleOf(module, name),
    serviceArguments: [
      module,
      name,
      [],
      kit.core.releases.active ? { policy: copied.policy, options: copied.options } : copied,
    ],
    ...containerOptions,
    clusterDir,
  });
  const copies: ServiceThread = {
    runWithin: isFollowingDebugger() ? watchdog() : runWithin,
    openCopy: (isBackground, start) =>
      new ServiceCopy({ service: service(), archiveDir, clusterDir, isExpendable: true, start }, isBackground),
    sharesPages: true,
    lackOfMemory: heap.lackOfMemory,
    heap,
  };
  const kit: KitService = new KitService(found, ingressEndpoints, copies, {
    ...options,
    releases,
    watchdog,
    heapLimit: heap.limit,
    ...debuggerOptions(() => kit, [runningObserver(running), new RunningCall(options.directory!)]),
  });
  return kit;
}

/** Hosts the service of a member on the event loop, where it has no copies. */
export function serviceInThisThread(
  service: AnyService,
  ingressEndpoints: readonly string[],
  { options, policy = {} }: MemberThread,
): KitService {
  const observed = debuggerOptions(() => kit, [new RunningCall(options.directory!)]);
  const own = { heap, watchdog, ...observed, releases: releaseStoreOf(policy) };
  const kit: KitService = new KitService(service, ingressEndpoints, undefined, {
    ...options,
    ...own,
    heapLimit: heap.limit,
  });
  return kit;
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
