import { SECOND_NS } from '../../../agrona/internal.ts';
import type { ConsensusConfig } from './core-state.ts';

/** No limit grows beyond this, unless it is configured to be longer. */
export const MAX_PATIENCE_NS = 8 * SECOND_NS;
/** A disk that takes longer for a sync is sick, and says nothing about those of the others. */
const MAX_SYNC_NS = 2 * SECOND_NS;

/** The options that limit the waits of an election. */
export type Limit = keyof Pick<ConsensusConfig, 'electionTimeoutNs' | 'joinTimeoutNs' | 'leaderHeartbeatTimeoutNs'>;

/** The time to allow for a few syncs of another member, or of an archive. */
export function allowanceForSyncsNs({ syncNs }: { readonly syncNs: number }): number {
  return 3 * Math.min(syncNs, MAX_SYNC_NS);
}

/**
 * Adapts the timeouts of one election to slow networks and disks, on which each attempt would otherwise end too early:
 *
 *     limit = configured × 2 ^ (times it has expired in this election) + 3 × (this member's last sync of a vote)
 *
 * The sync counts beyond one heartbeat interval, and stands for those of the other members.
 */
export class Patience {
  readonly #member: { readonly config: ConsensusConfig; readonly syncNs: number };
  readonly #expiries: Record<Limit, number> = { electionTimeoutNs: 0, joinTimeoutNs: 0, leaderHeartbeatTimeoutNs: 0 };

  constructor(member: { readonly config: ConsensusConfig; readonly syncNs: number }) {
    this.#member = member;
  }

  get forSyncsNs(): number {
    return allowanceForSyncsNs(this.#member);
  }

  of(limit: Limit): number {
    const configuredNs = this.#member.config[limit];
    const adaptedNs = configuredNs * 2 ** this.#expiries[limit] + this.forSyncsNs;
    return Math.max(configuredNs, Math.min(adaptedNs, MAX_PATIENCE_NS));
  }

  onExpiry(limit: Limit): void {
    this.#expiries[limit]++;
  }
}
