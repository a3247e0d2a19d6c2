import { createReadStream, existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { withSlashes } from '../agrona/internal.ts';
import { readUndoPoints } from '../cluster/files/mod.ts';
import { Members, readMemberCount, writeMemberCount } from '../cluster/protocol/mod.ts';
import { checkNames } from '../kit/definition/mod.ts';
import { countCalls } from '../kit/history/mod.ts';
import { readServiceNote } from '../kit/host/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform, requireNode } from '../platform/native/internal.ts';
import { MemberFiles } from '../replay/mod.ts';
import { copyState, readState, type SavedState, serviceIn, withWholeLog, writeMember } from './backup/mod.ts';
import { unpack } from './backup-file.ts';
import {
  backupAt,
  backupsIn,
  DOWNLOAD,
  fillFolder,
  sideFiles,
  takenMsOf,
  withDownloadDirectory,
} from './backup-folder.ts';
import { extractReleases, type MissingReleases, missingIn } from './backup-releases.ts';
import {
  type BackupEvents,
  BackupStore,
  download,
  findRestorePoint,
  findSettledPoint,
  QUIET,
  waitForMigration,
} from './continuous/mod.ts';
import { checkOneTimeline, identityAt } from './log-identity.ts';
import { isStoreUrl, openStore, readRestoreKey } from './store/mod.ts';
import { withTemporaryDirectory } from './temporary/mod.ts';
import { verifyReplay } from './verify-replay.ts';

/** What the folder of a member may have before it is restored, such as the root of a file system. */
const NO_DATA = ['incomplete', DOWNLOAD, 'lost+found'];

/** The end of what is restored: a position of the log, or a time. */
interface Until {
  readonly position?: number;
  readonly timeMs?: number;
}

export interface RestoreOptions {
  /** A backup, a folder of backups, the directory of a stopped member or standby, a file or stream of `backupToFile`, or `s3://bucket/prefix`. */
  readonly from: string | Readable;
  /** For `s3://`: the path or contents of the restore key; by default AERON_BACKUP_KEY, then credentials/backup/restore.key. */
  readonly key?: string | undefined;
  /** For `s3://`: the id of a timeline; by default the latest, or the one that was in use at `until`. */
  readonly timeline?: string | undefined;
  /** The directory of the new member, such as 'data/ledger-0', which must be empty. Without it, the backup is only verified. */
  readonly to?: string | undefined;
  /** Leaves out later log entries. A time is in milliseconds since 1970. */
  readonly until?: Until | undefined;
  /** In place of `until`: goes back to the moment before the last migration. */
  readonly beforeMigration?: boolean | undefined;
  /** Called before anything is written, if entries are left out. Return false to cancel. */
  readonly confirm?:
    | ((cut: { readonly timeMs: number; readonly laterCallCount: number }) => boolean | Promise<boolean>)
    | undefined;
  /** The number of members of the new cluster; by default as before. */
  readonly memberCount?: number | undefined;
  /** The path of a module with the service, which must be able to load the state and to replay the log. */
  readonly service?: string | undefined;
  /** With a kit `service`: how long one command or timer may run, in milliseconds; a minute by default. */
  readonly timeoutMs?: number | undefined;
}

export interface RestoreResult extends MissingReleases {
  /** The backup that was chosen. */
  readonly source: string;
  /** For `s3://`: the timeline that was chosen. */
  readonly timeline?: string;
  /** The name of the kit service, if there is a snapshot. */
  readonly service: string | undefined;
  /** The path of the active release, which was extracted from the backup and has not been run. Pass it to `serve`. */
  readonly release?: string;
  /** The position of the snapshot; 0 without one. */
  readonly startPosition: number;
  /** The end and the time of the last entry. */
  readonly position: number;
  readonly timeMs: number;
  /** A standby may lack the last acknowledged calls. */
  readonly isStandby: boolean;
  readonly memberCount: number | undefined;
  /** The ids of the members, if the new cluster has as many as the old one. */
  readonly memberIds: readonly number[] | undefined;
  /** Directories below `to` with the log entries that were left out. Each can be inspected and restored like a backup. */
  readonly setAside: readonly string[];
}

/**
 * Verifies a backup, and creates the directory of one member from it.
 * @throws AeronError RESTORE_REFUSED, ANSWERS_CHANGED, INVALID_POSITION, DAMAGED_RECORDING; ClusterError DAMAGED_LOG, INVALID_SNAPSHOT
 */
export async function restore(options: RestoreOptions): Promise<RestoreResult> {
  requireNode('restore');
  nativePlatform(); // Refuses an unsupported system before anything is downloaded.
  return (await restoreMembers(options))[0]!;
}

/** What the command adds to `restore`. */
interface RestoreHooks {
  readonly events?: BackupEvents;
  /**
   * In place of `to`: the directories of several members, which are created from one reading of the source.
   * @param service undefined for a `ClusteredService`
   * @param memberIds as in the result
   */
  readonly places?: ((service: string | undefined, memberIds?: readonly number[]) => readonly string[]) | undefined;
  /** Cancels the restore until its first member is complete, and deletes what was downloaded. */
  readonly signal?: AbortSignal | undefined;
}

export async function restoreMembers(options: RestoreOptions, hooks: RestoreHooks = {}): Promise<RestoreResult[]> {
  checkNames('restore', options, {
    from: true,
    key: true,
    timeline: true,
    to: true,
    until: true,
    beforeMigration: true,
    confirm: true,
    memberCount: true,
    service: true,
    timeoutMs: true,
  });
  const { from, to, until = {} } = options;
  if (options.until !== undefined && !Number.isFinite(until.position ?? until.timeMs)) {
    throw new AeronError('CONFIGURATION', `option until = ${JSON.stringify(until)} must be { position } or { timeMs }`);
  }
  if (options.timeoutMs !== undefined && !(options.timeoutMs > 0)) {
    throw new AeronError('CONFIGURATION', `option timeoutMs (--timeout) = ${options.timeoutMs} must be more than 0`);
  }
  if (options.beforeMigration && options.until !== undefined) {
    throw new AeronError('CONFIGURATION', 'give either --until or --before-migration (beforeMigration), not both');
  }
  refuseData(to);
  if (typeof from === 'string' && isStoreUrl(from)) {
    return restoreFromStore(from, options, hooks);
  }
  if ((options.key ?? options.timeline) !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      'the options key (--key) and timeline (--timeline) need an s3:// URL as the source',
    );
  }
  if (typeof from === 'string' && statSync(from, { throwIfNoEntry: false })?.isDirectory() !== false) {
    const directory = chooseBackup(from, until);
    return restoreEach(directory, directory, options, hooks);
  }
  return withTemporaryDirectory(async (directory) => {
    const [name, input] = typeof from === 'string' ? [from, createReadStream(from)] : ['The input', from];
    await unpack(input, name, directory);
    return restoreEach(chooseBackup(directory, until, name), name, options, hooks);
  });
}

