import { NULL_VALUE } from '../../../agrona/internal.ts';
import { type MemberDirectory, readIdentityRecord } from '../../files/mod.ts';
import type { MemberList } from '../core/member-list.ts';

/**
 * A list from before a restore describes the former cluster. A member that was started empty has no `restored-term` to tell
 * it so, but it has the fork position from its leader. Returns such a list without a term, which the core takes as void.
 */
export function voidIfRestored(list: MemberList, directory: MemberDirectory): MemberList {
  const fork = readIdentityRecord(directory).ancestors.at(-1);
  return fork !== undefined && list.logPosition <= fork.forkPosition ? { ...list, leadershipTermId: NULL_VALUE } : list;
}
