import { type Problem, readingOf } from '../host/mod.ts';
import { isRounded, unescaped, valuesOf } from './cells.ts';
import { ColumnDates } from './column-dates.ts';
import { ColumnNumbers } from './column-numbers.ts';
import type { Conventions, Outcome } from './conventions.ts';
import { isDateNumber } from './date-numbers.ts';
import { dateSpellingOf } from './dates.ts';
import type { Json } from './json-value.ts';
import { MongoValue } from './mongo-values.ts';
import { quoted } from './names.ts';
import { type PostgresArray, parseJson, parsePostgresArray } from './nested-text.ts';
import { numbersOf } from './numbers.ts';

/** A cell of CSV, or the value of a field in JSON. */
export type Cell = { readonly text: string; readonly isQuoted?: boolean } | { readonly json: Json };

/** Readings that a column offers only after the schema has refused the others. */
type Concession = 'spellings' | 'utc' | 'dateNumbers' | 'emptyText' | 'secretText';

/** Longer text does not fit into a row. */
const MAX_TEXT_LENGTH = 65_535;
const WORDS: ReadonlyArray<readonly [RegExp, unknown]> = [
  [/^(?:t|true|y|yes)$/i, true],
  [/^(?:f|false|n|no)$/i, false],
  [/^NaN$/, Number.NaN],
  [/^\+?Inf(?:inity)?$/, Infinity],
  [/^-Inf(?:inity)?$/, -Infinity],
];
/** As Postgres writes bytes, and as `quote()` of SQLite does. */
const BYTES = /^(?:\\x([\da-f]*)|X'([\da-f]*)')$/i;

/** Decides what the cells of one column may mean. Its results are the places of an `OpenRow`. */
export class Column {
  /** What the operator has to know about the readings so far. */
  readonly notes = new Set<string>();
  readonly #name: string;
  readonly #conventions: Conventions;
  readonly #concessions = new Set<Concession>();
  #numbers: ColumnNumbers;
  #dates: ColumnDates;

  constructor(name: string, conventions: Conventions) {
    this.#name = name;
    this.#conventions = conventions;
    this.#numbers = new ColumnNumbers(name, conventions);
    this.#dates = new ColumnDates(name, conventions);
    if (conventions.converts) {
      this.#concessions.add('spellings');
    }
  }

  /** Learns how the column writes numbers and dates. It must see all cells before one is read. */
  survey(cell: Cell): void {
    const value = 'text' in cell ? cell.text : cell.json;
    if (Array.isArray(value) || value instanceof Map) {
      for (const json of value.values()) {
        this.survey({ json });
      }
    } else if (typeof value === 'string') {
      this.#numbers.survey(value.trim());
      this.#dates.survey(value.trim());
    } else if (typeof value === 'object' && value !== null && 'digits' in value) {
      this.#dates.survey(value.digits);
    }
  }

  /** Says why a cell cannot be read, whatever the schema is. */
  objectionTo(cell: Cell): string | undefined {
    const { dialect, isTyped, hasEscapes, nullMarker } = this.#conventions;
    if (!('text' in cell) || this.isMarker(cell)) {
      return undefined;
    }
    if (hasEscapes && cell.text.includes('\\') && cell.text !== '\\N') {
      return 'in a file with \\N, a backslash may be an escape; dump the table as CSV, or add --dialect database if it is text';
    }
    if (dialect === 'database') {
      return undefined;
    }
    if (isRounded(cell.text)) {
      return 'a spreadsheet may have dropped digits; write all of them, or add --dialect database if these are all';
    }
    if (dialect === undefined && cell.text === '\\N' && !cell.isQuoted && nullMarker === undefined) {
      return "that is NULL in the text format of Postgres and MySQL; add --null '\\N' if it is, or --null none if it is text";
    }
    return dialect === undefined && isTyped && unescaped(cell.text) !== cell.text
      ? 'its first character may be an escape; add --dialect spreadsheet to remove it, or --dialect database to keep it'
      : undefined;
  }

  isMarker(cell: Cell): boolean {
    return 'text' in cell && !cell.isQuoted && this.#conventions.nullWords?.includes(cell.text) === true;
  }

