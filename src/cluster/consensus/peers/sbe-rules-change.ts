import { MILLISECOND_NS, NULL_VALUE } from '../../../agrona/internal.ts';
import type { Clock } from '../../../platform/mod.ts';
import { NEW_SBE_RULES_MARK } from '../../../sbe/rules/mod.ts';
import { ClusterAction } from '../../codecs/mod.ts';
import type { IdentityRecord } from '../../files/mod.ts';
import type { MemberStamp } from '../core/member-stamp.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import type { MemberView } from '../member/member-view.ts';
import { hasEarlierSbeRules } from './member-identity.ts';

/** How long all members must know the entry before it is appended. Until then, they can be downgraded. */
const REST_MS = 3_600_000;

export interface SbeRulesChangeParts {
  readonly clock: Pick<Clock, 'epochTimeMs'>;
  readonly view: Pick<MemberView, 'leadershipTermId' | 'time'>;
  readonly roster: { readonly peers: readonly { readonly id: number }[] };
  readonly admission: {
    readonly identity: { readonly record: IdentityRecord };
    stampOf(memberId: number): Pick<MemberStamp, 'changesSbeRules'> | undefined;
  };
  readonly log: Pick<LogPublisher, 'appendClusterAction'>;
}

/**
 * Appends the entry after which the services of a cluster with earlier SBE rules follow the newest. It is an action of no kind,
 * which Java ignores. Only services know whether the log already has it, so each term repeats it.
 */
export class SbeRulesChange {
  readonly #p: SbeRulesChangeParts;
  #knownSinceNs: number | undefined;
  #appendedTermId: number = NULL_VALUE;

  constructor(parts: SbeRulesChangeParts) {
    this.#p = parts;
  }

  /** Called on an active leader. */
  poll(nowNs: number): void {
    const { admission, clock, log, roster, view } = this.#p;
    const { record } = admission.identity;
    if (!hasEarlierSbeRules(record) || this.#appendedTermId === view.leadershipTermId) {
      return;
    }
    if (!roster.peers.every(({ id }) => admission.stampOf(id)?.changesSbeRules)) {
      this.#knownSinceNs = undefined;
      return;
    }
    this.#knownSinceNs ??= nowNs;
    // Data that comes straight from a version before 0.6.0 has no way back.
    const hasWayBack = clock.epochTimeMs() - (record.sbe?.sinceMs ?? 0) >= REST_MS;
    if (hasWayBack && nowNs - this.#knownSinceNs < REST_MS * MILLISECOND_NS) {
      return;
    }
    const { leadershipTermId, time } = view;
    if (log.appendClusterAction(leadershipTermId, time, ClusterAction.NULL_VAL, NEW_SBE_RULES_MARK)) {
      this.#appendedTermId = leadershipTermId;
    }
  }
}
