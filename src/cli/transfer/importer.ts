import { createHash } from 'node:crypto';
import { didYouMean } from '../../agrona/internal.ts';
import { CallError, Rejection } from '../../kit/definition/mod.ts';
import { encode, show } from '../../kit/encoding/mod.ts';
import type { ImportMark, ImportRequest, ImportStatus } from '../../kit/host/mod.ts';
import { type DecimalMark, unknownTable } from '../../kit/transfer/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { UsageError } from '../arguments.ts';
import { csvRows } from './csv-rows.ts';
import { jsonRows } from './json-rows.ts';
import { type FileRow, LineError, textOf } from './text-file.ts';

/** Other calls wait while a batch is applied, so batches are small, and only one is in flight. */
const MAX_BATCH_ROWS = 200;
const MAX_BATCH_LENGTH = 32 * 1024;
/** Failures that a single row can cause. */
const ROW_FAILURES = /^(MESSAGE_TOO_LONG|HANDLER_FAILED|NOT_PLAIN_DATA)$/;
/** How validators say that a value has the wrong type, which is expected of most readings of a cell. */
const WRONG_TYPE = /expected \w+(,| but) received|must be an? \w+ \(was/i;

export interface ImportOptions {
  readonly table: string;
  readonly format: 'csv' | 'jsonl';
  readonly decimal?: DecimalMark;
  /** Ignores what an earlier run has imported. */
  readonly again?: boolean | undefined;
  readonly send: (request: ImportRequest) => Promise<unknown>;
  readonly note: (sentence: string) => void;
}

interface MarkedRow extends FileRow {
  /** The progress once this row is imported. */
  readonly mark: ImportMark;
}

/**
 * One run of an import. The cluster knows a file by its table and first key, and stores the number and digest of its imported
 * rows. A later run skips those rows without looking at the table, where the service may have changed or deleted them.
 */
export class Importer {
  /** The rows that this run has added. */
  added: number = 0;
  /** The rows that earlier runs have added. */
  skipped: number = 0;
  readonly #options: ImportOptions;
  #status!: ImportStatus;
  /** The digest that the cluster has for this file. */
  #committed: string | undefined;

  constructor(options: ImportOptions) {
    this.#options = options;
  }

  /** @throws UsageError, AeronError */
  async run(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<void> {
    const { table, format, decimal, send, note } = this.#options;
    this.#status = (await send({ table }).catch((error) => Promise.reject(explained(error, table)))) as ImportStatus;
    if (format === 'csv' && !this.#status.hasValidator) {
      note(`Table '${table}' has no Standard Schema, so spelling decides each type: 42 is a number, and '42 is text.`);
    }
    const text = textOf(chunks);
    const rows = format === 'csv' ? csvRows(text, this.#status, decimal, note) : jsonRows(text);
    for await (const batch of this.#newBatches(rows)) {
      await this.#send(batch);
    }
  }

  async *#newBatches(rows: AsyncIterable<FileRow>): AsyncGenerator<MarkedRow[]> {
    const { table, again } = this.#options;
    let [id, count, digest, length, known] = ['', 0, '', 0, 0];
    const batch: MarkedRow[] = [];
    for await (const row of rows) {
      if (++count === 1) {
        id = digestOf(table, this.#encoded(row, this.#status.key));
        const mark = this.#status.marks.find(([each]) => each === id);
        this.#committed = mark?.[2];
        known = again ? 0 : (mark?.[1] ?? 0);
      }
      const bytes = this.#encoded(row, Object.keys(row.row).sort());
      digest = digestOf(digest, bytes);
      if (count === known && digest !== this.#committed) {
        throw otherFile(known, `its rows up to line ${row.line} are different`);
      }
      if (count <= known) {
        this.skipped = count;
        continue;
      }
      batch.push({ ...row, mark: [id, count, digest] });
      length += bytes.length;
      if (batch.length === MAX_BATCH_ROWS || length >= MAX_BATCH_LENGTH) {
        yield batch.splice(0);
        length = 0;
      }
    }
    if (count < known) {
      throw otherFile(known, `it has only ${count}`);
    }
    if (batch.length > 0) {
      yield batch;
    }
  }

  /** Encodes values rather than text, so that a file stays the same when a spreadsheet saves 1.50 as 1.5. */
  #encoded({ row, line }: FileRow, fields: readonly string[]): Uint8Array {
    const isText = this.#options.format === 'csv';
    const entries = fields.map((field) => [field, isText ? (row[field] as unknown[])[0] : row[field]]);
    try {
      return encode(entries.filter(([, value]) => value !== undefined));
    } catch (error) {
      throw AeronError.is(error) ? new LineError(line, error.message) : error;
    }
  }

  /** A refused batch is halved until it fits into a message, or until the bad row is alone. */
  async #send(batch: readonly MarkedRow[]): Promise<void> {
    const { table, format, send } = this.#options;
    const { mark } = batch.at(-1)!;
    try {
      await send({ table, rows: batch.map(({ row }) => row), isText: format === 'csv', after: this.#committed, mark });
      this.#committed = mark[2];
      this.added += batch.length;
    } catch (cause) {
      const error = explained(cause, table);
      if (!(Rejection.is(error) || (error instanceof CallError && ROW_FAILURES.test(error.code)))) {
        throw error;
      }
      if (batch.length === 1) {
        throw new LineError(batch[0]!.line, Rejection.is(error) ? this.#problemOf(error, batch[0]!) : error.message);
      }
      await this.#send(batch.slice(0, batch.length >> 1));
      await this.#send(batch.slice(batch.length >> 1));
    }
  }

  #problemOf({ code, details }: Rejection, { row, explain }: FileRow): string {
    switch (code) {
      case 'INVALID_ROW':
        return details as string;
      case 'INVALID_CELL': {
        const [field, messages] = details as [string, string[]];
        return explain!(field, messages.find((message) => !WRONG_TYPE.test(message)) ?? messages[0]!);
      }
      case 'UNKNOWN_FIELD':
        return `the table has no field '${details}'${didYouMean(details as string, this.#status.fields) || '; remove or rename it'}`;
      case 'DUPLICATE_KEY': {
        const { fields } = details as { fields: string[] };
        const values = fields.map(
          (it) => `${it} = ${show(explain ? (row[it] as unknown[] | undefined)?.at(-1) : row[it])}`,
        );
        return `${values.join(', ')} is already in the table, or earlier in the file; change or remove this row`;
      }
      default:
        return `the schema has rejected the row: ${code} ${show(details)}`;
    }
  }
}

function digestOf(before: string, bytes: Uint8Array): string {
  return createHash('sha256').update(before).update(bytes).digest('hex').slice(0, 24);
}

function otherFile(known: number, difference: string): UsageError {
  return new UsageError(
    `an earlier import added ${known} rows from a file with the same first key as this one, but ${difference}. Remove the ` +
      'imported rows from the file, or add --again if they are no longer in the table',
  );
}

/** Rewords the errors that are about the whole import. */
function explained(error: unknown, table: string): unknown {
  switch (Rejection.is(error) || AeronError.is(error) ? error.code : undefined) {
    case 'UNKNOWN_TABLE':
      return unknownTable(table, (error as Rejection<string[]>).details);
    case 'CONCURRENT_IMPORT':
      return new UsageError('another import of this file has added rows meanwhile; when it has ended, run this again');
    case 'FORBIDDEN_CALL':
      return new UsageError(
        "needs a secured cluster and an operator's key, as in --credentials credentials/operator.key",
      );
    case 'UNKNOWN_CALL':
      return new UsageError('the cluster has no tables, because its log format is older than 6; upgrade all members');
    default:
      return error;
  }
}
