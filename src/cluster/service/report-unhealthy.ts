import type { Cluster } from './api/cluster.ts';
import { ServiceCluster } from './state/service-cluster.ts';
import type { ServiceProblem } from './state/service-health.ts';

/**
 * Declares that this service cannot serve. Its member fails readiness and lets a healthy member lead. It still replicates and
 * votes, and it leads if no healthy member can, in which case clients are told the reason. Java's consensus module ignores this.
 * @param reason undefined when the problem is over
 */
export function reportUnhealthy(cluster: Cluster, problem: ServiceProblem, reason: string | undefined): void {
  if (cluster instanceof ServiceCluster) {
    cluster.health.set(problem, reason);
  }
}
