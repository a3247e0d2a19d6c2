/** Exports for other modules of this package. For programs, and for an overview, see `mod.ts`. */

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
export { InvariantError } from './invariant-error.ts';
export type { RunOutcome, RunSize } from './shrink.ts';
export { SimulatedCluster, type SimulatedClusterOptions } from './simulated-cluster.ts';
export { SimulatedMediaDriver } from './simulated-media-driver.ts';
export { SimulatedMember } from './simulated-member.ts';
export { formatStoryLine, Story } from './story.ts';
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
