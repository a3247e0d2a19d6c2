import { join, resolve } from 'node:path';
import { NodeStateFile } from '../../cluster/files/mod.ts';
import { readState } from '../../operations/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { lastEntry, MemberFiles } from '../../replay/mod.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { commonEnd, lastTermOf, mostComplete, type SurvivingLog } from '../most-complete.ts';
import { chooseBackup, refuseData, restoreFrom } from '../restore.ts';

interface Survivor extends SurvivingLog {
  /** The directory as the user has named it. For a folder of backups, `directory` is the last of them. */
  readonly name: string;
  readonly directory: string;
  readonly timeMs: number;
}

/** `aeron recover <directory> ... --to <directory of a member> --confirm <directory>`. */
export async function recover({ flags, words }: CommandLine): Promise<number> {
  const [to, confirmed] = [flags.get('--to'), flags.get('--confirm')];
  if (words.length === 0 || (to === undefined && confirmed !== undefined)) {
    throw new UsageError(
      'needs the directories that have survived, and --to with --confirm, as in: aeron recover old/bank-0 backups',
    );
  }
  if (to !== undefined) {
    refuseData(to);
  }
  const survivors = words.map(readSurvivor);
  const best = mostComplete(survivors);
  const stranger = survivors.find((survivor) => isOfOtherCluster(survivor, best));
  if (stranger !== undefined) {
    throw new UsageError(`${stranger.name} and ${best.name} belong to different clusters; leave one of them out`);
  }
  console.log(survivors.map((survivor) => describe(survivor, best)).join('\n'));
  console.log(
    `${best.name} is the most complete. Calls that the cluster has answered after ${new Date(best.timeMs).toISOString()} are ` +
      'lost, if there are any.',
  );
  if (confirmed === undefined) {
    console.log(
      'Nothing was restored. Make sure that the lost members never start again with their old data. Then add: ' +
        `${to === undefined ? '--to <directory of a new member> ' : ''}--confirm ${best.name}`,
    );
    return to === undefined ? 0 : 1;
  }
  if (resolve(confirmed) !== resolve(best.name)) {
    throw new UsageError(
      `--confirm ${confirmed} does not name the most complete directory, ${best.name}; \`aeron restore\` restores any other`,
    );
  }
  return restoreFrom(best.directory, best.name, {}, flags);
}

function readSurvivor(name: string): Survivor {
  const platform = nativePlatform();
  const directory = chooseBackup(name, {});
  const { files, log, snapshots } = readState(platform, directory);
  try {
    // Standbys and backups have no vote, and get only what is committed.
    const isCommitted = !platform.files.exists(join(files.clusterDir, NodeStateFile.FILENAME));
    return { ...log, name, directory, isCommitted, snapshotTermId: snapshots.at(-1)?.leadershipTermId ?? 0 };
  } finally {
    files.close();
  }
}

/** Compares the last entry that two logs should have in common, unless one of them has purged it. */
function isOfOtherCluster(survivor: Survivor, best: Survivor): boolean {
  if (!survivor.isCommitted && lastTermOf(survivor) + 1 < best.snapshotTermId) {
    return false; // A term in between may have replaced that entry.
  }
  const common = commonEnd(survivor, best);
  if (common === 0) {
    return survivor.position > 0;
  }
  const [own, other] = [survivor, best].map(({ directory }) => {
    const files = new MemberFiles(nativePlatform(), directory);
    try {
      return lastEntry(files, ({ position }) => position <= common);
    } finally {
      files.close();
    }
  });
  return own !== undefined && other !== undefined && (own.position !== other.position || own.timeMs !== other.timeMs);
}

function describe(survivor: Survivor, best: Survivor): string {
  const { name, position, timeMs } = survivor;
  const common = commonEnd(survivor, best);
  return (
    `${name} has the log up to position ${position}, an entry of ${new Date(timeMs).toISOString()} in term ${lastTermOf(survivor)}` +
    (common < position ? `; a later leader has replaced its entries after position ${common}` : '')
  );
}
