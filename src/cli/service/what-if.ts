import { type CallDifference, whatIf as replayBoth, type WhatIfWithMigration } from '../../kit/history/mod.ts';
import { reportLines } from '../../kit/host/mod.ts';
import { UsageError } from '../arguments.ts';
import { exactTime } from '../moments.ts';
import {
  announceCode,
  differenceLines,
  type HistoryLine,
  jsonLine,
  note,
  printLines,
  sourceOf,
  valueText,
} from '../output/history-output.ts';
import { ProgressBar } from '../output/progress-bar.ts';

/** `aeron what-if <dir> <other.ts>`: prints the calls and values that would differ with another version of the service. */
export async function whatIf(line: HistoryLine): Promise<number> {
  const source = sourceOf(line, 2);
  const [, other] = line.words;
  if (other === undefined) {
    throw new UsageError(
      'needs <other.ts>, the module with the version of the service that is to be tried, or --new-rules',
    );
  }
  const options = { from: line.flags.from, to: line.flags.to, other, limit: line.flags.limit };
  announceCode(source);
  note(`Comparing it with the code in ${other}.`);
  using bar = new ProgressBar();
  let printed = 0;
  const print = (calls: readonly CallDifference[]) => {
    if (calls.length > 0 && !source.withData) {
      bar.clear();
      printLines([
        ...(printed === 0 ? ['Calls that would differ, oldest first:'] : []),
        ...calls.flatMap(differenceLines),
      ]);
      printed += calls.length;
    }
  };
  const { warnings, ...result }: WhatIfWithMigration = await replayBoth(source, {
    ...options,
    onProgress(progress) {
      print(progress.calls);
      bar.show(progress);
    },
  });
  const { to, callCount, calls, differentCallCount, values, differentValueCount } = result;
  print(calls.slice(printed));
  bar.clear();
  if (source.withData) {
    printLines([jsonLine(result)]);
  } else {
    printLines([
      ...(values.length > 0 ? [`Values that would differ at ${exactTime(to.timeMs)}:`] : []),
      ...values.map(
        ({ path, before, after }) => `    ${path || 'state'}: is ${valueText(before)}, would be ${valueText(after)}`,
      ),
      ...(result.migration ? reportLines(result.migration) : []),
      `Calls that differ: ${differentCallCount} of ${callCount}. Values that differ at the end: ${differentValueCount}.`,
    ]);
  }
  warnings.forEach(note);
  if (calls.length < differentCallCount || values.length < differentValueCount) {
    note('Only the first ones are listed. Raise --limit to see more.');
  }
  return differentCallCount + differentValueCount === 0 ? 0 : 2;
}
