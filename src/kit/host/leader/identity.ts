import { MemberDirectory, readIdentity } from '../../../cluster/files/mod.ts';
import type { Platform } from '../../../platform/mod.ts';
import type { ServiceFacts } from '../../encoding/mod.ts';

/** Reads the identity of a member's or a standby's log, in the form that clients get. */
export function identityIn(clusterDir: string, { files }: Platform): ServiceFacts['identity'] {
  const identity = readIdentity(MemberDirectory.ofCluster(files, clusterDir));
  return (
    identity && {
      clusterId: identity.cluster,
      timeline: identity.timeline,
      ...(identity.ancestors.length > 0 && { ancestors: identity.ancestors }),
    }
  );
}
