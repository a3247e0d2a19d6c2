import { createWriteStream, existsSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Writable } from 'node:stream';
import { shareMember } from '../cluster/standby/mod.ts';
import { checkNames, type Duration, durationMs } from '../kit/definition/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { createPrivateFile, nativePlatform } from '../platform/native/internal.ts';
import { copyFromCluster, syncTree } from './backup/mod.ts';
import { pack } from './backup-file.ts';
import {
  type Backup,
  type BackupInfo,
  backupAt,
  backupsIn,
  deleteBackup,
  fillFolder,
  INCOMPLETE,
  sideFiles,
  takenMsOf,
} from './backup-folder.ts';
import { copyReleases, type MissingReleases, missingIn, releaseFilesAt } from './backup-releases.ts';
import { type AdminOptions, openConnection } from './connection.ts';
import type { Retention } from './continuous/mod.ts';
import { lockDirectory } from './lock-directory.ts';
import { checkOneTimeline, entryUpTo, identityAt } from './log-identity.ts';
import { removeAtEnd, withTemporaryDirectory } from './temporary/mod.ts';

/** Allows for the time to find a member and connect to it. */
const MAX_SKEW_MS = 300_000;

export interface BackupOptions {
  /** The folder that gets a subdirectory for each backup, or `s3://bucket/prefix`. */
  readonly to: string;
  /** For `s3://`: the path or contents of the upload key; by default AERON_BACKUP_KEY, then credentials/backup/upload.key. */
  readonly key?: string | undefined;
  /** For an unsecured cluster: a release file, a folder of them, or the directory of a member, whose releases the backup gets. */
  readonly releases?: string | undefined;
  /** Deletes backups (for `s3://`, snapshots) beyond this number, or older than this by both this machine's clock and the cluster time. By default, all are kept. */
  readonly keep?: { readonly count?: number | undefined; readonly age?: Duration | undefined } | undefined;
}

export interface TakenBackup extends BackupInfo, MissingReleases {
  /** The log position at which the backup begins. */
  readonly startPosition: number;
  /** The member from which it was copied. */
  readonly memberId: number;
  readonly leaderMemberId: number;
}

export interface BackupResult extends TakenBackup {
  /** For `s3://`, the URL. */
  readonly directory: string;
  /** Set if the members have purged log since the previous backup: nothing covers the log from here to `startPosition`. */
  readonly gapPosition: number | undefined;
  /** The directories of the expired backups. Empty for `s3://`. */
  readonly deleted: readonly string[];
}

export async function backUp(admin: AdminOptions, options: BackupOptions): Promise<BackupResult> {
  const { count, ageMs } = checkBackupOptions(options);
  const { to: folder } = options;
  if (options.key !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      'option key (--key) needs an s3:// URL: backups in a folder are not encrypted',
    );
  }
  refuseOtherData(folder);
  const leaveFolder = lockDirectory(folder);
  try {
    const since = backupsIn(folder).at(-1)?.position;
    const directoryOf = (info: BackupInfo) =>
      join(folder, (hasWrongClock(info) ? info.clusterTime! : info.taken).replaceAll(':', '-'));
    const backup = await fillFolder(
      folder,
      (directory) => copyInto(directory, admin, options.releases, since),
      (directory, info) => {
        refuseOtherLog(folder, { ...info, directory });
        nativePlatform().files.rename(directory, directoryOf(info));
      },
    );
    // A follower that lags, or a clock that was set back, must not cost the most complete backup.
    const expired = backupsIn(folder)
      .filter(({ directory }) => directory !== directoryOf(backup))
      .reverse()
      .filter(
        (each, index) => each.position <= backup.position && !(index + 1 < count && ageMsOf(each, backup) <= ageMs),
      );
    for (const each of expired) {
      deleteBackup(folder, each);
    }
    const gapPosition = backup.startPosition > (since ?? Infinity) ? since : undefined;
    return { ...backup, directory: directoryOf(backup), gapPosition, deleted: expired.map((each) => each.directory) };
  } finally {
    leaveFolder();
  }
}

export async function backUpToFile(
  admin: AdminOptions,
  to: string | Writable,
  releases?: string,
): Promise<TakenBackup> {
  const write = (open: () => Writable) =>
    withTemporaryDirectory(async (directory) => {
      const backup = await copyInto(directory, admin, releases);
      await pack(directory, open(), admin.signal);
      return backup;
    });
  if (typeof to !== 'string') {
    return write(() => to);
  }
  if (existsSync(to)) {
    throw new AeronError('CONFIGURATION', `${to} exists, and is never overwritten. Choose another name`);
  }
  const incomplete = `${to}.incomplete`;
  const remove = removeAtEnd(() => rmSync(incomplete, { force: true }));
  try {
    const backup = await write(() => {
      rmSync(incomplete, { force: true });
      return createWriteStream(incomplete, { fd: createPrivateFile(incomplete) });
    });
    syncTree(nativePlatform().files, incomplete);
    nativePlatform().files.rename(incomplete, to);
    nativePlatform().files.syncDirectory(dirname(to));
    return backup;
  } finally {
    remove();
  }
}

