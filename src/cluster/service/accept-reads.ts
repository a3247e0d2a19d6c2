import type { Cluster } from './api/cluster.ts';
import type { Reader } from './state/pending-reads.ts';
import { ServiceCluster } from './state/service-cluster.ts';

/**
 * Lets the leader's service answer one kind of message without the log, for the rest of the term. Any such message may still
 * arrive through the log, as all do with a Java consensus module.
 */
export function acceptReads(cluster: Cluster, reader: Reader): void {
  if (cluster instanceof ServiceCluster) {
    cluster.reads?.accept(reader);
  }
}
