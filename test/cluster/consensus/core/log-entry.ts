import type { ClientSessions } from '../../../../src/cluster/consensus/clients/client-sessions.ts';
import type { MemberList } from '../../../../src/cluster/consensus/core/member-list.ts';
import type { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';

/** The length of every entry of the log. */
export const ENTRY_LENGTH = 64;

export interface LogEntry {
  readonly id: string;
  /** The term that begins with this entry; undefined for any other entry. */
  readonly term?: { readonly leadershipTermId: number; readonly termBaseLogPosition: number };
  readonly list?: MemberList;
  /** What the services of all members do when they get this entry. */
  readonly serve?: (state: ReplicatedState) => void;
  /** What the leader has done when it appended this entry, and what all others do when they apply it. */
  readonly replay?: (state: ReplicatedState, sessions: ClientSessions, logPosition: number) => void;
}

export function listsIn(log: readonly LogEntry[]): MemberList[] {
  return log.flatMap(({ list }) => list ?? []);
}

export function idsOf({ members }: MemberList): number[] {
  return members.split('|').map((member) => Number.parseInt(member, 10));
}

export function endpointsOf(id: number): string {
  return `i${id},c${id},l${id},u${id},a${id}`;
}
