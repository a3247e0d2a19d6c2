import { MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import { MAX_REPORTED_SUMS, type Sums, type SumsReport, type Wrong, whoIsWrong } from '../../protocol/mod.ts';
import type { EntrySums } from '../state/entry-sums.ts';

const REPORT_INTERVAL_NS: number = 250 * MILLISECOND_NS;
/** A report is repeated, because it is dropped when a member is busy or not connected. */
const REPEAT_NS: number = 5 * SECOND_NS;
const LIFETIME_NS: number = 3 * REPEAT_NS;
const MAX_KEPT: number = 256;
const LATEST_REPORTED: number = 4;
/** Each round of reports makes the range of a difference this many times shorter. */
const NARROWING: number = 16;

export type Subject = 'log' | 'replies' | 'results';

/** The first range of the log in which another member differs from this one. */
export interface Difference {
  readonly subject: Subject;
  readonly from: number;
  readonly to: number;
  /** That of this member. */
  readonly sum: number;
  readonly wrong: Wrong;
  /** The member whose different results clients have seen, if it is running. */
  readonly answeredBy: number | undefined;
  /** Whether clients have seen the results of this one. */
  readonly hasAnswered: boolean;
  /** The members that differ from this one. */
  readonly memberIds: readonly number[];
  /** Whether a voter has not reported that it has got this far. */
  readonly isAnyoneMissing: boolean;
  /** Whether one of them runs other scripts, as in a rolling upgrade. */
  readonly isOfOtherProgram: boolean;
  /** Whether the range is a single entry. */
  readonly isNarrow: boolean;
  /** Whether those members agree with this one on all the rest that can be compared. */
  readonly isOnlyOne: boolean;
}

/**
 * Compares the sums of this member with those of the others. The leader keeps its sums four times a second, and the others do so at
 * the same positions. Any two positions that two members share prove the range between them. For a range that differs, a member
 * asks for sums within it, until one entry is left.
 *
 * Services see only committed entries, so a difference is never a matter of timing, and a lost report only delays the verdict.
 */
export class SumsComparison {
  /** As of the last `poll`. A difference of the logs hides one of the replies, and that hides one of all results. */
  difference: Difference | undefined;
  readonly #sums: EntrySums;
  /** By position, in the order of their last use. */
  readonly #kept: Map<number, Sums> = new Map();
  readonly #reports: Map<number, { readonly report: SumsReport; readonly timeNs: number }> = new Map();
  #memberCount: number = 0;
  /** A position of another member that this one has not reached yet. */
  #awaited: number | undefined;
  #proposed: number = 0;
  #hasUpdates: boolean = true;
  #sentNs: number = Number.NEGATIVE_INFINITY;

  constructor(sums: EntrySums) {
    this.#sums = sums;
  }

  /** Whether this member has got as far as another one has reported. */
  get hasHeard(): boolean {
    return this.#reports.size > 0 && this.#awaited === undefined;
  }

  hear(report: SumsReport, nowNs: number): void {
    this.#hasUpdates ||= JSON.stringify(this.#reports.get(report.memberId)?.report) !== JSON.stringify(report);
    this.#reports.set(report.memberId, { report, timeNs: nowNs });
    this.#memberCount = report.memberCount;
  }

  /** Call this every few milliseconds. Returns the report to send, if one is due. */
  poll(memberId: number, isLeader: boolean, nowNs: number): SumsReport | undefined {
    const isDue = nowNs - this.#sentNs >= REPORT_INTERVAL_NS;
    if (isLeader && isDue && this.#proposed !== this.#sums.position) {
      this.#proposed = this.#sums.position;
      this.#keep(this.#proposed);
    }
    this.#follow(nowNs);
    const isNarrowing = this.difference?.isNarrow === false || this.#asks.length > 0;
    if (!(this.#hasUpdates && (isDue || isNarrowing)) && nowNs - this.#sentNs < REPEAT_NS) {
      return undefined;
    }
    this.difference = this.#find('log') ?? this.#find('replies') ?? this.#find('results');
    const { from: askFrom = 0, to: askTo = 0 } = this.difference ?? {};
    const sums = this.#toReport([{ askFrom, askTo }, ...this.#others]);
    this.#hasUpdates = false;
    this.#sentNs = nowNs;
    return { memberId, memberCount: 0, program: this.#sums.program, askFrom, askTo, sums };
  }

  /** Returns the other members whose results in a range are known to equal those of this one, if they are a majority with it. */
  majorityAgreeingOn(subject: Subject, from: number, to: number): number[] | undefined {
    const agreeing = this.#others.filter(({ sums }) => {
      const shared = sums.filter(({ position }) => this.#at(position) !== undefined);
      const start = shared.findLast(({ position }) => position <= from);
      const end = shared.find(({ position }) => position >= to);
      const sum = sumBetween(subject, start, end);
      return sum !== undefined && sum === sumBetween(subject, this.#at(start!.position), this.#at(end!.position));
    });
    const isMajority = agreeing.length > 0 && 2 * (agreeing.length + 1) > this.#memberCount;
    return isMajority ? agreeing.map(({ memberId }) => memberId) : undefined;
  }

  get #others(): SumsReport[] {
    return [...this.#reports.values()].map(({ report }) => report);
  }

  /** The reports that ask for sums which this member has not sent yet. */
  get #asks(): SumsReport[] {
    return this.#others.filter(({ askFrom, askTo }) => askTo > askFrom && !this.#kept.has(askTo));
  }

  /** Keeps the sums at the latest position of each other member. */
  #follow(nowNs: number): void {
    const { position } = this.#sums;
    if (this.#awaited !== undefined && this.#awaited <= position) {
      this.#keep(this.#awaited);
      this.#awaited = undefined;
    }
    for (const [memberId, { report, timeNs }] of this.#reports) {
      const latest = report.sums.at(-1)?.position ?? 0;
      if (nowNs - timeNs >= LIFETIME_NS) {
        this.#reports.delete(memberId);
        this.#awaited = undefined;
      } else if (latest > position) {
        this.#awaited ??= latest;
      } else {
        this.#keep(latest);
      }
    }
  }

  #keep(position: number): Sums | undefined {
    const kept = this.#kept;
    const sums = this.#at(position);
    if (sums !== undefined) {
      const isNew = !kept.delete(position);
      this.#hasUpdates ||= isNew;
      kept.set(position, sums);
    }
    if (kept.size > MAX_KEPT) {
      kept.delete(kept.keys().next().value!);
    }
    return sums;
  }

  #at(position: number): Sums | undefined {
    return this.#kept.get(position) ?? this.#sums.at(position);
  }

  #toReport(asks: readonly Pick<SumsReport, 'askFrom' | 'askTo'>[]): Sums[] {
    const byPosition = (a: Sums, b: Sums): number => a.position - b.position;
    const all = [...this.#sums.anchors, ...[...this.#kept.values()].sort(byPosition).slice(-LATEST_REPORTED)];
    for (const { askFrom, askTo } of asks.filter((ask) => ask.askTo > ask.askFrom)) {
      const ends = [askFrom, askTo].flatMap((position) => this.#keep(position) ?? []);
      all.push(...ends, ...this.#sums.between(askFrom, askTo, NARROWING));
    }
    const unique = new Map(all.map((sums) => [sums.position, sums]));
    return [...unique.values()].slice(0, MAX_REPORTED_SUMS).sort(byPosition);
  }

  #find(subject: Subject): Difference | undefined {
    const others = this.#others;
    const ranges = others.flatMap((report) => this.#differingRanges(subject, report));
    const [first] = ranges.sort((a, b) => a.to - b.to || b.from - a.from);
    if (first === undefined) {
      return undefined;
    }
    const { from, to } = first;
    const own = sumBetween(subject, this.#at(from), this.#at(to))!;
    const known = others.flatMap(({ memberId, program, sums }) => {
      const [start, end] = [from, to].map((position) => sums.find((each) => each.position === position));
      const sum = sumBetween(subject, start, end);
      return sum === undefined ? [] : [{ memberId, program, sum, hasAnswered: start!.answers !== end!.answers }];
    });
    const sums = known.map(({ sum }) => sum);
    // A member that has started from a later snapshot will never know the entry, so it is no part of the vote on it.
    const abstaining = subject === 'log' ? others.filter((each) => (each.sums[0]?.position ?? 0) >= to).length : 0;
    return {
      subject,
      from,
      to,
      sum: own,
      wrong: whoIsWrong(own, sums, this.#memberCount - abstaining)!,
      hasAnswered: this.#at(from)!.answers !== this.#at(to)!.answers,
      answeredBy: known.find(({ sum, hasAnswered }) => hasAnswered && sum !== own)?.memberId,
      memberIds: known.flatMap(({ memberId, sum }) => (sum === own ? [] : memberId)).sort((a, b) => a - b),
      isAnyoneMissing: others.filter((each) => (each.sums.at(-1)?.position ?? 0) >= to).length + 1 < this.#memberCount,
      isOfOtherProgram: known.some(({ program, sum }) => sum !== own && program !== this.#sums.program),
      isNarrow: this.#sums.isOneEntry(from, to),
      isOnlyOne: ranges.every((range) => range.from < to),
    };
  }

  #differingRanges(subject: Subject, report: SumsReport): { readonly from: number; readonly to: number }[] {
    const shared = report.sums.filter(({ position }) => this.#at(position) !== undefined);
    return shared.slice(1).flatMap((end, i) => {
      const start = shared[i]!;
      const own = sumBetween(subject, this.#at(start.position), this.#at(end.position));
      const other = sumBetween(subject, start, end);
      return own === undefined || other === undefined || own === other
        ? []
        : { from: start.position, to: end.position };
    });
  }
}

/** Returns undefined if the sum is unknown. */
export function sumBetween(subject: Subject, start: Sums | undefined, end: Sums | undefined): number | undefined {
  const gaps = subject === 'replies' ? 'replyGaps' : 'gaps';
  const isKnown = start !== undefined && end !== undefined && (subject === 'log' || start[gaps] === end[gaps]);
  return isKnown ? (end[subject] - start[subject]) | 0 : undefined;
}
