import { createWriteStream, existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { messageOf } from '../../agrona/internal.ts';
import { shareMember } from '../../cluster/standby/mod.ts';
import { type Duration, durationMs } from '../../kit/definition/mod.ts';
import { ownDirectory, ShutdownSignalBarrier } from '../../launch/internal.ts';
import { copyFromCluster } from '../../operations/mod.ts';
import { MAX_TIMER_MS, nativePlatform } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { pack } from '../backup-file.ts';
import {
  type BackupInfo,
  backupAt,
  backupsIn,
  deleteBackup,
  describeBackup,
  fillFolder,
  INCOMPLETE,
  sync,
  withTemporaryDirectory,
} from '../backup-folder.ts';

/** When to try again after a backup has failed, unless the next one is due earlier. */
const RETRY_MS = 600_000;

/** Returns whether a backup is kept, by the number of newer ones and its age in milliseconds. */
type Retention = (newer: number, ageMs: number) => boolean;

/** `aeron backup <members> --to <folder>`: copies a running cluster, once or repeatedly. */
export async function backup({ flags, words }: CommandLine): Promise<number> {
  const [members] = words;
  const folder = flags.get('--to');
  const file = flags.get('--file');
  if (members !== undefined && file !== undefined) {
    if (flags.size > 1 || words.length > 1) {
      throw new UsageError('--file makes one backup, and takes neither --to, --every nor --keep');
    }
    return backUpToFile(consensusEndpoints(members), file);
  }
  if (members === undefined || folder === undefined || words.length > 1) {
    throw new UsageError('needs the members of the cluster and --to, as in: aeron backup a:9000,b:9000 --to backups');
  }
  const endpoints = consensusEndpoints(members);
  const isKept = parseRetention(flags.get('--keep'));
  const every = flags.get('--every');
  const everyMs = every === undefined ? undefined : durationMs(every as Duration);
  refuseOtherData(folder);
  const barrier = new ShutdownSignalBarrier();
  const { abortSignal: signal } = barrier;
  const leaveFolder = ownDirectory(folder, []);
  const run = async (): Promise<void> => {
    await backUp(endpoints, folder, signal);
    deleteOld(folder, isKept);
  };
  try {
    while (everyMs !== undefined && !signal.aborted) {
      let nextMs = Date.now() + everyMs;
      await run().catch((error) => {
        nextMs = Math.min(nextMs, Date.now() + RETRY_MS);
        if (!signal.aborted) {
          console.error(`${new Date().toISOString()} no backup: ${messageOf(error)}`);
        }
      });
      let leftMs = Math.max(0, nextMs - Date.now());
      do {
        await setTimeout(Math.min(leftMs, MAX_TIMER_MS), undefined, { signal }).catch(() => {});
        leftMs -= MAX_TIMER_MS;
      } while (leftMs > 0);
    }
    if (everyMs === undefined) {
      await run();
    }
    return 0;
  } catch (error) {
    if (signal.aborted) {
      return 1;
    }
    throw error;
  } finally {
    leaveFolder();
    barrier.release();
  }
}

async function backUp(endpoints: readonly string[], folder: string, signal: AbortSignal): Promise<void> {
  const since = backupsIn(folder).at(-1)?.position;
  const taken = new Date().toISOString();
  const target = join(folder, taken.replaceAll(':', '-'));
  const result = await fillFolder(
    folder,
    async (directory): Promise<string> => {
      const { info, startPosition, text } = await copyInto(directory, { endpoints, since, signal, taken });
      refuseOtherCluster(folder, info);
      if (since !== undefined && startPosition > since) {
        console.error(
          `WARNING: the members no longer have the log from position ${since} to ${startPosition}, so nothing can be restored up to a ` +
            'position in between. Make backups more often',
        );
      }
      return text;
    },
    (directory) => renameSync(directory, target),
  );
  console.log(`${target} ${result}`);
}

/** @param file '-' for the standard output */
async function backUpToFile(endpoints: readonly string[], file: string): Promise<number> {
  if (file === '-' ? process.stdout.isTTY : existsSync(file)) {
    throw new UsageError(
      file === '-'
        ? '--file - writes binary data: redirect the output'
        : `${file} exists: nothing is written over data. Choose another name`,
    );
  }
  const barrier = new ShutdownSignalBarrier();
  const { abortSignal: signal } = barrier;
  const incomplete = file === '-' ? undefined : `${file}.incomplete`;
  try {
    await withTemporaryDirectory(async (directory) => {
      const { text } = await copyInto(directory, {
        endpoints,
        since: undefined,
        signal,
        taken: new Date().toISOString(),
      });
      await pack(directory, incomplete === undefined ? process.stdout : createWriteStream(incomplete), signal);
      if (incomplete === undefined) {
        console.error(`The backup ${text}`);
        return;
      }
      sync(incomplete);
      renameSync(incomplete, file);
      sync(dirname(file));
      console.log(`${file} ${text}`);
    });
    return 0;
  } finally {
    if (incomplete !== undefined) {
      rmSync(incomplete, { force: true });
    }
    barrier.release();
  }
}

/** Copies the cluster into an empty directory, and describes the backup: in a file there, and in words. */
async function copyInto(
  directory: string,
  {
    taken,
    ...options
  }: Omit<Parameters<typeof copyFromCluster>[0], 'platform' | 'directory'> & { readonly taken: string },
) {
  const { log, offer, startPosition } = await copyFromCluster({ ...options, platform: nativePlatform(), directory });
  const { position, timeMs, terms } = log;
  const info: BackupInfo = {
    taken,
    members: offer.clusterMembers,
    leadershipTermId: terms.at(-1)!.leadershipTermId,
    position,
    time: new Date(timeMs).toISOString(),
  };
  describeBackup(directory, info);
  const source = `member ${offer.memberId}${offer.memberId === offer.leaderMemberId ? ', the leader' : ''}`;
  return {
    info,
    startPosition,
    text: `reaches up to position ${position}, an entry of ${info.time}; copied from ${source}`,
  };
}

/** @throws UsageError when the folder has data that could be confused with backups */
function refuseOtherData(folder: string): void {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const below = names.filter((name) => name !== INCOMPLETE).map((name) => join(folder, name));
  const other = [folder, ...below].find(
    (directory) =>
      existsSync(join(directory, 'archive')) && (directory === folder || backupAt(directory) === undefined),
  );
  if (other !== undefined) {
    throw new UsageError(
      `${other} has the data of a member, or is a single backup: choose another directory for --to, which will get one ` +
        'subdirectory for each backup',
    );
  }
}

/**
 * @throws UsageError when the last backup in the folder is that of another cluster. The same holds if this cluster
 *   has lost its data, or was restored from an earlier backup: its backups must not replace those from before.
 */
function refuseOtherCluster(folder: string, next: BackupInfo): void {
  const last = backupsIn(folder).at(-1);
  if (last === undefined) {
    return;
  }
  const isEarlier =
    next.leadershipTermId < last.leadershipTermId || (next.position < last.position && next.time > last.time);
  if (!shareMember(last.members, next.members) || isEarlier) {
    const other = isEarlier
      ? `reaches up to term ${last.leadershipTermId} and position ${last.position}, and this cluster has only got to term ` +
        `${next.leadershipTermId} and position ${next.position}: it has lost its data, or was restored from an earlier backup`
      : `is of the cluster ${last.members}, and this one is ${next.members}`;
    throw new UsageError(`the last backup in ${folder} ${other}. Choose another directory for --to`);
  }
}

/** Deletes the backups that need not be kept. The last one always stays. */
function deleteOld(folder: string, isKept: Retention): void {
  const backups = backupsIn(folder).reverse();
  const old = backups.filter(({ taken }, newer) => newer > 0 && !isKept(newer, Date.now() - Date.parse(taken)));
  for (const backup of old) {
    deleteBackup(folder, backup);
    console.log(`${backup.directory} was deleted`);
  }
}

/** Parses the number of backups to keep, such as '7', or how long to keep them, such as '30d'. */
function parseRetention(text: string | undefined): Retention {
  if (text === undefined) {
    return () => true;
  }
  if (/^[1-9]\d*$/.test(text)) {
    return (newer) => newer < Number(text);
  }
  const maxAgeMs = durationMs(text as Duration);
  return (_, ageMs) => ageMs <= maxAgeMs;
}

/**
 * Returns the consensus endpoints of the members, which are given as for `serve`, or by the option `clusterMembers` of
 * their consensus modules: '0,a:20110,a:20220,a:20330,a:20440,a:8010|1,...'.
 */
export function consensusEndpoints(members: string): string[] {
  if (/^\d+,/.test(members)) {
    return members.split('|').map((member) => member.split(',')[2] ?? '');
  }
  return members.split(',').map((member) => {
    const [, host, port] = /^(.+):(\d+)$/.exec(member) ?? [];
    if (host === undefined) {
      throw new UsageError(`'${member}' must have a host and a port, as in a:9000`);
    }
    return `${host}:${Number(port) + 1}`;
  });
}
