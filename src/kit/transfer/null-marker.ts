import type { Conventions } from './conventions.ts';
import { quoted } from './names.ts';

/** `unknown` if the answer says nothing about the type of the field, as when the table lacks it. */
export type Verdict = 'kept' | 'refused' | 'unknown';

/** Asks the schema about a row in which the cell of one column has this value. */
export type Trial<Row> = (row: Row, column: string, value: unknown) => Promise<Verdict>;

/** The first cell of a column that has a word without quotes. */
interface Sighting<Row> {
  readonly column: string;
  readonly word: string;
  readonly line: number | string;
  readonly row: Row;
}

export interface Decision {
  /** More than one only if the file proves each. */
  readonly words: readonly string[];
  readonly notes: readonly string[];
}

const WORDS = new Set(['NULL', 'null', 'NA', '\\N']);

/**
 * Decides which word stands for a missing value in a CSV file. The word alone does not tell, because NA is also Namibia, and Null
 * a surname. It takes a field that refuses the word as text, or a writer that quotes text.
 */
export class NullMarker<Row> {
  /** Also has the empty cells. */
  readonly #sightings = new Map<string, Sighting<Row>>();
  /** For each word, the columns that have it in quotes. */
  readonly #quotedIn = new Map(Array.from(WORDS, (word) => [word, new Set<string>()]));
  /** The columns with needless quotes, and those with other text than the words outside quotes. */
  readonly #withQuotes = new Set<string>();
  readonly #withoutQuotes = new Set<string>();

  survey(column: string, text: string, isQuoted: boolean, line: number | string, row: Row): void {
    if (isQuoted) {
      this.#quotedIn.get(text)?.add(column);
      if (!this.#withQuotes.has(column) && /^[^",;|\t\r\n]+$/.test(text)) {
        this.#withQuotes.add(column);
      }
    } else if (text !== '' && !WORDS.has(text)) {
      this.#withoutQuotes.add(column);
    } else if (!this.#sightings.has(`${text},${column}`)) {
      this.#sightings.set(`${text},${column}`, { column, word: text, line, row });
    }
  }

  /** Returns what the operator has to decide, if the file does not. */
  async decide({ dialect, quotesAll }: Conventions, trial: Trial<Row>): Promise<Decision | string> {
    // Except in a dump, `null` is null before it is text anyway. An export may have it as both.
    const sightings = [...this.#sightings.values()].filter(({ word }) => word !== 'null' || dialect === 'database');
    const words: string[] = [];
    const doubts: Array<Sighting<Row>> = [];
    for (const sighting of sightings.filter(({ word }) => word !== '')) {
      if (words.includes(sighting.word)) {
        continue;
      }
      const meaning = this.#isSetApart(sighting, quotesAll) ? 'null' : await meaningOf(sighting, trial);
      if (meaning === 'null') {
        words.push(sighting.word);
      } else if (meaning === 'either') {
        doubts.push(sighting);
      }
    }
    // Without a dialect, a column objects to \N by itself.
    const open = doubts.filter(({ word }) => !words.includes(word) && (word !== '\\N' || dialect !== undefined));
    const blanks = sightings.filter(({ word }) => word === '');
    if (open.length > 0 && words.length === 0 && dialect === undefined && !(await hasNull(blanks, trial))) {
      const { line, column, word } = open[0]!;
      return (
        `line ${line}: column '${column}' has ${word}, and the file does not show whether that is a missing value or text; ` +
        `add --null ${quoted(word)} if it is missing, or --null none if it is text`
      );
    }
    const ofText = (word: string): string =>
      `read as text. If it is a missing value, ${words.length > 0 ? 'write' : 'import again with --replace and --null'} ${words[0] ?? quoted(word)}.`;
    const alsoBlank = blanks.length > 0 ? ', and so is an empty cell where the field allows that' : '';
    const notes = [
      ...words.map(
        (word) =>
          `${word} without quotes is read as a missing value in every column${alsoBlank}. If some are text, put them in quotes and import again with --replace.`,
      ),
      ...open.map(({ column, word }) => `Column '${column}' has the word ${word}, which is ${ofText(word)}`),
    ];
    const [column] = this.#quotedIn.get('NULL')!;
    if (column !== undefined && quotesAll && !words.includes('NULL')) {
      notes.push(`Column '${column}' has "NULL" in quotes, which is read as text in every field that takes text.`);
    }
    return { words, notes };
  }

  /** Whether the writer puts text in quotes, as R does, and has left this word without. */
  #isSetApart({ column, word }: Sighting<Row>, quotesAll: boolean | undefined): boolean {
    const quotesText = quotesAll === true && this.#withQuotes.has(column) && !this.#withoutQuotes.has(column);
    return quotesText || this.#quotedIn.get(word)!.has(column);
  }
}

async function meaningOf<Row>(
  { row, column, word }: Sighting<Row>,
  trial: Trial<Row>,
): Promise<'null' | 'either' | 'other'> {
  const mayBeMissing = (await trial(row, column, null)) === 'kept' || (await trial(row, column, undefined)) === 'kept';
  const asText = mayBeMissing ? await trial(row, column, word) : 'unknown';
  return asText === 'refused' ? 'null' : asText === 'kept' ? 'either' : 'other';
}

async function hasNull<Row>(sightings: ReadonlyArray<Sighting<Row>>, trial: Trial<Row>): Promise<boolean> {
  for (const sighting of sightings) {
    if ((await meaningOf(sighting, trial)) === 'null') {
      return true;
    }
  }
  return false;
}
