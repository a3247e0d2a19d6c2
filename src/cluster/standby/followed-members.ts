import type { FileSystem } from '../../platform/mod.ts';
import { MemberDirectory } from '../files/mod.ts';
import { Members } from '../protocol/mod.ts';

/** Returns undefined if the directory is not that of a standby, or the standby has never had a source. */
export function readFollowedMembers(files: FileSystem, clusterDir: string): string | undefined {
  return MemberDirectory.ofCluster(files, clusterDir).read('followed-members');
}

/** After a crash, the file has either the old members or the new ones. */
export function writeFollowedMembers(files: FileSystem, clusterDir: string, members: string): void {
  if (readFollowedMembers(files, clusterDir) !== members) {
    MemberDirectory.ofCluster(files, clusterDir).replace('followed-members', members);
  }
}

/** Whether two values of `clusterMembers` can be those of one cluster at different times: they have a member in common. */
export function shareMember(members: string, others: string): boolean {
  const texts = (list: string) => Members.parse(list).all.map((member) => JSON.stringify(member));
  return texts(members).some((member) => texts(others).includes(member));
}
