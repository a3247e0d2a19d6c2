import { NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import { quorumThreshold } from '../core/quorum.ts';

/*
 * An extension that throws at the same entries on all members keeps their states equal, so one bad message must not make a
 * cluster unhealthy. Where two members first differ, a quorum that has thrown is right; otherwise the member that has not thrown
 * is. A verdict needs a peer's report, and a diverged member stops reporting, so it cannot accuse the others.
 */

/** These fit into one datagram. */
const MAX_REPORTED_FAILURES = 128;
const MAX_KEPT_FAILURES = 16_384;
const REPORT_LIFETIME_NS = SECOND_NS;
/** The time for a quorum to report the same failure. */
const DISPUTE_NS = 2 * REPORT_LIFETIME_NS;

/** The entries at which a member's extension has thrown, within an inclusive range of the log. */
export interface FailureReport {
  readonly memberId: number;
  readonly firstPosition: number;
  readonly lastPosition: number;
  /** In ascending order. */
  readonly failures: readonly number[];
}

interface Divergence {
  readonly logPosition: number;
  /** Whether this member has thrown there, as opposed to the others. */
  readonly hasThrown: boolean;
}

/** Decides whether this member's extension has diverged from those of the others. */
export class FailureComparison {
  /** Final until the member restarts. */
  divergence: Divergence | undefined;
  readonly #reports = new Map<number, { readonly report: FailureReport; readonly timeNs: number }>();
  readonly #failures: number[] = [];
  #firstPosition = Number.MAX_SAFE_INTEGER;
  #lastPosition = NULL_VALUE;
  #dispute: { readonly logPosition: number; readonly deadlineNs: number } | undefined;

  /** Called before an entry is applied, with its end. */
  onEntry(logPosition: number): void {
    this.#firstPosition = Math.min(this.#firstPosition, logPosition);
    this.#lastPosition = logPosition;
  }

  onFailure(): void {
    if (this.#failures.push(this.#lastPosition) > MAX_KEPT_FAILURES) {
      this.#failures.splice(0, MAX_KEPT_FAILURES / 2);
      this.#firstPosition = this.#failures[0]!;
    }
  }

  onReport(report: FailureReport, nowNs: number): void {
    this.#reports.set(report.memberId, { report, timeNs: nowNs });
  }

  reportOf(memberId: number): FailureReport {
    const failures = this.#failures.slice(-MAX_REPORTED_FAILURES);
    const firstPosition = failures.length < this.#failures.length ? failures[0]! : this.#firstPosition;
    return { memberId, firstPosition, lastPosition: this.#lastPosition, failures };
  }

  /** Sets `divergence` if the recent reports show one. */
  judge(memberCount: number, nowNs: number): void {
    const reports = [...this.#reports.values()]
      .filter(({ timeNs }) => nowNs - timeNs < REPORT_LIFETIME_NS)
      .map(({ report }) => report);
    const quorum = quorumThreshold(memberCount);
    let disputedPosition = Number.POSITIVE_INFINITY;
    for (const difference of reports.flatMap((report) => this.#firstDifference(report) ?? [])) {
      const { logPosition, hasThrown } = difference;
      const covering = reports.filter(
        (report) => report.firstPosition <= logPosition && logPosition <= report.lastPosition,
      );
      const thrownCount = covering.filter(({ failures }) => failures.includes(logPosition)).length;
      if (hasThrown ? covering.length - thrownCount >= quorum : thrownCount >= quorum) {
        this.divergence ??= difference;
      } else if (hasThrown && thrownCount + 1 < quorum) {
        disputedPosition = Math.min(disputedPosition, logPosition);
      }
    }
    if (!Number.isFinite(disputedPosition)) {
      this.#dispute = undefined;
      return;
    }
    this.#dispute ??= { logPosition: disputedPosition, deadlineNs: nowNs + DISPUTE_NS };
    if (nowNs >= this.#dispute.deadlineNs) {
      this.divergence ??= { logPosition: this.#dispute.logPosition, hasThrown: true };
    }
  }

  #firstDifference(report: FailureReport): Divergence | undefined {
    const first = Math.max(report.firstPosition, this.#firstPosition);
    const last = Math.min(report.lastPosition, this.#lastPosition);
    const isShared = (position: number): boolean => first <= position && position <= last;
    const own = [...this.#failures.filter(isShared), Number.POSITIVE_INFINITY];
    const theirs = [...report.failures.filter(isShared), Number.POSITIVE_INFINITY];
    const i = own.findIndex((position, index) => position !== theirs[index]);
    return i < 0 ? undefined : { logPosition: Math.min(own[i]!, theirs[i]!), hasThrown: own[i]! < theirs[i]! };
  }
}
