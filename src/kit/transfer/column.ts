import { readingOf } from '../host/mod.ts';
import { isRounded, unescaped, valuesOf } from './cells.ts';
import { type DateOrder, dateSpellingOf, momentsIn } from './dates.ts';
import { quoted } from './names.ts';
import { type Json, type PostgresArray, parseJson, parsePostgresArray } from './nested-text.ts';
import { type DecimalMark, numberSpellingsOf, numbersOf } from './numbers.ts';

/** A cell of CSV, or the value of a field in JSON Lines. */
export type Cell = { readonly text: string; readonly isQuoted?: boolean } | { readonly json: Json };

/**
 * In CSV of a database, an empty cell is NULL, and text has no escapes. In that of a spreadsheet or an export, an empty cell is
 * whatever is blank, and an apostrophe marks text.
 */
type Dialect = 'database' | 'spreadsheet';

/** What is known about the way in which a file is written. */
export interface Conventions {
  /** Undefined if the file does not show it. */
  readonly dialect?: Dialect | 'json' | undefined;
  /** Whether commas separate the cells, which suggests a decimal point. */
  readonly hasCommas?: boolean | undefined;
  /** Whether the file has quotes that it does not need, so that `""` may be any blank. */
  readonly quotesAll?: boolean | undefined;
  /** Whether each number with a fraction or an exponent was a float, however many digits it has. */
  readonly hasFloats?: boolean | undefined;
  readonly decimal?: DecimalMark;
  readonly dateOrder?: DateOrder | undefined;
  readonly timeZone?: string | undefined;
  /** Whether the table has a validator, which can refuse a wrong reading. */
  readonly isTyped: boolean;
  readonly hidden?: readonly string[];
  /** Whether values of this column may be rounded, and empty cells get defaults. */
  readonly converts?: boolean;
}

/** Readings that a column offers only after the schema has refused the others. */
type Concession = 'spellings' | 'utc' | 'emptyText' | 'secretText';

/** Values, or why a cell that resembles one has none. */
interface Outcome {
  readonly values: readonly unknown[];
  readonly advice?: string;
}

/** Longer text does not fit into a row. */
const MAX_TEXT_LENGTH = 65_535;
const MAX_NUMBER_LENGTH = 1000;
const NONE: Outcome = { values: [] };
const WORDS: ReadonlyArray<readonly [RegExp, unknown]> = [
  [/^(?:t|true|y|yes)$/i, true],
  [/^(?:f|false|n|no)$/i, false],
  [/^NaN$/, Number.NaN],
  [/^\+?Inf(?:inity)?$/, Infinity],
  [/^-Inf(?:inity)?$/, -Infinity],
];
/** As Postgres writes bytes, and as `quote()` of SQLite does. */
const BYTES = /^(?:\\x([\da-f]*)|X'([\da-f]*)')$/i;
const SQL_TIME = /^\d{4}-\d\d-\d\d([T ])\d\d:\d\d:\d\d/;

/** Decides what the cells of one column may mean. Its results are the places of an `OpenRow`. */
export class Column {
  /** What the operator has to know about the readings so far. */
  readonly notes = new Set<string>();
  readonly #name: string;
  readonly #conventions: Conventions;
  readonly #concessions = new Set<Concession>();
  /** The conventions for which the column has a cell that no other one can read. */
  readonly #shown = new Set<DateOrder | DecimalMark>();

  constructor(name: string, conventions: Conventions) {
    this.#name = name;
    this.#conventions = conventions;
    if (conventions.converts) {
      this.#concessions.add('spellings');
    }
  }

  /** Learns the order of dates and the decimal mark. It must see all cells before one is read. */
  survey(cell: Cell): void {
    const value = 'text' in cell ? cell.text : cell.json;
    if (Array.isArray(value) || value instanceof Map) {
      for (const json of value.values()) {
        this.survey({ json });
      }
    } else if (typeof value === 'string' && value.length < MAX_NUMBER_LENGTH && /\d[-/.,]|[.,]\d/.test(value)) {
      const text = value.trim();
      const date = /^\d\d?\D/.test(text) ? dateSpellingOf(text) : undefined;
      const possible = Object.entries(date?.wallMs ?? numberSpellingsOf(text)).filter(([, it]) => it !== undefined);
      if (possible.length === 1) {
        this.#shown.add(possible[0]![0] as DateOrder | DecimalMark);
      }
    }
  }

