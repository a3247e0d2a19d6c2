/**
 * # cluster
 *
 * A replicated state machine: the members of a cluster agree on one log, and a service on each of them processes it.
 *
 *     client/     sends messages to the cluster and receives the answers
 *     consensus/  agrees with the other members on the log
 *     service/    feeds the log to a service, and takes its snapshots
 *     standby/    follows the committed log from outside; `ClusterStandby` of aeron-ts/launch starts it
 *     files/      the files of a member: recording log, mark files, node state
 *     purge/      deletes the snapshots and the log that a member no longer needs
 *     tool/       inspects a member from outside, and controls it
 *     protocol/   the definitions that these parts share
 *
 * This entry exports the public API of all of them.
 *
 * @module aeron-ts/cluster
 */

export {
  AdminRequestType,
  AdminResponseCode,
  AeronCluster,
  type AeronClusterContext,
  type AeronClusterOptions,
  AsyncConnect,
  AuthenticationError,
  ClusterClient,
  type ClusterClientEvents,
  type ClusterClientOptions,
  ClusterError,
  type ClusterMessage,
  ConnectState,
  type ControlledEgressListener,
  type ControlledEgressListenerExtension,
  type EgressListener,
  type EgressListenerExtension,
  EgressPoller,
  EventCode,
  IngressSessionDecorator,
  SessionState,
} from './client/mod.ts';
export {
  type ClusterClientSession,
  type ClusterClock,
  type ClusterTimeConsumerSupplier,
  ClusterTimeUnit,
  type ConsensusControlState,
  type ConsensusModuleContext,
  type ConsensusModuleControl,
  ConsensusModuleEngine,
  type ConsensusModuleExtension,
  type ConsensusModuleOptions,
  type ExtensionMessage,
  type ExtensionPublication,
  type VersionValidator,
} from './consensus/mod.ts';
export {
  type AppVersionValidator,
  type ClientSession,
  CloseReason,
  type Cluster,
  type ClusteredService,
  ClusterRole,
  ClusterTerminationError,
  type GivenServiceOptions,
  MOCKED_OFFER,
  type NewLeadershipTerm,
  readSnapshot,
  SESSION_HEADER_LENGTH,
  ServiceContainerEngine,
  type ServiceContext,
  type ServiceOptions,
  sendReply,
  unguarded,
  writeSnapshot,
} from './service/mod.ts';
