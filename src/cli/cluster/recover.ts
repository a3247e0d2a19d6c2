import { recover as recoverCluster } from '../../operations/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { printRestored } from '../output/restore-output.ts';

/** `aeron recover <directory> ... --to <directory of a member> --confirm <directory>`. */
export async function recover(line: CommandLine<{ to: string; confirm: string; members: number }>): Promise<number> {
  const { to, confirm, members: memberCount } = line.flags;
  const { survivors, best, restored } = await recoverCluster({ from: line.words, to, confirm, memberCount });
  for (const { name, position, timeMs, lastTermId, commonPosition } of survivors) {
    console.log(
      `${name} has the log up to position ${position}, an entry of ${new Date(timeMs).toISOString()} in term ${lastTermId}` +
        (commonPosition < position ? `; a later leader has replaced its entries after position ${commonPosition}` : ''),
    );
  }
  console.log(
    `${best.name} is the most complete. Calls that the cluster has answered after ${new Date(best.timeMs).toISOString()} are ` +
      'lost, if there are any.',
  );
  if (restored === undefined) {
    console.log(
      'Nothing was restored. Make sure that the lost members never start again with their old data. Then add: ' +
        `${to === undefined ? '--to <directory of a new member> ' : ''}--confirm ${best.name}`,
    );
    return to === undefined ? 0 : 1;
  }
  printRestored(restored, to);
  return 0;
}
