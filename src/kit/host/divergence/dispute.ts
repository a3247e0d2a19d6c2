import { AeronError, AeronEvent, MILLISECOND_NS } from '../../../agrona/internal.ts';
import { OVERRIDE_VARIABLE, reportUnhealthy, snapshotPositions } from '../../../cluster/service/mod.ts';
import type { Digest } from '../machine/digest.ts';
import type { HostParts } from '../parts.ts';
import { type MemberVerifier, overrideOf } from './member-verifier.ts';
import type { MemberWatch } from './member-watch.ts';
import { type Claim, type DisputedClaim, isAnswered } from './verifier.ts';

const MAX_CLAIMS = 300;
/** Advice is logged once it has been the same for this long, because it changes while digests are arriving. */
const STABLE_NS = 500 * MILLISECOND_NS;

const REPAIR =
  'members differ. Restart each one that is not ready with the code, Node.js version and environment of the leader. ' +
  'If it still differs, stop it and run `aeron repair`, one member at a time';

/**
 * Decides whether a member may answer while members differ, and what the operator should do. A member answers unless it contradicts
 * acknowledged results or is outvoted. So the outcome depends on who has the acknowledged results:
 *
 *     a majority                          ─▶ it serves; the others need repair
 *     a minority, and the others disagree ─▶ it serves without snapshots ─┐
 *     a minority, and a majority agrees   ─▶ nobody serves ───────────────┴▶ the operator keeps the results, or replaces them
 *
 * The verdict follows from the digests in the log, so all members reach the same one, also after a restart. No member exits.
 */
export class Dispute {
  /** Whether this member must send no results or topic messages. */
  isSilenced = false;
  readonly #p: HostParts;
  readonly #watch: MemberWatch;
  /** By position. Another member's digest can put any recent one in doubt. */
  readonly #claims = new Map<number, Claim>();
  #verifier: MemberVerifier | undefined;
  /** The position of a claim that an operator has overruled, as later digests show. */
  #replacedAt = 0;
  #advice: string | undefined;
  #advisedNs: number | undefined;
  #logged: string | undefined;

  constructor(parts: HostParts, watch: MemberWatch) {
    this.#p = parts;
    this.#watch = watch;
  }

  /** Continues a dispute from before a restart. If the snapshot includes its calls, the log will not repeat them. */
  resume(verifier: MemberVerifier, startPosition: number): void {
    this.#verifier = verifier;
    const claim = verifier.disputed;
    if (claim !== undefined && claim.leader.position <= startPosition) {
      this.#watch.comparison.take(claim.window.own);
      this.#watch.hear(claim.leader, true);
      verifier.onLeaderDigest(claim.window, claim.leader);
    }
    this.judge();
  }

  onClaim(claim: Claim): void {
    if (claim.leader.hash === 0 || !claim.window.isKnown) {
      return;
    }
    if (this.#claims.size === MAX_CLAIMS) {
      this.#claims.delete(this.#claims.keys().next().value!);
    }
    this.#claims.set(claim.leader.position, claim);
  }

  onMemberDigest(digest: Digest): void {
    const disputed = this.#verifier?.disputed;
    if (disputed !== undefined && isAnswered(disputed) && this.#overrules(digest, disputed)) {
      this.#replacedAt = disputed.leader.position;
    }
  }

  /** Called after each digest, and in each term. */
  judge(): void {
    const { comparison } = this.#watch;
    const verifier = this.#verifier;
    // Replaced results need a majority. Otherwise, each failover could replace them again.
    const lacksMajority = verifier?.hasAccepted === true && comparison.isInDoubt;
    this.isSilenced = verifier?.objection !== undefined || comparison.isOutvoted || lacksMajority;
    try {
      this.#record();
    } finally {
      comparison.keptAt = verifier?.disputed?.leader.position ?? 0;
      this.#advise();
    }
  }

  poll(nowNs: number): void {
    if (this.#advice === undefined || this.#advice === this.#logged) {
      return;
    }
    this.#advisedNs ??= nowNs;
    const isCertain = this.#watch.isJudging(nowNs) && (this.isSilenced || this.#watch.comparison.hasReported);
    if (isCertain && nowNs - this.#advisedNs >= STABLE_NS) {
      this.#logged = this.#advice;
      this.#warnOfSnapshot();
      const code = this.#advice === REPAIR ? 'MEMBERS_DIFFER' : 'ANSWERS_CHANGED';
      this.#p.report(new AeronError(code, `service '${this.#p.program.name}': ${this.#advice}`));
    }
  }

  /** Other code changes nothing before the snapshot from which a member starts. */
  #warnOfSnapshot(): void {
    const { cluster, program, report } = this.#p;
    const claim = this.#verifier?.disputed;
    if (
      claim !== undefined &&
      this.#advice !== REPAIR &&
      (snapshotPositions(cluster).at(-1) ?? 0) >= (claim.window.firstChangeAt ?? Infinity)
    ) {
      const text =
        `service '${program.name}': the latest snapshot may contain disputed results. If you give this member other code, run this ` +
        `while it is stopped: aeron cluster-tool ${cluster.context.clusterDir} invalidate-latest-snapshot`;
      report(new AeronEvent('ANSWERS_CHANGED', text));
    }
  }

  #record(): void {
    const { comparison } = this.#watch;
    const verifier = this.#verifier;
    const position = verifier?.disputed?.leader.position;
    if (position !== undefined && verifier?.objection === undefined && comparison.isConfirmed(position)) {
      verifier?.closeDispute();
    }
    const doubted = this.#claims.get(comparison.doubtedAt);
    if (doubted !== undefined) {
      verifier?.openDispute(doubted);
    }
  }

  #advise(): void {
    const differs = this.isSilenced || this.#watch.divergence !== undefined;
    const claim = this.#verifier?.disputed;
    const remedy = claim !== undefined && this.#needsDecision(claim) ? decisionOn(claim.leader) : REPAIR;
    const advice = differs ? remedy : undefined;
    if (advice !== this.#advice) {
      this.#advice = advice;
      this.#advisedNs = undefined;
      this.#logged = differs ? this.#logged : undefined;
    }
    reportUnhealthy(this.#p.cluster, 'disputed', this.isSilenced ? advice : undefined);
  }

  #needsDecision(claim: Claim): boolean {
    const { position, hash } = claim.leader;
    const majority = this.#watch.comparison.majorityAt(position);
    return position !== this.#replacedAt && (majority === undefined || (majority !== hash && isAnswered(claim)));
  }

  /** A member that contradicts acknowledged results logs a hash again only after an override. */
  #overrules(later: Digest, { leader, openedAt }: DisputedClaim): boolean {
    const hash = this.#watch.comparison.hashAt(leader.position, later.memberId);
    return later.position > openedAt && later.hash !== 0 && hash !== 0 && hash !== leader.hash;
  }
}

/** Readiness probes show the first 300 bytes. */
function decisionOn({ memberId, position, hash }: Digest): string {
  return (
    `member ${memberId} gave results that no majority reproduces. To keep them, restart the others with its code, Node.js version and ` +
    `environment. To replace them, fix the cause and restart all members with ${OVERRIDE_VARIABLE}=${overrideOf(position, hash)}`
  );
}
