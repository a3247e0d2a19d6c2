import { clustersOf, type MemberState, standbysOf } from './clusters.ts';
import type { ConsoleView } from './console-view.ts';

/** Summarizes the leaders of all clusters. The text changes only when a leader does. */
export function headlineOf(view: ConsoleView): string {
  const clusters = clustersOf(view);
  if (clusters.length === 0) {
    if (standbysOf(view).length > 0) {
      return 'A standby, and no member here';
    }
    const isAnythingKnown = view.machines.some(({ observation }) => (observation?.drivers.length ?? 0) > 0);
    return isAnythingKnown ? 'No cluster member here' : 'Nothing found';
  }
  const isOnlyOne = clusters.length === 1;
  return clusters
    .map(({ name, leader, members }) => {
      const cluster = isOnlyOne ? '' : `Cluster ${name}: `;
      if (leader !== undefined) {
        return `${cluster}${isOnlyOne ? 'Member' : 'member'} ${leader.view.memberId} leads`;
      }
      const isFollowing = members.some(isFollowingSomebody);
      return `${cluster}${isFollowing ? 'The leader is on another machine' : isOnlyOne ? 'No leader' : 'no leader'}`;
    })
    .join('. ');
}

/** Whether a member follows a leader, which may be unknown to the console. */
function isFollowingSomebody({ view, isRunning }: MemberState): boolean {
  return isRunning && view.role === 'FOLLOWER' && view.electionState === 'CLOSED';
}
