import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { type FileHandle, open, rename } from 'node:fs/promises';
import { AeronError, printable } from '../../agrona/internal.ts';
import { readTable, type Source, type When } from '../../kit/history/mod.ts';
import type { TextOptions } from '../../kit/transfer/mod.ts';
import { copyForReading } from '../../operations/internal.ts';
import { removeAtEnd, withTemporaryDirectory } from '../../operations/temporary/mod.ts';
import { writePrivateFile } from '../../platform/native/internal.ts';
import type { AdminLine } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { exactTime } from '../moments.ts';
import { announceCode, note, sourceOf } from '../output/history-output.ts';
import { connectionOf } from '../service/call.ts';
import { rowsText, TransferProgress } from './progress.ts';

type Line = AdminLine<{ members: string[]; dir: string; at: When; service: string; 'with-hidden': boolean }>;

/** `aeron export <table> <file>`. */
export async function exportTable(line: Line): Promise<number> {
  const { flags, words } = line;
  const [table, path, ...rest] = words;
  if (table === undefined || path === undefined || rest.length > 0 || !/\.(csv|jsonl|ndjson)$/i.test(path)) {
    throw new UsageError(
      'needs a table and a .csv or .jsonl file, as in: aeron export orders orders.csv --members a:9000',
    );
  }
  if (flags.dir !== undefined && flags.members !== undefined) {
    throw new UsageError('reads either --dir or --members; remove one');
  }
  if (flags.dir === undefined && flags.at !== undefined) {
    throw new UsageError('--at needs --dir, the directory of a member, a standby or a backup');
  }
  const options: TextOptions = {
    table,
    format: /csv$/i.test(path) ? 'csv' : 'jsonl',
    withHidden: flags['with-hidden'],
  };
  const summary = await writeAtomically(path, (file) =>
    withSource(line, (source) => write(file, source, options, line)),
  );
  console.log(printable(`Exported ${summary} to ${path}.`));
  return 0;
}

async function withSource<T>(line: Line, read: (source: Source) => Promise<T>): Promise<T> {
  const { dir, service } = line.flags;
  if (dir !== undefined) {
    const source = sourceOf({ ...line, words: [dir] }, 1);
    announceCode(source);
    return read(source);
  }
  const connection = await connectionOf(line);
  note("Copying the latest snapshot and log, to replay them on this machine with the cluster's code.");
  return withTemporaryDirectory(async (directory) => {
    await copyForReading(connection, directory, undefined, note);
    return read({ directory, module: service });
  });
}

/** Returns a description of what it has written. */
async function write(file: FileHandle, source: Source, options: TextOptions, line: Line): Promise<string> {
  using progress = new TransferProgress();
  let length = 0;
  const { at, warnings, total, omitted } = await readTable(source, options, {
    at: line.flags.at,
    signal: (await line.trapSignals()).abortSignal,
    onProgress: (replayed) => progress.report(replayed, 'Replaying the log'),
    async onChunk(chunk) {
      await file.appendFile(chunk.text);
      length += chunk.text.length;
      progress.report({ done: length, total: (length * chunk.total) / (chunk.done || 1) }, rowsText(chunk.done));
    },
  });
  progress.clear();
  warnings.forEach(note);
  if (omitted.length > 0) {
    note(`Hidden fields were left out: ${omitted.join(', ')}. To include them, add --with-hidden.`);
  }
  return `${rowsText(total)} of '${options.table}' at position ${at.position} (${exactTime(at.timeMs)})`;
}

async function writeAtomically<T>(path: string, fill: (file: FileHandle) => Promise<T>): Promise<T> {
  const partial = `${path}.${randomUUID().slice(0, 8)}.partial`;
  // It may not have been created.
  const remove = removeAtEnd(() => existsSync(partial) && rmSync(partial));
  try {
    writePrivateFile(partial, '');
    await using file = await open(partial, 'r+');
    const result = await fill(file);
    await file.sync();
    await rename(partial, path);
    return result;
  } catch (error) {
    const isOfFile = error instanceof Error && !AeronError.is(error) && 'syscall' in error;
    throw isOfFile ? new UsageError(printable(`cannot write ${path}: ${error.message}`)) : error;
  } finally {
    remove();
  }
}
