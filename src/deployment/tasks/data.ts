import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  BackupStore,
  completeBackup,
  openStore,
  type RestoreOptions,
  readUploadKey,
  restoreMembers,
  setAside,
} from '../../operations/internal.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { failure } from '../program.ts';
import type { TaskContext } from './context.ts';

const DATA = 'data';
/** With a hyphen and the id of a member, the file that lets it found a cluster. It is lost with the member's disk. */
export const PERMIT: string = `${DATA}/.founding`;

export interface BackupWish extends Pick<RestoreOptions, 'until' | 'timeline' | 'beforeMigration'> {
  readonly from: string;
  /** The contents of the restore key. */
  readonly key: string;
}

export interface BackupPoint {
  readonly timeline: string;
  readonly position: number;
  readonly timeMs: number;
}

/** Returns the timelines in a store. @param key the contents of the upload key */
export async function stored(
  { signal, print }: TaskContext,
  { url, key }: { readonly url: string; readonly key: string },
): Promise<{ cluster: string; id: string }[]> {
  const store = new BackupStore(openStore(url, { signal, onRetry: print }), await readUploadKey(key));
  return (await store.timelines()).map(({ cluster, id }) => ({ cluster, id }));
}

/** Downloads and verifies a backup. */
export function check(context: TaskContext, wish: BackupWish): Promise<BackupPoint> {
  const confirm: RestoreOptions['confirm'] = ({ laterCallCount }) => {
    context.print(
      `Going back to before the migration leaves out ${laterCallCount} later call(s) of this backup, and all since.`,
    );
    return true;
  };
  return restore(context, { ...wish, ...(wish.beforeMigration && { confirm }) });
}

/** Uploads the committed log that the store lacks of a stopped member. @param key the contents of the upload key */
export async function save(
  { signal, print }: TaskContext,
  { url, key, id }: { readonly url: string; readonly key: string; readonly id: number },
): Promise<void> {
  const store = new BackupStore(openStore(url, { signal, onRetry: print }), await readUploadKey(key));
  for (const name of readdirSync(DATA).filter((each) => each.endsWith(`-${id}`) && !each.startsWith('.'))) {
    const problem = await completeBackup(store, join(DATA, name));
    if (problem !== undefined) {
      print(`WARNING: calls that only ${name} has cannot be added to the backup, and stay in its old data: ${problem}`);
    }
  }
}

/** Lets a member that has never run found the cluster. */
export async function permit(_: TaskContext, id: number): Promise<void> {
  const { files } = nativePlatform();
  files.writeWhole(`${PERMIT}-${id}`, new Uint8Array());
  files.syncDirectory(DATA);
}

/** Restores a member beside its present data. */
export async function stage(context: TaskContext, { id, ...wish }: BackupWish & { id: number }): Promise<BackupPoint> {
  const folder = stageOf(id);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  try {
    return await restore(context, wish, (service) => [join(folder, `${service ?? 'member'}-${id}`)]);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}

/** Sets the data of a member aside, and puts what `stage` has written in its place. */
export async function swap({ print }: TaskContext, id: number): Promise<void> {
  const { files } = nativePlatform();
  for (const name of readdirSync(stageOf(id))) {
    if (existsSync(join(DATA, name))) {
      const aside = setAside(join(DATA, name));
      print(`The old data of ${name} is in ${aside}. Delete it when you no longer need it.`);
    }
    renameSync(join(stageOf(id), name), join(DATA, name));
  }
  files.syncDirectory(DATA);
  rmSync(stageOf(id), { recursive: true });
}

function stageOf(id: number): string {
  return join(DATA, `restoring${id}`);
}

async function restore(
  { members, signal, print }: TaskContext,
  options: RestoreOptions,
  places?: (service: string | undefined) => string[],
): Promise<BackupPoint> {
  const events = { note: print, warn: (text: string) => print(`WARNING: ${text}`), progress: () => {} };
  const [result] = await restoreMembers({ ...options, memberCount: members.length }, { events, places, signal });
  const { timeline, position, timeMs, missingReleases } = result!;
  if (missingReleases !== undefined) {
    throw failure(
      `the backup lacks the code of its service (${missingReleases.join(', ')}), because the cluster allowed plain text. Use ` +
        '`aeron restore` on each machine, and copy those releases as it says',
    );
  }
  return { timeline: timeline!, position, timeMs };
}
