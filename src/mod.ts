/**
 * # aeron-ts
 *
 * Aeron - messaging, archive and Raft cluster - native to TypeScript and Node.js.
 *
 *     import { Aeron, MediaDriver } from 'aeron-ts';
 *
 *     await using driver = await MediaDriver.launch();
 *     await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
 *
 * This entry has what an ordinary program needs: clients, the components to launch, and what services are made of. The
 * other entries have the rest, such as the extension points of 'aeron-ts/driver'.
 *
 * @module aeron-ts
 */
export {
  AeronError,
  type AeronErrorCode,
  AtomicBuffer,
  type ErrorHandler,
  rethrowingErrorHandler,
} from './agrona/internal.ts';
export {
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
  ControlResponseCode,
  ControlResponsePoller,
  PersistentSubscription,
  type PersistentSubscriptionListener,
  type PersistentSubscriptionOptions,
  type PersistentSubscriptionState,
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
} from './archive/client/mod.ts';
export {
  Aeron,
  type AeronContext,
  type AeronOptions,
  type AvailableCounterHandler,
  type AvailableImageHandler,
  type BlockHandler,
  BufferBuilder,
  BufferClaim,
  ChannelEndpointError,
  ClientTimeoutError,
  ConcurrentPublication,
  ConductorServiceTimeoutError,
  ControlledFragmentAction,
  ControlledFragmentAssembler,
  type ControlledFragmentHandler,
  Counter,
  type DirectBufferVector,
  DriverTimeoutError,
  ExclusivePublication,
  FragmentAssembler,
  type FragmentHandler,
  Header,
  Image,
  ImageControlledFragmentAssembler,
  ImageFragmentAssembler,
  type Message,
  type MessagesOptions,
  messages,
  Publication,
  type PublicationErrorFrameHandler,
  type RawBlockHandler,
  RegistrationError,
  type ReservedValueSupplier,
  type SendOptions,
  Subscription,
  send,
  type UnavailableCounterHandler,
  type UnavailableImageHandler,
} from './client/internal.ts';
export {
  AeronCluster,
  ClusterClient,
  type ClusterMessage,
  type EgressListener,
} from './cluster/client/mod.ts';
export {
  type ClientSession,
  CloseReason,
  type Cluster,
  type ClusteredService,
  ClusterRole,
  readSnapshot,
  sendReply,
  unguarded,
  writeSnapshot,
} from './cluster/service/mod.ts';
export {
  Archive,
  ArchivingMediaDriver,
  ClusteredMediaDriver,
  ClusteredServiceContainer,
  ClusterNode,
  type ConnectClusterOptions,
  ConsensusModule,
  connectCluster,
  MediaDriver,
  type ServedMember,
  type ServeMemberOptions,
  ShutdownSignalBarrier,
  serveMember,
} from './launch/internal.ts';
export type { KnownErrorCode, LogLevel, LogLine, ServiceLog } from './platform/mod.ts';
export { ChannelUri, ChannelUriStringBuilder } from './protocol/internal.ts';