  placeOf(cell: Cell): unknown {
    if (this.isMarker(cell)) {
      return [null, undefined];
    }
    return 'text' in cell ? placeFor(this.#ofCell(cell.text, cell.isQuoted)) : this.#ofJson(cell.json, true);
  }

  /** Returns the place of a cell as if all assumptions were made, and makes none. */
  widestPlaceOf(cell: Cell): unknown {
    const column = new Column(this.#name, this.#conventions);
    column.#numbers = this.#numbers;
    column.#dates = this.#dates;
    for (const concession of ['spellings', 'utc', 'dateNumbers', 'emptyText'] as const) {
      column.#concessions.add(concession);
    }
    return column.placeOf(cell);
  }

  /** Offers further spellings from now on. Most files need none, and they make the log longer. */
  widen(): void {
    this.#concessions.add('spellings');
  }

  /** Makes an assumption from now on, if that gives a refused cell another reading. */
  concede(cell: Cell, problems: readonly Problem[]): void {
    const count = (): number => countOf(this.placeOf(cell));
    const notes = {
      utc: 'has times without a zone, which are read as UTC. If they are local times, import again with --replace and --time-zone.',
      dateNumbers: this.#dates.assumption,
      emptyText:
        'has empty cells, which are read as empty text. If they are NULL, import again with --replace and --dialect database.',
      secretText: undefined,
    };
    const applies = {
      utc: true,
      dateNumbers: problems.some(mayWantDate),
      emptyText: true,
      secretText: problems.every(({ path }) => path.length === 1),
    };
    for (const concession of ['utc', 'dateNumbers', 'emptyText', 'secretText'] as const) {
      if (!this.#concessions.has(concession) && applies[concession]) {
        const before = count();
        this.#concessions.add(concession);
        if (count() === before) {
          this.#concessions.delete(concession);
        } else if (notes[concession] !== undefined) {
          this.#note(notes[concession]);
        }
      }
    }
  }

  /** Says what to do about text that resembles a number or a date, but is not read as one. */
  adviceFor(text: string, problem: Problem): string | undefined {
    const [ofDate, ofNumber] = [this.#dateIn(text.trim()).advice, this.#numbers.read(text.trim()).advice];
    if (!isDateNumber(text.trim())) {
      return ofDate ?? ofNumber;
    }
    return mayWantDate(problem) && (problem.text !== '' || ofNumber === undefined) ? ofDate : ofNumber;
  }

  #ofCell(cell: string, isQuoted?: boolean): unknown[] {
    const { dialect, quotesAll, nullMarker, nullWords = [] } = this.#conventions;
    if (cell === '') {
      return isQuoted ? ['', ...(quotesAll || dialect === 'spreadsheet' ? [null, undefined] : [])] : this.#ofEmpty();
    }
    if (dialect === 'database') {
      return this.#ofText(cell);
    }
    if (unescaped(cell) !== cell) {
      return [unescaped(cell)];
    }
    if (cell.trim() === '') {
      return [cell, undefined, null];
    }
    if (cell.trim() === 'null' && dialect === undefined) {
      if (nullMarker !== undefined || (isQuoted && (!quotesAll || nullWords.length > 0))) {
        return [cell, null];
      }
      this.#note(
        `has the word null, which is read as null where that is allowed. If it is text, import again with --replace and --null ${quoted(nullWords[0] ?? 'none')}.`,
      );
    }
    return cell === 'NULL' ? [cell, null, undefined] : this.#ofText(cell);
  }

  #ofEmpty(): unknown[] {
    const { dialect, isTyped, converts } = this.#conventions;
    if (dialect === 'database') {
      return [null, undefined];
    }
    // A function would accept null for any field.
    if (!isTyped) {
      return [undefined];
    }
    const blanks = dialect === 'spreadsheet' && !converts ? [undefined, null] : [null, undefined];
    return dialect === 'spreadsheet' || this.#concessions.has('emptyText') ? [...blanks, ''] : blanks;
  }

  #ofText(cell: string): unknown[] {
    const text = cell.trim();
    const values = this.#plainValuesOf(text);
    if (values[0] === null && this.#conventions.dialect === 'database') {
      return cell === 'null' ? [cell, null] : [cell];
    }
    // The history withholds a hidden field of an object, but could not find it in the text of the object.
    const isSecret = !this.#concessions.has('secretText') && values.some((value) => this.#hasHidden(value));
    const isText = values.length === 0 || (cell.length <= MAX_TEXT_LENGTH && !isSecret);
    return [...values, ...(isText ? [cell] : []), ...this.#spellingsOf(text, values)];
  }

