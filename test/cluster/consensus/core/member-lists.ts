import type { MemberList } from '../../../../src/cluster/consensus/core/member-list.ts';

export const ORIGIN = 77;

export const endpointsAt = (place: number | string) => `i${place},c${place},l${place},u${place},a${place}`;

/** A list in term 1. Members are at the places of their ids, as those of `LoneMember` are, unless they have moved. */
export function listOf(ids: readonly number[], logPosition: number, moved: Record<number, string> = {}): MemberList {
  const members = ids.map((id) => `${id},${endpointsAt(moved[id] ?? id)}`).join('|');
  return { leadershipTermId: 1, logPosition, origin: ORIGIN, members };
}
