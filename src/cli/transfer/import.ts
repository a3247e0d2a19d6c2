import { randomUUID } from 'node:crypto';
import { type FileHandle, open, unlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf, printable } from '../../agrona/internal.ts';
import { callerOf } from '../../kit/client/mod.ts';
import type { AnyService } from '../../kit/definition/mod.ts';
import { IMPORT_CALL } from '../../kit/host/mod.ts';
import { connect } from '../../kit/mod.ts';
import { type ConversionOptions, type DateForm, dateFormOf, momentsIn } from '../../kit/transfer/mod.ts';
import type { AdminLine } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { confirmed } from '../confirm.ts';
import { note } from '../output/history-output.ts';
import { connectionOf } from '../service/call.ts';
import type { ImportOptions } from './import-session.ts';
import { Importer } from './importer.ts';
import { rowsText, TransferProgress } from './progress.ts';
import { Replacer } from './replacer.ts';

type Line = AdminLine<{
  members: string[];
  decimal: string;
  'date-order': string;
  dates: string[];
  'time-zone': string;
  dialect: string;
  null: string;
  skip: string[];
  convert: string[];
  replace: boolean;
  yes: boolean;
  again: boolean;
}>;

import { EncodingError } from './text-file.ts';

const CHUNK_LENGTH = 64 * 1024;

/** `aeron import <table> <file>`. */
export async function importTable(line: Line): Promise<number> {
  const [table, path, ...rest] = line.words;
  if (table === undefined || path === undefined || rest.length > 0) {
    throw new UsageError('needs a table and a file, as in: aeron import orders orders.csv --members a:9000,b:9000');
  }
  const conversion = conversionOf(line);
  await using file = await openFile(path);
  const { size } = await file.stat();
  const connection = await connectionOf(line);
  const { signal } = connection;
  await using client = await connect<AnyService>({ ...connection, name: 'aeron import', giveUpAfter: '30s' });
  using progress = new TransferProgress();
  const options: ImportOptions = {
    ...conversion,
    table,
    format: /\.(jsonl?|ndjson)$/i.test(path) ? 'jsonl' : 'csv',
    send: (request) => callerOf(client).call(IMPORT_CALL, request, { signal }),
    note(sentence) {
      progress.clear();
      note(sentence);
    },
    async *read(activity) {
      for (let done = 0; ;) {
        signal.throwIfAborted();
        const { buffer, bytesRead } = await file.read(new Uint8Array(CHUNK_LENGTH), 0, CHUNK_LENGTH, done);
        if (bytesRead === 0) {
          return;
        }
        yield buffer.subarray(0, bytesRead);
        done += bytesRead;
        progress.report({ done, total: size }, activity());
      }
    },
  };
  try {
    return await (line.flags.replace ? replace(options, line, progress, signal) : insert(options, line, progress));
  } catch (error) {
    throw error instanceof EncodingError ? new UsageError(`${path}, ${error.message}`) : error;
  }
}

async function insert(options: ImportOptions, { flags }: Line, progress: TransferProgress): Promise<number> {
  const { again } = flags;
  const importer = new Importer(options);
  try {
    await importer.run(again);
  } catch (error) {
    if (importer.added > 0) {
      const done = rowsText(importer.skipped + importer.added);
      options.note(
        `Stopped after ${done}, which stay imported. To resume, run this command again${again ? ' without --again' : ''}.`,
      );
    }
    throw error;
  }
  progress.clear();
  const earlier = importer.skipped > 0 ? ` Skipped ${rowsText(importer.skipped)} that an earlier run imported.` : '';
  console.log(printable(`Imported ${rowsText(importer.added)} into '${options.table}'.${earlier}`));
  if (importer.added === 0 && importer.skipped > 0) {
    note('If those rows were deleted and should come back, add --again. To read them with other flags, add --replace.');
  }
  return 0;
}

async function replace(
  options: ImportOptions,
  { flags }: Line,
  progress: TransferProgress,
  signal: AbortSignal,
): Promise<number> {
  const print = (text: string): void => {
    progress.clear();
    console.log(printable(text));
  };
  const replacer = new Replacer(options);
  if (!(await replacer.compare(print))) {
    return 0;
  }
  const withoutTerminal = 'nothing was changed; to make these changes without a terminal, add --yes';
  if (!flags.yes && !(await confirmed('Make these changes?', withoutTerminal, signal))) {
    note('Nothing was changed.');
    return 1;
  }
  const summary = (): string => `${rowsText(replacer.replaced)} and added ${rowsText(replacer.added)}`;
  try {
    await replacer.apply();
  } catch (error) {
    options.note(`Stopped after it had replaced ${summary()}. To see what is left, run this command again.`);
    throw error;
  }
  print(`Replaced ${summary()} in '${options.table}'.`);
  return 0;
}

function conversionOf({ flags }: Line): ConversionOptions {
  const { skip, convert, 'time-zone': timeZone } = flags;
  const oneOf = <T extends string>(flag: 'decimal' | 'date-order' | 'dialect', ...values: T[]): T | undefined => {
    if (flags[flag] !== undefined && !values.includes(flags[flag] as T)) {
      throw new UsageError(`--${flag} is '${printable(flags[flag])}'; write ${values.join(' or ')}`);
    }
    return flags[flag] as T | undefined;
  };
  try {
    momentsIn(timeZone ?? 'UTC', 0);
  } catch {
    throw new UsageError(`--time-zone is '${printable(timeZone!)}'; write UTC, or a name such as Europe/Berlin`);
  }
  const [decimal, dateOrder] = [oneOf('decimal', 'comma', 'point'), oneOf('date-order', 'dmy', 'mdy')];
  const dialect = oneOf('dialect', 'database', 'spreadsheet');
  return {
    decimal,
    dateOrder,
    dates: dateFormsOf(flags.dates ?? []),
    timeZone,
    dialect,
    nullMarker: flags.null,
    skip,
    convert,
  };
}

function dateFormsOf(entries: readonly string[]): Map<string, DateForm> {
  const forms = new Map<string, DateForm>();
  for (const entry of entries) {
    const [, column = '', word = ''] = /^(.+)=(.*)$/s.exec(entry) ?? [];
    const form = dateFormOf(word);
    if (form === undefined) {
      throw new UsageError(
        `--dates has '${printable(entry)}'; write a column and its form, as in created=seconds. The forms are seconds, ` +
          'milliseconds, yyyymmdd, serial1900, serial1904, and the 100 years that two digits can mean, such as 1950-2049',
      );
    }
    forms.set(column, { ...forms.get(column), ...form });
  }
  return forms;
}

/** Returns a file that can be read more than once. */
async function openFile(path: string): Promise<FileHandle> {
  const unreadable = (reason: string): UsageError => new UsageError(printable(`cannot read ${path}: ${reason}`));
  const file = await open(path).catch((error) => Promise.reject(unreadable(messageOf(error))));
  const stats = await file.stat();
  if (stats.isFile()) {
    return file;
  }
  await using pipe = file;
  if (stats.isDirectory()) {
    throw unreadable('it is a directory; name a CSV or JSON file');
  }
  // The copy loses its name before it is filled, so that a killed import leaves no rows behind.
  const name = join(tmpdir(), `aeron-rows-${randomUUID()}`);
  const copy = await open(name, 'wx+', 0o600);
  await unlink(name);
  await writeFile(copy, pipe.createReadStream({ autoClose: false })).catch(async (error) => {
    await copy.close();
    throw unreadable(messageOf(error));
  });
  return copy;
}
