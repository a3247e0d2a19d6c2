import { findServiceSource } from '../../dev/mod.ts';
import { declarationOf, reportLines, undeclaredIn } from '../../kit/host/mod.ts';
import { buildRelease, ClusterAdmin, cancelWith, withClient } from '../../operations/internal.ts';
import { startsWithDrive } from '../../platform/traits/mod.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { confirmed } from '../confirm.ts';
import { note, printLines } from '../output/history-output.ts';
import { printComparison, printSwitch } from '../output/release-output.ts';

type Line = AdminLine<
  Record<'dry-run' | 'yes' | 'no-compare' | 'cancel', boolean> & Record<'name' | 'service', string>
>;

const CANCEL_OUTCOMES = {
  cancelled: 'The deploy has ended without a switch, and the previous code keeps serving.',
  ended: 'The deploy ended before it could be cancelled. `aeron releases` shows which release is active.',
  none: 'Nothing to do: no deploy is under way.',
} as const;

/** `aeron deploy <members> [source or release]`. */
export async function deploy(line: Line): Promise<number> {
  const { flags, words } = line;
  if (!words[0]?.includes(':') || startsWithDrive(words[0]) || words.length > 2) {
    throw new UsageError('needs the members of the cluster, as in: aeron deploy a:9000,b:9000,c:9000 src/ledger.ts');
  }
  if (flags.cancel) {
    if (flags['dry-run']) {
      throw new UsageError('--cancel has no dry run; `aeron releases` shows the deploy that it would end');
    }
    const outcome = await withClient(await adminOptionsOf(line), cancelWith);
    console.log(CANCEL_OUTCOMES[outcome]);
    return outcome === 'ended' ? 1 : 0;
  }
  const file = words[1] ?? findServiceSource();
  const release = file.endsWith('.release') ? file : (await buildRelease(file, { name: flags.name })).release.bytes;
  const options = await adminOptionsOf(line);
  const dryRun = flags['dry-run'];
  const result = await new ClusterAdmin(options).deploy(release, {
    dryRun,
    compare: !flags['no-compare'],
    service: flags.service,
    onProgress: note,
    confirmMigration(report) {
      printLines(reportLines(report));
      return (
        undeclaredIn(report).length === 0 ||
        flags.yes === true ||
        confirmed(
          'Lose this data?',
          `nothing was deployed, because the migration loses data. Correct it, or if that is intended, add ${declarationOf(report)} ` +
            'to the definition, or --yes to this command',
          options.signal,
        )
      );
    },
    confirm(comparison) {
      printComparison(comparison);
      const isAsked = comparison.differentCallCount + (comparison.rowProblems?.length ?? 0) > 0 && !flags.yes;
      return (
        !isAsked ||
        confirmed(
          'Past calls keep their results. Use this code for new calls?',
          'nothing was deployed; to accept the different results without a terminal, add --yes',
          options.signal,
        )
      );
    },
  });
  printSwitch(result, dryRun);
  return 0;
}
