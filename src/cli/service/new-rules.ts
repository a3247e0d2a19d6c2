import { type HandlerDifferences, type RuleMigration, tryNewRules } from '../../kit/history/mod.ts';
import { exactTime } from '../moments.ts';
import {
  announceCode,
  comparisonLines,
  type HistoryLine,
  jsonLine,
  note,
  printLines,
  sourceOf,
  valueText,
} from '../output/history-output.ts';
import { ProgressBar } from '../output/progress-bar.ts';

/** `aeron what-if <dir> --new-rules`: prints the calls that the newest log format would answer differently, by handler. */
export async function newRules(line: HistoryLine): Promise<number> {
  const source = sourceOf(line, 1);
  announceCode(source);
  using bar = new ProgressBar();
  const { from, to, limit } = line.flags;
  const { warnings, ...result } = await tryNewRules(source, { from, to, limit, onProgress: (done) => bar.show(done) });
  bar.clear();
  const { callCount, handlers, migrations } = result;
  const count = handlers.flatMap(({ differences }) => differences).reduce((sum, each) => sum + each.count, 0);
  const isSame = count + migrations.length === 0;
  const summary =
    isSame && callCount === 0
      ? `Nothing was compared: ${result.hasNewRules ? 'the log already has the new rules' : 'this part of the log has no calls'}.`
      : `${isSame ? 'Nothing differs' : `Calls that differ: ${count}`} in ${callCount} calls up to ${exactTime(result.to.timeMs)}. ` +
        'Queries are not in the log, and were not compared.';
  printLines(
    source.withData
      ? [jsonLine(result)]
      : [...handlers.flatMap(handlerLines), ...migrations.flatMap(migrationLines), summary],
  );
  warnings.forEach(note);
  return isSame ? Number(callCount === 0) : 2;
}

function handlerLines({ kind, name, differences }: HandlerDifferences): string[] {
  return differences.flatMap(({ what, count, calls }) => [
    `${kind} '${name}': ${count} ${count === 1 ? 'call' : 'calls'} ${what}`,
    ...calls.flatMap((call) => comparisonLines(call, call.details !== undefined)).map((each) => `    ${each}`),
    ...(count > calls.length ? [`    and ${count - calls.length} more; --limit lists them`] : []),
  ]);
}

function migrationLines({ position, version, count, values, error }: RuleMigration): string[] {
  const what =
    error === undefined ? `${count} ${count === 1 ? 'value' : 'values'} would differ` : `it would fail: ${error}`;
  return [
    `the switch to version ${version} at position ${position}: ${what}`,
    ...values.map(
      ({ path, before, after }) => `    ${path || 'state'}: was ${valueText(before)}, would be ${valueText(after)}`,
    ),
  ];
}
