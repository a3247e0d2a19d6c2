import {
  ALLOW_ALL,
  type Authenticator,
  type AuthorisationService,
  authenticatorOf,
  type CredentialsSupplier,
  createIdleStrategy,
  DENY_ALL,
  type IdleStrategy,
  identityOf,
  machineClock,
  missingOption,
  NullCredentialsSupplier,
  type OptionSources,
  resolveOptions,
  SECOND_NS,
  SemanticVersion,
} from '../../agrona/internal.ts';
import { type LocalArchiveOptions, localArchiveOptions } from '../../archive/client/mod.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { ChannelUri, findAeronDirectory } from '../../protocol/internal.ts';
import { BackupQueryDecoder, HeartbeatRequestDecoder, StandbySnapshotDecoder } from '../codecs/mod.ts';
import { MemberDirectory } from '../files/mod.ts';
import { ClusterError } from '../protocol/mod.ts';
import type { ClusterMember } from './core/cluster-member.ts';
import { determineMember, parseClusterMembers } from './core/cluster-members.ts';
import { AgreedClock } from './member/agreed-clock.ts';
import { type ClusterClock, MillisecondClusterClock, NanosecondClusterClock } from './member/cluster-clock.ts';
import {
  CONSENSUS_MODULE_OPTIONS,
  type ConsensusModuleOptions,
  NANOSECOND_CLUSTER_CLOCK,
  type ResolvedOptions,
  type VersionValidator,
} from './options.ts';

const LEAST_JOIN_TIMEOUT_NS = SECOND_NS;
/** Parameters of the log channel that are derived from the position of the log. */
const LOG_POSITION_PARAMETERS = ['init-term-id', 'term-id', 'term-offset'];

/** The options of a consensus module, complete and validated. */
export type ConsensusModuleContext = ResolvedOptions & {
  readonly aeronDirectoryName: string;
  readonly clusterServicesDirectoryName: string;
  readonly markFileDir: string;
  readonly directory: MemberDirectory;
  readonly ingressChannel: string;
  readonly replicationChannel: string;
  readonly agentRoleName: string;
  readonly replicationProgressIntervalNs: number;
  readonly appVersionValidator: VersionValidator;
  readonly idleStrategy: IdleStrategy;
  readonly logger: (text: string) => void;
  readonly platform: Platform;
  readonly clock: ClusterClock;
  /**
   * The same clock when the members agree on the cluster time: it must be updated from the log and from the clocks of
   * the other members.
   */
  readonly agreedClock: AgreedClock | undefined;
  readonly members: readonly ClusterMember[];
  readonly thisMember: ClusterMember;
  readonly authenticator: Authenticator;
  /** The name of `authenticatorSupplier`, for the mark file. */
  readonly authenticatorName: string;
  readonly authorisationService: AuthorisationService;
  /** Whether the options leave it at the default, which lets the machines of members ask for changes. */
  readonly hasDefaultAuthorisation: boolean;
  readonly credentialsSupplier: CredentialsSupplier;
  /** The options for connecting to this node's archive. */
  readonly localArchive: LocalArchiveOptions;
  /**
   * The time that the archive and the services have for joining a log: the heartbeat timeout of the leader, but at
   * least a second, because they send no heartbeats and may have to wait for a disk.
   */
  readonly joinTimeoutNs: number;
  /** Whether the leader sends the log to each member separately, instead of by multicast. */
  readonly isLogMdc: boolean;
};

/**
 * Completes and validates the options given by the user.
 * @throws AeronError CONFIGURATION, NO_PLATFORM; ClusterError INVALID_CLUSTER_MEMBERS; ControlProtocolError
 *   INVALID_CHANNEL
 */
export function createContext(given: ConsensusModuleOptions, givenSources?: OptionSources): ConsensusModuleContext {
  const platform = given.platform ?? given.aeron?.context.platform ?? defaultPlatform();
  const sources = givenSources ?? { environment: platform.environment };
  const options = resolveOptions(CONSENSUS_MODULE_OPTIONS, given, sources);
  const logUri = checkLogChannel(options.logChannel);
  const { leaderHeartbeatTimeoutNs, startupCanvassTimeoutNs, clusterId, clusterMemberId, clusterDir } = options;
  if (startupCanvassTimeoutNs < 2 * leaderHeartbeatTimeoutNs) {
    throw new ClusterError(
      'CONFIGURATION',
      `startupCanvassTimeoutNs=${startupCanvassTimeoutNs} must be at least twice leaderHeartbeatTimeoutNs=${leaderHeartbeatTimeoutNs}`,
    );
  }
  if (options.retentionSeconds > 0 && !options.purgeLog) {
    throw new ClusterError(
      'CONFIGURATION',
      `retentionSeconds=${options.retentionSeconds} needs purgeLog; enable that, or remove the retention`,
    );
  }
  checkExtension(options);
  const members = parseClusterMembers(required(options, 'clusterMembers'));
  const ownClock = clusterClockOf(options, platform);
  const agreedClock = options.agreedClusterTime
    ? new AgreedClock(
        ownClock,
        machineClock(platform.clock),
        members.length,
        options.maxClockJumpSeconds * 1000 || Infinity,
      )
    : undefined;
  return {
    ...options,
    platform,
    aeronDirectoryName:
      options.aeron?.context.aeronDirectoryName ?? options.aeronDirectoryName ?? findAeronDirectory(platform),
    clusterServicesDirectoryName: options.clusterServicesDirectoryName || clusterDir,
    directory: options.memberDir
      ? new MemberDirectory(platform.files, options.memberDir, clusterDir)
      : MemberDirectory.ofCluster(platform.files, clusterDir),
    markFileDir: options.markFileDir || clusterDir,
    ingressChannel: required(options, 'ingressChannel'),
    replicationChannel: required(options, 'replicationChannel'),
    agentRoleName: options.agentRoleName || `consensus-module-${clusterId}-${clusterMemberId}`,
    replicationProgressIntervalNs:
      options.replicationProgressIntervalNs || Math.ceil(options.replicationProgressTimeoutNs / 10),
    appVersionValidator: options.appVersionValidator ?? isSameMajorVersion,
    idleStrategy: options.idleStrategy ?? createIdleStrategy(options.idleStrategyName, platform),
    logger: options.logger ?? (() => {}),
    clock: agreedClock ?? ownClock,
    agreedClock,
    members,
    thisMember: determineMember(members, clusterMemberId, options.memberEndpoints),
    authenticator: authenticatorOf(options),
    authenticatorName: options.authenticatorSupplier?.name || options.authenticatorSupplierName,
    credentialsSupplier: options.credentialsSupplier ?? new NullCredentialsSupplier(),
    authorisationService: options.authorisationServiceSupplier?.() ?? authorisationServiceOf(options),
    hasDefaultAuthorisation:
      options.authorisationServiceSupplier === undefined &&
      authorisationServiceOf(options) === ALLOW_BACKUP_AND_STANDBY,
    localArchive: localArchiveOptions(options.archiveContext ?? {}, sources, {
      responseStreamOffset: clusterId * 100 + 100,
      requestAlias: `cm-archive-ctrl-req-cluster-${clusterId}-member-${clusterMemberId}`,
      responseAlias: `cm-archive-ctrl-resp-cluster-${clusterId}-member-${clusterMemberId}`,
    }),
    joinTimeoutNs: Math.max(leaderHeartbeatTimeoutNs, LEAST_JOIN_TIMEOUT_NS),
    isLogMdc: logUri.isUdp && logUri.get('endpoint') === undefined,
  };
}

