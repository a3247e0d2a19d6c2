import type { Cluster } from './api/cluster.ts';
import type { CopiedState } from './state/copied-state.ts';
import { ServiceCluster } from './state/service-cluster.ts';

/**
 * Lets a service continue while a copy of it takes a snapshot, if the members have `snapshotsInBackground`.
 *
 * @param copyState begins to copy the present state. If it returns undefined, the service takes this snapshot itself.
 * @param onEnd called when a snapshot for which it has returned a state is complete, or has failed
 */
export function continueDuringSnapshots(
  cluster: Cluster,
  copyState: () => CopiedState | undefined,
  onEnd?: () => void,
): void {
  if (cluster instanceof ServiceCluster) {
    cluster.copyState = copyState;
    cluster.onCopiedStateEnd = onEnd ?? cluster.onCopiedStateEnd;
  }
}
