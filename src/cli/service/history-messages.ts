import { type LoggedMessage, messagesOf, type Source } from '../../kit/history/mod.ts';
import type { CommandLine } from '../arguments.ts';
import { exactTime } from '../moments.ts';
import { countOf, DEFAULT_LIMIT, jsonLine, note, rangeOf } from '../output/history-output.ts';
import { printAll } from '../output/terminal.ts';
import { schemaIn } from '../sbe.ts';

/** `aeron history --messages`: prints the entries of the log of any service. */
export async function printMessages(source: Source, line: CommandLine): Promise<void> {
  const schemaPath = line.flags.get('--schema');
  const limit = countOf(line, '--limit') ?? DEFAULT_LIMIT;
  const messages = messagesOf(source, {
    ...rangeOf(line),
    schema: schemaPath === undefined ? undefined : schemaIn(schemaPath),
    sessionId: countOf(line, '--session'),
    onWarning: note,
  });
  function* lines(): Generator<string> {
    let count = 0;
    for (const message of messages) {
      if (count++ === limit) {
        note(`These are the last ${limit} entries. For earlier ones, raise --limit, or add --to ${message.position}`);
        return;
      }
      yield `${source.withData ? jsonLine(message) : messageText(message)}\n`;
    }
  }
  await printAll(lines());
}

function messageText({ timeMs, position, kind, sessionId, name, content, problem }: LoggedMessage): string {
  const sender = sessionId === undefined ? (kind === 'timer' ? 'cluster' : 'service') : `session ${sessionId}`;
  const remark = problem === undefined ? '' : `  (not decoded: ${problem})`;
  return `${exactTime(timeMs)}  ${position}  ${sender}  ${name ?? kind} ${content.text}${remark}`;
}
