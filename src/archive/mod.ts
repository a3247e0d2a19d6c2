/**
 * # archive
 *
 * Records streams durably and replays them. Client and server share only their messages:
 *
 *     client/    talks to an archive, this project's or upstream's, for programs and agents
 *     server/    the archive itself
 *     tool/      inspects and repairs the directory of an archive (`aeron archive-tool`)
 *
 * A program starts an archive with 'aeron-ts/launch', which gives it a thread.
 *
 * @module aeron-ts/archive
 */

export {
  AERON_ARCHIVE_OPTIONS,
  AeronArchive,
  type AeronArchiveContext,
  type AeronArchiveOptions,
  ArchiveClientState,
  ArchiveError,
  ArchiveErrorCode,
  ArchiveProxy,
  ArchiveRequest,
  ArchiveTimeoutError,
  AsyncConnectState,
  archiveErrorCodeName,
  CONTROL_STREAM_ID_DEFAULT,
  ControlResponseCode,
  ControlResponsePoller,
  PersistentSubscription,
  type PersistentSubscriptionListener,
  type PersistentSubscriptionOptions,
  type PersistentSubscriptionState,
  PROTOCOL_SEMANTIC_VERSION,
  RECORDING_EVENTS_CHANNEL_DEFAULT,
  RECORDING_EVENTS_STREAM_ID_DEFAULT,
  REPLAY_ALL_AND_FOLLOW,
  REPLAY_ALL_AND_STOP,
  type RecordingDescriptor,
  type RecordingDescriptorConsumer,
  RecordingEventsAdapter,
  type RecordingEventsListener,
  RecordingEventsPoller,
  RecordingPos,
  RecordingSignal,
  type RecordingSignalConsumer,
  type RecordingSignalEvent,
  type RecordingSignalsOptions,
  type RecordingSubscriptionDescriptor,
  type RecordingSubscriptionDescriptorConsumer,
  type RecordingsOptions,
  type ReplayHandlers,
  ReplayMerge,
  type ReplayMergeParameters,
  ReplayMergeState,
  type ReplayParams,
  type ReplicationParams,
  SourceLocation,
  sessionIdOfReplay,
} from './client/mod.ts';
export * from './deprecated.ts';
export {
  ARCHIVE_OPTIONS,
  ARCHIVE_SEMANTIC_VERSION,
  ArchiveEngine,
  ArchiveMarkFile,
  type ArchiveMarkFileDetails,
  type ArchiveMarkFileHeader,
  type ArchiveMarkFileOptions,
  type ArchiveOptions,
  Catalog,
  CatalogEntry,
  type CatalogOptions,
  type CatalogToolOptions,
  type Checksum,
  crc32,
  crc32c,
  type GivenArchiveOptions,
  type NewRecording,
  newChecksum,
  type RecordingSummary,
  SegmentFiles,
} from './server/mod.ts';
