import type { When } from '../../kit/history/mod.ts';
import { restore as restoreBackup } from '../../operations/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { confirmed } from '../confirm.ts';
import { printRestored } from '../output/restore-output.ts';
import { TRUST_WARNING } from '../output/stored-code.ts';

type Line = CommandLine<{
  to: string;
  members: number;
  until: When;
  check: boolean;
  service: string;
  timeout: number;
  'before-migration': boolean;
  yes: boolean;
}>;

/** `aeron restore <backup> --to <directory of a member>`, or `--check`. */
export async function restore({ flags, words: [from, ...rest] }: Line): Promise<number> {
  const { to, until, service, members: memberCount, check = false, timeout: timeoutMs } = flags;
  if (from === undefined || rest.length > 0 || check === (to !== undefined)) {
    throw new UsageError('needs a backup, and either --check or --to, as in: aeron restore backups --to data/bank-0');
  }
  if (service !== undefined) {
    console.error(`--service also runs any releases stored in the backup, ${TRUST_WARNING}`);
  }
  const result = await restoreBackup({
    from: from === '-' ? process.stdin : from,
    to,
    until,
    service,
    memberCount,
    timeoutMs,
    beforeMigration: flags['before-migration'],
    confirm({ timeMs, laterCallCount }) {
      if (laterCallCount > 0 || flags['before-migration']) {
        console.error(
          `Going back to ${new Date(timeMs).toISOString()} sets aside ${laterCallCount} later call(s) of this backup.`,
        );
      }
      const isAsked = flags['before-migration'] && !flags.yes && !check;
      return (
        !isAsked ||
        confirmed(
          'Start a new timeline without them?',
          'nothing was restored; to go back without a terminal, add --yes',
        )
      );
    },
  });
  printRestored(result, to);
  if (flags['before-migration'] && !check) {
    console.log(
      'WARNING: start the members with the code from before the migration. An image that has the migration runs it again.',
    );
  }
  if (service !== undefined) {
    console.log(
      `The service has loaded it, and applied the log from position ${result.startPosition} to ${result.position}`,
    );
  }
  return check && result.missingReleases !== undefined ? 1 : 0;
}
