import { createReadStream, existsSync, readdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { Members } from '../cluster/protocol/mod.ts';
import { readFollowedMembers } from '../cluster/standby/mod.ts';
import { checkNames } from '../kit/definition/mod.ts';
import { readMemberCount, writeMemberCount } from '../kit/host/mod.ts';
import { replayInThread } from '../launch/internal.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { readState, serviceIn, writeMember } from './backup/mod.ts';
import { unpack } from './backup-file.ts';
import { backupAt, backupsIn, fillFolder, withTemporaryDirectory } from './backup-folder.ts';
import { serviceOf } from './service-module.ts';

/** What the folder of a member may have before it is restored, such as the root of a file system. */
const NO_DATA = ['incomplete', 'lost+found'];

/** The end of what is restored: a position of the log, or a time. */
interface Until {
  readonly position?: number;
  readonly timeMs?: number;
}

export interface RestoreOptions {
  /** A backup, a folder of backups, the directory of a stopped member or standby, or a file or stream of `backupToFile`. */
  readonly from: string | Readable;
  /** The directory of the new member, such as 'data/ledger-0', which must be empty. Without it, the backup is only verified. */
  readonly to?: string | undefined;
  /** Leaves out later log entries. A time is in milliseconds since 1970. */
  readonly until?: Until | undefined;
  /** The number of members of the new cluster; by default as before. */
  readonly memberCount?: number | undefined;
  /** The path of a module with the service, which must be able to load the state and to replay the log. */
  readonly service?: string | undefined;
}

export interface RestoreResult {
  /** The backup that was chosen. */
  readonly source: string;
  /** The name of the kit service, if there is a snapshot. */
  readonly service: string | undefined;
  /** The position of the snapshot; 0 without one. */
  readonly startPosition: number;
  /** The end and the time of the last entry. */
  readonly position: number;
  readonly timeMs: number;
  /** A standby may lack the last acknowledged calls. */
  readonly isStandby: boolean;
  readonly memberCount: number | undefined;
}

/**
 * Verifies a backup, and creates the directory of one member from it.
 * @throws AeronError RESTORE_REFUSED, INVALID_POSITION, DAMAGED_RECORDING; ClusterError DAMAGED_LOG, INVALID_SNAPSHOT
 */
export async function restore(options: RestoreOptions): Promise<RestoreResult> {
  checkNames('restore', options, { from: true, to: true, until: true, memberCount: true, service: true });
  const { from, to, until = {} } = options;
  refuseData(to);
  if (typeof from === 'string' && statSync(from, { throwIfNoEntry: false })?.isDirectory() !== false) {
    const directory = chooseBackup(from, until);
    return restoreFrom(directory, directory, options);
  }
  return withTemporaryDirectory(async (directory) => {
    const [name, input] = typeof from === 'string' ? [from, createReadStream(from)] : ['The input', from];
    await unpack(input, name, directory);
    return restoreFrom(chooseBackup(directory, until, name), name, options);
  });
}

/** @param source what the user calls the directory */
export async function restoreFrom(
  directory: string,
  source: string,
  options: Omit<RestoreOptions, 'from'>,
): Promise<RestoreResult> {
  const { to, until = {}, service } = options;
  const platform = nativePlatform();
  const state = readState(
    platform,
    directory,
    (position, timeMs) => position <= (until.position ?? Infinity) && timeMs <= (until.timeMs ?? Infinity),
  );
  try {
    const { position, timeMs } = state.log;
    const startPosition = state.snapshots.at(-1)?.logPosition ?? 0;
    if (service !== undefined) {
      const request = { service: await serviceOf(service), directory, startPosition, endPosition: position };
      await replayInThread(request, new Map());
    }
    const followed = readFollowedMembers(platform.files, state.files.clusterDir);
    const list = followed ?? backupAt(directory)?.members;
    const { memberCount = list ? Members.parse(list).all.length : readMemberCount(directory, platform)?.members } =
      options;
    if (to !== undefined) {
      const members = checkMemberCount(memberCount, source);
      await fillFolder(
        to,
        async (incomplete) => {
          writeMember(platform, state, incomplete);
          writeMemberCount(incomplete, { members, format: 1 }, platform);
        },
        (incomplete) => {
          for (const name of readdirSync(incomplete)) {
            renameSync(join(incomplete, name), join(to, name));
          }
        },
      );
    }
    return {
      source,
      service: serviceIn(state),
      startPosition,
      position,
      timeMs,
      isStandby: followed !== undefined,
      memberCount,
    };
  } finally {
    state.files.close();
  }
}

/**
 * Returns the directory of the backup that reaches up to `until`, the last one by default.
 * @param from a backup, a folder of backups, or the directory of a member
 */
export function chooseBackup(from: string, until: Until, name = from): string {
  if (!existsSync(from)) {
    throw new AeronError('RESTORE_REFUSED', `there is no directory ${from}`);
  }
  const single = backupAt(from);
  const backups = single === undefined ? backupsIn(from) : [single];
  const { position, timeMs = Infinity } = until;
  const found = backups.find((backup) =>
    position === undefined ? Date.parse(backup.taken) >= timeMs : backup.position >= position,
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
