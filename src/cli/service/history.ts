import { type Call, callAt, historyOf, type Source } from '../../kit/history/mod.ts';
import { UsageError } from '../arguments.ts';
import {
  announceCode,
  answerText,
  callText,
  changeLines,
  DEFAULT_LIMIT,
  type HistoryLine,
  jsonLine,
  note,
  printLines,
  sourceOf,
} from '../output/history-output.ts';
import { ProgressBar } from '../output/progress-bar.ts';

/** `aeron history <dir> [path]`: prints the calls that changed a value, one call, or the messages of any service. */
export async function history(line: HistoryLine): Promise<number> {
  const { flags } = line;
  if (flags.messages === true || flags.schema !== undefined) {
    refuse(line, '--messages or --schema', ['--service', '--call', '--before']);
    // Only this reads the log in this process, and needs the engine.
    const { printMessages } = await import('./history-messages.ts');
    await printMessages(sourceOf(line, 1), line);
  } else if (flags.call !== undefined) {
    refuse(line, '--call', ['--from', '--to', '--before', '--limit', '--session']);
    await printCall(sourceOf(line, 1), flags.call);
  } else {
    refuse(line, 'calls, only for --messages', ['--session']);
    await printCalls(sourceOf(line, 2), line);
  }
  return 0;
}

function refuse({ flags }: HistoryLine, mode: string, others: readonly string[]): void {
  const useless = others.find((flag) => flag.slice(2) in flags);
  if (useless !== undefined) {
    throw new UsageError(`${useless} has no meaning for ${mode}`);
  }
}

function linesOf(call: Call, isJson = false): string[] {
  return isJson
    ? [jsonLine(call)]
    : [`${callText(call)}  ${answerText(call.answer)}`, ...changeLines(call).map((each) => `    ${each}`)];
}

async function printCall(source: Source, id: string): Promise<void> {
  announceCode(source);
  using bar = new ProgressBar();
  const call = await callAt(source, id, { onProgress: (progress) => bar.show(progress) });
  bar.clear();
  printLines(linesOf(call, source.withData));
}

async function printCalls(source: Source, line: HistoryLine): Promise<void> {
  const path = line.words[1];
  const options = {
    from: line.flags.from,
    to: line.flags.to,
    path,
    limit: line.flags.limit ?? DEFAULT_LIMIT,
    before: line.flags.before,
  };
  announceCode(source);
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
