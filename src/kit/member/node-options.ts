import { ClusterMarkFile, readFilledHeader } from '../../cluster/files/mod.ts';
import {
  containerOptionsOf,
  type HostedService,
  type MemberSite,
  moduleUrl,
  retentionOf,
} from '../../launch/internal.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { outlineOf } from '../code/definition/mod.ts';
import type { AnyService, Service } from '../definition/mod.ts';
import { appVersionOf, type StopSignal } from '../host/mod.ts';
import type { MemberThread } from '../service-in-thread.ts';
import { serviceModuleOf } from '../service-module.ts';
import type { RunningHandler } from './handler-watch.ts';
import type { Hold } from './interrupted-start.ts';
import type { ReleasePolicy } from './member-releases.ts';
import type { ServeOptions } from './serve-options.ts';

/** What the host of a kit service needs, apart from the options of `serve`. */
interface Hosting {
  readonly module: string | undefined;
  readonly hold: Hold | undefined;
  readonly stopSignal: StopSignal;
  readonly policy: ReleasePolicy;
  readonly running: RunningHandler;
}

/** Returns the options that a kit service adds to those of every member. */
export async function hostedService(
  service: Service,
  given: ServeOptions,
  { addresses, files: { root: directory, clusterDir, archiveDir } }: MemberSite,
  { module, hold, stopSignal, policy, running }: Hosting,
): Promise<HostedService> {
  const { acceptChangedReplay, retention, node = {} } = given;
  const appVersion = appVersionOf(service);
  const ingressEndpoints = addresses.map(({ host, port }) => `${host}:${port}`);
  const isNumbered = defaultPlatform().environment.get('AERON_CLUSTER_ID') !== undefined;
  const ownClusterId = () => clusterIdIn(`${directory}/cluster`, defaultPlatform()) ?? clusterIdOf(service.name);
  const clusterId = node.consensusModule?.clusterId ?? (isNumbered ? undefined : ownClusterId());
  const cluster = clusterId === undefined ? {} : { clusterId };
  const containerOptions = { ...containerOptionsOf(given), appVersion };
  const options = { isReporting: true, verifies: true, acceptChangedReplay, directory, stopSignal } as const;
  const retained = retentionOf(retention, defaultPlatform());
  const thread = {
    outline: outlineOf(service as AnyService),
    options: { ...options, ...retained?.host },
    policy,
    running,
    archiveDir,
    clusterDir,
    containerOptions,
  };
  const hosted = hold
    ? { clusteredService: hold.service, determinismGuard: false }
    : await serviceOf(service, module, ingressEndpoints, thread);
  return {
    consensusModule: {
      ...cluster,
      appVersion,
      acceptSecondPublications: false,
      snapshotsInBackground: true,
      ...retained?.consensusModule,
    },
    service: { ...cluster, ...containerOptions, ...hosted },
  };
}

/**
 * Derives the cluster id of a service from its name, in the range 1 to 9973, so that consoles, metrics and alerts can
 * tell clusters apart. The files of members contain the id, so this function must never change.
 */
export function clusterIdOf(service: string): number {
  return 1 + new TextEncoder().encode(service).reduce((hash, byte) => (31 * hash + byte) % 9973, 0);
}

/** Reads the cluster id from existing data; undefined if there is none. Earlier releases may have used another id. */
function clusterIdIn(clusterDir: string, platform: Platform): number | undefined {
  return [ClusterMarkFile.FILENAME, ClusterMarkFile.filenameForService(0)]
    .map((name) => readFilledHeader(platform, `${clusterDir}/${name}`))
    .find((header) => header !== undefined)?.clusterId;
}

/**
 * Returns the service itself to run it in this thread, or its module to run it in a worker thread, which reports the
 * running handler to this one.
 */
async function serviceOf(
  service: Service,
  module: string | URL | undefined,
  ingressEndpoints: readonly string[],
  thread: MemberThread,
): Promise<HostedService['service']> {
  if (module === undefined) {
    const { serviceInThisThread } = await import('../service-in-thread.ts');
    return { clusteredService: serviceInThisThread(service as AnyService, ingressEndpoints, thread) };
  }
  const { serviceModule, serviceArguments = [] } = serviceModuleOf(moduleUrl(module), service.name, ingressEndpoints);
  return { serviceModule, serviceArguments: [...serviceArguments, thread] };
}
