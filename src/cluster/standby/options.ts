import {
  type CredentialsSupplier,
  defineOptions,
  type ErrorHandler,
  type GivenOptionsOf,
  type IdleStrategy,
  Option,
  SECOND_NS,
} from '../../agrona/internal.ts';
import type { AeronArchiveOptions } from '../../archive/client/mod.ts';
import { type BackupOffer, CONSENSUS_MODULE_OPTIONS as MODULE } from '../consensus/mod.ts';
import type { Snapshot } from '../files/mod.ts';

/** Receives the steps of a standby, in its thread. Upstream: `io.aeron.cluster.ClusterBackupEventsListener`. */
export interface ClusterBackupEventsListener {
  /** The standby asks members for their state. */
  onBackupQuery?(): void;
  /** The member from which the standby copies has answered. */
  onBackupResponse?(offer: BackupOffer): void;
  /** Snapshots were added to the recording log. */
  onUpdatedRecordingLog?(snapshots: readonly Snapshot[]): void;
  /** The log is recorded up to this position. */
  onLiveLogProgress?(recordingId: number, logPosition: number): void;
  /** Copying has failed, and begins again after `clusterBackupCoolDownIntervalNs`. */
  onPossibleFailure?(error: unknown): void;
}

/** The options of a standby. Upstream: `io.aeron.cluster.ClusterBackup.Context`. */
export const STANDBY_OPTIONS = defineOptions({
  clusterConsensusEndpoints: Option.string({
    property: 'aeron.cluster.consensus.endpoints',
    description: "The consensus endpoints of all members: 'a:9001,b:9001,c:9001'. Must be set.",
  }),
  clusterDir: Option.path({
    property: 'aeron.cluster.dir',
    default: 'aeron-cluster',
    description: 'Directory of the recording log and the mark file of the standby.',
  }),
  aeronDirectoryName: Option.path({
    property: 'aeron.dir',
    defaultText: 'as for `Aeron.connect`',
    description: 'Directory of the media driver of the standby.',
  }),
  sourceType: Option.words(['ANY', 'LEADER', 'FOLLOWER'], {
    property: 'aeron.cluster.backup.source.type',
    default: 'ANY',
    description: 'The members from which to copy. ANY prefers followers, and so spares the leader.',
  }),
  initialReplayStart: Option.words(['BEGINNING', 'LATEST_SNAPSHOT'], {
    property: 'cluster.backup.initial.replay.start',
    default: 'BEGINNING',
    description:
      'Where the log of a new standby begins. If the members have purged the beginning, it is their latest snapshot.',
  }),
  snapshotsKept: Option.int({
    property: 'aeron.cluster.backup.snapshots.kept',
    default: 0,
    min: 0,
    description:
      'Number of snapshots to keep. Earlier ones are deleted, and so is the log before the earliest that is kept. 0 keeps everything.',
  }),
  clusterBackupIntervalNs: Option.duration({
    property: 'aeron.cluster.backup.interval',
    default: 3600 * SECOND_NS,
    min: 1,
    description: 'Interval at which to ask for new snapshots. The log is copied continuously.',
  }),
  clusterBackupResponseTimeoutNs: Option.duration({
    property: 'aeron.cluster.backup.response.timeout',
    default: 5 * SECOND_NS,
    min: 1,
    description: 'Time that a member and its archive have for an answer.',
  }),
  clusterBackupProgressTimeoutNs: Option.duration({
    property: 'aeron.cluster.backup.progress.timeout',
    default: 10 * SECOND_NS,
    min: 1,
    description:
      'When nothing arrives for this long, the copy of a snapshot is abandoned, and the source of the log is asked whether it ' +
      'still has a leader.',
  }),
  clusterBackupCoolDownIntervalNs: Option.duration({
    property: 'aeron.cluster.backup.cool.down.interval',
    default: 30 * SECOND_NS,
    description: 'Pause after a failure, before the standby looks for a source again.',
  }),
  consensusChannel: Option.string({
    property: 'aeron.cluster.consensus.channel',
    default: 'aeron:udp',
    description:
      'Channel for queries to the members. They answer at its endpoint; without one, at a free port of the address that leads to them.',
  }),
  consensusStreamId: MODULE.consensusStreamId,
  catchupEndpoint: Option.string({
    property: 'aeron.cluster.backup.catchup.endpoint',
    defaultText: 'a free port of the address that leads to the member',
    description: 'Endpoint at which log and snapshots arrive.',
  }),
  catchupChannel: Option.string({
    property: 'aeron.cluster.backup.catchup.channel',
    default: 'aeron:udp?alias=backup|cc=cubic',
    description:
      'Channel on which log and snapshots arrive, without its endpoint. On a long link, raise `so-rcvbuf` and `rcv-wnd` here.',
  }),
  archiveEndpoint: Option.string({
    property: 'aeron.cluster.standby.archive.endpoint',
    defaultText: 'the snapshots are not handed to the members',
    description:
      'The endpoint of `controlChannel` of the archive of the standby. Members with `acceptStandbySnapshots` copy the snapshots ' +
      'of its services from there.',
  }),
  serviceCount: Option.int({
    property: 'aeron.cluster.service.count',
    default: 0,
    min: 0,
    description: 'Number of services that run on the standby: none, or all that a member has.',
  }),
  clusterId: MODULE.clusterId,
  fileSyncLevel: Option.int({
    property: 'aeron.cluster.file.sync.level',
    variables: ['AERON_ARCHIVE_FILE_SYNC_LEVEL'],
    default: 0,
    min: 0,
    max: 2,
    description: 'When the recording log is written to the device, as for a member. Use the level of the archive.',
  }),
  controlChannel: MODULE.controlChannel,
  consensusModuleStreamId: MODULE.consensusModuleStreamId,
  serviceStreamId: MODULE.serviceStreamId,
  replayChannel: MODULE.replayChannel,
  replayStreamId: MODULE.replayStreamId,
  snapshotChannel: MODULE.snapshotChannel,
  snapshotStreamId: MODULE.snapshotStreamId,
  errorBufferLength: MODULE.errorBufferLength,
  archiveContext: Option.object<Omit<AeronArchiveOptions, 'aeron' | 'ownsAeronClient'>>({
    defaultText: '`localControlChannel` and `localControlStreamId` of the archive',
    description: 'Options of the client for the archive of the standby, which nothing else may record to.',
  }),
  clusterArchiveContext: Option.object<Omit<AeronArchiveOptions, 'aeron' | 'ownsAeronClient'>>({
    defaultText: 'answers arrive at a free port',
    description: 'Options of the client for the archives of the members, such as its credentials.',
  }),
  credentialsSupplier: Option.object<CredentialsSupplier>({
    defaultText: 'no credentials',
    description: 'Credentials for the `authenticatorSupplier` of the members.',
  }),
  eventsListener: Option.object<ClusterBackupEventsListener>({
    description: 'Receives the steps of the standby. It needs the setting `inThisThread`.',
  }),
  idleStrategy: Option.object<IdleStrategy>({
    defaultText: 'backoff',
    description: 'How the standby waits between duty cycles, if it has a thread of its own.',
  }),
  errorHandler: Option.object<ErrorHandler>({
    defaultText: 'the distinct error log in the mark file',
    description: 'Called with each error that is added to the error log.',
  }),
  logger: Option.object<(text: string) => void>({
    defaultText: 'no output',
    description: 'Receives messages for the operator, such as the member that the standby follows.',
  }),
  platform: MODULE.platform,
});

/** The options that a user gives to a standby. */
export type StandbyOptions = GivenOptionsOf<typeof STANDBY_OPTIONS>;
