import type { MemberView } from '../../observe/mod.ts';
import type { ConsoleView, MachineView } from './console-view.ts';

/** A cluster, with its known members. */
export interface ClusterState {
  readonly clusterId: number;
  /** The name of its kit service, or else its id. */
  readonly name: string;
  /** The members, ordered by their ids. */
  readonly members: readonly MemberState[];
  readonly leader?: MemberState;
  /** The end of the leader's log; without a leader, that of the longest log. */
  readonly logEnd: number;
}

export interface MemberState {
  /** Identifies the member among all members in the console. */
  readonly key: string;
  readonly view: MemberView;
  readonly machine: MachineView;
  /** Whether the member is running, as far as is known. */
  readonly isRunning: boolean;
}

/** Groups the members of all machines by cluster id. */
export function clustersOf(all: ConsoleView): ClusterState[] {
  const members = statesOf(all).filter(({ view }) => view.standby === undefined);
  const ids = [...new Set(members.map(({ view }) => view.clusterId))].sort((a, b) => a - b);
  return ids.map((clusterId) =>
    clusterOf(
      clusterId,
      members.filter(({ view }) => view.clusterId === clusterId),
    ),
  );
}

/** Returns the standbys of all machines. They belong to no `ClusterState`, because they have no part in elections. */
export function standbysOf(all: ConsoleView): MemberState[] {
  return statesOf(all).filter(({ view }) => view.standby !== undefined);
}

function statesOf({ machines }: ConsoleView): MemberState[] {
  return machines.flatMap((machine) =>
    (machine.observation?.members ?? []).map((view) => ({
      key: `${machine.observation!.host}:${view.directory}`,
      view,
      machine,
      isRunning: view.isAlive && machine.problem === undefined,
    })),
  );
}

function clusterOf(clusterId: number, found: readonly MemberState[]): ClusterState {
  const members = found.toSorted((a, b) => a.view.memberId - b.view.memberId);
  const termOf = ({ view }: MemberState) => view.leadershipTermId ?? -1;
  // A leader that was disconnected does not know yet that a later term has started.
  const leader = members.filter(isLeading).sort((a, b) => termOf(b) - termOf(a))[0];
  const ends = (leader === undefined ? members : [leader]).map(({ view }) => view.appendPosition ?? 0);
  const report = members.flatMap(({ view }) => view.services).find((each) => each.report !== undefined)?.report;
  const name = report?.name ?? `${clusterId}`;
  return { clusterId, name, members, ...(leader === undefined ? {} : { leader }), logEnd: Math.max(0, ...ends) };
}

function isLeading({ view, isRunning }: MemberState): boolean {
  return isRunning && view.role === 'LEADER' && (view.electionState ?? 'CLOSED') === 'CLOSED';
}
