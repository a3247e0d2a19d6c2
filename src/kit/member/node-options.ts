import { AtomicBuffer, MIB, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import { ClusterMarkFile, type MemberDirectory } from '../../cluster/files/mod.ts';
import { type ClusterNodeOptions, moduleUrl } from '../../launch/internal.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { outlineOf } from '../code/definition/mod.ts';
import type { AnyService, Service } from '../definition/mod.ts';
import { appVersionOf, type StopSignal } from '../host/mod.ts';
import { endpointsOf, type MemberAddress } from '../members.ts';
import type { MemberThread } from '../service-in-thread.ts';
import { serviceModuleOf } from '../service-module.ts';
import type { RunningHandler } from './handler-watch.ts';
import type { Hold } from './interrupted-start.ts';
import type { ReleasePolicy } from './member-releases.ts';
import { retentionOf } from './retention.ts';
import type { ServeOptions } from './serve-options.ts';

/**
 * The maximum number of connected clients, of which each member is one. The counters of a member are enough for 4800.
 * Upstream's default is 10.
 */
const MAX_CLIENTS = 4000;
/**
 * The term length of the log, of replays and of snapshots, in bytes. A message can be an eighth of it long, and each of
 * these streams uses up to three terms of memory. Upstream's default of 64 MiB does not fit into a container.
 */
const TERM_LENGTH = 4 * MIB;
/**
 * The length of the log after which the members take a snapshot. A restart applies about as much again, which takes some
 * seconds. A snapshot takes memory and processor time, so it must be rare: at 1,000 calls in a second, there is one in half an hour.
 */
const SNAPSHOT_LOG_LENGTH = 256 * MIB;
/** A service with few calls has a snapshot once a day, so that a new version of it applies no calls of long ago. */
const SNAPSHOT_INTERVAL_NS = 24 * 3600 * SECOND_NS;

export interface Place {
  readonly addresses: readonly MemberAddress[];
  readonly address: MemberAddress;
  readonly clusterMembers: string;
  readonly files: MemberDirectory;
  readonly module: string | undefined;
  readonly hold: Hold | undefined;
  readonly stopSignal: StopSignal;
  readonly policy: ReleasePolicy;
  readonly aeronDirectoryName: string;
}

/** Translates the options of `serve` into those of the components of a node. */
export async function nodeOptions(
  service: Service,
  {
    member,
    join,
    acceptChangedReplay,
    fileSyncLevel = 1,
    determinismGuard = true,
    handlerBudgetMs = 100,
    retention,
    credentials,
    authenticator,
    node = {},
  }: ServeOptions,
  {
    addresses,
    address,
    clusterMembers,
    files: { root: directory, clusterDir, archiveDir },
    aeronDirectoryName,
    module,
    hold,
    stopSignal,
    policy,
  }: Place,
  running: RunningHandler,
): Promise<ClusterNodeOptions> {
  const replicationChannel = `aeron:udp?endpoint=${address.host}:0`;
  const appVersion = appVersionOf(service);
  const ingressEndpoints = addresses.map(({ host, port }) => `${host}:${port}`);
  const isNumbered = defaultPlatform().environment.get('AERON_CLUSTER_ID') !== undefined;
  const ownClusterId = () => clusterIdIn(`${directory}/cluster`, defaultPlatform()) ?? clusterIdOf(service.name);
  const clusterId = node.consensusModule?.clusterId ?? (isNumbered ? undefined : ownClusterId());
  const cluster = clusterId === undefined ? {} : { clusterId };
  const containerOptions = { determinismGuard, appVersion, handlerBudgetNs: handlerBudgetMs * MILLISECOND_NS };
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
    driver: {
      aeronDirectoryName,
      ipcTermBufferLength: TERM_LENGTH,
      lowStorageWarningThreshold: 0,
      ...node.driver,
      ...(credentials !== undefined && { credentials }),
    },
    archive: {
      archiveDir,
      controlChannel: `aeron:udp?endpoint=${endpointsOf(address).at(-1)}`,
      replicationChannel,
      recordingEventsEnabled: false,
      fileSyncLevel,
      catalogFileSyncLevel: fileSyncLevel,
      ...node.archive,
    },
    consensusModule: {
      ...cluster,
      clusterDir,
      memberDir: directory,
      clusterMemberId: member,
      clusterMembers,
      ...(join !== undefined && { joinsCluster: join }),
      ingressChannel: 'aeron:udp',
      logChannel: `aeron:udp?term-length=${TERM_LENGTH}`,
      replicationChannel,
      fileSyncLevel,
      maxConcurrentSessions: MAX_CLIENTS,
      appVersion,
      agreedClusterTime: true,
      acceptSecondPublications: false,
      snapshotsInBackground: true,
      snapshotLogLength: SNAPSHOT_LOG_LENGTH,
      snapshotIntervalNs: SNAPSHOT_INTERVAL_NS,
      purgeLog: true,
      purgeUnlistedRecordings: true,
      ...retained?.consensusModule,
      ...(authenticator !== undefined && { authenticatorModule: moduleUrl(authenticator) }),
      ...node.consensusModule,
    },
    services: [{ ...cluster, ...containerOptions, ...hosted }],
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
function clusterIdIn(clusterDir: string, { files }: Platform): number | undefined {
  const path = `${clusterDir}/${ClusterMarkFile.FILENAME}`;
  try {
    return files.exists(path)
      ? ClusterMarkFile.headerIn(path, AtomicBuffer.copyOf(files.readWhole(path))).clusterId
      : undefined;
  } catch {
    // The member reports the damaged file when it starts.
    return undefined;
  }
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
): Promise<ClusterNodeOptions['services'][number]> {
  if (module === undefined) {
    const { serviceInThisThread } = await import('../service-in-thread.ts');
    return { clusteredService: serviceInThisThread(service as AnyService, ingressEndpoints, thread) };
  }
  const { serviceModule, serviceArguments = [] } = serviceModuleOf(moduleUrl(module), service.name, ingressEndpoints);
  return { serviceModule, serviceArguments: [...serviceArguments, thread] };
}
