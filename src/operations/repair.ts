import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { SECOND_NS } from '../agrona/internal.ts';
import { askLeaderHistory } from '../cluster/admin/mod.ts';
import {
  ClusterMarkFile,
  type LogHistory,
  type MemberDirectory,
  type Proof,
  readRepairNote,
} from '../cluster/files/mod.ts';
import { dataIn, loadRepair } from '../launch/internal.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { sideFiles } from './backup-folder.ts';
import { type AdminOptions, openConnection } from './connection.ts';
import { lockDirectory } from './lock-directory.ts';
import { giveOwnerOf } from './set-aside.ts';

const MAX_EXAMPLES: number = 5;

/** A member writes the time into its mark file every second. */
const ACTIVE_MS: number = 3000;
const ANSWER_TIMEOUT_NS: number = 8 * SECOND_NS;

interface RepairOptions extends AdminOptions {
  /** The data directory of a stopped member. */
  readonly directory: string;
  /** Asked if the others may lack something that this member has. */
  readonly confirm: (doubt: string) => Promise<boolean>;
}

interface Repaired {
  /** The folder of the old log. */
  readonly path: string;
  /** What is known about it: the leader has all of it, it may lack some, or nothing can be proved. */
  readonly proof: Proof;
}

/**
 * Sets the log of a member aside, if the others have all that it has committed. At its next start, the member copies their data.
 * It neither votes nor founds a cluster before that.
 * @returns undefined if nothing was changed
 * @throws AeronError ACTIVE_MARK_FILE, CONFIGURATION
 */
export async function repair({ directory: given, confirm, ...options }: RepairOptions): Promise<Repaired | undefined> {
  const platform = nativePlatform();
  const root = existsSync(given) ? realpathSync(given) : given;
  const directory = dataIn(root, platform) ?? sideFiles(root);
  if (![directory.clusterDir, directory.archiveDir].some(existsSync) || directory.has('backup.json')) {
    const inside = existsSync(root) && statSync(root).isDirectory() ? readdirSync(root).sort() : [];
    const found = inside.map((name) => join(given, name)).filter((path) => existsSync(join(path, 'cluster')));
    const examples = found.slice(0, MAX_EXAMPLES).join(' or ') || 'data/bank-0';
    throw new AeronError(
      'CONFIGURATION',
      `${given} is not the data directory of a member, such as ${examples}, with the folders cluster and archive`,
    );
  }
  if (readRepairNote(directory) === 'emptied') {
    throw new AeronError(
      'CONFIGURATION',
      `the data of ${given} is set aside already. Start the member, which then copies that of the leader`,
    );
  }
  const unlock = lockDirectory(root);
  try {
    refuseRunning(directory);
    const leader = await askLeader(options);
    const { StoppedLog } = await loadRepair();
    const log = new StoppedLog(platform, directory);
    const elsewhere = existsSync(directory.clusterDir)
      ? undefined
      : `The folder cluster of ${root} is missing, or is elsewhere. If so, move it aside yourself as well`;
    const { proof, doubt = elsewhere } = log.compareWith(leader);
    if (doubt !== undefined && !(await confirm(doubt))) {
      return undefined;
    }
    refuseRunning(directory);
    const path = log.setAside('`aeron repair` was run', doubt !== undefined);
    const inside = readdirSync(path, { recursive: true, encoding: 'utf8' }).map((name) => join(path, name));
    const markers = (['replaced', 'joining', 'needs-repair'] as const).map((name) => directory.path(name));
    giveOwnerOf([directory.archiveDir, root].find(existsSync)!, [directory.clusterDir, ...markers, path, ...inside]);
    return { path, proof: doubt === undefined ? proof : 'lacks' };
  } finally {
    unlock();
  }
}

/** The lock does not exclude a member in another container, or one that was not started by `serve` or `serveMember`. */
function refuseRunning({ root, clusterDir }: MemberDirectory): void {
  const platform = nativePlatform();
  let ageMs = Number.POSITIVE_INFINITY;
  try {
    const markFile = ClusterMarkFile.openExisting(platform, join(clusterDir, ClusterMarkFile.FILENAME), 0);
    ageMs = Math.abs(platform.clock.epochTimeMs() - markFile.activityTimestampVolatile());
    markFile.close();
  } catch {
    // A running member has an intact one.
  }
  if (ageMs < ACTIVE_MS) {
    throw new AeronError(
      'ACTIVE_MARK_FILE',
      `the member of ${root} is running; stop it, and repeat this after three seconds`,
    );
  }
}

async function askLeader(options: AdminOptions): Promise<LogHistory | undefined> {
  await using connection = await openConnection(options, ANSWER_TIMEOUT_NS);
  return await connection.run(askLeaderHistory(connection));
}
