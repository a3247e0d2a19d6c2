import { relative } from 'node:path';
import {
  type IdentityRecord,
  isValidTerm,
  listAsides,
  MemberDirectory,
  NodeStateFile,
  RecordingLog,
  readIdentityRecord,
} from '../cluster/files/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform, requireNode } from '../platform/native/internal.ts';
import { readState } from './backup/mod.ts';
import { checkOneTimeline, entryUpTo } from './log-identity.ts';
import { commonEnd, lastTermOf, mostComplete, type SurvivingLog } from './most-complete.ts';
import { chooseBackup, type RestoreOptions, type RestoreResult, refuseData, restoreFrom } from './restore.ts';

interface Survivor extends SurvivingLog {
  /** The directory as the user has named it. For a folder of backups, `directory` is the last of them. */
  readonly name: string;
  readonly directory: string;
  readonly timeMs: number;
  readonly identity: IdentityRecord;
}

export interface RecoverOptions extends Pick<RestoreOptions, 'to' | 'memberCount'> {
  /** The directories of stopped members, standbys and backups. */
  readonly from: readonly string[];
  /** The name of the most complete directory. Without it, the directories are only compared. */
  readonly confirm?: string | undefined;
}

export interface RecoverResult {
  /** The entries of a survivor after `commonPosition` are not in the most complete log. */
  readonly survivors: readonly (Survivor & { readonly lastTermId: number; readonly commonPosition: number })[];
  readonly best: Survivor;
  readonly restored: RestoreResult | undefined;
}

/** Compares what has survived the loss of a quorum, and restores the most complete log. @throws as `restore` */
export async function recover({ from, to, confirm, memberCount }: RecoverOptions): Promise<RecoverResult> {
  requireNode('recover');
  if (!Array.isArray(from) || from.length === 0 || (to === undefined && confirm !== undefined)) {
    throw new AeronError(
      'CONFIGURATION',
      'needs the directories that have survived, and --to with --confirm, as in: aeron recover old/bank-0 backups',
    );
  }
  refuseData(to);
  const logs = from.map(logOf).map(readSurvivor);
  checkOneTimeline(
    logs.map(({ name, identity }) => [name, identity]),
    'name only directories of the timeline that you want to continue',
  );
  const best = mostComplete(logs);
  const stranger = logs.find((survivor) => isOfOtherCluster(survivor, best));
  if (stranger !== undefined) {
    throw new AeronError(
      'RESTORE_REFUSED',
      `${stranger.name} and ${best.name} belong to different clusters, or their logs have diverged; leave one of them out`,
    );
  }
  const survivors = logs.map((log) => ({ ...log, lastTermId: lastTermOf(log), commonPosition: commonEnd(log, best) }));
  if (confirm === undefined) {
    return { survivors, best, restored: undefined };
  }
  if (relative(confirm, best.name) !== '') {
    throw new AeronError(
      'RESTORE_REFUSED',
      `--confirm ${confirm} does not name the most complete directory, ${best.name}; \`aeron restore\` restores any other`,
    );
  }
  const diverged = survivors.filter((log) => log.commonPosition < log.position).map(({ directory }) => directory);
  return { survivors, best, restored: await restoreFrom(best.directory, best.name, { to, memberCount }, diverged) };
}

/** A member that waits for its copy has only the log that was set aside. */
function logOf(name: string): string {
  const platform = nativePlatform();
  const directory = new MemberDirectory(platform.files, name);
  const old = listAsides(directory).findLast(({ path }) =>
    new MemberDirectory(platform.files, path).has('recording.log'),
  );
  const hasLog = (): boolean =>
    directory.has('recording.log') && RecordingLog.read(platform, directory.clusterDir).some(isValidTerm);
  return old === undefined || hasLog() ? name : old.path;
}

function readSurvivor(name: string): Survivor {
  const platform = nativePlatform();
  const directory = chooseBackup(name, {});
  const { files, log, snapshots, directory: sideFiles } = readState(platform, directory);
  try {
    return {
      ...log,
      name,
      directory,
      // Standbys and backups get only what is committed.
      commitPosition: Math.min(log.position, NodeStateFile.commitPositionIn(platform, files.clusterDir) ?? Infinity),
      identity: readIdentityRecord(sideFiles),
      snapshotTermId: snapshots.at(-1)?.leadershipTermId ?? 0,
    };
  } finally {
    files.close();
  }
}

/** Compares the last entry that two logs should have in common, unless one of them has purged it. */
function isOfOtherCluster(survivor: Survivor, best: Survivor): boolean {
  if (survivor.commitPosition < survivor.position && lastTermOf(survivor) + 1 < best.snapshotTermId) {
    return false; // A term in between may have replaced that entry.
  }
  const common = commonEnd(survivor, best);
  if (common === 0) {
    return survivor.position > 0;
  }
  const [own, other] = [survivor, best].map(({ directory }) => entryUpTo(directory, common));
  return own !== undefined && other !== undefined && (own.position !== other.position || own.timeMs !== other.timeMs);
}
