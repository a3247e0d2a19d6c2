import {
  type AuthenticatorSupplier,
  type AuthorisationServiceSupplier,
  authenticatorModuleOption,
  type CredentialsSupplier,
  defineOptions,
  type ErrorHandler,
  type GivenOptionsOf,
  type IdleStrategy,
  KIB,
  MIB,
  MILLISECOND_NS,
  NULL_VALUE,
  Option,
  type OptionsOf,
  optionsWithoutEffect,
  SECOND_NS,
  SemanticVersion,
  TIMEOUTS,
} from '../../agrona/internal.ts';
import type { AeronArchiveOptions } from '../../archive/client/mod.ts';
import type { Aeron } from '../../client/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import type { ClusterTimeUnit } from '../codecs/mod.ts';
import type { ConsensusModuleExtension } from './extension/consensus-module-extension.ts';
import type { ClusterClock } from './member/cluster-clock.ts';

const MAX_SERVICE_COUNT = 10;
const MIN_SNAPSHOT_LOG_LENGTH = 64 * KIB;

const MILLISECOND_CLUSTER_CLOCK = 'io.aeron.cluster.MillisecondClusterClock';
export const NANOSECOND_CLUSTER_CLOCK = 'io.aeron.cluster.NanosecondClusterClock';
const DEFAULT_AUTHENTICATOR_SUPPLIER = 'io.aeron.security.DefaultAuthenticatorSupplier';

const CLUSTER_CLOCK_WORD = Option.words([MILLISECOND_CLUSTER_CLOCK, NANOSECOND_CLUSTER_CLOCK], {
  property: 'aeron.cluster.clock',
  default: MILLISECOND_CLUSTER_CLOCK,
  description:
    'Unit of the cluster time: of timestamps in the log and of deadlines of timers. It must be the same on all members, and ' +
    'stay so as long as the log exists. In code, a `ClusterClock` is accepted as well.',
});

/** Accepts a name, or an object. */
const CLUSTER_CLOCK: Option.Option<string | ClusterClock, string | ClusterClock> = {
  ...CLUSTER_CLOCK_WORD,
  type: `${CLUSTER_CLOCK_WORD.type}, or an object`,
  accept: (given) => (typeof given === 'object' ? given : CLUSTER_CLOCK_WORD.accept(given as ClusterClockWord)),
  format: String,
};

type ClusterClockWord = typeof MILLISECOND_CLUSTER_CLOCK | typeof NANOSECOND_CLUSTER_CLOCK;

/**
 * Creates the callback that receives the cluster time, given the time unit of the cluster.
 * Upstream: `ConsensusModule.Context.clusterTimeConsumerSupplier`, which receives the whole context.
 */
export type ClusterTimeConsumerSupplier = (timeUnit: ClusterTimeUnit) => (clusterTime: bigint) => void;

/** Whether data of one application version can be used by another. Upstream: `io.aeron.cluster.VersionValidator`. */
export type VersionValidator = (contextAppVersion: number, appVersionUnderTest: number) => boolean;

