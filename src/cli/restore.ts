import { createReadStream, existsSync, readdirSync, renameSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { readFollowedMembers } from '../cluster/standby/mod.ts';
import { readMemberCount, writeMemberCount } from '../kit/host/mod.ts';
import { replayInThread } from '../launch/internal.ts';
import { readState, type SavedState, writeMember } from '../operations/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { type CommandLine, UsageError } from './arguments.ts';
import { unpack } from './backup-file.ts';
import { backupAt, backupsIn, fillFolder, withTemporaryDirectory } from './backup-folder.ts';
import { serviceIn } from './cluster/describe-kit.ts';
import { serviceOf } from './cluster/verify-determinism.ts';

/** What the folder of a member may have before it is restored, such as the root of a file system. */
const NO_DATA = ['incomplete', 'lost+found'];

/** The end of what is restored: a position of the log, or a time. */
interface Until {
  readonly position?: number;
  readonly timeMs?: number;
}

/** `aeron restore <backup> --to <directory of a member>`, or `--check`. */
export async function restore({ flags, words }: CommandLine): Promise<number> {
  const [from] = words;
  const to = flags.get('--to');
  const isCheck = flags.has('--check');
  if (from === undefined || words.length > 1 || isCheck === (to !== undefined)) {
    throw new UsageError('needs a backup, and either --check or --to, as in: aeron restore backups --to data/bank-0');
  }
  if (to !== undefined) {
    refuseData(to);
  }
  const until = parseUntil(flags.get('--until'));
  if (from !== '-' && statSync(from, { throwIfNoEntry: false })?.isDirectory() !== false) {
    const directory = chooseBackup(from, until);
    return restoreFrom(directory, directory, until, flags);
  }
  return withTemporaryDirectory(async (directory) => {
    const name = from === '-' ? 'The input' : from;
    await unpack(from === '-' ? process.stdin : createReadStream(from), name, directory);
    return restoreFrom(chooseBackup(directory, until, name), name, until, flags);
  });
}

/** @param name what the user calls the directory */
export async function restoreFrom(
  directory: string,
  name: string,
  until: Until,
  flags: CommandLine['flags'],
): Promise<number> {
  const to = flags.get('--to');
  const platform = nativePlatform();
  const state = readState(
    platform,
    directory,
    (position, timeMs) => position <= (until.position ?? Infinity) && timeMs <= (until.timeMs ?? Infinity),
  );
  try {
    const { position, timeMs } = state.log;
    const service = serviceIn(state);
    console.log(
      `${name} has ${service === undefined ? 'the state' : `the state of the service '${service}'`} up to position ` +
        `${position} of the log, an entry of ${new Date(timeMs).toISOString()}`,
    );
    const followed = readFollowedMembers(platform.files, state.files.clusterDir);
    if (followed !== undefined) {
      console.log(
        'It is a standby: the cluster may have answered calls after that entry, and those are missing. If a member has survived, ' +
          'compare with `aeron restore <its directory> --check`',
      );
    }
    if (to === undefined) {
      const module = flags.get('--service');
      if (module !== undefined) {
        await applyWith(module, directory, state);
      }
      return 0;
    }
    const members = parseMemberCount(flags.get('--members')) ?? followed?.split('|').length ?? memberCountOf(directory);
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
    console.log(adviceFor(to, members, service));
    return 0;
  } finally {
    state.files.close();
  }
}

/** Loads a state into its service, as a restored member does. */
async function applyWith(module: string, directory: string, { snapshots, log }: SavedState): Promise<void> {
  const startPosition = snapshots.at(-1)?.logPosition ?? 0;
  const request = { service: await serviceOf(module), directory, startPosition, endPosition: log.position };
  await replayInThread(request, new Map());
  console.log(`The service has loaded it, and applied the log from position ${startPosition} to ${log.position}`);
}

function adviceFor(to: string, members: number, service: string | undefined): string {
  const others =
    members === 1
      ? 'It is the only one of its cluster'
      : `It is one of ${members}: restore the others from the same backup before you start any of them`;
  const isFound = service === undefined || new RegExp(`^${service}-\\d+$`).test(basename(resolve(to)));
  return (
    `${to} is now the directory of a member. ${others}.` +
    (isFound
      ? ''
      : `\nWARNING: serve() looks for the data of member 0 in ${service}-0, not in ${basename(resolve(to))}`)
  );
}

/**
 * Returns the directory of the backup that reaches up to `until`, the last one by default.
 * @param from a backup, a folder of backups, or the directory of a member
 */
export function chooseBackup(from: string, until: Until, name = from): string {
  if (!existsSync(from)) {
    throw new UsageError(`there is no directory ${from}`);
  }
  const single = backupAt(from);
  const backups = single === undefined ? backupsIn(from) : [single];
  const { position, timeMs = Infinity } = until;
  const found = backups.find((backup) =>
    position === undefined ? Date.parse(backup.taken) >= timeMs : backup.position >= position,
  );
  const last = backups.at(-1);
  if (last === undefined && !existsSync(join(from, 'archive'))) {
    throw new UsageError(`there is no backup in ${name}`);
  }
  if (last !== undefined && position !== undefined && last.position < position) {
    throw new UsageError(`the last backup in ${name} reaches only up to position ${last.position}, not ${position}`);
  }
  return (found ?? last)?.directory ?? from;
}

/** @throws UsageError when the directory is not empty */
export function refuseData(to: string): void {
  const found = existsSync(to) ? readdirSync(to).find((name) => !NO_DATA.includes(name)) : undefined;
  if (found !== undefined) {
    throw new UsageError(
      `${to} is not empty, it has ${found}: nothing is written over data. Move the directory away, or choose another one`,
    );
  }
}

/** Returns the number of members of the cluster from which a directory comes. */
function memberCountOf(directory: string): number {
  const members =
    backupAt(directory)?.members.split('|').length ?? readMemberCount(directory, nativePlatform())?.members;
  if (members === undefined) {
    throw new UsageError(`needs --members, the number of members of the new cluster: ${directory} does not say it`);
  }
  return members;
}

function parseMemberCount(text: string | undefined): number | undefined {
  if (text !== undefined && !/^[1-9]\d?$/.test(text)) {
    throw new UsageError(`--members ${text} must be the number of members of the new cluster, such as 3`);
  }
  return text === undefined ? undefined : Number(text);
}

function parseUntil(text: string | undefined): Until {
  if (text === undefined) {
    return {};
  }
  const until = /^\d+$/.test(text) ? { position: Number(text) } : { timeMs: Date.parse(text) };
  if (Number.isNaN(until.timeMs)) {
    throw new UsageError(
      `--until ${text} is neither a position of the log, such as 4096, nor a time, such as 2026-01-31T18:00:00Z`,
    );
  }
  return until;
}
