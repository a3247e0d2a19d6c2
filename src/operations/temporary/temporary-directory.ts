import { lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { lockFile } from '../../agrona/internal.ts';
import type { OpenFile, Platform } from '../../platform/mod.ts';
import { removeAtEnd } from './remove-at-end.ts';

/*
 *     TMPDIR/aeron-backup-XXXXXX/
 *       owner.json   locked as long as the owner lives, and written only once it is locked
 *       data/        the copy
 *
 * As for mark files, the lock is the proof. A process id would say nothing in another container, or after a reboot.
 */

interface Owner {
  /** That of the directory. Whoever has renamed or copied it wants to keep it. */
  readonly name: string;
  /** A network file system may not share locks between machines. One of these two shows that the machine is the same. */
  readonly bootId: string;
  readonly host: string;
}

const PREFIX = 'aeron-backup-';
const OWNER = 'owner.json';
const DATA = 'data';

/** Runs a function with a new private directory in TMPDIR, and deletes the directory afterwards. */
export async function withTemporaryDirectory<T>(use: (directory: string) => Promise<T>): Promise<T> {
  await removeAbandonedCopies();
  const platform = await loadPlatform();
  const root = mkdtempSync(join(tmpdir(), PREFIX));
  let lock: OpenFile | undefined;
  const removeCopy = removeAtEnd(() => remove(root, lock));
  try {
    writeFileSync(join(root, OWNER), '');
    lock = lockFile(platform, join(root, OWNER));
    const owner: Owner = { name: basename(root), bootId: platform.processes.bootId, host: hostname() };
    const bytes = Buffer.from(JSON.stringify(owner));
    lock?.write(bytes, 0, bytes.length, 0);
    mkdirSync(join(root, DATA), 0o700);
    return await use(join(root, DATA));
  } finally {
    removeCopy();
  }
}

/** Deletes this user's directories whose owners have ended. Resolves with whether there was one, and never rejects. */
export async function removeAbandonedCopies(): Promise<boolean> {
  let hasRemoved = false;
  for (const name of namesIn(tmpdir()).filter((each) => each.startsWith(PREFIX))) {
    // It may have no owner, be gone already, or be in use on Windows. No command fails because of that.
    hasRemoved = (await removeIfAbandoned(join(tmpdir(), name)).catch(() => false)) || hasRemoved;
  }
  return hasRemoved;
}

async function removeIfAbandoned(root: string): Promise<boolean> {
  const [directory, file] = [lstatSync(root), join(root, OWNER)];
  if (!directory.isDirectory() || directory.uid !== (process.geteuid?.() ?? directory.uid)) {
    return false;
  }
  const owner: Partial<Owner> = lstatSync(file).isFile() ? JSON.parse(readFileSync(file, 'utf8')) : {};
  if (owner.name !== basename(root)) {
    return false;
  }
  const platform = await loadPlatform();
  const isOfThisMachine = owner.host === hostname() || (!!owner.bootId && owner.bootId === platform.processes.bootId);
  const lock = isOfThisMachine ? lockFile(platform, file) : undefined;
  if (lock !== undefined) {
    remove(root, lock);
  }
  return lock !== undefined;
}

/** The owner goes last, so that the next command finishes a removal that was interrupted. */
function remove(root: string, lock: OpenFile | undefined): void {
  // Another thread may still add files.
  const options = { recursive: true, force: true, maxRetries: 3 };
  try {
    rmSync(join(root, DATA), options);
  } finally {
    lock?.close();
  }
  rmSync(root, options);
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return []; // Most commands need no temporary directory.
  }
}

async function loadPlatform(): Promise<Platform> {
  return (await import('../../platform/native/internal.ts')).nativePlatform();
}
