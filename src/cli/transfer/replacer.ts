import { createHash } from 'node:crypto';
import { encode, show } from '../../kit/encoding/mod.ts';
import type { RowPreview } from '../../kit/host/mod.ts';
import { UsageError } from '../arguments.ts';
import { type ImportOptions, ImportSession } from './import-session.ts';
import { rowsText } from './progress.ts';
import { type FileRow, LineError, type LineName } from './text-file.ts';

interface Step {
  readonly stamp: string;
  readonly isNew: boolean;
}

/**
 * An import that replaces rows. It needs no mark to resume, because another run finds only the differences that are left. The
 * members write a row only if both it and its replacement are still what `compare` has shown.
 */
export class Replacer {
  added: number = 0;
  replaced: number = 0;
  readonly #options: ImportOptions;
  /** By line. Rows without a difference have none. */
  readonly #steps = new Map<LineName, Step>();
  #session!: ImportSession;

  constructor(options: ImportOptions) {
    this.#options = options;
  }

  /**
   * Prints each difference between the file and the table, and changes nothing. Returns whether there is one.
   * @throws UsageError, AeronError
   */
  async compare(print: (line: string) => void): Promise<boolean> {
    const session = await ImportSession.open(this.#options);
    this.#session = session;
    const linesByKey = new Map<string, LineName>();
    const rowsByField = new Map<string, number>();
    let [added, equal] = [0, 0];
    const onRow = ({ line }: FileRow, { key, stamp, changes, changeCount = 0 }: RowPreview): void => {
      const shown = Object.entries(key)
        .map(([field, value]) => `${field} = ${session.conversion.hides([field]) ? '(hidden)' : show(value)}`)
        .join(', ');
      const digest = createHash('sha256').update(encode(key)).digest().toString('latin1', 0, 12);
      if (linesByKey.has(digest)) {
        throw new LineError(line, `${shown} is also on line ${linesByKey.get(digest)}; remove one of them`);
      }
      linesByKey.set(digest, line);
      if (changes?.length === 0) {
        equal++;
        return;
      }
      this.#steps.set(line, { stamp, isNew: changes === undefined });
      added += changes === undefined ? 1 : 0;
      print(`line ${line}: ${shown}${changes === undefined ? ' is new' : ''}`);
      for (const [path, before = '(missing)', after = '(missing)'] of changes ?? []) {
        print(`    ${path.join('.')}: ${before} -> ${after}`);
      }
      if (changes !== undefined && changeCount > changes.length) {
        print(`    and ${changeCount - changes.length} more values`);
      }
      for (const field of new Set(changes?.map(([path]) => path[0]!))) {
        rowsByField.set(field, (rowsByField.get(field) ?? 0) + 1);
      }
    };
    await session.sendAll(
      session.rows(() => `Comparing: ${rowsText(linesByKey.size)}`),
      {
        request: () => ({ replace: 'preview' }),
        onDone(batch, previews) {
          for (const [i, row] of batch.entries()) {
            onRow(row, (previews as RowPreview[])[i]!);
          }
        },
      },
    );
    const fields = Array.from(rowsByField, ([field, count]) => `${field} in ${count.toLocaleString('en-US')}`).join(
      ', ',
    );
    const replaced = `${rowsText(this.#steps.size - added)} to replace${fields && ` (${fields})`}`;
    print(`Table '${this.#options.table}': ${replaced}, ${rowsText(added)} to add, ${rowsText(equal)} unchanged.`);
    return this.#steps.size > 0;
  }

  /**
   * Makes the changes that `compare` has shown.
   * @throws UsageError, AeronError
   */
  async apply(): Promise<void> {
    await this.#session.sendAll(this.#differingRows(), {
      request: (batch) => ({ replace: batch.map(({ stamp }) => stamp) }),
      onDone: (batch) => {
        const added = batch.filter(({ isNew }) => isNew).length;
        this.added += added;
        this.replaced += batch.length - added;
      },
    });
    if (this.added + this.replaced < this.#steps.size) {
      throw new UsageError('the file has lost rows since the difference was shown');
    }
  }

  async *#differingRows(): AsyncGenerator<FileRow & Step> {
    for await (const row of this.#session.rows(() => rowsText(this.added + this.replaced))) {
      const step = this.#steps.get(row.line);
      if (step !== undefined) {
        yield { ...row, ...step };
      }
    }
  }
}
