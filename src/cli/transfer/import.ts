import { type FileHandle, open } from 'node:fs/promises';
import { messageOf, printable } from '../../agrona/internal.ts';
import { callerOf } from '../../kit/client/mod.ts';
import type { AnyService } from '../../kit/definition/mod.ts';
import { IMPORT_CALL } from '../../kit/host/mod.ts';
import { connect } from '../../kit/mod.ts';
import type { AdminLine } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { note } from '../output/history-output.ts';
import { connectionOf } from '../service/call.ts';
import { Importer } from './importer.ts';
import { rowsText, TransferProgress } from './progress.ts';

type Line = AdminLine<{ members: string[]; decimal: string; again: boolean }>;

/** `aeron import <table> <file>`. */
export async function importTable(line: Line): Promise<number> {
  const [table, path, ...rest] = line.words;
  const { decimal, again } = line.flags;
  if (table === undefined || path === undefined || rest.length > 0) {
    throw new UsageError('needs a table and a file, as in: aeron import orders orders.csv --members a:9000,b:9000');
  }
  if (decimal !== undefined && decimal !== 'comma' && decimal !== 'point') {
    throw new UsageError(`--decimal is '${printable(decimal)}'; write comma or point`);
  }
  await using file = await openFile(path);
  const { size } = await file.stat();
  const connection = await connectionOf(line);
  const { signal } = connection;
  await using client = await connect<AnyService>({ ...connection, name: 'aeron import', giveUpAfter: '30s' });
  using progress = new TransferProgress();
  const importer = new Importer({
    table,
    format: /\.(jsonl?|ndjson)$/i.test(path) ? 'jsonl' : 'csv',
    decimal,
    again,
    send: (request) => callerOf(client).call(IMPORT_CALL, request, { signal }),
    note(sentence) {
      progress.clear();
      note(sentence);
    },
  });
  async function* chunks(): AsyncGenerator<Uint8Array> {
    const stream = file.createReadStream();
    for await (const chunk of stream) {
      signal.throwIfAborted();
      yield chunk;
      progress.report({ done: stream.bytesRead, total: size }, rowsText(importer.skipped + importer.added));
    }
  }
  try {
    await importer.run(chunks());
  } catch (error) {
    progress.clear();
    if (importer.added > 0) {
      const done = rowsText(importer.skipped + importer.added);
      note(
        `Stopped after ${done}, which stay imported. To resume, run this command again${again ? ' without --again' : ''}.`,
      );
    }
    throw error;
  }
  progress.clear();
  const earlier = importer.skipped > 0 ? ` Skipped ${rowsText(importer.skipped)} that an earlier run imported.` : '';
  console.log(printable(`Imported ${rowsText(importer.added)} into '${table}'.${earlier}`));
  if (importer.added === 0 && importer.skipped > 0) {
    note('If those rows were deleted and should come back, add --again.');
  }
  return 0;
}

async function openFile(path: string): Promise<FileHandle> {
  const unreadable = (reason: string): UsageError => new UsageError(printable(`cannot read ${path}: ${reason}`));
  const file = await open(path).catch((error) => Promise.reject(unreadable(messageOf(error))));
  if ((await file.stat()).isDirectory()) {
    await file.close();
    throw unreadable('it is a directory; name a CSV or JSON Lines file');
  }
  return file;
}
