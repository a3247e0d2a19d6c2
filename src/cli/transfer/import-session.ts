import { printable } from '../../agrona/internal.ts';
import { CallError, Rejection } from '../../kit/definition/mod.ts';
import { show } from '../../kit/encoding/mod.ts';
import type { ImportRequest, ImportStatus, OpenRow, Problem, RowRefusal } from '../../kit/host/mod.ts';
import { Conversion, type ConversionOptions, type FileTraits, LongRow, unknownTable } from '../../kit/transfer/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { UsageError } from '../arguments.ts';
import { csvRows } from './csv-rows.ts';
import { jsonRows } from './json-rows.ts';
import { type FileRow, LineError, textOf } from './text-file.ts';

/** Other calls wait while a batch is applied, so batches are small, and only one is in flight. */
const MAX_BATCH_ROWS = 200;
const MAX_BATCH_LENGTH = 32 * 1024;
/** Failures that a single row can cause. A rejection that is too long becomes a failure with its code. */
const ROW_FAILURES = /^(MESSAGE_TOO_LONG|HANDLER_FAILED|NOT_PLAIN_DATA|INVALID_CELL|DRY_RUN)$/;

export interface ImportOptions extends ConversionOptions {
  readonly table: string;
  readonly format: 'csv' | 'jsonl';
  /** Reads the file from its start. */
  readonly read: (activity: () => string) => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  readonly send: (request: ImportRequest) => Promise<unknown>;
  readonly note: (sentence: string) => void;
}

/** What to do with the batches of a file. */
export interface BatchHandler<T extends FileRow> {
  request(batch: readonly T[]): Partial<ImportRequest>;
  /** @param previews the details of the rejection DRY_RUN */
  onDone(batch: readonly T[], previews?: unknown): void;
}

/** The way of the rows of one file to one table, for both inserting and replacing. */
export class ImportSession {
  readonly status: ImportStatus;
  readonly conversion: Conversion;
  /** Whether the file has lines that repeat or underline its header. */
  hasDecorations: boolean = false;
  readonly #options: ImportOptions;
  readonly #traits: FileTraits;
  readonly #told = new Set<string>();

  private constructor(options: ImportOptions, status: ImportStatus) {
    const isJson = options.format === 'jsonl';
    this.#options = options;
    this.#traits = isJson ? { isJson, hasCommas: true } : {};
    this.status = status;
    this.conversion = new Conversion(options.table, status, options, this.#traits);
  }

  /**
   * Reads the whole file once, because its last row may settle what the first one means.
   * @throws UsageError, AeronError
   */
  static async open(options: ImportOptions): Promise<ImportSession> {
    const session = new ImportSession(options, await statusOf(options));
    for await (const { line, cells, isDecoration } of session.rows(() => 'Checking the file')) {
      if (isDecoration) {
        session.hasDecorations = true;
      } else {
        session.conversion.survey(cells, line);
      }
    }
    const problem = await session.conversion.settle((row) => session.#problemsOf(row));
    if (problem !== undefined) {
      throw new UsageError(printable(problem));
    }
    const { topics } = session.status.checks;
    if (topics.length > 0) {
      session.#tell([
        `No handler runs, so these rows are not published on the topics ${topics.join(', ')}. A projection gets them only from a tableTopic.`,
      ]);
    }
    session.#tell(session.conversion.notes);
    return session;
  }

