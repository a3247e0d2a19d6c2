/**
 * Exports for other modules of this package. For programs, and for an overview, see `mod.ts`.
 *
 * ## The project's own simulations
 *
 *     npm run simulate -- --suite transport --seeds 200
 *     npm run simulate -- --suite transport --seed 17      prints the events of one seed
 *
 * A suite draws a scenario from each seed, plays it, and checks the invariants of the suite:
 *
 *     Suite.run(seed) -> SeedOutcome { scenario in words, story, traceHash, failure }
 *
 * - `transport`: up to four hosts, each with a driver; streams over IPC, unicast, multicast and multiple destinations
 *   of publications and subscriptions; spies; exclusive and shared publications. Networks lose, duplicate, reorder and
 *   partition; clients and drivers are paused, killed and restarted. Messages arrive complete, in order and once;
 *   senders and publishers never exceed their limits; everything arrives after the faults have ended; and after all
 *   clients have closed, no file, counter, socket or mapping is left.
 * - `cluster`: three or five members and their clients. Members are killed, paused or cut off, or crash and lose what
 *   was not on disk; meanwhile, snapshots are taken. A term has one leader; committed logs are equal, and services at
 *   the same position are in the same state; timers and messages of services arrive once; what was answered is in the
 *   log, once; a connected quorum answers; and what clients see is linearizable.
 * - `overload`: such a cluster with handlers that take time, saturated by bulk jobs. Other clients are answered in time,
 *   and snapshots, failovers and catch-ups finish.
 * - `archive`: an archive and a client, on one machine or two. While streams are recorded, the archive is killed in the
 *   middle of its code, its machine loses power, or its disk is full or fails. Acknowledged data is kept; replays
 *   return what was sent; the catalog has every recording with its stop position; and clients get an error when a
 *   recording ends early.
 * - `standby`: a cluster with a standby, which is killed, crashes or is cut off, as are its sources. It has only committed
 *   entries, and in the end all of them; members start from its snapshots; and its files become a cluster.
 */

export {
  type CrashOptions,
  type DiskFaults,
  type DiskOptions,
  type HostOptions,
  type Link,
  type LinkFaults,
  type NetworkCounts,
  type SimulatedDisk,
  type SimulatedHost,
  type SimulatedProcess,
  SimulatedWorld,
  type TraceEvent,
  type WorldOptions,
} from '../platform/simulated/mod.ts';
export { type Disturbance, disturb } from './disturb.ts';
export { Draw } from './draw.ts';
export type { RunOutcome, RunSize } from './shrink.ts';
export { SimulatedArchive } from './simulated-archive.ts';
export { SimulatedCluster, type SimulatedClusterOptions } from './simulated-cluster.ts';
export { SimulatedMediaDriver } from './simulated-media-driver.ts';
export { SimulatedMember } from './simulated-member.ts';
export { formatStoryLine, Story, type StoryLine } from './story.ts';
export { InvariantError, type SeedOutcome, type Suite, type SuiteOptions } from './suite.ts';
export { findSuite, SUITES } from './suites.ts';
export { type RunOptions, runSeeds } from './testing/runner.ts';
export {
  AFTERWARDS_MS,
  CALM_MS,
  type ClusterUnderTest,
  COMMON_FAULTS,
  causeFaults,
  hitAndRecover,
  runSteps,
} from './testing/schedule.ts';
