import { NEWEST_SBE_RULES } from '../../../sbe/rules/mod.ts';
import { type IdentityRecord, MemberDirectory, readIdentityRecord, timestampMs } from '../../files/mod.ts';
import type { Cluster } from '../api/cluster.ts';

/**
 * Returns a function that says whether libraries may write and schedule work in the current entry. Versions before 0.6.0 refused
 * that, and the entries that they have applied keep their results. The SBE rules record when this version took over.
 * @param replayedDir for a tool or a copy: the cluster directory whose log it replays
 */
export function libraryOutputRule(cluster: Cluster, replayedDir?: string): () => boolean {
  let recorded: IdentityRecord['sbe'] | 'unread' = 'unread';
  return () => {
    if (recorded === 'unread') {
      const { files } = cluster.aeron.context.platform;
      recorded = readIdentityRecord(MemberDirectory.ofCluster(files, replayedDir ?? cluster.context.clusterDir)).sbe;
    }
    return (
      recorded === undefined || recorded.rules === NEWEST_SBE_RULES || timestampMs(cluster.time) >= recorded.sinceMs
    );
  };
}
