import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { AeronError, makeDurableDirectories, unlessRefused } from '../agrona/internal.ts';
import {
  makePrivateDirectory,
  nativePlatform,
  type ProcessIdentity,
  processIdentity,
} from '../platform/native/internal.ts';

interface Owner extends ProcessIdentity {
  /** The inode of the owned directory. A copy of the directory, such as a backup, has a different one. */
  readonly inode: number;
  /** For the driver of a standby: the directory with its data. */
  readonly dataDirectory?: string | undefined;
}

const FILE_NAME = 'owner.json';
/** A UUID, or the name of a standby. */
const DRIVER_SUFFIX = /^([0-9a-f]{8}(-[0-9a-f]{4}){3}|standby)-[0-9a-f]{12}$/;

/**
 * Marks a directory as owned by this process, until the returned function is called. If the previous owner was killed,
 * its mark files are deleted; otherwise they would look active for another ten seconds.
 *
 * If the previous owner cannot be checked, because it ran in another container or on another machine, the mark files
 * decide. The same holds when this directory is a copy of the one that it owned.
 *
 * @param markFiles the paths of the mark files, relative to the directory
 * @param mode the permissions of the directory if it is new
 * @throws AeronError ACTIVE_MARK_FILE when the owner is still running
 */
export function ownDirectory(
  directory: string,
  markFiles: readonly string[],
  mode = 0o777,
  dataDirectory?: string,
): () => void {
  const { files } = nativePlatform();
  makeDurableDirectories(files, dirname(directory));
  if (
    mode === 0o700 ? makePrivateDirectory(directory) : mkdirSync(directory, { recursive: true, mode }) !== undefined
  ) {
    files.syncDirectory(dirname(directory));
  }
  const file = join(directory, FILE_NAME);
  const last = readOwner(file);
  const own = identityOf(process.pid);
  const inode = statSync(directory).ino;
  if (last !== undefined && last.place === own?.place && last.inode === inode) {
    const isRunning = isSameProcess(last);
    if (isRunning && last.pid !== own.pid) {
      throw new AeronError(
        'ACTIVE_MARK_FILE',
        `process ${last.pid} uses the directory ${directory}; stop it first, or use another directory`,
      );
    }
    if (!isRunning) {
      for (const markFile of markFiles) {
        files.remove(join(directory, markFile));
      }
    }
  }
  if (own !== undefined) {
    writeOwner(file, { ...own, inode, dataDirectory });
  }
  return () => rmSync(file, { force: true });
}

/**
 * Deletes the directories of embedded drivers whose processes were killed. Their names are `base`, a hyphen and a UUID,
 * and they are marked as owned by such a process. That of a killed standby stays as long as its data, because a restart reuses it.
 *
 * @param isEnding whether this process is about to be killed, so that its own directories count too
 */
export function removeAbandoned(base: string, isEnding: boolean = false): void {
  const parent = dirname(base);
  const names = unlessRefused(() => nativePlatform().files.list(parent)) ?? [];
  const own = identityOf(process.pid);
  for (const name of names) {
    const isOne = name.startsWith(`${basename(base)}-`) && DRIVER_SUFFIX.test(name.slice(basename(base).length + 1));
    const owner = isOne ? readOwner(join(parent, name, FILE_NAME)) : undefined;
    const isNeeded = owner?.dataDirectory !== undefined && existsSync(owner.dataDirectory);
    const isHere = owner !== undefined && owner.place === own?.place;
    if (isHere && !isNeeded && ((isEnding && owner.pid === process.pid) || !isSameProcess(owner))) {
      try {
        rmSync(join(parent, name), { recursive: true, force: true });
      } catch {
        // Another program is deleting the directory at the same time, or it belongs to another user. It
        // does no harm if it stays.
      }
    }
  }
}

function isSameProcess({ pid, startedAt }: ProcessIdentity): boolean {
  return identityOf(pid)?.startedAt === startedAt;
}

function identityOf(pid: number): ProcessIdentity | undefined {
  return processIdentity(pid, nativePlatform().processes.bootId);
}

function writeOwner(file: string, owner: Owner): void {
  try {
    writeFileSync(file, JSON.stringify(owner));
  } catch (error) {
    // A full disk must not prevent the start. Without an owner, the mark files decide.
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOSPC' && code !== 'EDQUOT') {
      throw error;
    }
    rmSync(file, { force: true });
  }
}

function readOwner(file: string): Owner | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) ?? undefined;
  } catch {
    // There is no owner yet, or its process was killed while writing the file.
    return undefined;
  }
}
