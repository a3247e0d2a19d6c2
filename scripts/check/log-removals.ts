import { type SourceFile, withoutComments } from './imports.ts';

/** Who may call a function that takes a log or recordings away from a member, by paths below src/. */
const CALLERS: Readonly<Record<string, readonly string[]>> = {
  // Setting aside
  setAside: ['cluster/consensus/start/copy-from-leader.ts', 'launch/member/repair-files.ts', 'operations/repair.ts'],
  moveRecordings: ['cluster/consensus/start/old-logs.ts', 'launch/member/repair-files.ts'],
  'recordingLog.replaceAll': [
    'cluster/consensus/start/copy-from-leader.ts',
    // It replaces only an empty one.
    'cluster/consensus/start/restore-recording-log.ts',
  ],
  // Releasing
  deleteAsides: ['cluster/consensus/start/old-logs.ts'],
  // Purging, and copies or snapshots that never became a part of the log
  purgeUnlessReplayed: [
    'cluster/consensus/start/old-logs.ts',
    'cluster/consensus/snapshots/purger.ts',
    'cluster/purge/purge.ts',
  ],
  purgeRecording: [
    'cluster/purge/purge.ts',
    'cluster/consensus/log/recording-copier.ts',
    'cluster/protocol/discard-recording.ts',
  ],
  'copier.purge': ['cluster/consensus/start/copy-from-leader.ts'],
  // Plain file operations
  removeTree: [
    'cluster/files/replace-log.ts',
    // The option `deleteDirOnStart`
    'cluster/consensus/resources.ts',
    // The directory of the driver
    'launch/member/member-site.ts',
  ],
  'files.rename': [
    'cluster/files/replace-log.ts',
    // An unreadable catalog
    'launch/member/repair-files.ts',
    // Atomic writes
    'cluster/files/member-directory.ts',
    'cluster/files/node-state-file.ts',
    'cluster/files/recording-log-file.ts',
  ],
  rmSync: [],
  renameSync: [],
};

/** The code that runs a member or repairs it. A restore is an explicit act, which replaces a whole directory. */
const OF_MEMBERS: RegExp = /^(cluster\/(?!standby)|launch\/member\/|kit\/member\/|operations\/repair\.ts)/;

/** Finds further ways to replace or delete a member's log. `setAside` and `deleteAsides` in replace-log.ts are the only ones. */
export function strayLogRemovals(files: readonly SourceFile[]): string[] {
  return files
    .filter(({ path }) => OF_MEMBERS.test(path))
    .flatMap(({ path, text }) =>
      Object.entries(CALLERS)
        .filter(([name, callers]) => !callers.includes(path) && calls(withoutComments(text), name))
        .map(([name]) => `${path}: calls ${name}; a log is replaced only through cluster/files/replace-log.ts`),
    );
}

function calls(text: string, name: string): boolean {
  return new RegExp(`(?<!function\\*? )\\b${name.replace('.', '\\.')}\\(`).test(text);
}
