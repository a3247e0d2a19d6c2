import type { MemberDirectory } from '../../cluster/files/mod.ts';
import { clusterMembersOf, endpointsOf, type MemberAddress } from '../member-addresses.ts';

/**
 * Returns the option `clusterMembers`. Removed members keep their place in the list of `serve`, because the index is the
 * id. A restored cluster ignores the member lists in its log, so here it keeps only the ids that the backup had, and notes
 * that its members have changed.
 */
export function chooseClusterMembers(
  directory: MemberDirectory,
  addresses: readonly MemberAddress[],
  member: number,
): string {
  const ids = directory.read('restored-members')?.split(',').map(Number) ?? [];
  if (!ids.includes(member) || ids.length >= addresses.length || ids.some((id) => addresses[id] === undefined)) {
    return clusterMembersOf(addresses);
  }
  const members = ids.map((id) => [id, ...endpointsOf(addresses[id]!)].join()).join('|');
  if (!directory.has('members')) {
    directory.replace('members', members);
  }
  return members;
}
