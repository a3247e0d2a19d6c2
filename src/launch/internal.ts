/** Exports for other modules of this package. For programs, and for an overview, see `mod.ts`. */

import { setDefaultPlatform } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';

export { FALLEN_BEHIND } from '../cluster/protocol/mod.ts';
export { heap, moduleUrl } from '../threads/mod.ts';
export { Archive } from './archive.ts';
export { ArchivingMediaDriver } from './archiving-media-driver.ts';
export { copyFromCluster } from './backup/copy-from-cluster.ts';
export { readRecording } from './backup/read-log.ts';
export { readState, type SavedState } from './backup/saved-state.ts';
export { writeMember } from './backup/write-member.ts';
export { ClusterNode, type ClusterNodeOptions } from './cluster-node.ts';
export { ClusterOperator, type ListedMembers } from './cluster-operator.ts';
export { ClusterStandby, type ClusterStandbyOptions } from './cluster-standby.ts';
export { ClusteredMediaDriver } from './clustered-media-driver.ts';
export { ClusteredServiceContainer } from './clustered-service-container.ts';
export { complete } from './complete.ts';
export { ConsensusModule } from './consensus-module.ts';
export { runWithin } from './copy/interruptible.ts';
export { ServiceCopy } from './copy/service-copy.ts';
export { ownDirectory } from './directory-owner.ts';
export type { LaunchSettings } from './launch-settings.ts';
export { MediaDriver } from './media-driver.ts';
export { LaunchedNode } from './node.ts';
export type { NodeParts, NodeThreads } from './node-parts.ts';
export { type Properties, type Property, withProperties } from './properties.ts';
export { type Difference, endOf, foreignSnapshots, ReplayComparison } from './replay/find-difference.ts';
export { replayInThread } from './replay/replay-in-thread.ts';
export type { ReplayReport } from './replay/replay-member.ts';
export type { ServiceModule } from './service-module.ts';
export { ShutdownSignalBarrier } from './shutdown-signal-barrier.ts';
export { launchStandbyIn, watchStandby } from './standby-directory.ts';

setDefaultPlatform(nativePlatform);
