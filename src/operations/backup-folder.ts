import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AeronError, messageOf } from '../agrona/internal.ts';
import { MemberDirectory } from '../cluster/files/mod.ts';
import { makePrivateDirectory, nativePlatform } from '../platform/native/internal.ts';
import { syncTree } from './backup/mod.ts';
import { removeAtEnd, withTemporaryDirectory } from './temporary/mod.ts';

/** The subdirectory that is filled, and renamed when everything in it is on the device. */
export const INCOMPLETE = 'incomplete';
/** The subdirectory of a new member into which its backup is downloaded. */
export const DOWNLOAD = 'incomplete-download';

/** The content of the file `backup.json`. */
export interface BackupInfo {
  /** When the backup was taken, by the clock of the machine that took it, as an ISO 8601 text. */
  readonly taken: string;
  /** The same moment in cluster time. Members of Java or of an earlier release do not provide it. */
  readonly clusterTime?: string;
  /** The endpoints of the members, in the format of the option `clusterMembers`. */
  readonly members: string;
  /** The name of the kit service. Members of an earlier version do not provide it. */
  readonly service?: string;
  readonly leadershipTermId: number;
  /** The position of the log up to which the backup reaches. */
  readonly position: number;
  /** The time of the last entry of the log, as an ISO 8601 text. */
  readonly time: string;
}

/** A finished backup. */
export interface Backup extends BackupInfo {
  readonly directory: string;
}

/**
 * Returns the description of a backup; undefined if the directory is none.
 * @throws AeronError RESTORE_REFUSED when it is damaged
 */
export function backupAt(directory: string): Backup | undefined {
  const file = sideFiles(directory).path('backup.json');
  if (!existsSync(file)) {
    return undefined;
  }
  try {
    return { ...(JSON.parse(sideFiles(directory).read('backup.json') ?? '') as BackupInfo), directory };
  } catch (error) {
    throw new AeronError(
      'RESTORE_REFUSED',
      `${file} is damaged (${messageOf(error)}): copy the backup again, or delete the directory`,
    );
  }
}

/** When a backup was taken, in cluster time if that is known, and never before its last entry. */
export function takenMsOf({ clusterTime, taken, time }: BackupInfo): number {
  return Math.max(Date.parse(clusterTime ?? taken), Date.parse(time));
}

/** Returns the backups in a folder in the order of the log, which no clock can change. */
export function backupsIn(folder: string): Backup[] {
  return readdirSync(folder)
    .map((name) => (name === INCOMPLETE ? undefined : backupAt(join(folder, name))))
    .filter((backup) => backup !== undefined)
    .sort((a, b) => a.position - b.position || takenMsOf(a) - takenMsOf(b));
}

/**
 * Fills a subdirectory of a folder, and calls `finish` with it when everything is on the device. If it fails, or the
 * process is killed, nothing remains that looks complete.
 */
export async function fillFolder<T>(
  folder: string,
  fill: (directory: string) => Promise<T>,
  finish: (directory: string, result: T) => void,
): Promise<T> {
  const directory = join(folder, INCOMPLETE);
  makeEmpty(folder, directory);
  const remove = removeAtEnd(() => rmSync(directory, { recursive: true, force: true }));
  try {
    const result = await fill(directory);
    syncTree(nativePlatform().files, directory);
    finish(directory, result);
    nativePlatform().files.syncDirectory(folder);
    return result;
  } finally {
    remove();
  }
}

/** Like `withTemporaryDirectory`, but inside the folder of a new member, if there is one. TMPDIR is often in memory. */
export async function withDownloadDirectory<T>(
  folder: string | undefined,
  use: (directory: string) => Promise<T>,
): Promise<T> {
  if (folder === undefined) {
    return withTemporaryDirectory(use);
  }
  const [directory, isNew] = [join(folder, DOWNLOAD), !existsSync(folder)];
  try {
    makeEmpty(folder, directory);
  } catch (cause) {
    const advice = 'check the path, and run this command as the user of the members';
    throw new AeronError('RESTORE_REFUSED', `cannot write to ${folder} (${messageOf(cause)}): ${advice}`, { cause });
  }
  const remove = removeAtEnd(() => rmSync(directory, { recursive: true, force: true }));
  try {
    return await use(directory);
  } finally {
    remove();
    if (isNew && readdirSync(folder).length === 0) {
      rmdirSync(folder);
    }
  }
}

function makeEmpty(folder: string, subdirectory: string): void {
  rmSync(subdirectory, { recursive: true, force: true });
  mkdirSync(dirname(folder), { recursive: true }); // Parents keep the default mode.
  makePrivateDirectory(subdirectory);
}

export function sideFiles(directory: string): MemberDirectory {
  return new MemberDirectory(nativePlatform().files, directory);
}

/** Deletes a backup. If the process is killed meanwhile, the rest does not look like a backup. */
export function deleteBackup(folder: string, { directory }: Backup): void {
  const remains = join(folder, INCOMPLETE);
  nativePlatform().files.rename(directory, remains);
  rmSync(remains, { recursive: true, force: true });
}