  /** Also yields the decorations, which `sendAll` leaves out. */
  rows(activity: () => string): AsyncGenerator<FileRow> {
    const text = textOf(this.#options.read(activity), this.#traits);
    return this.#traits.isJson
      ? jsonRows(text, this.#traits)
      : csvRows(text, this.status, this.#traits, this.#options.skip ?? [], (sentence) => this.#tell([sentence]));
  }

  /** @throws LineError */
  identityOf({ line, cells }: FileRow, fields?: readonly string[]): Uint8Array {
    try {
      return this.conversion.identityOf(cells, fields);
    } catch (error) {
      throw AeronError.is(error) ? new LineError(line, error.message) : error;
    }
  }

  /**
   * Sends the rows in order, up to the first one that is refused.
   * @throws UsageError, AeronError
   */
  async sendAll<T extends FileRow>(rows: AsyncIterable<T>, handler: BatchHandler<T>): Promise<void> {
    const batch: T[] = [];
    let length = 0;
    for await (const row of rows) {
      if (row.isDecoration) {
        continue;
      }
      batch.push(row);
      length += this.identityOf(row).length;
      if (batch.length === MAX_BATCH_ROWS || length >= MAX_BATCH_LENGTH) {
        await this.#send(batch.splice(0), handler);
        length = 0;
      }
    }
    await this.#send(batch, handler);
  }

  /** A `RowCheck`. Only the members have the schema, and a preview stores nothing. */
  async #problemsOf(row: OpenRow): Promise<readonly Problem[] | undefined> {
    const error = await this.#attempt([], [row], { request: () => ({ replace: 'preview' }), onDone() {} });
    const isPastSchema = error === undefined || error.code === 'DUPLICATE_KEY' || error.code === 'MESSAGE_TOO_LONG';
    return isPastSchema ? [] : refusalIn(error)?.problems;
  }

  /** A refused batch is split until it fits into a message, or until the bad row is alone. */
  async #send<T extends FileRow>(batch: readonly T[], handler: BatchHandler<T>): Promise<void> {
    const rows = batch.map(({ cells }) => this.conversion.rowOf(cells));
    let at = rows.findIndex((row) => typeof row === 'string');
    if (at === 0) {
      throw new LineError(batch[0]!.line, rows[0] as string);
    }
    if (at < 0) {
      const error = batch.length === 0 ? undefined : await this.#attempt(batch, rows as OpenRow[], handler);
      if (error === undefined) {
        return;
      }
      const refusal = refusalIn(error);
      if (refusal && this.conversion.reconsider(batch[refusal.index]!.cells, refusal.problems)) {
        return this.#send(batch, handler);
      }
      if (batch.length === 1 && error.code === 'MESSAGE_TOO_LONG') {
        return this.#sendLong(batch[0]!, handler);
      }
      if (batch.length === 1 || refusal?.index === 0) {
        throw new LineError(batch[0]!.line, this.#problemOf(error, batch[0]!));
      }
      at = refusal?.index ?? batch.length >> 1;
    }
    await this.#send(batch.slice(0, at), handler);
    await this.#send(batch.slice(at), handler);
  }

  async #sendLong<T extends FileRow>(row: T, handler: BatchHandler<T>): Promise<void> {
    const problems: Problem[] = [];
    for (let long = new LongRow(); ;) {
      const open = this.conversion.rowOf(row.cells);
      const error = typeof open === 'string' ? open : await this.#attempt([row], [long.narrowed(open)], handler);
      if (error === undefined) {
        return;
      }
      const latest = typeof error === 'string' ? undefined : refusalIn(error)?.problems;
      if (latest === undefined) {
        throw new LineError(row.line, typeof error === 'string' ? error : this.#problemOf(error, row));
      }
      problems.push(...latest);
      if (!long.advance(latest)) {
        const causes = problems.splice(0).filter(({ path }) => latest.some((each) => each.path[0] === path[0]));
        if (!this.conversion.reconsider(row.cells, causes)) {
          throw new LineError(row.line, this.conversion.explain(row.cells, causes));
        }
        long = new LongRow();
      }
    }
  }

  /** Returns the error if one of the rows may be its cause. */
  async #attempt<T extends FileRow>(
    batch: readonly T[],
    rows: readonly OpenRow[],
    handler: BatchHandler<T>,
  ): Promise<Rejection | CallError | undefined> {
    const { table, send } = this.#options;
    const { convert } = this.conversion;
    let previews: unknown;
    try {
      await send({
        table,
        batch: { [table]: rows },
        ...(convert.length > 0 && { convert }),
        ...handler.request(batch),
      });
    } catch (cause) {
      const error = explained(cause, table);
      if (Rejection.is(error) && error.code === 'DRY_RUN') {
        previews = Object(error.details)[table];
      } else if (Rejection.is(error) || (error instanceof CallError && ROW_FAILURES.test(error.code))) {
        return error;
      } else {
        throw error;
      }
    }
    this.#tell(this.conversion.notes);
    handler.onDone(batch, previews);
    return undefined;
  }

  #problemOf(error: Rejection | CallError, { cells }: FileRow): string {
    if (!Rejection.is(error)) {
      return error.message.replace(
        /; send it in parts$/,
        '; a row must fit into one call. Shorten its longest field in the file, and append the rest with a command',
      );
    }
    const { code, details } = error;
    switch (code) {
      case 'INVALID_ROW':
        return details as string;
      case 'INVALID_CELL':
        return this.conversion.explain(cells, (details as RowRefusal).problems);
      case 'ROW_CHANGED':
        return 'this row has changed in the table or in the file since the difference was shown, and was not replaced';
      case 'DUPLICATE_KEY': {
        const { fields } = details as { fields: string[] };
        const values = fields.map((field) => `${field} = ${this.conversion.shown(cells, field)}`);
        const ofKey = fields.join() === this.status.key.join() ? ', or add --replace to replace stored rows' : '';
        return `${values.join(', ')} is already in the table, or earlier in the file; change or remove this row${ofKey}`;
      }
      default:
        return `the schema has rejected the row: ${code} ${show(details)}`;
    }
  }

  #tell(sentences: readonly string[]): void {
    for (const sentence of sentences.filter((each) => !this.#told.has(each))) {
      this.#told.add(sentence);
      this.#options.note(printable(sentence));
    }
  }
}

function refusalIn(error: Rejection | CallError): RowRefusal | undefined {
  return Rejection.is(error) && error.code === 'INVALID_CELL' ? (error.details as RowRefusal) : undefined;
}

async function statusOf({ table, send }: ImportOptions): Promise<ImportStatus> {
  return (await send({ table }).catch((error) => Promise.reject(explained(error, table)))) as ImportStatus;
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
    default:
      return error;
  }
}