  /** Says why a cell cannot be read, whatever the schema is. */
  objectionTo(cell: Cell): string | undefined {
    const { dialect, isTyped } = this.#conventions;
    if (!('text' in cell) || dialect === 'database') {
      return undefined;
    }
    if (isRounded(cell.text)) {
      return 'a spreadsheet may have dropped digits; write all of them, or add --dialect database if these are all';
    }
    if (dialect === undefined && cell.text === '\\N') {
      return 'that is NULL in the text format of Postgres and MySQL; dump the table as CSV, or add --dialect database if it is text';
    }
    return dialect === undefined && isTyped && unescaped(cell.text) !== cell.text
      ? 'its first character may be an escape; add --dialect spreadsheet to remove it, or --dialect database to keep it'
      : undefined;
  }

  placeOf(cell: Cell): unknown {
    return 'text' in cell ? placeFor(this.#ofCell(cell.text, cell.isQuoted)) : this.#ofJson(cell.json, true);
  }

  /** Offers further spellings from now on. Most files need none, and they make the log longer. */
  widen(): void {
    this.#concessions.add('spellings');
  }

  /** Makes an assumption from now on, if that gives a refused cell another reading. */
  concede(cell: Cell, isWholeCell: boolean): void {
    const count = (): number => countOf(this.placeOf(cell));
    const notes = {
      utc: 'has times without a zone, which are read as UTC. If they are local times, import again with --replace and --time-zone.',
      emptyText:
        'has empty cells, which are read as empty text. If they are NULL, import again with --replace and --dialect database.',
      secretText: undefined,
    };
    for (const concession of ['utc', 'emptyText', 'secretText'] as const) {
      if (!this.#concessions.has(concession) && (concession !== 'secretText' || isWholeCell)) {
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
  adviceFor(text: string): string | undefined {
    return this.#dateIn(text.trim()).advice ?? this.#numberIn(text.trim()).advice;
  }

  #ofCell(cell: string, isQuoted?: boolean): unknown[] {
    const { dialect, quotesAll } = this.#conventions;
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
      this.#note(
        'has the word null, which is read as null where that is allowed. If it is text, import again with --replace and --dialect database.',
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
    const values = valuesOf(text, this.#plainMark);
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
    const values = [...words, ...this.#numberIn(text).values, ...this.#dateIn(text).values];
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
    return placeFor(isWide || values.length === 0 ? [...values, json.digits] : values.slice(0, 1));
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

  /** The mark of numbers that are read before their text. */
  get #plainMark(): DecimalMark {
    const { decimal, dialect, hasCommas } = this.#conventions;
    // In an export, a column may have both the number 1.234 and the text 1,5.
    const hasPoint = hasCommas && (dialect === 'spreadsheet' || !this.#shown.has('comma'));
    return decimal ?? (hasPoint ? 'point' : undefined);
  }

  #numberIn(text: string): Outcome {
    if (text.length > MAX_NUMBER_LENGTH || !/^[-+−$]{0,2}[\d.,][\d\s.,'’]*(?:e[-+]?\d+)?$/i.test(text)) {
      return NONE;
    }
    const { decimal, converts, hasCommas } = this.#conventions;
    const { point, comma } = numberSpellingsOf(text);
    const flags = '--decimal point or --decimal comma';
    if (point === undefined && comma === undefined) {
      const advice = 'As a number, it would lose digits; shorten it, or make the field a string';
      return /^-?0\d+$/.test(text) ? { values: [], advice } : NONE;
    }
    const isOpen = point !== undefined && comma !== undefined && point !== comma;
    const hasPlainPoint = this.#plainMark === 'point' && !text.includes(',');
    const own = comma === undefined || point === comma || hasPlainPoint ? 'point' : 'comma';
    // Commas between the cells speak for a point, so a stray "1,5" must not turn 2.125 into 2125.
    const settled = hasCommas && !text.includes(',') ? undefined : this.#settled('point', 'comma');
    const mark = decimal ?? (isOpen && !hasPlainPoint ? settled : point ? own : 'comma');
    if (mark === undefined) {
      return {
        values: [],
        advice: `It may be ${point} or ${comma}, and the column does not settle that; add ${flags}`,
      };
    }
    const digits = mark === 'point' ? point : comma;
    if (digits === undefined || (mark === 'comma' && this.#plainMark === 'point')) {
      return { values: [], advice: `It does not fit the decimal mark of the file; name that with ${flags}` };
    }
    const values = numbersOf(digits);
    if (values.some((value) => typeof value === 'number')) {
      return { values };
    }
    const advice = `As a number, it would lose digits; make the field a string or a bigint, or round it with --convert ${quoted(this.#name)}`;
    return converts && Number.isFinite(Number(digits)) ? { values: [...values, Number(digits)] } : { values, advice };
  }

  #dateIn(text: string): Outcome {
    const { dateOrder, timeZone, dialect, converts } = this.#conventions;
    const refused = (advice: string): Outcome => ({ values: [], advice });
    const date = dateSpellingOf(text);
    if (date === undefined) {
      const isSimilar = /^\d{1,4}([-/. ])(?:\d\d?|[a-z]{3,9})\1\d{1,4}/i.test(text);
      return isSimilar ? refused('Write a date as 2026-01-31, or with a time and zone as 2026-01-31T18:00:00Z') : NONE;
    }
    const { dmy, mdy } = date.wallMs;
    const isOpen = dmy !== undefined && mdy !== undefined && dmy !== mdy;
    const order = dateOrder ?? (isOpen ? this.#settled('dmy', 'mdy') : dmy === undefined ? 'mdy' : 'dmy');
    if (order === undefined) {
      return refused(
        'The column does not settle whether the day or the month is first; add --date-order dmy or --date-order mdy',
      );
    }
    const wallMs = date.wallMs[order];
    if (wallMs === undefined) {
      return refused(`There is no such day with --date-order ${order}`);
    }
    if (date.isTooPrecise && !converts) {
      return refused(
        `A date holds only milliseconds; make the field a string, or cut the rest with --convert ${quoted(this.#name)}`,
      );
    }
    if (date.offsetMs !== undefined) {
      return { values: [new Date(wallMs - date.offsetMs)] };
    }
    if (timeZone !== undefined) {
      const moments = momentsIn(timeZone, wallMs);
      const problem = `Clocks in ${timeZone} ${moments.length === 0 ? 'skip this time' : 'show this time twice'}`;
      return moments.length === 1
        ? { values: [new Date(moments[0]!)] }
        : refused(`${problem}; add its offset, such as +01:00`);
    }
    // SQLite defines such a time as UTC, and a `timestamp` of Postgres usually is.
    const separator = SQL_TIME.exec(text)?.[1];
    const isOfDump = dialect === undefined ? separator === ' ' : dialect !== 'spreadsheet' && separator !== undefined;
    return isOfDump && this.#concessions.has('utc')
      ? { values: [new Date(wallMs)] }
      : refused('The time has no zone; name one, as in --time-zone UTC or --time-zone Europe/Berlin');
  }

  #settled<T extends DateOrder | DecimalMark>(one: T, other: T): T | undefined {
    return this.#shown.has(one) === this.#shown.has(other) ? undefined : this.#shown.has(one) ? one : other;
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

/** A single reading needs no list, unless it could be taken for one or has places itself. */
function placeFor(readings: readonly unknown[]): unknown {
  const [first] = readings;
  return readings.length === 1 && first !== undefined && typeof first !== 'object' ? first : readings;
}

function countOf(place: unknown): number {
  const isContainer = typeof place === 'object' && place !== null && !ArrayBuffer.isView(place);
  return isContainer ? Object.values(place).reduce((sum: number, each) => sum + countOf(each), 1) : 1;
}
