import { withFile, withSlashes } from '../../agrona/internal.ts';
import type { FileSystem } from '../../platform/mod.ts';

/**
 * The files of a member, with their directory and their owner. Those of the log describe one history, and are replaced with it, as are
 * the recordings that `recording.log` lists. Those of this installation stay, like the mark files and `releases/`. So does everything
 * else, such as other recordings: it belongs to the application.
 */
const FILES = {
  /** See `RecordingLog`. */
  'recording.log': ['clusterDir', 'log'],
  /** See `NodeStateFile`. */
  'node-state.dat': ['clusterDir', 'log'],
  /** A folder with the old logs that were set aside. */
  replaced: ['clusterDir', 'installation'],
  /** The folders of the `DigestJournal` of the kit, and of a `ClusteredService`. */
  digests: ['clusterDir', 'log'],
  results: ['clusterDir', 'log'],
  /** The number of members and the log format of the kit. */
  'member-count': ['root', 'installation'],
  /** Calls that an operator has excluded from the log. */
  'skipped-calls': ['root', 'log'],
  /** The last command or timer that the service has begun. Binary. */
  'running-call': ['root', 'log'],
  /** The interrupted call that the last start has run again, and with which code and memory. */
  'retried-call': ['root', 'log'],
  /** The name and the module of the service, for tools. */
  'service.json': ['root', 'installation'],
  /** The process that uses the directory. */
  'owner.json': ['root', 'installation'],
  /** Exists once a start has looked for the SBE rules of the version that ran here before. */
  'origin-checked': ['root', 'installation'],
  /** Exists while the member must do nothing that keeps Java out of its cluster, or out of this directory. */
  'java-compatible': ['root', 'installation'],
  /** The description of a backup. */
  'backup.json': ['root', 'installation'],
  /** The digests against which a replay is verified. */
  'replay-digests': ['clusterDir', 'log'],
  /** The code of a `ClusteredService` whose results are in `results/`. */
  'replay-results': ['clusterDir', 'log'],
  /** Exists if changed code must not apply the log up to the position in it. A start replaces that by 'copied' or 'alone'. */
  'needs-snapshot': ['clusterDir', 'log'],
  /** The position at which the member has stopped gracefully without a snapshot, because a quorum kept running. */
  'deferred-snapshot': ['clusterDir', 'log'],
  /** The cluster id and the timeline. */
  'identity.json': ['clusterDir', 'log'],
  /** A second copy, from which a member repairs `identity.json`. */
  'identity.copy': ['clusterDir', 'log'],
  /** The id of the member whose votes and log these are. */
  'member-id': ['clusterDir', 'log'],
  /** The `TermMark`s of the latest terms. Not synced. */
  'term-marks': ['clusterDir', 'log'],
  /** Exists while the service must not answer. See `ResultDispute`. */
  'disputed-results': ['clusterDir', 'log'],
  /** Exists if this member may found a cluster, although its deployment lets others only join one. */
  founder: ['clusterDir', 'log'],
  /** A `RepairNote`. */
  'needs-repair': ['clusterDir', 'log'],
  /** Exists if the service has needed the SBE rules of its cluster while they were unknown. */
  'guessed-sbe-rules': ['clusterDir', 'log'],
  /** The latest member list of the log, once the members have changed. Elections go by the log itself. */
  members: ['clusterDir', 'log'],
  /** The members that a standby follows. */
  'followed-members': ['clusterDir', 'log'],
  /** The last term of the cluster from which the data was restored. Member lists up to that term do not count. */
  'restored-term': ['clusterDir', 'log'],
  /** The ids of the members at the time of the restored backup. */
  'restored-members': ['clusterDir', 'log'],
  /** Exists while a member that had no log has not finished its copy. */
  joining: ['clusterDir', 'log'],
  /** A jump of the clocks that waits for confirmation. */
  'clock-jump': ['clusterDir', 'log'],
  /** The moments before recent migrations, which the member does not purge yet. */
  'undo-points': ['clusterDir', 'log'],
  /** The `LagNote` of a member that has fallen behind the purged log. */
  'copy-from-leader.json': ['clusterDir', 'log'],
} as const;

export type MemberFile = keyof typeof FILES;

export const LOG_FILES: readonly MemberFile[] = (Object.keys(FILES) as MemberFile[]).filter(
  (name) => FILES[name][1] === 'log',
);

/** The side files that a backup carries. The others describe one member. */
export const BACKUP_FILES: readonly MemberFile[] = ['skipped-calls', 'identity.json'];

/**
 * The directory of a member, a standby or a backup, and the small text files in it.
 *
 *     root/            side files of the kit and the tools
 *       archive/       archive.catalog, recordings
 *       cluster/       recording.log, node-state.dat, mark files, side files of the engine
 *
 * Options can put `archive` and `cluster` elsewhere. Methods throw `PlatformError`.
 */
export class MemberDirectory {
  /** A file in the directory of a member's driver, with its other directories on a line each. Without /proc, tools find them by it. */
  static readonly LIST_IN_DRIVER = 'member-directories';

  readonly root: string;
  readonly clusterDir: string;
  readonly archiveDir: string;
  readonly #files: FileSystem;

  constructor(files: FileSystem, root: string, clusterDir = `${root}/cluster`, archiveDir = `${root}/archive`) {
    this.#files = files;
    this.root = root;
    this.clusterDir = clusterDir;
    this.archiveDir = archiveDir;
  }

  /** For components that know only the cluster directory. Its parent is taken as the root. */
  static ofCluster(files: FileSystem, clusterDir: string): MemberDirectory {
    return new MemberDirectory(
      files,
      withSlashes(clusterDir).replace(/(^|\/)[^/]*\/?$/, (_, slash) => (slash ? '' : '.')),
      clusterDir,
    );
  }

  /** This is no property, because the type of a directory is part of the public `ConsensusModuleContext`. */
  static filesOf(directory: MemberDirectory): FileSystem {
    return directory.#files;
  }

  path(name: MemberFile): string {
    return `${this[FILES[name][0]]}/${name}`;
  }

  has(name: MemberFile): boolean {
    return this.#files.exists(this.path(name));
  }

  /** Returns the trimmed text; undefined if the file is missing or empty. */
  read(name: MemberFile): string | undefined {
    return (this.has(name) && new TextDecoder().decode(this.#files.readWhole(this.path(name))).trim()) || undefined;
  }

  /** Replaces a file atomically and durably. `undefined` removes it. */
  replace(name: MemberFile, text: string | undefined): void {
    const files = this.#files;
    const path = this.path(name);
    if (text !== undefined) {
      writeAtomically(files, path, new TextEncoder().encode(text));
    } else if (this.has(name)) {
      files.remove(path);
    } else {
      return;
    }
    files.syncDirectory(this[FILES[name][0]] || '/');
  }
}

/** After a crash, the file has its old or its new content. The caller syncs the directory. @throws PlatformError */
export function writeAtomically(files: FileSystem, path: string, content: Uint8Array): void {
  files.writeWhole(`${path}.new`, content);
  withFile(files, `${path}.new`, 'r+', (written) => written.sync(true));
  files.rename(`${path}.new`, path);
}
