import type { FileSystem } from '../../platform/mod.ts';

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
    const path = `${clusterDir}/${FILE_NAME}`;
    files.writeWhole(`${path}.new`, new TextEncoder().encode(members));
    const written = files.open(`${path}.new`, 'r+');
    try {
      written.sync(true);
    } finally {
      written.close();
    }
    files.rename(`${path}.new`, path);
    files.syncDirectory(clusterDir);
  }
}
