/**
 * # launch
 *
 * Launches components in threads. The components themselves depend neither on each other nor on Node.js. Every launch
 * creates a node, which consists of one or more components:
 *
 *     MediaDriver · Archive · ConsensusModule · ClusteredServiceContainer          one component
 *     ArchivingMediaDriver · ClusteredMediaDriver · ClusterNode · ClusterStandby   several
 *
 *     your thread ── options ──────────────────▶ worker thread: [ driver ▸ archive ▸ consensus module ▸ services ]
 *                 ◀── ready, warnings, errors ──
 *                 ── end (in shared memory) ───▶
 *
 * The components of a node share a `NodeLoop` in a worker thread (`thread/`). With the setting `threads`, a node has
 * several loops, each in its own thread. A loop runs in the launching thread (`loop/`) if its options cannot be sent to
 * another thread, such as a service that is an object, or if the caller drives it (`threadingMode` INVOKER).
 *
 * `serveMember` (`member/`) and `connectCluster` (`connection/`) add production defaults. The kit uses the same code.
 *
 * Importing this module makes the native platform the default. The import works on every system; on those without a
 * native platform, `launch` and `connect` throw NO_NATIVE_PLATFORM.
 *
 * @module aeron-ts/launch
 */

export type { GivenArchiveOptions } from '../archive/server/mod.ts';
export {
  Archive,
  ArchivingMediaDriver,
  ClusteredMediaDriver,
  ClusteredServiceContainer,
  ClusterNode,
  type ClusterNodeOptions,
  ClusterStandby,
  type ClusterStandbyOptions,
  type ConnectClusterOptions,
  ConsensusModule,
  connectCluster,
  LaunchedNode,
  type LaunchSettings,
  MediaDriver,
  type NodeParts,
  type NodeThreads,
  type Properties,
  type Property,
  type ServedMember,
  type ServeMemberOptions,
  type ServiceModule,
  ShutdownSignalBarrier,
  serveMember,
} from './internal.ts';
