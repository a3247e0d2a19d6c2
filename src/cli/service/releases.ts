import { printable } from '../../agrona/internal.ts';
import { NEWEST_RULES } from '../../kit/code/release/mod.ts';
import { pendingDeployWith, type ReleaseInfo, releasesWith, withClient } from '../../operations/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { exactTime } from '../moments.ts';
import { jsonLine, printLines } from '../output/history-output.ts';
import { shortHash } from '../output/release-output.ts';
import { aligned } from '../output/terminal.ts';

/** `aeron releases <members>`. */
export async function releases(line: AdminLine<{ json: boolean }>): Promise<number> {
  if (line.words.length !== 1) {
    throw new UsageError('needs the members of the cluster, as in: aeron releases a:9000,b:9000,c:9000');
  }
  const [listed, pending] = await withClient(await adminOptionsOf(line), (client) =>
    Promise.all([releasesWith(client), pendingDeployWith(client)]),
  );
  const rows = listed.map((each) => [
    shortHash(each.hash),
    String(each.version),
    exactTime(each.timeMs),
    String(each.position),
    printable(each.by),
    statusOf(each),
  ]);
  if (line.flags.json) {
    printLines([jsonLine({ releases: listed, ...(pending && { pending }) })]);
  } else if (rows.length === 0) {
    console.log('The service has no releases yet. `aeron deploy` activates the first one.');
  } else {
    printLines(aligned([['release', 'version', 'since', 'position', 'by', 'status'], ...rows]));
  }
  if (pending !== undefined && !line.flags.json) {
    const { hash, by, progress = '' } = pending;
    printLines([
      printable(`Release ${shortHash(hash)} is being deployed by '${by}'. ${progress}`.trim()),
      '`aeron deploy --cancel` ends that.',
    ]);
  }
  return 0;
}

function statusOf({ active, stored, suspended, rules, replaced }: ReleaseInfo): string {
  const parts = [
    active ? 'active' : stored ? 'stored' : 'not stored',
    active && suspended && `suspended: ${printable(suspended.join(', '))}`,
    rules !== undefined && rules < NEWEST_RULES && `rules ${rules}`,
    replaced && `replaced a ${replaced}`,
  ];
  return parts.filter(Boolean).join('; ');
}
