import type { When } from '../../kit/history/mod.ts';
import { isStoreUrl, type RestoreOptions, restoreMembers } from '../../operations/internal.ts';
import { type CommandLine, type Target, UsageError } from '../arguments.ts';
import { confirmed } from '../confirm.ts';
import { BackupOutput } from '../output/backup-output.ts';
import { printRestored } from '../output/restore-output.ts';
import { TRUST_WARNING } from '../output/stored-code.ts';
import { localMembers, memberDirectory } from '../targets/local-members.ts';
import { loadStoreVariables } from '../targets/store-variables.ts';
import { membersOf, type TargetMember } from '../targets/target.ts';
import { backupKeyOf } from './backup-key.ts';

type Line = CommandLine<{
  to: string;
  members: number;
  until: When;
  check: boolean;
  service: string;
  timeout: number;
  'before-migration': boolean;
  yes: boolean;
  key: string;
  timeline: string;
}>;

/** `aeron restore <backup> --to <directory of a member>`, or `--check`. */
export async function restore(line: Line): Promise<number> {
  const {
    flags,
    target,
    words: [from, ...rest],
  } = line;
  const { to, until, service, members: memberCount, check = false, timeout: timeoutMs, timeline } = flags;
  const beforeMigration = flags['before-migration'];
  if (from === undefined || rest.length > 0 || (check ? to !== undefined : (to ?? target) === undefined)) {
    throw new UsageError(
      'needs a backup, and either --check or --to, as in: aeron restore backups --to data/bank-0\nOr name a cluster with --target.',
    );
  }
  if (service !== undefined) {
    console.error(`--service also runs any releases stored in the backup, ${TRUST_WARNING}`);
  }
  loadStoreVariables(target, from);
  // The download is decrypted, and must not outlive the command.
  const signal = isStoreUrl(from) ? (await line.trapSignals()).abortSignal : undefined;
  const options: RestoreOptions = {
    from: from === '-' ? process.stdin : from,
    to,
    until,
    service,
    memberCount,
    timeoutMs,
    timeline,
    beforeMigration,
    key: backupKeyOf(line, from, 'restore'),
    confirm: isStoreUrl(from) && !beforeMigration ? undefined : confirmationOf(flags, signal),
  };
  const local = check || to !== undefined ? undefined : await localMembers(target!);
  let directories: string[] = [];
  let isKitTarget = false;
  const places = (name: string | undefined, memberIds?: readonly number[]): string[] => {
    isKitTarget = name !== undefined;
    directories = idsToRestore(target!, local!, memberIds, memberCount).map((id) => memberDirectory(target!, name, id));
    return directories;
  };
  using events = new BackupOutput();
  const results = await restoreMembers(options, { events, places: local && places, signal });
  for (const [index, each] of results.entries()) {
    printRestored(each, to ?? directories[index], results.length);
  }
  const result = results[0]!;
  const untilMs = options.until?.timeMs ?? 0;
  if (untilMs > Date.now()) {
    events.warn(`--until ${new Date(untilMs).toISOString()} is in the future: check the date and the time zone`);
  }
  if (result.timeline !== undefined && !check && result.memberCount! > results.length) {
    console.log(`Every machine must restore this same point: --timeline ${result.timeline} --until ${result.position}`);
  }
  if (isKitTarget) {
    console.log(
      `If the service has effects, they stay paused until you run: aeron effects resume --target ${target!.name}`,
    );
  }
  if (beforeMigration && !check) {
    console.log(
      'Members with releases will run the code from before the migration, also if their image has it.\n' +
        'WARNING: a definition that has the migration runs it again, so start such members with the earlier code.',
    );
  }
  if (service !== undefined) {
    console.log(
      `The service has loaded it, and applied the log from position ${result.startPosition} to ${result.position}`,
    );
  }
  return check && result.missingReleases !== undefined ? 1 : 0;
}

/** A target may still list removed members. @throws UsageError if it describes another set of members than the backup */
function idsToRestore(
  target: Target,
  local: readonly TargetMember[],
  memberIds?: readonly number[],
  memberCount?: number,
): number[] {
  const listed = membersOf(target).map(({ id }) => id);
  if (memberIds === undefined && (memberCount ?? listed.length) !== listed.length) {
    throw new UsageError(
      `--members is ${memberCount}, but target '${target.name}' lists ${listed.length}. Change the target, or name one directory with --to`,
    );
  }
  const ids = local.map(({ id }) => id).filter((id) => memberIds?.includes(id) ?? true);
  if (memberIds !== undefined && (ids.length === 0 || memberIds.some((id) => !listed.includes(id)))) {
    throw new UsageError(
      `the backup has the members ${memberIds.join(', ')}, but target '${target.name}' lists ${listed.join(', ')}. Correct the ` +
        `target${listed.length === memberIds.length ? '' : `, or change the size of the cluster with --members ${listed.length} on each machine`}`,
    );
  }
  return ids;
}

function confirmationOf(flags: Line['flags'], signal: AbortSignal | undefined): RestoreOptions['confirm'] {
  return ({ timeMs, laterCallCount }) => {
    if (laterCallCount > 0 || flags['before-migration']) {
      console.error(
        `Going back to ${new Date(timeMs).toISOString()} sets aside ${laterCallCount} later call(s) of this backup.`,
      );
    }
    const isAsked = flags['before-migration'] && !flags.yes && !flags.check;
    return (
      !isAsked ||
      confirmed(
        'Start a new timeline without them?',
        'nothing was restored; to go back without a terminal, add --yes',
        signal,
      )
    );
  };
}
