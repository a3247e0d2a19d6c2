import {
  defineOptions,
  type ErrorHandler,
  type GivenOptionsOf,
  type IdleStrategy,
  Option,
  SECOND_NS,
} from '../../agrona/internal.ts';
import type { AeronArchiveOptions } from '../../archive/client/mod.ts';
import { ADMIN_OPTIONS, type BackupOffer } from '../admin/mod.ts';
import { CONSENSUS_MODULE_OPTIONS as MODULE } from '../consensus/mod.ts';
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
  ...ADMIN_OPTIONS,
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
  clusterBackupCoolDownIntervalNs: Option.duration({
    property: 'aeron.cluster.backup.cool.down.interval',
    default: 30 * SECOND_NS,
    description: 'Pause after a failure, before the standby looks for a source again.',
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