function checkExtension({ consensusModuleExtension, extensionModule, serviceCount }: ResolvedOptions): void {
  if (consensusModuleExtension === undefined && extensionModule) {
    throw new ClusterError(
      'CONFIGURATION',
      `option extensionModule = '${extensionModule}' is only loaded by 'aeron-ts/launch'; give an engine its consensusModuleExtension`,
    );
  }
  if (consensusModuleExtension === undefined && serviceCount === 0) {
    throw new ClusterError(
      'CONFIGURATION',
      'serviceCount=0 needs a consensusModuleExtension or an extensionModule; set one, or run a service',
    );
  }
  if (consensusModuleExtension !== undefined && serviceCount !== 0) {
    throw new ClusterError(
      'CONFIGURATION',
      `serviceCount=${serviceCount} must be 0 with a consensusModuleExtension, which replaces the services`,
    );
  }
}

function clusterClockOf({ clusterClock }: ResolvedOptions, { clock }: Platform): ClusterClock {
  if (typeof clusterClock !== 'string') {
    return clusterClock;
  }
  return clusterClock === NANOSECOND_CLUSTER_CLOCK
    ? new NanosecondClusterClock(clock)
    : new MillisecondClusterClock(clock);
}

function authorisationServiceOf({ authorisationServiceName }: ResolvedOptions): AuthorisationService {
  switch (authorisationServiceName) {
    case 'ALLOW_ALL':
      return ALLOW_ALL;
    case 'DENY_ALL':
      return DENY_ALL;
    default:
      return ALLOW_BACKUP_AND_STANDBY;
  }
}

/**
 * Allows the requests that backups and standbys need, and all those of members and operators. Upstream:
 * `io.aeron.cluster.AllowBackupAndStandbyAuthorisationService`.
 */
const ALLOW_BACKUP_AND_STANDBY: AuthorisationService = {
  isAuthorised: (protocolId, actionId, _type, principal = new Uint8Array(0)) =>
    ['member', 'operator'].includes(identityOf(principal)?.role ?? '') ||
    (protocolId === BackupQueryDecoder.SCHEMA_ID &&
      (actionId === BackupQueryDecoder.TEMPLATE_ID ||
        actionId === HeartbeatRequestDecoder.TEMPLATE_ID ||
        actionId === StandbySnapshotDecoder.TEMPLATE_ID)),
};

/** The default `appVersionValidator`. Upstream: `io.aeron.cluster.AppVersionValidator`. */
function isSameMajorVersion(contextAppVersion: number, appVersionUnderTest: number): boolean {
  return SemanticVersion.major(contextAppVersion) === SemanticVersion.major(appVersionUnderTest);
}

/** Examples for the options without a default, for the error when one is missing. */
const EXAMPLES = {
  clusterMembers: '0,host0:9002,host0:9003,host0:9004,host0:9005,host0:9001|1,host1:9002,...',
  ingressChannel: 'aeron:udp',
  replicationChannel: 'aeron:udp?endpoint=host0:0',
} as const;

function required(options: ResolvedOptions, name: keyof typeof EXAMPLES): string {
  const value = options[name];
  if (value === undefined || value === '') {
    throw missingOption(CONSENSUS_MODULE_OPTIONS, name, EXAMPLES[name]);
  }
  return value;
}

function checkLogChannel(logChannel: string): ChannelUri {
  const uri = ChannelUri.parse(logChannel);
  const stuck = LOG_POSITION_PARAMETERS.find((name) => uri.containsKey(name));
  if (stuck !== undefined) {
    throw new ClusterError(
      'CONFIGURATION',
      `logChannel=${logChannel} cannot contain ${stuck}, which follows from the log; remove it`,
    );
  }
  return uri;
}
