import type { FileSystem } from '../../platform/mod.ts';
import { writeDurably } from '../protocol/mod.ts';

/** The file in the cluster directory of a standby with the members that it follows, in the format of `clusterMembers`. */
const FILE_NAME = 'followed-members';

/** Returns undefined if the directory is not that of a standby, or the standby has never had a source. */
export function readFollowedMembers(files: FileSystem, clusterDir: string): string | undefined {
  const path = `${clusterDir}/${FILE_NAME}`;
  return (files.exists(path) && new TextDecoder().decode(files.readWhole(path))) || undefined;
}

/** After a crash, the file has either the old members or the new ones. */
export function writeFollowedMembers(files: FileSystem, clusterDir: string, members: string): void {
  if (readFollowedMembers(files, clusterDir) !== members) {
    writeDurably(files, clusterDir, FILE_NAME, members);
  }
}

/** Whether two values of `clusterMembers` can be those of one cluster at different times: they have a member in common. */
export function shareMember(members: string, others: string): boolean {
  return members.split('|').some((member) => others.split('|').includes(member));
}
