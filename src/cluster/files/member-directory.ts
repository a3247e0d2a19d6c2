import { withFile, withSlashes } from '../../agrona/internal.ts';
import type { FileSystem } from '../../platform/mod.ts';

/** The side files of a member, by the directory that they are in. */
const FILES = {
  /** The number of members and the log format of the kit. */
  'member-count': 'root',
  /** Calls that an operator has excluded from the log. */
  'skipped-calls': 'root',
  /** The last command or timer that the service has begun. Binary. */
  'running-call': 'root',
  /** The interrupted call that the last start has run again, and with which code and memory. */
  'retried-call': 'root',
  /** The name and the module of the service, for tools. */
  'service.json': 'root',
  /** The process that uses the directory. */
  'owner.json': 'root',
  /** Exists once a start has looked for the SBE rules of the version that ran here before. */
  'origin-checked': 'root',
  /** Exists while the member must do nothing that keeps Java out of its cluster, or out of this directory. */
  'java-compatible': 'root',
  /** The description of a backup. */
  'backup.json': 'root',
  /** The digests against which a replay is verified. */
  'replay-digests': 'clusterDir',
  /** The code of a `ClusteredService` whose results are in `results/`. */
  'replay-results': 'clusterDir',
  /** Exists if changed code must not apply the log up to the position in it. */
  'needs-snapshot': 'clusterDir',
  /** The position at which the member has stopped gracefully without a snapshot, because a quorum kept running. */
  'deferred-snapshot': 'clusterDir',
  /** The cluster id and the timeline. */
  'identity.json': 'clusterDir',
  /** A second copy, from which a member repairs `identity.json`. */
  'identity.copy': 'clusterDir',
  /** The id of the member whose votes and log these are. */
  'member-id': 'clusterDir',
  /** The `TermMark`s of the latest terms. Not synced. */
  'term-marks': 'clusterDir',
  /** Exists while the service must not answer. See `ResultDispute`. */
  'disputed-results': 'clusterDir',
  /** Exists if this member may found a cluster, although its deployment lets others only join one. */
  founder: 'clusterDir',
  /** A `RepairNote`. */
  'needs-repair': 'clusterDir',
  /** Exists if the service has needed the SBE rules of its cluster while they were unknown. */
  'guessed-sbe-rules': 'clusterDir',
  /** The latest member list of the log, once the members have changed. Elections go by the log itself. */
  members: 'clusterDir',
  /** The members that a standby follows. */
  'followed-members': 'clusterDir',
  /** The last term of the cluster from which the data was restored. Member lists up to that term do not count. */
  'restored-term': 'clusterDir',
  /** The ids of the members at the time of the restored backup. */
  'restored-members': 'clusterDir',
  /** Exists while a member that had no log has not finished its copy. */
  joining: 'clusterDir',
  /** A jump of the clocks that waits for confirmation. */
  'clock-jump': 'clusterDir',
  /** The moments before recent migrations, which the member does not purge yet. */
  'undo-points': 'clusterDir',
  /** The `LagNote` of a member that has fallen behind the purged log. */
  'copy-from-leader.json': 'clusterDir',
} as const;

export type MemberFile = keyof typeof FILES;

/** The side files that belong to the log. A backup carries them; the others describe one member. */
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

  path(name: MemberFile): string {
    return `${this[FILES[name]]}/${name}`;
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
      files.writeWhole(`${path}.new`, new TextEncoder().encode(text));
      withFile(files, `${path}.new`, 'r+', (written) => written.sync(true));
      files.rename(`${path}.new`, path);
    } else if (this.has(name)) {
      files.remove(path);
    } else {
      return;
    }
    files.syncDirectory(this[FILES[name]] || '/');
  }
}
