import { AeronError, absolutePath, defineOptions, findOption, Option } from '../agrona/internal.ts';
import type { AeronArchiveOptions } from '../archive/client/mod.ts';
import type { GivenArchiveOptions } from '../archive/server/mod.ts';
import type { ConsensusModuleOptions } from '../cluster/consensus/mod.ts';
import { committedLog } from '../cluster/files/mod.ts';
import type { GivenServiceOptions } from '../cluster/service/mod.ts';
import type { StandbyOptions } from '../cluster/standby/mod.ts';
import type { GivenDriverOptions } from '../driver/internal.ts';
import type { Platform } from '../platform/mod.ts';
import { CommonContext } from '../protocol/internal.ts';
import { type ServiceModule, withLocation } from '../threads/mod.ts';

/** The options of the components of a node: all components of a member, or only some. */
export interface NodeParts {
  readonly driver?: GivenDriverOptions;
  readonly archive?: GivenArchiveOptions;
  readonly consensusModule?: ConsensusModuleOptions;
  readonly standby?: StandbyOptions;
  readonly services?: ReadonlyArray<ServiceModule | GivenServiceOptions>;
}

/** The parts in startup order: each one uses those before it. */
export const PARTS = ['driver', 'archive', 'consensusModule', 'standby', 'services'] as const satisfies ReadonlyArray<
  keyof NodeParts
>;

/**
 * Which parts of a node have their own threads: none, each of them, or those in the list. The others share a thread. If
 * `services` is in the list, every service has its own.
 */
export type NodeThreads = 'one' | 'each' | ReadonlyArray<keyof NodeParts>;

/** Adds the options by which the components find each other. */
export function connected(
  { driver, archive, consensusModule, standby, services }: NodeParts,
  platform: Platform,
): NodeParts {
  const aeron = driver && { aeronDirectoryName: aeronDirectoryOf(driver, platform) };
  // If the node has all components, no other clients will need the driver's directory after the shutdown.
  const isWhole = driver && services && !platform.environment.get('AERON_DIR_DELETE_ON_SHUTDOWN');
  // Record hashes cost a standalone archive more than a tenth of its CPU time, but only a small share of that of a member.
  const isHashed = (consensusModule ?? standby) && !platform.environment.get('AERON_ARCHIVE_RECORD_HASHES');
  const clusterDir = (consensusModule ?? standby)?.clusterDir;
  const syncedPosition = archive && consensusModule && committedLog(platform, clusterDirOf(consensusModule, platform));
  const archiveContext = (given: AeronArchiveOptions | undefined) => ({
    controlRequestChannel: archive?.localControlChannel,
    controlResponseChannel: archive?.localControlChannel,
    controlRequestStreamId: archive?.localControlStreamId,
    ...given,
  });
  return {
    ...(driver && { driver: { ...(isWhole && { dirDeleteOnShutdown: true }), ...driver, ...aeron } }),
    ...(archive && {
      archive: {
        ...(isHashed && { recordHashes: true }),
        ...(syncedPosition && { syncedPosition }),
        ...archive,
        ...aeron,
      },
    }),
    ...(consensusModule && {
      consensusModule: { ...consensusModule, ...aeron, archiveContext: archiveContext(consensusModule.archiveContext) },
    }),
    ...(standby && { standby: { ...standby, ...aeron, archiveContext: archiveContext(standby.archiveContext) } }),
    ...(services && {
      services: services.map((service) => ({
        clusterDir,
        ...(consensusModule?.authenticatorModule && { authenticatorModule: consensusModule.authenticatorModule }),
        ...(consensusModule?.credentialsSupplier && { credentialsSupplier: consensusModule.credentialsSupplier }),
        ...('serviceModule' in service ? withLocation(service) : service),
        ...aeron,
        archiveContext: archiveContext(service.archiveContext),
      })),
    }),
  };
}

/**
 * The backoff of threads that pass messages to each other through shared memory, which wakes nobody. They do not spin, because the
 * next one may need the core, and they yield for longer than usual, because the delays of sleeping threads add up.
 */
export const BACKOFF_AMONG_THREADS = '0-100-50us-1ms';

/** Gives the driver of a node with several threads the backoff of the others, unless the user has chosen how it idles. */
export function amongThreads(group: NodeParts, { environment }: Platform): NodeParts {
  const { driver } = group;
  const isChosen =
    driver?.sharedIdleStrategy ||
    driver?.sharedIdleStrategyInitArgs ||
    environment.get('AERON_SHARED_IDLE_STRATEGY') ||
    environment.get('AERON_SHARED_IDLE_STRATEGY_INIT_ARGS');
  return driver === undefined || isChosen
    ? group
    : { ...group, driver: { ...driver, sharedIdleStrategyInitArgs: BACKOFF_AMONG_THREADS } };
}

/** A separate definition of this one option, because the driver's options would load its code. */
const AERON_DIR = defineOptions({
  aeronDirectoryName: Option.path({ property: 'aeron.dir', description: 'Directory of the media driver.' }),
});

/** Returns the directory that the user has named for a media driver, in its options or in the environment. */
export function namedAeronDirectory(options: GivenDriverOptions, platform: Platform): string | undefined {
  return findOption(AERON_DIR, 'aeronDirectoryName', options, platform);
}

function clusterDirOf({ clusterDir }: ConsensusModuleOptions, { environment }: Platform): string {
  return clusterDir ?? (environment.get('AERON_CLUSTER_DIR') || 'aeron-cluster');
}

/** Returns the absolute path of the directory that a media driver with these options uses. */
function aeronDirectoryOf(options: GivenDriverOptions, platform: Platform): string {
  return absolutePath(platform, namedAeronDirectory(options, platform) ?? CommonContext.chooseAeronDirectory(platform));
}

/**
 * Groups the parts by thread, in the order in which the threads have to start.
 * @throws AeronError CONFIGURATION when `threads` names an unknown part
 */
export function byThread(parts: NodeParts, threads: NodeThreads): NodeParts[] {
  const own = threads === 'one' ? [] : threads === 'each' ? PARTS : threads;
  for (const name of own) {
    if (!PARTS.includes(name)) {
      throw new AeronError(
        'CONFIGURATION',
        `option threads: unknown part '${name}'; use 'one', 'each', or a list of ${PARTS.join(', ')}`,
      );
    }
  }
  const shared: NodeParts = {};
  return PARTS.flatMap((name) => {
    const part = { [name]: parts[name] };
    if (part[name] === undefined) {
      return [];
    }
    if (own.includes(name)) {
      return name === 'services' ? parts.services!.map((service) => ({ services: [service] })) : [part];
    }
    const isFirst = Object.keys(shared).length === 0;
    Object.assign(shared, part);
    return isFirst ? [shared] : [];
  });
}
