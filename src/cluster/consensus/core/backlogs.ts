import { MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import { MAX_READY_BACKLOG_MS } from '../../protocol/mod.ts';

/** A backlog up to this is normal under load: it is a few times the work that a leader admits at once. */
export const NORMAL_BACKLOG_NS: number = 250 * MILLISECOND_NS;
/** A member that lags by more would keep clients waiting for longer than another election does. */
export const MAX_SUCCESSOR_LAG_NS: number = MAX_READY_BACKLOG_MS * MILLISECOND_NS;
/** The time over which the pace of a member is averaged. */
const PACE_MEMORY_NS = SECOND_NS;

/** A member sends this with its health reports while its backlog is above normal, and once more afterwards. */
export interface BacklogReport {
  readonly type: 'backlogReport';
  readonly memberId: number;
  /** The position of its slowest service. */
  readonly servicePosition: number;
  /** The time that its services need for the committed log. */
  readonly backlogNs: number;
}

/** The backlog of this member. The agent passes it with each health check. */
export interface BacklogCheck {
  readonly type: 'backlogCheck';
  backlogNs: number;
  /** What a byte of the log costs the services of this member; 0 if that is unknown. */
  nsPerByte: number;
}

interface Latest {
  readonly report: BacklogReport;
  readonly timeNs: number;
  readonly pace: number;
}

/** The unapplied work of this member and of its peers. A member that reports none, such as one of Java's, has none. */
export class Backlogs {
  ownNs: number = 0;
  #nsPerByte = 0;
  readonly #clock: { readonly nowNs: number; readonly unitNs: number };
  readonly #latest = new Map<number, Latest>();

  /** @param clock a report is outdated after its `unitNs` */
  constructor(clock: { readonly nowNs: number; readonly unitNs: number }) {
    this.#clock = clock;
  }

  onCheck({ backlogNs, nsPerByte }: BacklogCheck): void {
    this.ownNs = backlogNs;
    this.#nsPerByte = nsPerByte;
  }

  add(report: BacklogReport): void {
    const { nowNs } = this.#clock;
    const last = this.#current(report.memberId);
    let pace = last?.pace ?? 1;
    // Only a service that has work all the time shows how much it can do.
    if (last !== undefined && last.report.backlogNs > NORMAL_BACKLOG_NS) {
      const workNs = Math.max(0, report.servicePosition - last.report.servicePosition) * this.#nsPerByte;
      pace = (last.pace * PACE_MEMORY_NS + workNs) / (PACE_MEMORY_NS + nowNs - last.timeNs);
    }
    this.#latest.set(report.memberId, { report, timeNs: nowNs, pace });
  }

  /** How much longer the backlog of a peer is than that of this member; negative if it is shorter. */
  lagNs(memberId: number): number {
    return (this.#current(memberId)?.report.backlogNs ?? 0) - this.ownNs;
  }

  /** Whether a peer lags, and has yet to pass a position of the log. */
  includes(memberId: number, position: number): boolean {
    const report = this.#current(memberId)?.report;
    return report !== undefined && report.backlogNs > NORMAL_BACKLOG_NS && report.servicePosition <= position;
  }

  /** The seconds of this member's work that a lagging peer does in a second. */
  paceOf(memberId: number): number {
    return this.#current(memberId)?.pace ?? 1;
  }

  #current(memberId: number): Latest | undefined {
    const latest = this.#latest.get(memberId);
    return latest !== undefined && this.#clock.nowNs - latest.timeNs < this.#clock.unitNs ? latest : undefined;
  }
}
