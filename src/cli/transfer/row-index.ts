import { UNNAMED } from '../../kit/transfer/mod.ts';
import type { CsvRecord } from './csv-records.ts';
import { LineError } from './text-file.ts';

/** The first column of pandas and R, which has no name. It is left out only while it has nothing but the numbers of the rows. */
export class RowIndex {
  readonly #note: (sentence: string) => void;
  #next: readonly string[] = ['', '0', '1'];
  #mayRestart: boolean = true;

  constructor(note: (sentence: string) => void) {
    this.#note = note;
  }

  /** Each part of a joined file may count from the start. */
  restart(): void {
    this.#mayRestart = true;
  }

  /** @throws LineError */
  check({ line, cells }: CsvRecord): void {
    const text = cells[0]!.trim();
    if (!this.#next.includes(text) && !(this.#mayRestart && /^[01]$/.test(text))) {
      const advice = `name it, or leave it out with --skip ${UNNAMED}`;
      throw new LineError(line, `the first column has no name in the header, and does not count the rows; ${advice}`);
    }
    if (this.#mayRestart && text !== '') {
      this.#note('Skipped the first column, which has no name and counts the rows.');
    }
    this.#next = [text && `${Number(text) + 1}`];
    this.#mayRestart = false;
  }
}
