import type { Cluster } from './api/cluster.ts';
import { ServiceCluster } from './state/service-cluster.ts';

/** In `doBackgroundWork`: whether committed entries are still waiting for the service. */
export function hasBacklog(cluster: Cluster): boolean {
  return cluster instanceof ServiceCluster && cluster.hasBacklog;
}
