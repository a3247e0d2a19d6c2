import { describeLine, type ListenAddress } from '../../agrona/internal.ts';
import { type Call, callAt, historyOf, parsePath } from '../../kit/history/mod.ts';
import { UsageError } from '../arguments.ts';
import { attachHint, inspectAddressOf } from '../inspect-flags.ts';
import {
  answerText,
  callText,
  changeLines,
  DEFAULT_LIMIT,
  jsonLine,
  note,
  printLines,
} from '../output/history-output.ts';
import { ProgressBar } from '../output/progress-bar.ts';
import { type Reading, type ReadingLine, withLog, wordsAfterDirectory } from '../targets/read-cluster.ts';

/** `aeron history <dir> [path]`: prints the calls that changed a value, one call, or the messages of any service. */
export async function history(line: ReadingLine): Promise<number> {
  const { flags } = line;
  const { from = { position: 0 }, call } = flags;
  const inspect = inspectAddressOf(flags);
  if (inspect !== undefined && call === undefined) {
    throw new UsageError('--inspect needs --call <id>, with the id from a log line, an error or this list');
  }
  if (flags.messages === true || flags.schema !== undefined) {
    refuse(line, '--messages or --schema', ['--service', '--call', '--before']);
    // Only this reads the log in this process, and needs the engine.
    const { printMessages } = await import('./history-messages.ts');
    await withLog(line, { maxWords: 1, from, runsCode: false }, ({ source }) => printMessages(source, line));
  } else if (call !== undefined) {
    refuse(line, '--call', ['--from', '--to', '--before', '--limit', '--session']);
    const position = Number.parseInt(call, 10) || 0;
    await withLog(line, { maxWords: 1, from: { position } }, (reading) => printCall(reading, call, inspect));
  } else {
    refuse(line, 'calls, only for --messages', ['--session']);
    const [path] = wordsAfterDirectory(line);
    parsePath(path ?? '');
    await withLog(line, { maxWords: 2, from }, (reading) => printCalls(reading, path, line));
  }
  return 0;
}

function refuse({ flags }: ReadingLine, mode: string, others: readonly string[]): void {
  const useless = others.find((flag) => flag.slice(2) in flags);
  if (useless !== undefined) {
    throw new UsageError(`${useless} has no meaning for ${mode}`);
  }
}

function linesOf(call: Call, isJson = false): string[] {
  return isJson
    ? [jsonLine(call)]
    : [
        `${callText(call)}  ${answerText(call.answer)}`,
        ...[...logLines(call), ...changeLines(call)].map((each) => `    ${each}`),
      ];
}

function logLines({ logs = [] }: Call): string[] {
  return logs.map(({ level, message, fields }) => `${level.toUpperCase()} ${describeLine({ level, message, fields })}`);
}

async function printCall({ source, signal }: Reading, id: string, inspect: ListenAddress | undefined): Promise<void> {
  using bar = new ProgressBar();
  const call = await callAt(source, id, {
    signal,
    inspect,
    onProgress(progress) {
      if (progress.isWaiting === true) {
        bar.clear();
        note(`Call ${id} is waiting for a debugger on ${attachHint(inspect!)}.`);
      } else {
        bar.show(progress);
      }
    },
  });
  bar.clear();
  printLines(linesOf(call, source.withData));
}

async function printCalls({ source, signal }: Reading, path: string | undefined, line: ReadingLine): Promise<void> {
  const options = {
    from: line.flags.from,
    to: line.flags.to,
    path,
    limit: line.flags.limit ?? DEFAULT_LIMIT,
    before: line.flags.before,
  };
  using bar = new ProgressBar();
  let printed = 0;
  const print = (calls: readonly Call[]) => {
    if (calls.length > 0) {
      bar.clear();
      printLines(calls.flatMap((call) => linesOf(call, source.withData)));
      printed += calls.length;
    }
  };
  const { calls, hasMore, warnings } = await historyOf(source, {
    ...options,
    signal,
    onProgress(progress) {
      print(progress.calls);
      const preview = progress.preview.flatMap((call) => linesOf(call));
      bar.show(progress, preview.length === 0 ? [] : ['Found so far; later calls may follow:', ...preview]);
    },
  });
  print(calls.slice(printed));
  bar.clear();
  if (calls.length === 0) {
    note(
      path === undefined
        ? 'There is no call in this part of the log.'
        : `No call in this part of the log has changed ${path}.`,
    );
  }
  warnings.forEach(note);
  if (hasMore) {
    note(
      `These are the last ${calls.length} calls. For earlier ones, raise --limit, or add --before ${calls.at(-1)!.id}`,
    );
  }
}