async function restoreFromStore(url: string, options: RestoreOptions, hooks: RestoreHooks): Promise<RestoreResult[]> {
  const { events = QUIET, places, signal } = hooks;
  const store = new BackupStore(
    openStore(url, { signal, onRetry: (message) => events.warn(message) }),
    await readRestoreKey(options.key),
  );
  const sleep = (durationMs: number): Promise<void> => setTimeout(durationMs, undefined, { signal });
  if (options.beforeMigration) {
    await waitForMigration(store, options, events, sleep);
  }
  const found = await findRestorePoint(store, options);
  const { service, members } = found.latest.facts;
  const ids = Members.parse(members).all.map(({ id }) => id);
  const memberCount = checkMemberCount(options.memberCount ?? ids.length, url);
  const targets = places?.(service, memberCount === ids.length ? ids : undefined) ?? [options.to];
  targets.forEach(refuseData);
  const mustAgree = targets[0] !== undefined && memberCount > 1;
  const point = mustAgree ? await findSettledPoint(store, options, found, events, sleep) : found;
  // Weeks of log may follow the point. They stay in the store, and are downloaded only to count their calls.
  const withLaterLog = options.confirm !== undefined;
  return withDownloadDirectory(targets[0], async (directory) => {
    await download({ platform: nativePlatform(), store, point, withLaterLog, events }, directory);
    events.note(`Downloaded timeline ${point.timeline.id}. Verifying it`);
    const results = await restoreEach(directory, store.url, { ...options, setsAside: withLaterLog }, hooks);
    return results.map((result) => ({ ...result, timeline: point.timeline.id }));
  });
}

