import { type AgentInvoker, type IdleStrategy, KIB } from '../agrona/internal.ts';
import { ArchiveEngine } from '../archive/server/mod.ts';
import { ConsensusModuleEngine, type ConsensusModuleOptions } from '../cluster/consensus/mod.ts';
import { committedLog } from '../cluster/files/mod.ts';
import { type ClusteredService, ServiceContainerEngine } from '../cluster/mod.ts';
import { DriverEngine } from '../driver/internal.ts';
import { derivedPlatform, type Platform, type ServiceLogSink } from '../platform/mod.ts';

export const AERON_DIRECTORY = '/dev/shm/aeron';
export const ARCHIVE_DIRECTORY = '/archive';
export const CLUSTER_DIRECTORY = '/cluster';
export const INGRESS_PORT = 9002;
export const CONSENSUS_PORT = 9003;
export const LOG_PORT = 9004;
export const CATCHUP_PORT = 9005;
export const ARCHIVE_PORT = 9001;

/** The settings that all members of a cluster share. */
export interface ClusterSettings {
  /** Addresses or host names of the members, by member id. */
  readonly addresses: readonly string[];
  /** The sync level of files: 0 if no machine crashes; otherwise, acknowledged data must be on disk. */
  readonly fileSyncLevel: number;
  /** Number of services of each member. */
  readonly serviceCount: number;
  /** Options of each consensus module, such as timeouts. */
  readonly consensusModule: ConsensusModuleOptions;
  readonly serviceLog?: ServiceLogSink | undefined;
}

/** The environment in which a component of a member is launched. */
export interface ComponentWorld {
  readonly settings: ClusterSettings;
  readonly id: number;
  readonly platform: Platform;
  /** The idle strategy of the shared loop; undefined if the component has its own process. */
  readonly idleStrategy: IdleStrategy | undefined;
  /** The `appVersion` of the consensus module and the services of this member. */
  readonly appVersion?: number | undefined;
  readonly onError: (component: string, error: unknown) => void;
}

function clusterMembersOf({ addresses }: ClusterSettings): string {
  return addresses.map((address, id) => `${id},${endpointsOf(address)}`).join('|');
}

/** The endpoints of the member at an address, in the format of the option `memberEndpoints`. */
export function endpointsOf(address: string): string {
  return [INGRESS_PORT, CONSENSUS_PORT, LOG_PORT, CATCHUP_PORT, ARCHIVE_PORT]
    .map((port) => `${address}:${port}`)
    .join();
}

/** Ingress endpoints for clients: 'id=address:port,...'. */
export function ingressEndpointsOf(addresses: readonly string[]): string {
  return addresses.map((address, id) => `${id}=${address}:${INGRESS_PORT}`).join(',');
}

export function launchDriver({ platform }: ComponentWorld): DriverEngine {
  return DriverEngine.launch({
    platform,
    aeronDirectoryName: AERON_DIRECTORY,
    threadingMode: 'INVOKER',
    dirDeleteOnStart: true,
    publicationTermBufferLength: 64 * KIB,
    ipcTermBufferLength: 64 * KIB,
    counterValuesBufferLength: 1024 * KIB,
    termBufferSparseFile: true,
  });
}

export function launchArchive({ platform, id, idleStrategy, settings, onError }: ComponentWorld): AgentInvoker {
  const { fileSyncLevel, addresses } = settings;
  const archive = ArchiveEngine.launch({
    platform,
    aeronDirectoryName: AERON_DIRECTORY,
    threadingMode: 'INVOKER',
    archiveDir: ARCHIVE_DIRECTORY,
    controlChannel: `aeron:udp?endpoint=${addresses[id]}:${ARCHIVE_PORT}`,
    replicationChannel: `aeron:udp?endpoint=${addresses[id]}:0`,
    recordingEventsEnabled: false,
    segmentFileLength: 128 * KIB,
    catalogCapacity: 64 * KIB,
    fileSyncLevel,
    catalogFileSyncLevel: fileSyncLevel,
    recordHashes: true,
    syncedPosition: committedLog(platform, CLUSTER_DIRECTORY),
    lowStorageSpaceThreshold: 0,
    errorHandler: (error) => onError('archive', error),
    ...(idleStrategy !== undefined && { idleStrategy }),
  });
  return archive.invoker!;
}

export function launchConsensusModule(world: ComponentWorld): AgentInvoker {
  const { platform, id, idleStrategy, settings, appVersion, onError } = world;
  const consensusModule = ConsensusModuleEngine.launch({
    ingressChannel: 'aeron:udp?term-length=64k',
    logChannel: 'aeron:udp?term-length=64k',
    consensusChannel: 'aeron:udp?term-length=64k',
    replicationChannel: `aeron:udp?endpoint=${settings.addresses[id]}:0`,
    appVersion,
    ...settings.consensusModule,
    platform,
    aeronDirectoryName: AERON_DIRECTORY,
    clusterDir: CLUSTER_DIRECTORY,
    clusterMemberId: id,
    clusterMembers: clusterMembersOf(settings),
    serviceCount: settings.serviceCount,
    fileSyncLevel: settings.fileSyncLevel,
    errorHandler: (error) => onError('consensus module', error),
    ...(idleStrategy !== undefined && { idleStrategy }),
  });
  return consensusModule.invoker;
}

export function launchService(
  world: ComponentWorld,
  clusteredService: ClusteredService,
  serviceId: number,
): AgentInvoker {
  const { platform, idleStrategy, appVersion, onError } = world;
  const { serviceLog } = world.settings;
  const container = ServiceContainerEngine.launch({
    platform: serviceLog === undefined ? platform : derivedPlatform(platform, { serviceLog }),
    aeronDirectoryName: AERON_DIRECTORY,
    clusteredService,
    serviceId,
    appVersion,
    clusterDir: CLUSTER_DIRECTORY,
    errorHandler: (error) => onError(`service ${serviceId}`, error),
    ...(idleStrategy !== undefined && { idleStrategy }),
  });
  return container.invoker;
}
