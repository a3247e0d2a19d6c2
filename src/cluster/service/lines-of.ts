import type { Cluster } from './api/cluster.ts';
import type { ServiceLines } from './logging/service-lines.ts';
import { ServiceCluster } from './state/service-cluster.ts';

/** Lets a service that has handlers of its own write their log lines. */
export function linesOf(cluster: Cluster): ServiceLines | undefined {
  return cluster instanceof ServiceCluster ? cluster.lines : undefined;
}
