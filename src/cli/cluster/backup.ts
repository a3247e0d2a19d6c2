import { setTimeout } from 'node:timers/promises';
import { AeronError, messageOf } from '../../agrona/internal.ts';
import { type BackupOptions, ClusterAdmin, hasWrongClock, type TakenBackup } from '../../operations/internal.ts';
import { MAX_TIMER_MS } from '../../platform/native/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { warnOfMissingReleases } from '../output/restore-output.ts';

/** When to try again after a backup has failed, unless the next one is due earlier. */
const RETRY_MS = 600_000;

/** `aeron backup <members> --to <folder>`: copies a running cluster, once or repeatedly. */
export async function backup(line: AdminLine<BackupOptions & { file: string; every: number }>): Promise<number> {
  const { to, file, every, keep, releases } = line.flags;
  if (file !== undefined && (line.words.length > 1 || (to ?? every ?? keep) !== undefined)) {
    throw new UsageError('--file makes one backup, and takes neither --to, --every nor --keep');
  }
  if (line.words.length !== 1 || (to ?? file) === undefined) {
    throw new UsageError('needs the members of the cluster and --to, as in: aeron backup a:9000,b:9000 --to backups');
  }
  if (file === '-' && process.stdout.isTTY) {
    throw new UsageError('--file - writes binary data: redirect the output');
  }
  const options = await adminOptionsOf(line);
  const admin = new ClusterAdmin(options);
  if (to !== undefined) {
    const run = () => addBackup(admin, { to, keep, releases });
    await (every === undefined ? run() : repeat(run, every, options.signal));
    return 0;
  }
  const result = await admin.backupToFile(file === '-' ? process.stdout : file!, { releases });
  warnOfMissingReleases(result);
  if (file === '-') {
    console.error(`The backup ${describe(result)}`);
  } else {
    console.log(`${file} ${describe(result)}`);
  }
  return 0;
}

async function addBackup(admin: ClusterAdmin, options: BackupOptions): Promise<void> {
  const result = await admin.backup(options);
  warnOfMissingReleases(result);
  if (hasWrongClock(result)) {
    console.error(
      `WARNING: the clock of this machine shows ${result.taken}, and the cluster time is ${result.clusterTime}. The backup is ` +
        'named after the cluster time, and --keep deletes only what is old by both. Synchronize the clocks',
    );
  }
  if (result.gapPosition !== undefined) {
    console.error(
      `WARNING: the members no longer have the log from position ${result.gapPosition} to ${result.startPosition}, so ` +
        'point-in-time recovery is not possible in that range. Take backups more often',
    );
  }
  console.log(
    [`${result.directory} ${describe(result)}`, ...result.deleted.map((each) => `${each} was deleted`)].join('\n'),
  );
}

function describe({ position, time, memberId, leaderMemberId }: TakenBackup): string {
  const role = memberId === leaderMemberId ? ', the leader' : '';
  return `reaches up to position ${position}, an entry of ${time}; copied from member ${memberId}${role}`;
}

/** Whether the folder is in use, or cannot be read or written. */
function isUnusableFolder(error: Error): boolean {
  return AeronError.is(error) ? error.code === 'ACTIVE_MARK_FILE' : 'path' in error;
}

async function repeat(run: () => Promise<void>, everyMs: number, signal: AbortSignal): Promise<void> {
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    let nextMs = Date.now() + everyMs;
    await run().catch((error) => {
      if (AeronError.hasCode(error, 'CONFIGURATION') || (isFirst && isUnusableFolder(error))) {
        throw error;
      }
      nextMs = Math.min(nextMs, Date.now() + RETRY_MS);
      if (!signal.aborted) {
        console.error(`${new Date().toISOString()} no backup: ${messageOf(error)}`);
      }
    });
    // The clock may have been set back during the backup.
    let leftMs = Math.min(everyMs, Math.max(0, nextMs - Date.now()));
    do {
      await setTimeout(Math.min(leftMs, MAX_TIMER_MS), undefined, { signal }).catch(() => {});
      leftMs -= MAX_TIMER_MS;
    } while (leftMs > 0);
  }
}
