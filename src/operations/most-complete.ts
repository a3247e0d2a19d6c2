import type { EntryFields } from '../cluster/files/mod.ts';

/** The log that a member, a standby or a backup has of a cluster. */
export interface SurvivingLog {
  /** The position after its last entry. */
  readonly position: number;
  /** The leadership terms, in order. */
  readonly terms: readonly Pick<EntryFields, 'leadershipTermId' | 'termBaseLogPosition'>[];
  /** The term of its latest snapshot; 0 without one. The positions of earlier terms are not known. */
  readonly snapshotTermId: number;
  /** The position up to which it is known to be committed. The log of a member may end with entries that are not. */
  readonly commitPosition: number;
}

/**
 * Chooses as an election does: the latest term, and then the longest log. Only logs that contain everything that is known to be
 * committed take part, because a later term alone does not prove that.
 */
export function mostComplete<Log extends SurvivingLog>(logs: readonly Log[]): Log {
  const ranked = logs.toSorted((a, b) => lastTermOf(b) - lastTermOf(a) || b.position - a.position);
  return ranked.find((log) => logs.every((other) => commonEnd(other, log) >= other.commitPosition)) ?? ranked[0]!;
}

/** Returns the position up to which the entries of a log may also be in another one, whose last term is not earlier. */
export function commonEnd(log: SurvivingLog, later: SurvivingLog): number {
  const nextTermId = Math.max(lastTermOf(log) + 1, later.snapshotTermId);
  const nextTerm = later.terms.find(({ leadershipTermId }) => leadershipTermId >= nextTermId);
  return Math.min(log.position, nextTerm?.termBaseLogPosition ?? later.position);
}

export function lastTermOf({ terms }: SurvivingLog): number {
  return terms.at(-1)?.leadershipTermId ?? -1;
}
