import { type LoggedMessage, messagesOf, type Source } from '../../kit/history/mod.ts';
import { exactTime } from '../moments.ts';
import { DEFAULT_LIMIT, type HistoryLine, jsonLine, note } from '../output/history-output.ts';
import { printAll } from '../output/terminal.ts';
import { withSchema } from '../schema-file.ts';

/** `aeron history --messages`: prints the entries of the log of any service. */
export async function printMessages(source: Source, line: HistoryLine): Promise<void> {
  const schemaPath = line.flags.schema;
  const limit = line.flags.limit ?? DEFAULT_LIMIT;
  const messages = messagesOf(source, {
    from: line.flags.from,
    to: line.flags.to,
    schema: schemaPath === undefined ? undefined : withSchema(schemaPath, (schema) => schema),
    sessionId: line.flags.session,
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
