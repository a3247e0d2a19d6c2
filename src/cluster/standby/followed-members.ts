import type { MemberDirectory } from '../files/mod.ts';
import { Members } from '../protocol/mod.ts';

/** After a crash, the file has either the old members or the new ones. */
export function writeFollowedMembers(directory: MemberDirectory, members: string): void {
  if (directory.read('followed-members') !== members) {
    directory.replace('followed-members', members);
  }
}

/** Whether two values of `clusterMembers` can be those of one cluster at different times: they have a member in common. */
export function shareMember(members: string, others: string): boolean {
  const texts = (list: string) => Members.parse(list).all.map((member) => JSON.stringify(member));
  return texts(members).some((member) => texts(others).includes(member));
}
