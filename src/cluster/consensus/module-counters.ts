import { type AtomicCounter, type CountersReader, formatDuration } from '../../agrona/internal.ts';
import type { Aeron, Counter } from '../../client/internal.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import {
  asyncAddClusterCounter,
  BACKLOG_TYPE_ID,
  CLOCK_DIFFERENCE_TYPE_ID,
  ClusterError,
  findClusterCounter,
  HELD_TIME_TYPE_ID,
  LIMIT_TYPE_ID,
  OVERLOADED_TYPE_ID,
} from '../protocol/mod.ts';
import type { ConsensusModuleContext } from './context.ts';

/** The counters of a consensus module, for services, tools and operators, with upstream's types and labels. */
export interface ModuleCounters {
  /** A `ConsensusModuleState`. */
  readonly state: AtomicCounter;
  readonly electionState: AtomicCounter;
  readonly electionCount: AtomicCounter;
  readonly leadershipTermId: AtomicCounter;
  /** A `ClusterRole`. */
  readonly role: AtomicCounter;
  /** The position up to which services may read the log. */
  readonly commitPosition: AtomicCounter;
  /** A `ClusterControlToggle`, set by operators. */
  readonly controlToggle: AtomicCounter;
  /** A `NodeControlToggle`, set by operators. */
  readonly nodeControlToggle: AtomicCounter;
  readonly snapshotCount: AtomicCounter;
  readonly timedOutClientCount: AtomicCounter;
  readonly maxCycleTime: AtomicCounter;
  readonly cycleTimeExceededCount: AtomicCounter;
  readonly maxSnapshotDuration: AtomicCounter;
  readonly snapshotDurationExceededCount: AtomicCounter;
  /** undefined unless `acceptStandbySnapshots` is set. */
  readonly standbySnapshotCount: AtomicCounter | undefined;
  /** See `CLOCK_DIFFERENCE_TYPE_ID`; undefined unless `agreedClusterTime` is set. */
  readonly clockDifference: AtomicCounter | undefined;
  /** See `BACKLOG_TYPE_ID`. */
  readonly backlog: AtomicCounter;
  /** See `HELD_TIME_TYPE_ID`. */
  readonly heldTime: AtomicCounter;
  /** See `OVERLOADED_TYPE_ID`. */
  readonly overloaded: AtomicCounter;
  /** See `LIMIT_TYPE_ID`. */
  readonly limit: AtomicCounter;
}

/**
 * Adds the counters.
 * @param awaitCounter a function that waits until the driver has added a counter
 * @throws ClusterError ACTIVE_MODULE when a consensus module of this cluster already uses the driver
 */
export function addModuleCounters(
  aeron: Aeron,
  context: ConsensusModuleContext,
  awaitCounter: (correlationId: number) => Counter,
): ModuleCounters {
  const { clusterId, cycleThresholdNs, totalSnapshotDurationThresholdNs } = context;
  const T = AeronCounters;
  checkAlone(aeron.countersReader, clusterId, context.aeronDirectoryName);
  const add = (typeId: number, name: string) => awaitCounter(asyncAddClusterCounter(aeron, typeId, name, clusterId));
  // They share a round trip to the driver. Another one would delay the start, and so change the run of each simulation seed.
  const addVerdicts = (): Pick<ModuleCounters, 'limit' | 'overloaded'> => {
    const overloadedId = asyncAddClusterCounter(aeron, OVERLOADED_TYPE_ID, 'Cluster overloaded', clusterId);
    const limitId = asyncAddClusterCounter(aeron, LIMIT_TYPE_ID, 'Cluster ingress limit', clusterId);
    return { overloaded: awaitCounter(overloadedId), limit: awaitCounter(limitId) };
  };
  return {
    state: add(T.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID, 'Consensus Module state'),
    electionState: add(T.CLUSTER_ELECTION_STATE_TYPE_ID, 'Cluster election state'),
    electionCount: add(T.CLUSTER_ELECTION_COUNT_TYPE_ID, 'Cluster election count'),
    leadershipTermId: add(T.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID, 'Cluster leadership term id'),
    role: add(T.CLUSTER_NODE_ROLE_TYPE_ID, 'Cluster node role'),
    commitPosition: add(T.CLUSTER_COMMIT_POSITION_TYPE_ID, 'Cluster commit-pos:'),
    controlToggle: add(T.CLUSTER_CONTROL_TOGGLE_TYPE_ID, 'Cluster control toggle'),
    nodeControlToggle: add(T.NODE_CONTROL_TOGGLE_TYPE_ID, 'Node control toggle'),
    snapshotCount: add(T.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID, 'Cluster snapshot count'),
    timedOutClientCount: add(T.CLUSTER_CLIENT_TIMEOUT_COUNT_TYPE_ID, 'Cluster timed out client count'),
    standbySnapshotCount: context.acceptStandbySnapshots
      ? add(T.CLUSTER_STANDBY_SNAPSHOT_COUNTER_TYPE_ID, 'Cluster standby snapshots received')
      : undefined,
    clockDifference: context.agreedClusterTime
      ? add(CLOCK_DIFFERENCE_TYPE_ID, 'Cluster clock difference in ms')
      : undefined,
    maxCycleTime: add(T.CLUSTER_MAX_CYCLE_TIME_TYPE_ID, 'Cluster max cycle time in ns'),
    cycleTimeExceededCount: add(
      T.CLUSTER_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID,
      `Cluster work cycle time exceeded count: threshold=${formatDuration(cycleThresholdNs)}`,
    ),
    maxSnapshotDuration: add(T.CLUSTER_TOTAL_MAX_SNAPSHOT_DURATION_TYPE_ID, 'Total max snapshot duration in ns'),
    snapshotDurationExceededCount: add(
      T.CLUSTER_TOTAL_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED_TYPE_ID,
      `Total max snapshot duration exceeded count: threshold=${formatDuration(totalSnapshotDurationThresholdNs)}`,
    ),
    backlog: add(BACKLOG_TYPE_ID, 'Cluster backlog in ms'),
    heldTime: add(HELD_TIME_TYPE_ID, 'Cluster ingress held time in ms'),
    ...addVerdicts(),
  };
}

function checkAlone(counters: CountersReader, clusterId: number, aeronDirectoryName: string): void {
  if (findClusterCounter(counters, AeronCounters.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID, clusterId) !== undefined) {
    throw new ClusterError(
      'ACTIVE_MODULE',
      `existing consensus module detected for clusterId=${clusterId} on the driver of ${aeronDirectoryName}`,
    );
  }
}
