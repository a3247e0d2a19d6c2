import { type AtomicCounter, block, until } from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';
import { AeronCounters as T, VERSION_INFO } from '../../protocol/internal.ts';
import { asyncAddClusterCounter } from '../protocol/mod.ts';
import type { StandbyContext } from './context.ts';

/** The states of a standby, in the order of their numbers in its counter. Upstream: `ClusterBackup.State`. */
export const STANDBY_STATES = [
  'BACKUP_QUERY',
  'SNAPSHOT_RETRIEVE',
  'LIVE_LOG_RECORD',
  'LIVE_LOG_REPLAY',
  'UPDATE_RECORDING_LOG',
  'BACKING_UP',
  'RESET_BACKUP',
  'CLOSED',
] as const;

export type StandbyState = (typeof STANDBY_STATES)[number];

export type StandbyCounters = ReturnType<typeof addCounters>;

/** Adds the counters of a standby, and waits for them with its idle strategy. */
export function addCounters(aeron: Aeron, { clusterId, idleStrategy, serviceCount }: StandbyContext) {
  const add = (typeId: number, name: string, suffix?: string): AtomicCounter => {
    const id = asyncAddClusterCounter(aeron, typeId, name, clusterId, suffix);
    const adding = until(() => aeron.getCounter(id));
    return block(adding, idleStrategy, () => aeron.conductorAgentInvoker!.invoke());
  };
  return {
    errors: add(T.CLUSTER_BACKUP_ERROR_COUNT_TYPE_ID, 'ClusterBackup Errors', ` ${VERSION_INFO}`),
    state: add(T.CLUSTER_BACKUP_STATE_TYPE_ID, 'ClusterBackup State'),
    livePosition: add(T.CLUSTER_BACKUP_LIVE_LOG_POSITION_TYPE_ID, 'ClusterBackup Live Log Position'),
    /** In milliseconds since 1970. `aeron cluster-tool backup-query` changes it. */
    queryDeadline: add(T.CLUSTER_BACKUP_QUERY_DEADLINE_TYPE_ID, 'ClusterBackup Next Query Deadline (ms)'),
    retrievedSnapshots: add(T.CLUSTER_BACKUP_SNAPSHOT_RETRIEVE_COUNT_TYPE_ID, 'ClusterBackup Snapshots Retrieved'),
    sourceMemberId: add(T.CLUSTER_STANDBY_SOURCE_MEMBER_ID_TYPE_ID, 'Standby source member id'),
    /** The position up to which the services may apply the log. */
    commitPosition: serviceCount > 0 ? add(T.CLUSTER_COMMIT_POSITION_TYPE_ID, 'Cluster commit-pos:') : undefined,
  };
}