  #plainValuesOf(text: string): unknown[] {
    const values = valuesOf(text, this.#numbers.plainMark);
    if (/^[[{]/.test(text)) {
      // An export does not escape text that only this parser reads as JSON, such as [1e300].
      return values.length > 0 || this.#conventions.dialect !== 'spreadsheet' ? this.#jsonIn(text) : [];
    }
    return values[0] instanceof Date && dateSpellingOf(text)?.isTooPrecise ? [] : values;
  }

  /** Returns the readings that follow the text of a cell, without those that have come before it. */
  #spellingsOf(text: string, plain: readonly unknown[]): unknown[] {
    if (!this.#concessions.has('spellings')) {
      return [];
    }
    if (/^[[{]/.test(text)) {
      const array = parsePostgresArray(text);
      return [...(plain.length > 0 ? [] : this.#jsonIn(text)), ...(array ? [this.#ofElements(array)] : [])];
    }
    const [, hex = '', digits = hex] = BYTES.exec(text) ?? [];
    if (BYTES.test(text) && digits.length % 2 === 0) {
      return [Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16))];
    }
    const words = WORDS.filter(([word]) => word.test(text)).map(([, value]) => value);
    const values = [...words, ...this.#numbers.read(text).values, ...this.#dateIn(text).values];
    return values.filter((value) => !plain.some((each) => typeof each === typeof value));
  }

  #ofElements(array: PostgresArray): unknown[] {
    return array.map((each) => {
      if (typeof each !== 'string') {
        return each === null ? null : [this.#ofElements(each)];
      }
      const values = each.trim() === each ? this.#plainValuesOf(each).filter((value) => value !== null) : [];
      return placeFor([...values, each, ...this.#spellingsOf(each, values)]);
    });
  }

  #jsonIn(text: string): unknown[] {
    try {
      const json = parseJson(text);
      return [Array.isArray(json) || json instanceof Map ? this.#ofParts(json) : readingOf(Object(json).tagged)];
    } catch {
      return []; // It is text, then.
    }
  }

  #ofParts(json: Json[] | Map<string, Json>): unknown {
    return Array.isArray(json)
      ? json.map((each) => this.#ofJson(each, false))
      : Object.fromEntries(Array.from(json, ([name, each]) => [name, this.#ofJson(each, true)]));
  }

  #ofJson(json: Json, isField: boolean): unknown {
    const isWide = this.#concessions.has('spellings');
    if (typeof json === 'string') {
      const values = isWide ? this.#plainValuesOf(json.trim()).filter((value) => value !== null) : [];
      return placeFor([json, ...values, ...this.#spellingsOf(json.trim(), values)]);
    }
    if (json === null || typeof json === 'boolean') {
      return json === null && isWide && isField ? [null, undefined] : json;
    }
    if (json instanceof MongoValue) {
      const { isKey, isTyped } = this.#conventions;
      if (isKey) {
        return this.#ofJson(json.value, isField);
      }
      if (!isTyped) {
        this.#note(
          'has values of MongoDB, such as $oid or $numberLong. Without a Standard Schema, they may stay objects.',
        );
      }
      if (isWide) {
        return [Object.fromEntries(json), ...[this.#ofJson(json.value, isField)].flat()];
      }
    }
    if (Array.isArray(json) || json instanceof Map) {
      const parts = this.#ofParts(json) as object;
      return Array.isArray(parts) || Object.values(parts).some(Array.isArray) ? [parts] : parts;
    }
    if ('tagged' in json) {
      return json.tagged;
    }
    const values = this.#ofDigits(json.digits);
    if (values.length === 0) {
      this.#note('has numbers with more digits than a JavaScript number holds, which are read as text.');
    }
    const dates = isWide ? this.#dateIn(json.digits).values : [];
    return placeFor(isWide || values.length === 0 ? [...values, json.digits, ...dates] : values.slice(0, 1));
  }

  #ofDigits(digits: string): unknown[] {
    const { hasFloats, converts } = this.#conventions;
    const plain = /^-?\d+$/.test(digits) ? valuesOf(digits, 'point') : [];
    if (typeof plain[0] === 'number') {
      return plain;
    }
    const values = [...plain, ...numbersOf(digits).filter((value) => value !== plain[0])];
    // SQLite writes infinity as 1e999 or 9.0e+999.
    const isFloat = (hasFloats && plain.length === 0) || /^-?(?:1e|9\.0e\+)999$/.test(digits);
    const isRounded =
      (isFloat || (converts && Number.isFinite(Number(digits)))) && !values.some((value) => typeof value === 'number');
    return isRounded ? [...values, Number(digits)] : values;
  }

  #dateIn(text: string): Outcome {
    const { doubt } = this.#dates;
    if (doubt !== undefined) {
      this.#note(doubt);
    }
    return this.#dates.read(text, { utc: this.#concessions.has('utc'), unit: this.#concessions.has('dateNumbers') });
  }

  #hasHidden(value: unknown): boolean {
    const { hidden = [] } = this.#conventions;
    if (hidden.length === 0 || typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) {
      return false;
    }
    const entries = value instanceof Map || value instanceof Set ? [...value.entries()] : Object.entries(value);
    return entries.some(([key, each]) => hidden.includes(key) || this.#hasHidden(each));
  }

  #note(text: string): void {
    this.notes.add(`Column '${this.#name}' ${text}`);
  }
}

/** The problem of a hidden field has no text, and that of a coercion has the date that it would store. */
function mayWantDate({ text }: Problem): boolean {
  return /^$|\bdate\b|\d{4}-\d\d-\d\dT/i.test(text);
}

/** A single reading needs no list, unless it could be taken for one or has places itself. */
function placeFor(readings: readonly unknown[]): unknown {
  const [first] = readings;
  return readings.length === 1 && first !== undefined && typeof first !== 'object' ? first : readings;
}

function countOf(place: unknown): number {
  const isContainer = typeof place === 'object' && place !== null && !ArrayBuffer.isView(place);
  return isContainer ? Object.values(place).reduce((sum: number, each) => sum + countOf(each), 1) : 1;
}
