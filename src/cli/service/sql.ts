import { openState } from '../../kit/history/mod.ts';
import { SQL_TIMEOUT_MS } from '../../kit/sql/mod.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { exactTime } from '../moments.ts';
import { note } from '../output/history-output.ts';
import { ProgressBar } from '../output/progress-bar.ts';
import { csvLines, jsonResult, tableLines } from '../output/sql-output.ts';
import { printAll } from '../output/terminal.ts';
import { type Reading, type ReadingLine, withLog, wordsAfterDirectory } from '../targets/read-cluster.ts';

type Line = ReadingLine & CommandLine<{ csv: boolean; timeout: number }>;

/** `aeron sql [dir] [statement]`: prints the answer to a statement, or else the tables. */
export async function sql(line: Line): Promise<number> {
  const { flags } = line;
  if (flags.json && flags.csv) {
    throw new UsageError('prints either --json or --csv; remove one');
  }
  const [statement = ''] = wordsAfterDirectory(line);
  const { at, warnings, result } = await withLog(line, { maxWords: 2, from: flags.at }, (reading) =>
    ask(reading, statement, line),
  );
  await printAll(flags.json ? [jsonResult(at, result)] : flags.csv ? csvLines(result) : tableLines(result));
  [...warnings, ...result.warnings].forEach(note);
  if (!flags.json) {
    const { length } = result.rows;
    note(`${length} ${length === 1 ? 'row' : 'rows'} at ${exactTime(at.timeMs)} (position ${at.position})`);
  }
  return 0;
}

async function ask({ source, signal }: Reading, statement: string, { flags }: Line) {
  using bar = new ProgressBar();
  await using view = await openState(source, { at: flags.at, signal, onProgress: (progress) => bar.show(progress) });
  bar.clear();
  const result = await view.sql({ statement, timeoutMs: flags.timeout ?? SQL_TIMEOUT_MS }, signal);
  return { at: view.at, warnings: view.warnings, result };
}
