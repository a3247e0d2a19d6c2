import { createHash } from 'node:crypto';
import type { ImportMark } from '../../kit/host/mod.ts';
import { UsageError } from '../arguments.ts';
import { type ImportOptions, ImportSession } from './import-session.ts';
import { rowsText } from './progress.ts';
import type { FileRow } from './text-file.ts';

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
  /** The digest that the cluster has for this file. */
  #committed: string | undefined;

  constructor(options: ImportOptions) {
    this.#options = options;
  }

  /**
   * @param again ignores what an earlier run has imported
   * @throws UsageError, AeronError
   */
  async run(again: boolean = false): Promise<void> {
    const session = await ImportSession.open(this.#options);
    await session.sendAll(this.#newRows(session, again), {
      request: (batch) => ({ after: this.#committed, mark: batch.at(-1)!.mark }),
      onDone: (batch) => {
        this.#committed = batch.at(-1)!.mark[2];
        this.added += batch.length;
      },
    });
  }

  async *#newRows(session: ImportSession, again: boolean): AsyncGenerator<MarkedRow> {
    const { key, marks } = session.status;
    const countsDecorations = session.hasDecorations && !again && (await this.#hasMarkWithDecorations(session));
    let [id, count, digest, known] = ['', 0, '', 0];
    for await (const row of session.rows(() => rowsText(this.skipped + this.added))) {
      if (row.isDecoration && !countsDecorations) {
        continue;
      }
      if (++count === 1) {
        id = digestOf(this.#options.table, session.identityOf(row, key));
        const mark = marks.find(([each]) => each === id);
        this.#committed = mark?.[2];
        known = again ? 0 : (mark?.[1] ?? 0);
      }
      digest = digestOf(digest, session.identityOf(row));
      if (count === known && digest !== this.#committed) {
        throw otherFile(known, `its rows up to line ${row.line} are different`);
      }
      if (count <= known) {
        this.skipped += row.isDecoration ? 0 : 1;
      } else {
        yield { ...row, mark: [id, count, digest] };
      }
    }
    if (count < known) {
      throw otherFile(known, `it has only ${count}`);
    }
  }

  /** Earlier versions import decorations as rows, so their marks match only if those are counted. */
  async #hasMarkWithDecorations(session: ImportSession): Promise<boolean> {
    const { key, marks } = session.status;
    let mark: ImportMark | undefined;
    let [count, digest, hasDecoration] = [0, '', false];
    for await (const row of session.rows(() => 'Checking the file')) {
      mark ??= marks.find(([id]) => id === digestOf(this.#options.table, session.identityOf(row, key)));
      digest = digestOf(digest, session.identityOf(row));
      hasDecoration ||= row.isDecoration === true;
      if (mark === undefined || ++count === mark[1]) {
        return hasDecoration && digest === mark?.[2];
      }
    }
    return false;
  }
}

function digestOf(before: string, bytes: Uint8Array): string {
  return createHash('sha256').update(before).update(bytes).digest('hex').slice(0, 24);
}

function otherFile(known: number, difference: string): UsageError {
  return new UsageError(
    `an earlier import added ${known} rows from a file with the same first key as this one, but ${difference}. Remove the ` +
      'imported rows from the file, add --replace to correct them, or add --again if they are no longer in the table',
  );
}
