import type { Cluster } from './api/cluster.ts';
import { ServiceCluster } from './state/service-cluster.ts';

/**
 * Lets the thread of a service sleep although the service has `doBackgroundWork`. While `isAtRest` returns true, that is only
 * called when the thread wakes for another reason, which it does at least every 25 ms.
 */
export function restWhen(cluster: Cluster, isAtRest: () => boolean): void {
  if (cluster instanceof ServiceCluster) {
    cluster.isAtRest = isAtRest;
  }
}