/** The options of a consensus module. Upstream: `io.aeron.cluster.ConsensusModule.Context`. */
export const CONSENSUS_MODULE_OPTIONS = defineOptions({
  timeouts: TIMEOUTS,
  aeronDirectoryName: Option.path({
    property: 'aeron.dir',
    defaultText: 'as for `Aeron.connect`',
    description: 'Directory of the media driver of this member.',
  }),
  deleteDirOnStart: Option.boolean({
    default: false,
    description: 'Empty the cluster directory at the start. Only for tests: the member forgets its votes and its log.',
  }),
  clusterDir: Option.path({
    property: 'aeron.cluster.dir',
    default: 'aeron-cluster',
    description:
      'Directory of the recording log, the votes and the mark file of this member. Keep it on a disk that survives ' +
      'a restart, beside the directory of the archive.',
  }),
  lowStorageSpaceThreshold: Option.size({
    property: 'aeron.cluster.low.storage.space.threshold',
    default: 16 * MIB,
    description:
      'When the file system of `clusterDir` has less free space, this member takes no new work: a leader refuses ' +
      'clients, or steps down if another member has space. The rest is for work that was accepted before. Upstream has no ' +
      'such limit.',
  }),
  clusterServicesDirectoryName: Option.path({
    property: 'aeron.cluster.services.dir',
    defaultText: '`clusterDir`',
    description: 'Directory in which the services have their mark files, for tools that read them.',
  }),
  memberDir: Option.path({
    property: 'aeron.cluster.member.dir',
    defaultText: 'the parent of `clusterDir`',
    description:
      'Directory of the file `skipped-calls`, which the member passes on to backups and to members that copy its log.',
  }),
  markFileDir: Option.path({
    property: 'aeron.cluster.mark.file.dir',
    defaultText: '`clusterDir`',
    description:
      'Directory of the mark file, which is written every second: a directory in memory spares the disk. A link to ' +
      'it stays in `clusterDir`.',
  }),
  fileSyncLevel: Option.int({
    property: 'aeron.cluster.file.sync.level',
    variables: ['AERON_ARCHIVE_FILE_SYNC_LEVEL'],
    default: 0,
    min: 0,
    max: 2,
    description:
      'When recording log and votes are written to the device. 0: when the operating system decides; after a crash ' +
      'of the machine the member may vote twice, or lose what it has acknowledged. 1: before the member acts on ' +
      'them. 2: the same, with the metadata of the file. Use the same level as for the archive, whose environment variable also applies here.',
  }),
  appVersion: Option.int({
    default: SemanticVersion.compose(0, 0, 1),
    defaultText: '0.0.1',
    description:
      'Version of the application, as `SemanticVersion.compose` makes it. It is written to log and snapshots. ' +
      'Raise the major version when the services no longer understand old logs.',
  }),
  appVersionValidator: Option.object<VersionValidator>({
    defaultText: 'the same major version',
    description: 'Decides whether a log, a snapshot or a member with another `appVersion` is accepted.',
  }),
  clusterId: Option.int({
    property: 'aeron.cluster.id',
    default: 0,
    description: 'Number of this cluster. Clusters whose members share a media driver need different numbers.',
  }),
  clusterMemberId: Option.int({
    property: 'aeron.cluster.member.id',
    default: 0,
    description:
      'Number of this member in `clusterMembers`. It must be different on each member, and stay the same after a ' +
      'restart.',
  }),
  appointedLeaderId: Option.int({
    property: 'aeron.cluster.appointed.leader.id',
    default: NULL_VALUE,
    description:
      'The only member that may become the leader; -1 for any. With an appointed leader, the cluster does not ' +
      'work while that member is down.',
  }),
  clusterMembers: Option.string({
    property: 'aeron.cluster.members',
    description:
      "All members, the same text on each of them: 'id,ingress,consensus,log,catchup,archive' for each member, " +
      "with '|' between members, and each endpoint as host:port. Use an odd number: 3 members survive the loss of " +
      'one, 5 of two. Once members were added or removed, the list in the log counts instead. Must be set.',
  }),
  joinsCluster: Option.boolean({
    property: 'aeron.cluster.join',
    default: false,
    description:
      'Whether a member without data waits until it is added to a running cluster (`aeron members`), instead of beginning a ' +
      'new one with the others of `clusterMembers`. A member that has data ignores it.',
  }),
  memberEndpoints: Option.string({
    property: 'aeron.cluster.member.endpoints',
    default: '',
    description:
      'The five endpoints of this member, once more. If `clusterMembers` has others, the member refuses to start.',
  }),
  clusterConsensusEndpoints: Option.withoutEffect({
    property: 'aeron.cluster.consensus.endpoints',
    description: "It belongs to upstream's dynamic membership, which was removed there. See `joinsCluster`.",
  }),
  ingressChannel: Option.string({
    property: 'aeron.cluster.ingress.channel',
    description:
      "Channel for messages of clients, such as 'aeron:udp'. Without an endpoint, each member uses its own from " +
      '`clusterMembers`. Must be set.',
  }),
  ingressStreamId: Option.int({
    property: 'aeron.cluster.ingress.stream.id',
    default: 101,
    description: 'Stream id for `ingressChannel`.',
  }),
  isIpcIngressAllowed: Option.boolean({
    property: 'aeron.cluster.ingress.ipc.allowed',
    default: false,
    description: "The leader also accepts clients on its own media driver, with 'aeron:ipc' as their `ingressChannel`.",
  }),
  ingressFragmentLimit: Option.int({
    property: 'aeron.cluster.ingress.fragment.limit',
    default: 50,
    min: 1,
    description:
      'How many messages of clients are read at a time. While there are more, a duty cycle does that up to 20 times. A ' +
      'higher value favours throughput, a lower one timers and other members.',
  }),
  egressChannel: Option.string({
    property: 'aeron.cluster.egress.channel',
    description:
      'Parameters to add to the response channel of each client, such as an interface. The endpoint is that of the ' +
      'client.',
  }),
  logChannel: Option.string({
    property: 'aeron.cluster.log.channel',
    default: 'aeron:udp?term-length=64m',
    description:
      'Channel for the log. Without an endpoint, the leader sends to each member; with a multicast address, to all ' +
      'at once. The term length limits messages (an eighth of it) and the length of the log (2^31 terms); it is ' +
      'fixed when the log begins.',
  }),
  logStreamId: Option.int({
    property: 'aeron.cluster.log.stream.id',
    default: 100,
    description: 'Stream id for `logChannel`.',
  }),
  logFragmentLimit: Option.int({
    property: 'aeron.cluster.log.fragment.limit',
    default: 50,
    min: 1,
    description:
      'How many messages of the log a follower reads at a time. While there are more, a duty cycle does that up to 20 times.',
  }),
  replayChannel: Option.string({
    property: 'aeron.cluster.replay.channel',
    default: 'aeron:ipc',
    description: 'IPC channel on which the archive replays log and snapshots to this member.',
  }),
  replayStreamId: Option.int({
    property: 'aeron.cluster.replay.stream.id',
    default: 103,
    description: 'Stream id for `replayChannel`.',
  }),
  controlChannel: Option.string({
    property: 'aeron.cluster.control.channel',
    default: 'aeron:ipc?term-length=128k',
    description: 'IPC channel between consensus module and services. The services need the same value.',
  }),
  consensusModuleStreamId: Option.int({
    property: 'aeron.cluster.consensus.module.stream.id',
    default: 105,
    description: 'Stream id for messages of the services to the consensus module. The services need the same value.',
  }),
  serviceStreamId: Option.int({
    property: 'aeron.cluster.service.stream.id',
    default: 104,
    description: 'Stream id for messages of the consensus module to the services. The services need the same value.',
  }),
  snapshotChannel: Option.string({
    property: 'aeron.cluster.snapshot.channel',
    default: 'aeron:ipc?alias=snapshot',
    description: 'IPC channel on which the consensus module writes its snapshot for the archive to record.',
  }),
  snapshotStreamId: Option.int({
    property: 'aeron.cluster.snapshot.stream.id',
    default: 107,
    description: 'Stream id for `snapshotChannel`. The services use the same property for theirs.',
  }),
  consensusChannel: Option.string({
    property: 'aeron.cluster.consensus.channel',
    default: 'aeron:udp?term-length=256k',
    description:
      'Channel between members. The consensus endpoints of `clusterMembers` are added to it. Over time, each other member ' +
      'takes six terms of shared memory.',
  }),
  consensusStreamId: Option.int({
    property: 'aeron.cluster.consensus.stream.id',
    default: 108,
    description: 'Stream id for `consensusChannel`.',
  }),
  replicationChannel: Option.string({
    property: 'aeron.cluster.replication.channel',
    description:
      "Channel on which the archive of this member receives copies from other members: 'aeron:udp?endpoint=<own " +
      "address>:0', with an address that they can reach. Must be set.",
  }),
  followerCatchupChannel: Option.string({
    property: 'aeron.cluster.follower.catchup.channel',
    default: 'aeron:udp',
    description:
      'Channel on which the leader sends a follower what it has missed. The catchup endpoint of the follower is ' +
      'added to it.',
  }),
  leaderArchiveControlChannel: Option.string({
    property: 'aeron.cluster.leader.archive.control.channel',
    default: 'aeron:udp?term-length=64k',
    description: 'Channel for requests to the archives of other members. Their archive endpoints are added to it.',
  }),
  enableControlOnConsensusChannel: Option.boolean({
    property: 'aeron.cluster.consensus.control.enable',
    default: true,
    description:
      'Send messages to other members from the address of the consensus endpoint of this member. Members use it to ' +
      'recognise each other.',
  }),
  enableControlOnLogChannel: Option.boolean({
    property: 'aeron.cluster.log.control.enable',
    default: true,
    description:
      'Send the log from the address of the log endpoint of this member. Set it to false if that address is only ' +
      'valid for receiving.',
  }),
  serviceCount: Option.int({
    property: 'aeron.cluster.service.count',
    default: 1,
    min: 0,
    max: MAX_SERVICE_COUNT,
    description:
      'Number of services on each member. It must be the same on all members, and each service has its own ' +
      '`serviceId`, from 0. It is 0 if, and only if, there is a `consensusModuleExtension`.',
  }),
  consensusModuleExtension: Option.object<ConsensusModuleExtension | (() => ConsensusModuleExtension)>({
    description:
      'A state machine that runs inside the consensus module in place of services, or a function that creates it at each start. ' +
      'All members need the same one, and `serviceCount` 0.',
  }),
  extensionModule: Option.string({
    property: 'aeron.cluster.consensus.module.extension',
    description:
      'Path or URL of a module whose default export is a function that returns the `consensusModuleExtension`.',
  }),
  acceptSecondPublications: Option.boolean({
    property: 'aeron.cluster.accept.second.publications',
    default: true,
    description:
      "Accept a session's messages from further publications with the source address, port and credential of its first one, " +
      'which means from the same media driver. With false, a session has only one publication.',
  }),
  maxConcurrentSessions: Option.int({
    property: 'aeron.cluster.max.sessions',
    default: 10,
    min: 0,
    description:
      'How many clients can have a session at the same time. Further ones are rejected. Raise it to what you ' +
      'expect, with a margin for clients that reconnect.',
  }),
  sessionTimeoutNs: Option.duration({
    property: 'aeron.cluster.session.timeout',
    default: 10 * SECOND_NS,
    localNetwork: {
      value: 5 * SECOND_NS,
      reason: 'Five keep-alives of `ClusterClient`.',
    },
    description:
      'A client that sends nothing for this long, not even a keep-alive, loses its session. `ClusterClient` sends ' +
      'a keep-alive every second; programs that use `AeronCluster` do it themselves, at least three times in this ' +
      'period.',
  }),
  leaderHeartbeatTimeoutNs: Option.duration({
    property: 'aeron.cluster.leader.heartbeat.timeout',
    default: 10 * SECOND_NS,
    min: 1,
    localNetwork: {
      value: SECOND_NS,
      reason:
        'Longer than a process may get no processor time on a busy machine. A leader whose process has ended is noticed sooner.',
    },
    description:
      'Followers that hear nothing from the leader for this long elect another one. A leader without a quorum for ' +
      'this long steps down. Choose at least 10 x `leaderHeartbeatIntervalNs`, and more than the longest pause of ' +
      'a process: a shorter timeout restores service sooner, and causes elections on busy machines.',
  }),
  leaderHeartbeatIntervalNs: Option.duration({
    property: 'aeron.cluster.leader.heartbeat.interval',
    default: 200 * MILLISECOND_NS,
    min: 1,
    localNetwork: {
      value: 20 * MILLISECOND_NS,
      reason: 'A leader whose process has ended is noticed after two intervals.',
    },
    description:
      'How often the leader sends its commit position when nothing else is sent. Keep it far below ' +
      '`leaderHeartbeatTimeoutNs`, so that several heartbeats can be lost.',
  }),
  startupCanvassTimeoutNs: Option.duration({
    property: 'aeron.cluster.startup.canvass.timeout',
    default: 60 * SECOND_NS,
    localNetwork: {
      value: 5 * SECOND_NS,
      reason: 'Members that are started together are all running by then.',
    },
    description:
      'How long a starting member waits for all others. After that, a quorum is enough to elect a leader. It must ' +
      'be at least 2 x `leaderHeartbeatTimeoutNs`, so that members that start together elect the one with the ' +
      'longest log.',
  }),
  electionTimeoutNs: Option.duration({
    property: 'aeron.cluster.election.timeout',
    default: SECOND_NS,
    min: 1,
    localNetwork: {
      value: 100 * MILLISECOND_NS,
      reason: 'A vote takes a few milliseconds, and a sync of the disk at `fileSyncLevel` 1.',
    },
    description:
      'How long a candidate waits for votes before it tries again; the time doubles whenever it expires, up to 8 s. Members that ' +
      'are not the first choice wait for a ' +
      'quarter to a half of it before they become candidates: choose many round-trip times, or votes are split.',
  }),
  electionStatusIntervalNs: Option.duration({
    property: 'aeron.cluster.election.status.interval',
    default: 100 * MILLISECOND_NS,
    min: 1,
    localNetwork: {
      value: 20 * MILLISECOND_NS,
      reason: 'Several of them fit into the time of a ballot.',
    },
    description:
      'How often members exchange the lengths of their logs during an election. Keep it far below ' +
      '`electionTimeoutNs`.',
  }),
  terminationTimeoutNs: Option.duration({
    property: 'aeron.cluster.termination.timeout',
    default: 10 * SECOND_NS,
    description: 'When the cluster is shut down, the leader waits for its followers for at most this long.',
  }),
  cycleThresholdNs: Option.duration({
    property: 'aeron.cluster.cycle.threshold',
    default: 100 * MILLISECOND_NS,
    description:
      'Duty cycles that take longer are counted. Many of them mean that the member gets too little processor time, ' +
      'or waits for a disk.',
  }),
  snapshotLogLength: Option.size({
    property: 'aeron.cluster.snapshot.log.length',
    default: 0,
    check: (length) =>
      length > 0 && length < MIN_SNAPSHOT_LOG_LENGTH ? 'must be at least 64k, or 0 for no snapshots' : undefined,
    description:
      'The leader takes a snapshot when the log since the last one has this length, at least `64k`; 0 for never. A restart ' +
      'reads the latest snapshot and the log after it. Without `snapshotsInBackground`, all calls wait for a snapshot, so choose a length that takes minutes ' +
      'to write. Upstream has no such option. Give the same to all members.',
  }),
  snapshotIntervalNs: Option.duration({
    property: 'aeron.cluster.snapshot.interval',
    default: 0,
    check: (intervalNs) =>
      intervalNs > 0 && intervalNs < SECOND_NS ? 'must be at least 1s, or 0 for no snapshots' : undefined,
    description:
      'The leader takes a snapshot when the last one is this old, at least `1s`, and something was logged since; 0 for ' +
      'never. Upstream has no such option. Give the same to all members.',
  }),
  purgeLog: Option.boolean({
    property: 'aeron.cluster.purge.log',
    default: false,
    description:
      'Keep the two latest snapshots and the log since the earlier one, and delete the rest, unless a replay is reading it. A member ' +
      "that was away for longer then copies the latest snapshot, which Java's members cannot do. Upstream has no such option.",
  }),
  retentionSeconds: Option.int({
    property: 'aeron.cluster.retention.seconds',
    default: 0,
    min: 0,
    check: (seconds) => (seconds > 0 && seconds < 4 ? 'must be at least 4, or 0 for no limit' : undefined),
    description:
      'The age by which log entries and snapshots are erased from the disk; 0 for no limit. It needs `purgeLog`. The leader takes four ' +
      'snapshots in this time, even when idle. Upstream has no such option. Give the same to all members.',
  }),
  purgeUnlistedRecordings: Option.boolean({
    property: 'aeron.cluster.purge.unlisted.recordings',
    default: false,
    description:
      'With `purgeLog`, also delete old recordings with the stream ids of log and snapshots that the recording log does not list. ' +
      'A member leaves them when it is killed during a snapshot or a copy. Only for an archive that no other cluster uses.',
  }),
  purgeStorageSpaceThreshold: Option.size({
    property: 'aeron.cluster.purge.storage.space.threshold',
    default: 512 * MIB,
    description:
      'With `purgeLog` and less free space, this member keeps only its latest snapshot, and as the leader takes one whenever the log ' +
      'has grown by an eighth of this. It warns at twice as much, and stops replays that keep old data at half. 0 for none of that.',
  }),
  totalSnapshotDurationThresholdNs: Option.duration({
    property: 'aeron.cluster.total.snapshot.threshold',
    default: SECOND_NS,
    description: 'Snapshots of the whole member that take longer are counted.',
  }),
  replicationProgressTimeoutNs: Option.duration({
    property: 'aeron.cluster.replication.progress.timeout',
    default: 10 * SECOND_NS,
    min: 1,
    description: 'Copying a snapshot from a standby is abandoned when it makes no progress for this long.',
  }),
  replicationProgressIntervalNs: Option.duration({
    property: 'aeron.cluster.replication.progress.interval',
    default: 0,
    defaultText: 'a tenth of `replicationProgressTimeoutNs`',
    description: 'How often the progress of such a copy is checked.',
  }),
  acceptStandbySnapshots: Option.boolean({
    property: 'aeron.cluster.accept.standby.snapshots',
    default: false,
    description:
      'Add snapshots that standbys report to the recording log, and copy them: at once, or else when the member starts.',
  }),
  standbySnapshotNotificationProcessingDelayNs: Option.duration({
    property: 'aeron.cluster.standby.snapshot.notification.processing.delay',
    default: 0,
    description: 'Delay before such a snapshot is added, after its position was committed.',
  }),
  errorBufferLength: Option.size({
    property: 'aeron.cluster.error.buffer.length',
    default: 1024 * 1024,
    min: 1024 * 1024,
    description: 'Length of the log of distinct errors in the mark file.',
  }),
  clusterClock: CLUSTER_CLOCK,
  agreedClusterTime: Option.boolean({
    property: 'aeron.cluster.agreed.time',
    default: false,
    description:
      'Keep the cluster time to what the clocks of most members say, and never set it back. Without it, cluster time is what the ' +
      "clock of the leader says, as in upstream. Give the same to all members; Java's have only the latter.",
  }),
  maxClockJumpSeconds: Option.int({
    property: 'aeron.cluster.max.clock.jump.seconds',
    default: 3 * 3600,
    min: 0,
    description:
      'With `agreedClusterTime`, a running cluster follows a longer forward jump of the clocks only after `cluster-tool confirm-time`. ' +
      '0 follows every jump, which suits machines that sleep. Give the same to all members.',
  }),
  snapshotOnStop: Option.boolean({
    property: 'aeron.cluster.snapshot.on.stop',
    default: false,
    description:
      'Have the cluster take a snapshot before this member closes, for at most 15 s, so that its next start replays nothing. ' +
      'Give the same to all members. Upstream has no such option, and a Java leader takes none.',
  }),
  deferStopSnapshot: Option.boolean({
    property: 'aeron.cluster.defer.stop.snapshot',
    default: false,
    description:
      'With `snapshotOnStop`, take no snapshot while a quorum keeps running. `serveMember` sets it, and copies a snapshot when a ' +
      'member returns with other code. With other launchers, that member replays its log unchecked.',
  }),
  snapshotsInBackground: Option.boolean({
    property: 'aeron.cluster.snapshots.in.background',
    default: false,
    description:
      'Let a service continue while a copy of it takes its snapshot, if it can be copied, as those of `serve`. Requests for snapshots ' +
      "are then in the log as those for standbys. Give the same to all members; Java's would take no snapshots.",
  }),
  clusterTimeConsumerSupplier: Option.object<ClusterTimeConsumerSupplier>({
    description:
      'Creates the callback that receives the cluster time in each duty cycle, in the unit of `clusterClock`.',
  }),
  ...optionsWithoutEffect('There is no timer wheel: timers are sorted by their deadlines, and expire there.', {
    timerServiceSupplier: 'aeron.cluster.timer.service.supplier',
    wheelTickResolutionNs: 'aeron.cluster.wheel.tick.resolution',
    ticksPerWheel: 'aeron.cluster.ticks.per.wheel',
  }),
  useAgentInvoker: Option.withoutEffect({
    description: 'The consensus module always has an `invoker`, and can be run with it.',
  }),
  agentRoleName: Option.string({
    property: 'aeron.cluster.consensus.module.agent.role.name',
    defaultText: '`consensus-module-<clusterId>-<clusterMemberId>`',
    description: 'Name of the consensus module, shown by the counters of driver and archive.',
  }),
  idleStrategy: Option.object<IdleStrategy>({
    defaultText: 'backoff',
    description:
      'How the consensus module waits between duty cycles, if it has a thread of its own. `backoff` sleeps when ' +
      'there is nothing to do; `spin` answers soonest and needs a core of its own.',
  }),
  idleStrategyName: Option.string({
    property: 'aeron.cluster.idle.strategy',
    default: 'backoff',
    description:
      "Name of the idle strategy: 'backoff', 'spin', 'yield', 'sleep-ns', 'sleep-ms', 'noop', or one of upstream's " +
      'class names.',
  }),
  aeron: Option.object<Aeron>({
    defaultText: 'one is connected and owned',
    description:
      'The Aeron client to use. It needs `useConductorAgentInvoker: true` and `subscriberErrorHandler: ' +
      'rethrowingErrorHandler`.',
  }),
  ownsAeronClient: Option.boolean({
    default: false,
    description: 'Close the given `aeron` together with the consensus module.',
  }),
  archiveContext: Option.object<Omit<AeronArchiveOptions, 'aeron' | 'ownsAeronClient'>>({
    defaultText: '`localControlChannel` and `localControlStreamId` of the archive',
    description: 'Options of the client for the archive of this member. Its channels must be IPC.',
  }),
  authenticatorSupplier: Option.object<AuthenticatorSupplier>({
    defaultText: 'accepts every client',
    description:
      'Decides which clients may open a session. Set it if the ingress endpoints can be reached from outside.',
  }),
  authenticatorModule: authenticatorModuleOption('aeron.cluster.authenticator.module'),
  authenticatorSupplierName: Option.words([DEFAULT_AUTHENTICATOR_SUPPLIER], {
    property: 'aeron.cluster.authenticator.supplier',
    default: DEFAULT_AUTHENTICATOR_SUPPLIER,
    description:
      "Name of upstream's class that accepts every client. Any other authenticator needs `authenticatorModule` or " +
      '`authenticatorSupplier`.',
  }),
  credentialsSupplier: Option.object<CredentialsSupplier>({
    defaultText: 'no credentials',
    description:
      'Credentials of this member for the `authenticatorSupplier` of the others. A member without files needs them to copy ' +
      'log and snapshots from the leader.',
  }),
  authorisationServiceSupplier: Option.object<AuthorisationServiceSupplier>({
    defaultText: 'as `authorisationServiceName` says',
    description: 'Decides what a client may ask for, such as a snapshot.',
  }),
  authorisationServiceName: Option.words(['ALLOW_ALL', 'DENY_ALL'], {
    property: 'aeron.cluster.authorisation.service.supplier',
    defaultText: 'allows what backups and standbys ask for, and denies admin requests',
    description:
      'Allow or deny every request of clients, backups and standbys. Finer rules need ' +
      '`authorisationServiceSupplier`, in code.',
  }),
  terminationHook: Option.object<() => void>({
    description:
      'Called when the consensus module ends by itself: the cluster was shut down, or the member cannot continue.',
  }),
  errorHandler: Option.object<ErrorHandler>({
    defaultText: 'the distinct error log in the mark file',
    description: 'Called with each error that is added to the error log.',
  }),
  logger: Option.object<(text: string) => void>({
    defaultText: 'no output',
    description: 'Receives messages for the operator, such as errors that no longer fit into the error log.',
  }),
  platform: Option.object<Platform>({
    defaultText: 'the default platform',
    description: 'The platform to run on: the machine, or a simulated one.',
  }),
});

/** The options that a user gives to `ConsensusModule.launch`. */
export type ConsensusModuleOptions = GivenOptionsOf<typeof CONSENSUS_MODULE_OPTIONS>;

export type ResolvedOptions = OptionsOf<typeof CONSENSUS_MODULE_OPTIONS>;