async function copyInto(
  directory: string,
  admin: AdminOptions,
  releases?: string,
  since?: number,
): Promise<TakenBackup> {
  const releaseFiles = releases === undefined ? [] : releaseFilesAt(releases);
  const taken = new Date().toISOString();
  await using connection = await openConnection(admin);
  const { log, offer, startPosition } = await connection.run(copyFromCluster(connection, directory, since));
  const info: BackupInfo = {
    taken,
    ...(offer.timeMs !== undefined && { clusterTime: new Date(offer.timeMs).toISOString() }),
    members: offer.clusterMembers,
    ...(offer.service !== undefined && { service: offer.service }),
    leadershipTermId: log.terms.at(-1)!.leadershipTermId,
    position: log.position,
    time: new Date(log.timeMs).toISOString(),
  };
  sideFiles(directory).replace('backup.json', `${JSON.stringify(info, undefined, 2)}\n`);
  copyReleases(releaseFiles, directory);
  return {
    ...info,
    ...missingIn(directory),
    startPosition,
    memberId: offer.memberId,
    leaderMemberId: offer.leaderMemberId,
  };
}

/** Whether the clock of the machine that took a backup was far from the cluster time. */
export function hasWrongClock({ taken, clusterTime = taken }: BackupInfo): boolean {
  return Math.abs(Date.parse(taken) - Date.parse(clusterTime)) > MAX_SKEW_MS;
}

/** The lower of two ages: by the clock of this machine, and by the cluster time. One wrong clock cannot make a backup old. */
function ageMsOf(backup: BackupInfo, latest: BackupInfo): number {
  const takenMs = Date.parse(backup.taken);
  // A date in the future is wrong, and would keep the backup beyond its retention.
  const hereMs = Date.now() - (takenMs > Date.now() ? takenMsOf(backup) : takenMs);
  return Math.min(hereMs, Date.parse(latest.clusterTime ?? latest.time) - takenMsOf(backup));
}

/** Returns the limits of `keep`. @throws AeronError CONFIGURATION */
export function checkBackupOptions(options: BackupOptions): Retention {
  checkNames('backup', options, { to: true, keep: true, releases: true, key: true });
  const { keep = {} } = options;
  const { count = Infinity, age } = keep;
  if (typeof keep !== 'object' || !(count >= 1)) {
    throw new AeronError(
      'CONFIGURATION',
      `option keep = ${JSON.stringify(keep)} must be like { count: 7 } or { age: '30d' }`,
    );
  }
  checkNames('keep', keep, { count: true, age: true });
  return { count, ageMs: age === undefined ? Infinity : durationMs(age) };
}

/** @throws AeronError CONFIGURATION when the folder has data that could be confused with backups */
function refuseOtherData(folder: string): void {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const below = names.filter((name) => name !== INCOMPLETE).map((name) => join(folder, name));
  const other = [folder, ...below].find(
    (directory) =>
      existsSync(join(directory, 'archive')) && (directory === folder || backupAt(directory) === undefined),
  );
  if (other !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `${other} has the data of a member, or is a single backup: choose another directory for --to, which will get one ` +
        'subdirectory for each backup',
    );
  }
}

/**
 * A folder has the backups of one timeline. Otherwise retention could delete the only copy of calls that a restore has left out.
 * @throws AeronError IDENTITY_MISMATCH; BACKUP_FAILED if a log has no identity
 */
function refuseOtherLog(folder: string, next: Backup): void {
  const backups = backupsIn(folder);
  const identity = identityAt(next.directory);
  checkOneTimeline(
    [['the cluster', identity], ...backups.map(({ directory }) => [directory, identityAt(directory)] as const)],
    'no backup was added or deleted. After a restore, and for another cluster, choose a new folder for --to',
  );
  const last = backups.at(-1);
  if (last === undefined || (identity.timeline && identityAt(last.directory).timeline)) {
    return;
  }
  const entry = next.position < last.position ? undefined : entryUpTo(next.directory, last.position);
  if (entry !== undefined && (entry.position !== last.position || entry.timeMs !== Date.parse(last.time))) {
    throw new AeronError(
      'BACKUP_FAILED',
      `the last backup in ${folder} has another entry at position ${last.position} than this cluster: it has lost its data, ` +
        'or was restored from an earlier backup. Choose another directory for --to',
    );
  }
  const isEarlier =
    next.leadershipTermId < last.leadershipTermId || (next.position < last.position && next.time > last.time);
  if (!shareMember(last.members, next.members) || isEarlier) {
    const other = isEarlier
      ? `reaches up to term ${last.leadershipTermId} and position ${last.position}, and this cluster has only got to term ` +
        `${next.leadershipTermId} and position ${next.position}: it has lost its data, or was restored from an earlier backup`
      : `is of the cluster ${last.members}, and this one is ${next.members}`;
    throw new AeronError('BACKUP_FAILED', `the last backup in ${folder} ${other}. Choose another directory for --to`);
  }
}
