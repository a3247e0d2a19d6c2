import { AtomicBuffer, CountersDescriptor, type CountersReader } from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';

/*
 * The key of a cluster's counter. The keys of a consensus module's counters end after the cluster id:
 *
 *      0               4               8
 *     +---------------+---------------+
 *     |  cluster id   |  service id   |
 *     +---------------+---------------+
 *
 * Upstream: `io.aeron.cluster.service.ClusterCounters`.
 */
const CLUSTER_ID_OFFSET = 0;
const SERVICE_ID_OFFSET = 4;

/** The id of the counter of a type that belongs to a cluster; undefined when there is none. */
export function findClusterCounter(counters: CountersReader, typeId: number, clusterId: number): number | undefined {
  const counterId = counters.findAllocated(
    (candidate) =>
      counters.getCounterTypeId(candidate) === typeId &&
      counters.keyBuffer(candidate).getInt32(CLUSTER_ID_OFFSET) === clusterId,
  );
  return counterId === CountersDescriptor.NULL_COUNTER_ID ? undefined : counterId;
}

/** The ids of the clusters that have a counter of a type, in ascending order. */
export function clusterIdsOf(counters: CountersReader, typeId: number): number[] {
  const ids: number[] = [];
  counters.forEachMetaData((_counterId, counterTypeId, keyBuffer) => {
    if (counterTypeId === typeId) {
      ids.push(keyBuffer.getInt32(CLUSTER_ID_OFFSET));
    }
  });
  return ids.sort((a, b) => a - b);
}

/**
 * Requests a counter for a consensus module from the driver.
 * @returns the correlation id for `aeron.getCounter`
 */
export function asyncAddClusterCounter(
  aeron: Aeron,
  typeId: number,
  name: string,
  clusterId: number,
  suffix = '',
  key: AtomicBuffer = AtomicBuffer.allocate(SERVICE_ID_OFFSET),
): number {
  key.putInt32(CLUSTER_ID_OFFSET, clusterId);
  return aeron.asyncAddCounter(typeId, `${name} - clusterId=${clusterId}${suffix}`, key.u8);
}

/**
 * Requests a counter for a service container from the driver.
 * @returns the correlation id for `aeron.getCounter`
 */
export function asyncAddServiceCounter(
  aeron: Aeron,
  typeId: number,
  name: string,
  { clusterId, serviceId }: { readonly clusterId: number; readonly serviceId: number },
  suffix = '',
  key: AtomicBuffer = AtomicBuffer.allocate(SERVICE_ID_OFFSET + 4),
): number {
  key.putInt32(CLUSTER_ID_OFFSET, clusterId);
  key.putInt32(SERVICE_ID_OFFSET, serviceId);
  return aeron.asyncAddCounter(typeId, `${name} - clusterId=${clusterId} serviceId=${serviceId}${suffix}`, key.u8);
}
