/** Exports for other modules of this package. For programs, and for an overview, see `mod.ts`. */

import { setDefaultPlatform } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';

export { requireNode } from '../platform/native/internal.ts';
export type { ReplayReport } from '../replay/determinism/mod.ts';
export {
  checkMemberSnapshot,
  checkOwnSnapshots,
  type DetailedReport,
  type Difference,
  endOf,
  foreignSnapshots,
  MAX_RESTORED_LENGTH,
  ReplayComparison,
  type RestoreDifference,
  replayInProcess,
  restorePositions,
} from '../replay/determinism/mod.ts';
export { ServiceCopy } from '../replay/worker/mod.ts';
export type { ServiceModule } from '../threads/mod.ts';
export {
  followDebugger,
  heap,
  isFollowingDebugger,
  isPaused,
  moduleUrl,
  type Properties,
  type Property,
  pauseCount,
  runWithin,
  watchdog,
  whenPaused,
  withProperties,
} from '../threads/mod.ts';
export { type AdminOptions, type Connection, openConnection, parseAddresses } from './admin-connection.ts';
export { Archive } from './archive.ts';
export { ArchivingMediaDriver } from './archiving-media-driver.ts';
export { ClusterNode, type ClusterNodeOptions } from './cluster-node.ts';
export { ClusterStandby, type ClusterStandbyOptions } from './cluster-standby.ts';
export { ClusteredMediaDriver } from './clustered-media-driver.ts';
export { ClusteredServiceContainer } from './clustered-service-container.ts';
export { complete } from './complete.ts';
export { type ConnectClusterOptions, connectCluster } from './connection/connect-cluster.ts';
export { createSessionOpener } from './connection/session-opener.ts';
export { checkNumber, type SessionOptions } from './connection/session-options.ts';
export { ConsensusModule } from './consensus-module.ts';
export { ownDirectory } from './directory-owner.ts';
export type { LaunchSettings } from './launch-settings.ts';
export { type LogFields, type Logger, type LogOptions, logTargetOf, newLog } from './log.ts';
export { MediaDriver, newEmbeddedDirectory, removeAbandonedDrivers } from './media-driver.ts';
export { loadRepair } from './member/auto-repair.ts';
export { dataIn } from './member/member-data.ts';
export { MEMBER_OPTIONS, type MemberOptions } from './member/member-options.ts';
export { addressOf } from './member/member-ports.ts';
export { checkUnsecuredStart } from './member/member-security.ts';
export { MemberSite } from './member/member-site.ts';
export { containerOptionsOf, type HostedService } from './member/production-options.ts';
export { retentionOf } from './member/retention.ts';
export { type ServeMemberOptions, serveMember } from './member/serve-member.ts';
export type { MemberNode, ServedMember } from './member/served-member.ts';
export { endpointsOf, parseMembers } from './member-addresses.ts';
export { startMonitorServer } from './monitor-server.ts';
export { LaunchedNode } from './node.ts';
export type { NodeParts, NodeThreads } from './node-parts.ts';
export { ShutdownSignalBarrier } from './shutdown-signal-barrier.ts';
export { launchStandbyIn, watchStandby } from './standby-directory.ts';

setDefaultPlatform(nativePlatform);

export { acceptCallsWhileBusy, callBusyThread } from '../threads/mod.ts';
export { loadAuthenticator } from './authenticator-module.ts';
export { abandonNode } from './thread/abandon-node.ts';
export { borrowSocket } from './thread/borrow-socket.ts';
