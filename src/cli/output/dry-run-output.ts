import { describeLine, printable } from '../../agrona/internal.ts';
import type { DryRun, TimerChange } from '../../kit/history/mod.ts';
import { exactTime } from '../moments.ts';
import { answerText, changeLines, outputLines } from './history-output.ts';

/** Formats a call as `aeron history --call` does, followed by the number of rows that it would change. */
export function dryRunLines(run: Omit<DryRun, 'warnings'>): string[] {
  const { name, input, answer, rows, moreChanges, moreOutputs, moreTimers, moreLogs } = run;
  const more = (count: number, what: string): string[] => (count > 0 ? [`and ${count} more ${what}`] : []);
  const details = [
    ...run.logs.map(
      ({ level, message, fields }) => `${level.toUpperCase()} ${describeLine({ level, message, fields })}`,
    ),
    ...more(moreLogs, 'log lines'),
    ...changeLines(run),
    ...outputLines(run),
    ...more(moreOutputs, 'effects and topic messages'),
    ...run.timers.map(timerText),
    ...more(moreTimers, 'timers'),
  ];
  return [
    `${name}(${input.type === 'undefined' ? '' : input.text})  ${answerText(answer)}`,
    ...details.map((each) => `    ${each}`),
    ...rows.map(({ table, inserted, updated, deleted }) =>
      printable(`Rows of ${table}: ${inserted} inserted, ${updated} updated, ${deleted} deleted.`),
    ),
    ...(moreChanges + moreOutputs + moreTimers + moreLogs > 0 ? ['To list more, raise --limit.'] : []),
  ];
}

function timerText({ kind, name, key, deadlineMs, intervalMs, payload }: TimerChange): string {
  const parts = [
    `${kind} timer ${name}`,
    ...(key === undefined ? [] : [`with key ${JSON.stringify(key)}`]),
    `for ${exactTime(deadlineMs)}`,
    ...(intervalMs === undefined ? [] : [`and every ${intervalMs} ms`]),
  ];
  return printable(parts.join(' ')) + (payload.type === 'undefined' ? '' : `: ${payload.text}`);
}
