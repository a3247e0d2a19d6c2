import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { SECOND_NS } from '../agrona/internal.ts';
import { askLeader, doubtAbout } from '../cluster/admin/mod.ts';
import { ClusterMarkFile, type MemberDirectory, readRepairNote, writeRepairNote } from '../cluster/files/mod.ts';
import { isInOnePlace } from '../launch/internal.ts';
import { AeronError } from '../platform/mod.ts';
import { makePrivateDirectory, nativePlatform } from '../platform/native/internal.ts';
import { sideFiles } from './backup-folder.ts';
import { type AdminOptions, openConnection } from './connection.ts';
import { lockDirectory } from './lock-directory.ts';
import { giveOwnerOf, setAside } from './set-aside.ts';

/** A member writes the time into its mark file every second. */
const ACTIVE_MS: number = 3000;
const ANSWER_TIMEOUT_NS: number = 8 * SECOND_NS;

interface RepairOptions extends AdminOptions {
  /** The data directory of a stopped member. */
  readonly directory: string;
  /** Asked if the others may lack something that this member has. */
  readonly confirm: (doubt: string) => Promise<boolean>;
}

/**
 * Sets the data of a member aside, if the others have all that it has committed. At its next start, the member copies their data.
 * It neither votes nor founds a cluster before that.
 * @returns where the old data is; undefined if nothing was changed
 * @throws AeronError ACTIVE_MARK_FILE, CONFIGURATION
 */
export async function repair({ directory: given, confirm, ...options }: RepairOptions): Promise<string | undefined> {
  if (!['cluster', 'archive'].some((name) => existsSync(join(given, name))) || existsSync(join(given, 'backup.json'))) {
    throw new AeronError(
      'CONFIGURATION',
      `${given} is not the data directory of a member, such as data/bank-0, with the folders cluster and archive`,
    );
  }
  const directory = sideFiles(realpathSync(given));
  if (readRepairNote(directory) === 'emptied') {
    throw new AeronError(
      'CONFIGURATION',
      `the data of ${given} is set aside already. Start the member, which then copies that of the leader`,
    );
  }
  const unlock = lockDirectory(directory.root);
  try {
    refuseRunning(directory);
    const doubt = await findDoubt(directory, options);
    if (doubt !== undefined && !(await confirm(doubt))) {
      return undefined;
    }
    refuseRunning(directory);
    const old = join(setAside(directory.root), basename(directory.root));
    makePrivateDirectory(directory.root);
    mkdirSync(directory.clusterDir);
    writeRepairNote(directory, 'emptied');
    giveOwnerOf(old, [directory.root, directory.clusterDir, directory.path('needs-repair')]);
    return old;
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

async function findDoubt(directory: MemberDirectory, options: AdminOptions): Promise<string | undefined> {
  await using connection = await openConnection(options, ANSWER_TIMEOUT_NS);
  const doubt = doubtAbout(nativePlatform(), directory, await connection.run(askLeader(connection)));
  return doubt !== undefined || isInOnePlace(directory)
    ? doubt
    : `The folder cluster or archive of ${directory.root} is missing, or is elsewhere. If so, move it aside yourself as well`;
}
