import type { FileSystem } from '../../platform/mod.ts';

/**
 * The latest list of members in the log, in the format of `clusterMembers`. The file exists only when the members have
 * changed. It tells a member that starts whom to ask, and tools and services who the members are. Elections go by the log.
 */
const MEMBERS = 'members';
/** The last term of the cluster from which a directory was restored. */
const RESTORED = 'restored-term';
/** Exists while a member that had no log has not finished its copy. */
const JOINING = 'joining';

/** Returns undefined when the members are those of the options. */
export function readNotedMembers(files: FileSystem, clusterDir: string): string | undefined {
  return read(files, `${clusterDir}/${MEMBERS}`);
}

/** @param members undefined removes the note. @throws PlatformError */
export function noteMembers(files: FileSystem, clusterDir: string, members: string | undefined): void {
  if (readNotedMembers(files, clusterDir) === members) {
    return;
  }
  if (members === undefined) {
    files.remove(`${clusterDir}/${MEMBERS}`);
  } else {
    writeDurably(files, clusterDir, MEMBERS, members);
  }
}

/** Returns undefined when the directory was not restored. */
export function readRestoredTermId(files: FileSystem, clusterDir: string): number | undefined {
  const text = read(files, `${clusterDir}/${RESTORED}`);
  return text === undefined ? undefined : Number(text);
}

/** Makes a member start with the members of its options, and not with those that its log has up to a term. */
export function noteRestoredTermId(files: FileSystem, clusterDir: string, leadershipTermId: number): void {
  writeDurably(files, clusterDir, RESTORED, String(leadershipTermId));
}

export function isJoining(files: FileSystem, clusterDir: string): boolean {
  return files.exists(`${clusterDir}/${JOINING}`);
}

/** @throws PlatformError */
export function noteJoining(files: FileSystem, clusterDir: string, isUnfinished: boolean): void {
  if (isUnfinished) {
    writeDurably(files, clusterDir, JOINING, '');
  } else if (isJoining(files, clusterDir)) {
    files.remove(`${clusterDir}/${JOINING}`);
  }
}

function read(files: FileSystem, path: string): string | undefined {
  return (files.exists(path) && new TextDecoder().decode(files.readWhole(path)).trim()) || undefined;
}

/** Replaces a file. After a crash, it has either the old text or the new one. */
export function writeDurably(files: FileSystem, directory: string, name: string, text: string): void {
  const path = `${directory}/${name}`;
  files.writeWhole(`${path}.new`, new TextEncoder().encode(text));
  const written = files.open(`${path}.new`, 'r+');
  try {
    written.sync(true);
  } finally {
    written.close();
  }
  files.rename(`${path}.new`, path);
  files.syncDirectory(directory);
}