async function restoreEach(
  directory: string,
  source: string,
  options: RestoreFromOptions,
  { places, signal }: RestoreHooks,
): Promise<RestoreResult[]> {
  const targets: readonly (string | undefined)[] = places?.(
    serviceAt(directory, source),
    membersOf({ directory: sideFiles(directory) }, options.memberCount).memberIds,
  ) ?? [options.to];
  targets.forEach(refuseData);
  const results: RestoreResult[] = [];
  for (const to of targets) {
    const repeated = results.length > 0 && { confirm: undefined, service: undefined, signal: undefined };
    results.push(await restoreFrom(directory, source, { ...options, signal, ...repeated, to }));
  }
  return results;
}

/** The name of the kit service, for use in a path. @throws AeronError RESTORE_REFUSED if there is one, but its name is unknown */
function serviceAt(directory: string, source: string): string | undefined {
  using files = new MemberFiles(nativePlatform(), directory);
  const snapshots = files.snapshotsOf(0).slice(-1);
  const name =
    backupAt(directory)?.service ??
    readServiceNote(directory, nativePlatform())?.name ??
    serviceIn({ files, snapshots });
  if (
    name === undefined ? snapshots.length === 0 && countCalls(files, 0, Infinity) > 0 : withSlashes(name).includes('/')
  ) {
    throw new AeronError(
      'RESTORE_REFUSED',
      `${source} does not record the name of its service: add --to data/<service>-<member id>`,
    );
  }
  return name;
}

type RestoreFromOptions = Omit<RestoreOptions, 'from'> &
  Pick<RestoreHooks, 'signal'> & { readonly setsAside?: boolean };

/**
 * @param source what the user calls the directory
 * @param diverged other directories with entries that this one lacks
 */
export async function restoreFrom(
  directory: string,
  source: string,
  options: RestoreFromOptions,
  diverged: readonly string[] = [],
): Promise<RestoreResult> {
  const { to, service, confirm, until = options.beforeMigration ? beforeMigration(directory, source) : {} } = options;
  let isCut = false;
  const state = readState(nativePlatform(), directory, (position, timeMs) => {
    const isWanted = position <= (until.position ?? Infinity) && timeMs <= (until.timeMs ?? Infinity);
    isCut ||= !isWanted;
    return isWanted;
  });
  try {
    const { position, timeMs, terms } = state.log;
    if (terms.length === 0) {
      const limit =
        until.timeMs === undefined ? `position ${until.position ?? 0}` : new Date(until.timeMs).toISOString();
      throw new AeronError(
        'INVALID_POSITION',
        `${source} has no log entry up to ${limit}, so nothing would be restored: choose a later --until`,
      );
    }
    await throwIfCancelled(options.signal);
    const startPosition = state.snapshots.at(-1)?.logPosition ?? 0;
    if (service !== undefined) {
      await verifyReplay(
        service,
        { directory, startPosition, endPosition: position },
        options.timeoutMs,
        options.signal,
      );
    }
    const members = membersOf(state, options.memberCount);
    if (isCut && confirm !== undefined) {
      const end = withWholeLog(state).log.position;
      if (!(await confirm({ timeMs, laterCallCount: end > position ? countCalls(state.files, position, end) : 0 }))) {
        throw new AeronError('RESTORE_REFUSED', 'the restore was not confirmed, and nothing was written');
      }
    }
    const discarded = isCut && options.setsAside !== false ? [directory] : diverged;
    const setAside = to === undefined ? [] : await createMember(state, to, members, discarded, options.signal);
    const isStandby = state.directory.has('followed-members');
    return {
      source,
      service: serviceIn(state),
      startPosition,
      position,
      timeMs,
      isStandby,
      ...members,
      setAside,
      ...(to === undefined ? !isCut && backupAt(directory) && missingIn(directory) : extractReleases(directory, to)),
    };
  } finally {
    state.files.close();
  }
}

/** Reading and writing block the thread. A signal of that time is handled between two turns of the event loop. */
async function throwIfCancelled(signal: AbortSignal | undefined): Promise<void> {
  if (signal !== undefined) {
    await setImmediate();
    await setImmediate();
    signal.throwIfAborted();
  }
}

function beforeMigration(directory: string, source: string): Until {
  const point = readUndoPoints(sideFiles(directory)).at(-1);
  if (point === undefined) {
    throw new AeronError(
      'RESTORE_REFUSED',
      `${source} has no state from before a migration. Members keep one for up to 24 hours: take a new backup, or use an ` +
        'earlier one with --until',
    );
  }
  return { position: point.position };
}

