import { MIB, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import type { ConsensusModuleOptions } from '../../cluster/consensus/mod.ts';
import type { MemberDirectory } from '../../cluster/files/mod.ts';
import { defaultPlatform } from '../../platform/mod.ts';
import { moduleUrl } from '../../threads/mod.ts';
import type { ClusterNodeOptions } from '../cluster-node.ts';
import { endpointsOf, type MemberAddress, PORTS_OF_MEMBER } from '../member-addresses.ts';
import { withNetworkDefaults } from '../network-defaults.ts';
import type { MemberOptions } from './member-options.ts';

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
/**
 * A larger state gets a snapshot when the log is as long as it, so that snapshots write no more than the log does, or when the
 * service has worked for this time. A crash may come at the end of the next snapshot, and the replay should take under a minute.
 */
const MAX_REPLAY_NS = 30 * SECOND_NS;
/** A service with few calls has a snapshot once a day, so that a new version of it applies no calls of long ago. */
const SNAPSHOT_INTERVAL_NS = 24 * 3600 * SECOND_NS;

interface Place {
  readonly address: MemberAddress;
  readonly clusterMembers: string;
  readonly files: MemberDirectory;
  readonly aeronDirectoryName: string;
}

/** The service of a member, and what it needs from the consensus module. */
export interface HostedService {
  readonly service: ClusterNodeOptions['services'][number];
  readonly consensusModule?: Partial<ConsensusModuleOptions> | undefined;
}

export function containerOptionsOf({ determinismGuard = true, handlerBudgetMs = 100 }: MemberOptions): {
  readonly determinismGuard: boolean;
  readonly handlerBudgetNs: number;
} {
  return { determinismGuard, handlerBudgetNs: handlerBudgetMs * MILLISECOND_NS };
}

/** The five endpoints of a member. A cluster of Java may have them in any order, which its own list of members gives. */
export function ownEndpoints(address: MemberAddress, { member, node }: MemberOptions): readonly string[] {
  const entries = String(node?.consensusModule?.clusterMembers ?? '').split('|');
  const own = entries.map((entry) => entry.split(',').map((part) => part.trim())).find(([id]) => id === `${member}`);
  return own !== undefined && own.length > PORTS_OF_MEMBER ? own.slice(1, 1 + PORTS_OF_MEMBER) : endpointsOf(address);
}

/** Translates the options of a member into those of its components. */
export function productionOptions(
  options: MemberOptions,
  { address, clusterMembers, files, aeronDirectoryName }: Place,
  hosted: HostedService,
): ClusterNodeOptions {
  const { member, join, fileSyncLevel = 1, credentials, authenticator, node = {} } = options;
  const { root: directory, clusterDir, archiveDir } = files;
  const needsJava = files.has('java-compatible');
  const maxReplayNs = node.consensusModule?.snapshotLogLength === undefined ? MAX_REPLAY_NS : 0;
  const replicationChannel = `aeron:udp?endpoint=${address.host}:0|alias=copy`;
  return {
    driver: withNetworkDefaults(
      {
        aeronDirectoryName,
        ipcTermBufferLength: TERM_LENGTH,
        lowStorageWarningThreshold: 0,
        ...node.driver,
        ...(credentials !== undefined && { credentials }),
      },
      defaultPlatform(),
    ),
    archive: {
      archiveDir,
      controlChannel: `aeron:udp?endpoint=${ownEndpoints(address, options).at(-1)}`,
      replicationChannel,
      recordingEventsEnabled: false,
      fileSyncLevel,
      catalogFileSyncLevel: fileSyncLevel,
      ...node.archive,
    },
    consensusModule: {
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
      agreedClusterTime: !needsJava,
      snapshotLogLength: SNAPSHOT_LOG_LENGTH,
      snapshotIntervalNs: SNAPSHOT_INTERVAL_NS,
      purgeLog: !needsJava,
      purgeUnlistedRecordings: !needsJava,
      ...hosted.consensusModule,
      ...(authenticator !== undefined && { authenticatorModule: moduleUrl(authenticator) }),
      ...node.consensusModule,
    },
    services: [{ ...containerOptionsOf(options), maxReplayNs, ...hosted.service }],
  };
}
