import { AtomicCounter } from '../../agrona/internal.ts';
import { ClusterControlToggle, findClusterCounter } from '../../cluster/protocol/mod.ts';
import type { Cluster } from '../../cluster/service/mod.ts';
import { AeronCounters } from '../../protocol/internal.ts';

/** Asks the consensus module of this member for a snapshot, as `cluster-tool` does. Returns false unless it leads and is free. */
export function requestSnapshot({ aeron: { countersReader }, context }: Cluster): boolean {
  const id = findClusterCounter(countersReader, AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID, context.clusterId);
  const { NEUTRAL, SNAPSHOT } = ClusterControlToggle;
  return id !== undefined && new AtomicCounter(countersReader.valuesBuffer, id).compareAndSet(NEUTRAL, SNAPSHOT);
}
