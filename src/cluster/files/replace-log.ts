import { makeDurableDirectories, type Procedure } from '../../agrona/internal.ts';
import { AeronError, type FileSystem } from '../../platform/mod.ts';
import type { LogHistory } from './log-history.ts';
import { LOG_FILES, MemberDirectory, type MemberFile, writeAtomically } from './member-directory.ts';
import { type Entry, EntryType } from './recording-log-entry.ts';
import { writeRepairNote } from './repair-note.ts';
import { sealed, unsealed } from './sealed-json.ts';

/*
 * The only code that takes a log away from a member. Each old log gets a folder with the layout of a member, which tools can read:
 *
 *     cluster/replaced/<time>/
 *       set-aside.json    an `AsideNote`
 *       cluster/          copies of recording.log and of the log's other files
 *       archive/          its recordings, and a copy of the catalog
 *
 * What holds after a crash at any step:
 *
 * 1. A folder has its note and its copies before it gets its name, and before the member loses its recording log.
 * 2. Recordings move only after that. A folder whose recordings the member still lists therefore has no data of its own.
 * 3. Until the archive has forgotten a recording, the note names it, so that nothing takes it for garbage.
 * 4. A folder loses its name before its first file. One without an intact note is never deleted.
 */

const NOTE: string = 'set-aside.json';
/** The name of a folder that is being written or deleted. */
const PARTIAL: string = '.partial';
/** Tools need two files of the installation to read an old log. */
const COPIED: readonly MemberFile[] = [...LOG_FILES, 'member-count', 'service.json'];
const CATALOG_FILES: readonly string[] = ['archive.catalog', 'archive.catalog.journal'];

export interface AsideNote {
  /** Completes "It was set aside because". */
  readonly reason: string;
  readonly timeMs: number;
  /** undefined if no proof may release it. */
  readonly history: LogHistory | undefined;
  /** The recordings that may still be in the member's archive. */
  readonly recordingIds: readonly number[];
}

export interface Aside {
  readonly path: string;
  /** undefined if it is damaged. */
  readonly note: AsideNote | undefined;
}

/** Oldest first. @throws PlatformError */
export function listAsides(directory: MemberDirectory): Aside[] {
  const files = MemberDirectory.filesOf(directory);
  const names = directory.has('replaced') ? files.list(directory.path('replaced')) : [];
  return names
    .map((name) => `${directory.path('replaced')}/${name}`)
    .filter((path) => !path.endsWith(PARTIAL) && files.exists(`${path}/${NOTE}`))
    .map((path) => ({ path, note: unsealed<AsideNote>(new TextDecoder().decode(files.readWhole(`${path}/${NOTE}`))) }));
}

/** The recordings that belong to old logs, and may still be in the archive. @throws PlatformError */
export function recordingsAside(directory: MemberDirectory): number[] {
  return listAsides(directory).flatMap(({ note }) => note?.recordingIds ?? []);
}

/** The recordings that a recording log lists in the member's own archive. */
export function recordingsOf(entries: readonly Pick<Entry, 'type' | 'recordingId'>[]): number[] {
  const own = entries.filter(({ type }) => type !== EntryType.STANDBY_SNAPSHOT);
  return [...new Set(own.map(({ recordingId }) => recordingId))];
}

/**
 * Takes the log from a member. Call `moveRecordings` next.
 * @param swap replaces the recording log of a running member, which keeps its votes and its identity. Without it, the member loses
 *   all files of the log, and neither votes nor founds a cluster before it has a copy.
 * @throws PlatformError
 */
export function setAside(directory: MemberDirectory, note: AsideNote, swap?: () => void): Aside {
  const files = MemberDirectory.filesOf(directory);
  const parent = directory.path('replaced');
  const partial = new MemberDirectory(files, `${parent}/${PARTIAL}`);
  const path = `${parent}/${new Date(note.timeMs).toISOString().replaceAll(':', '-')}`;
  files.removeTree(partial.root);
  makeDurableDirectories(files, partial.clusterDir);
  for (const name of COPIED.filter((each) => files.stat(directory.path(each))?.kind === 'file')) {
    writeAtomically(files, partial.path(name), files.readWhole(directory.path(name)));
  }
  files.syncDirectory(partial.clusterDir);
  writeNote(files, partial.root, note);
  files.rename(partial.root, path);
  files.syncDirectory(parent);
  if (swap !== undefined) {
    swap();
    return { path, note };
  }
  directory.replace('joining', '');
  directory.replace('recording.log', undefined);
  const ofServices = files.list(directory.clusterDir).filter((name) => /^service-\d+$/.test(name));
  for (const each of [
    ...LOG_FILES.filter((name) => name !== 'joining').map((name) => directory.path(name)),
    ...ofServices.map((name) => `${directory.clusterDir}/${name}`),
  ]) {
    files.stat(each)?.kind === 'directory' ? files.removeTree(each) : files.remove(each);
  }
  files.syncDirectory(directory.root || '/');
  writeRepairNote(directory, 'emptied');
  return { path, note };
}

/**
 * Moves the files of an old log's recordings into its folder. It can be repeated. Returns false if they have to stay in the archive,
 * because that is on another file system.
 * @throws PlatformError
 */
export function moveRecordings(
  files: FileSystem,
  path: string,
  archiveDir: string,
  recordingIds: readonly number[],
): boolean {
  const target = `${path}/archive`;
  const names = files.list(archiveDir);
  makeDurableDirectories(files, target);
  for (const name of CATALOG_FILES.filter((each) => names.includes(each) && !files.exists(`${target}/${each}`))) {
    writeAtomically(files, `${target}/${name}`, files.readWhole(`${archiveDir}/${name}`));
  }
  try {
    for (const name of names.filter((each) => recordingIds.includes(Number(/^(\d+)-\d+\.rec/.exec(each)?.[1])))) {
      files.rename(`${archiveDir}/${name}`, `${target}/${name}`);
    }
  } catch (error) {
    if (AeronError.hasCode(error, 'EXDEV')) {
      return false;
    }
    throw error;
  }
  files.syncDirectory(target);
  files.syncDirectory(archiveDir);
  return true;
}

/** Durably replaces the note in a folder. @throws PlatformError */
export function writeNote(files: FileSystem, path: string, note: AsideNote): void {
  writeAtomically(files, `${path}/${NOTE}`, new TextEncoder().encode(sealed(note)));
  files.syncDirectory(path);
}

/**
 * Deletes the folders of old logs, a file in each step, and what a crash has left of others. Only `OldLogs` may decide that.
 * @throws PlatformError
 */
export function* deleteAsides(directory: MemberDirectory, asides: readonly Aside[]): Procedure<void> {
  const files = MemberDirectory.filesOf(directory);
  const parent = directory.path('replaced');
  const partial = `${parent}/${PARTIAL}`;
  files.removeTree(partial);
  for (const { path } of asides) {
    files.rename(path, partial);
    files.syncDirectory(parent);
    for (const name of files.exists(`${partial}/archive`) ? files.list(`${partial}/archive`) : []) {
      files.remove(`${partial}/archive/${name}`);
      yield;
    }
    files.removeTree(partial);
  }
  if (files.exists(parent) && files.list(parent).length === 0) {
    files.removeTree(parent);
  }
}