function membersOf({ directory }: Pick<SavedState, 'directory'>, wantedCount: number | undefined) {
  const list = directory.read('followed-members') ?? backupAt(directory.root)?.members ?? directory.read('members');
  const ids = list
    ? Members.parse(list).all.map(({ id }) => id)
    : directory.read('restored-members')?.split(',').map(Number);
  const memberCount = wantedCount ?? ids?.length ?? readMemberCount(directory.root, nativePlatform())?.members;
  return { memberCount, memberIds: memberCount === ids?.length ? ids?.toSorted((a, b) => a - b) : undefined };
}

/** @param discarded directories with entries that the state lacks. Returns their copies. */
async function createMember(
  state: SavedState,
  to: string,
  { memberCount, memberIds }: ReturnType<typeof membersOf>,
  discarded: readonly string[],
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const platform = nativePlatform();
  const members = checkMemberCount(memberCount, state.directory.root);
  const noteMembers = (directory: string) => {
    sideFiles(directory).replace('restored-members', memberIds?.join());
    writeMemberCount(directory, { members }, platform);
  };
  const asideIn = (root: string, index: number) => join(root, 'set-aside', `${index + 1}`);
  const fill = async (incomplete: string) => {
    writeMember(platform, state, incomplete);
    noteMembers(incomplete);
    for (const [index, directory] of discarded.entries()) {
      setAside(directory, state, asideIn(incomplete, index));
      noteMembers(asideIn(incomplete, index));
    }
    await throwIfCancelled(signal);
  };
  await fillFolder(to, fill, (incomplete) => {
    // In this order, `serve` refuses a directory that has only a part of the data.
    for (const name of readdirSync(incomplete).sort()) {
      nativePlatform().files.rename(join(incomplete, name), join(to, name));
    }
  });
  return discarded.map((_, index) => asideIn(to, index));
}

/** The source may be a pipe, a backup that expires, or a disk that is reused, and so is no safe place for discarded entries. */
function setAside(directory: string, restored: SavedState, target: string): void {
  const platform = nativePlatform();
  if (directory === restored.directory.root) {
    copyState(platform, withWholeLog(restored), target);
    return;
  }
  const state = readState(platform, directory);
  try {
    copyState(platform, state, target);
  } finally {
    state.files.close();
  }
}

/**
 * Returns the directory of the backup that reaches up to `until`, by default the one that reaches furthest.
 * @param from a backup, a folder of backups, or the directory of a member
 */
export function chooseBackup(from: string, until: Until, name = from): string {
  if (!existsSync(from)) {
    throw new AeronError('RESTORE_REFUSED', `there is no directory ${from}`);
  }
  const single = backupAt(from);
  const backups = single === undefined ? backupsIn(from) : [single];
  checkOneTimeline(
    backups
      .toSorted((a, b) => a.directory.localeCompare(b.directory))
      .map(({ directory }) => [directory, identityAt(directory)]),
    `name one backup in ${name}`,
  );
  const { position, timeMs = Infinity } = until;
  // Whatever its date, a backup is too early if another has a later entry from before that time.
  const needed = backups.findLast(({ time }) => Date.parse(time) <= timeMs)?.time ?? '';
  const found = backups.find((backup) =>
    position === undefined ? takenMsOf(backup) >= timeMs && backup.time >= needed : backup.position >= position,
  );
  const last = backups.at(-1);
  if (last === undefined && !existsSync(join(from, 'archive'))) {
    throw new AeronError('RESTORE_REFUSED', `there is no backup in ${name}`);
  }
  if (last !== undefined && position !== undefined && last.position < position) {
    throw new AeronError(
      'RESTORE_REFUSED',
      `the last backup in ${name} reaches only up to position ${last.position}, not ${position}`,
    );
  }
  return (found ?? last)?.directory ?? from;
}

/** @throws AeronError RESTORE_REFUSED when the directory is not empty */
export function refuseData(to: string | undefined): void {
  const found =
    to !== undefined && existsSync(to) ? readdirSync(to).find((name) => !NO_DATA.includes(name)) : undefined;
  if (found !== undefined) {
    throw new AeronError(
      'RESTORE_REFUSED',
      `${to} is not empty, it has ${found}: data is never overwritten. Move the directory away, or choose another one`,
    );
  }
}

function checkMemberCount(count: number | undefined, source: string): number {
  if (count === undefined || !/^[1-9]\d?$/.test(`${count}`)) {
    throw new AeronError(
      'CONFIGURATION',
      count === undefined
        ? `needs --members (memberCount), the size of the new cluster, which ${source} does not record`
        : `--members ${count} must be the size of the new cluster, from 1 to 99`,
    );
  }
  return count;
}
