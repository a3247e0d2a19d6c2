import { didYouMean } from '../../agrona/internal.ts';
import { encode, show } from '../encoding/mod.ts';
import { type ImportStatus, type OpenRow, type Path, type Problem, typeOf } from '../host/mod.ts';
import { type Cell, Column } from './column.ts';
import type { Conventions, DateForm } from './conventions.ts';
import { identityOf } from './identity.ts';
import { adviceForName, fieldsFor, fieldsIn, quoted, strayFieldIn, UNNAMED } from './names.ts';
import { NullMarker, type Verdict } from './null-marker.ts';

/** The cells of a row, by their names in the file. */
export type Cells = ReadonlyMap<string, Cell>;

/** What the operator says about a file. Columns have the names of the file, or those of their fields. */
export interface ConversionOptions
  extends Pick<Conventions, 'dialect' | 'decimal' | 'dateOrder' | 'timeZone' | 'nullMarker'> {
  readonly skip?: readonly string[] | undefined;
  readonly convert?: readonly string[] | undefined;
  readonly dates?: ReadonlyMap<string, DateForm> | undefined;
}

/** What a reader notices about a file: see `Conventions`. */
export interface FileTraits {
  hasCommas?: boolean;
  quotesAll?: boolean;
  hasFloats?: boolean;
  isJson?: boolean;
  hasByteOrderMark?: boolean;
  hasUnnamedColumn?: boolean;
}

/** Asks the table about a row without storing it. Returns its problems, or undefined if the schema fails without naming any. */
export type RowCheck = (row: OpenRow) => Promise<readonly Problem[] | undefined>;

/** A cell with its field and column. */
interface Entry {
  readonly field: string;
  readonly name: string;
  readonly column: Column;
  readonly cell: Cell;
}

/** How validators say that a value has the wrong type, which is expected of most readings of a cell. */
const WRONG_TYPE = /expected \w+(,| but) received|must be an? \w+( \(was|$)/i;
const POSTGRES_TIME = /^\d{4}-\d\d-\d\d \d\d:\d\d:[\d.]+[-+]\d\d$/;
const EXAMPLES = new Map<unknown, string>([
  ['number', '-1234.5'],
  ['bigint', '-1234'],
  ['boolean', 'true or false'],
  ['date', '2026-01-31 or 2026-01-31T18:00:00Z'],
]);
const LIKE_NULL = /^(?:#?N\/?A|null|none|nil|\\N|[-.?])$/i;
const MAX_COLUMNS = 10_000;

/** Converts the rows of one file for one table, and explains why the table refuses one. */
export class Conversion {
  /** The fields whose values the schema may change. */
  readonly convert: readonly string[];
  readonly #tableName: string;
  readonly #table: ImportStatus;
  readonly #options: ConversionOptions;
  readonly #traits: FileTraits;
  readonly #fields: readonly string[];
  readonly #columns = new Map<string, Column>();
  readonly #notes = new Set<string>();
  /** The columns share these as their prototype, because they are complete only after the survey. */
  readonly #conventions: Conventions;
  readonly #unseen: Set<string>;
  readonly #nullMarker = new NullMarker<Cells>();
  #hasEmptyText: boolean = false;
  #hasPostgresTime: boolean = false;
  #latest: { readonly names: readonly string[]; readonly fields: readonly string[] } = { names: [], fields: [] };

  constructor(tableName: string, table: ImportStatus, options: ConversionOptions, traits: FileTraits) {
    const { decimal, dateOrder, timeZone, nullMarker, skip = [], convert = [], dates } = options;
    this.#tableName = tableName;
    this.#table = table;
    this.#options = options;
    this.#traits = traits;
    this.#fields = fieldsIn(table);
    this.convert = [...new Set([...convert, ...fieldsFor(convert, this.#fields)])];
    this.#unseen = new Set([...skip, ...convert, ...(dates?.keys() ?? [])]);
    const nullWords = nullMarker && nullMarker !== 'none' ? nullMarker.split(',') : [];
    this.#conventions = {
      decimal,
      dateOrder,
      timeZone,
      nullMarker,
      nullWords,
      isTyped: table.hasValidator,
      hidden: table.checks.hidden,
    };
  }

  /** Must see every row before `settle`. */
  survey(cells: Cells, line: number | string): void {
    for (const { name, column, cell } of this.#entriesOf(cells)) {
      if ('text' in cell) {
        this.#nullMarker.survey(name, cell.text, cell.isQuoted === true, line, cells);
      }
      if (!column.isMarker(cell)) {
        column.survey(cell);
      }
    }
    for (const cell of cells.values()) {
      this.#hasEmptyText ||= 'text' in cell && cell.text === '' && cell.isQuoted === true;
      this.#hasPostgresTime ||= 'text' in cell && POSTGRES_TIME.test(cell.text);
    }
  }

  /** Ends the survey. Returns a problem with the options, if there is one. */
  async settle(check: RowCheck): Promise<string | undefined> {
    const { isJson, hasByteOrderMark, quotesAll } = this.#traits;
    // Neither a spreadsheet nor an export writes "", and no database writes a byte order mark.
    const isDump = (this.#hasEmptyText && !quotesAll) || (this.#hasPostgresTime && !hasByteOrderMark);
    const shown = isDump ? 'database' : hasByteOrderMark ? 'spreadsheet' : undefined;
    const dialect = isJson ? 'json' : (this.#options.dialect ?? shown);
    Object.assign(this.#conventions, this.#traits, { dialect });
    if (!isJson && !this.#table.hasValidator) {
      const ofText = dialect === 'database' ? '' : ", and '42 is text";
      this.#notes.add(
        `Table '${this.#tableName}' has no Standard Schema, so spelling decides each type: 42 is a number${ofText}.`,
      );
    }
    if (this.#traits.hasUnnamedColumn) {
      this.#unseen.delete(UNNAMED);
    }
    const [unseen] = this.#latest.names.length > 0 ? this.#unseen : [];
    return unseen === undefined
      ? await this.#settleNull(check)
      : `the file has no column '${unseen}'${didYouMean(unseen, this.#latest.names) || '; remove it from --skip, --convert or --dates'}`;
  }

  /** What the operator has to know about the readings so far. */
  get notes(): string[] {
    return [...this.#notes, ...[...this.#columns.values()].flatMap((column) => [...column.notes])];
  }

  /** Returns the readings of a row, or why it has none. */
  rowOf(cells: Cells): OpenRow | string {
    const entries = this.#entriesOf(cells);
    const row = Object.fromEntries(entries.map(({ field, column, cell }) => [field, column.placeOf(cell)]));
    if (Object.keys(row).length < entries.length) {
      const { field } = entries.find((entry, i) => entries.findIndex((it) => it.field === entry.field) < i)!;
      return `two columns are named '${field}'; remove or rename one`;
    }
    for (const entry of entries) {
      const objection = entry.column.objectionTo(entry.cell);
      if (objection !== undefined) {
        return `${this.#subjectOf(entry, [entry.field])}: ${objection}`;
      }
    }
    const stray = strayFieldIn(this.#table, row);
    if (stray !== undefined && !this.convert.includes(stray.path[0]!)) {
      const { name } = entries.find(({ field }) => field === stray.path[0])!;
      return `${this.#unknown(stray.path, name)}. Otherwise '${stray.missing}' would get its default; to allow that, add --convert ${quoted(name)}`;
    }
    return row;
  }

  /**
   * Returns the bytes by which a later run recognizes a row, or some of its fields.
   * @throws AeronError NOT_PLAIN_DATA
   */
  identityOf(cells: Cells, fields?: readonly string[]): Uint8Array {
    const names = this.#fieldsOf(cells);
    const values = new Map(Array.from(cells.values(), (cell, i) => [names[i]!, identityOf(cell)]));
    const pairs = (fields ?? [...values.keys()].sort()).map((field) => [field, values.get(field)]);
    return encode(pairs.filter(([, value]) => value !== undefined));
  }

  /** Looks for further readings of a refused row, which then apply to the rest of the file. Returns whether it has any. */
  reconsider(cells: Cells, problems: readonly Problem[]): boolean {
    const entries = this.#entriesOf(cells);
    const length = (): number => encode(entries.map(({ column, cell }) => column.placeOf(cell))).length;
    const before = length();
    for (const { column } of entries) {
      column.widen();
    }
    for (const { field, column, cell } of length() === before ? entries : []) {
      const own = problems.filter(({ path }) => path.length === 0 || path[0] === field);
      if (own.length > 0) {
        column.concede(cell, own);
      }
    }
    return length() !== before;
  }

  /** Names the column, its value, the problem and what to do. */
  explain(cells: Cells, problems: readonly Problem[]): string {
    const rank = ({ path, kind, text }: Problem): number =>
      2 * path.length + (/refused|unfit/.test(kind) && WRONG_TYPE.test(text) ? 0 : 1);
    const entries = this.#entriesOf(cells);
    const lacksKey = !entries.some(({ field }) => this.#table.key.includes(field));
    const list = lacksKey ? entries.find(({ cell }) => isListOfObjects(cell)) : undefined;
    const ofList = list ? `. If '${list.name}' contains the rows, write only that array to the file` : '';
    const sentences = [...new Set(problems.map(({ path }) => path[0]))].map((field) => {
      const [problem] = problems.filter(({ path }) => path[0] === field).sort((a, b) => rank(b) - rank(a));
      const entry = entries.find((each) => each.field === field);
      return (
        this.#sentenceFor(problem!, entry) + (entry || field === undefined ? '' : this.#adviceForAbsent(field, entries))
      );
    });
    const isOfUnion = sentences.length > 1 && problems.every(({ kind }) => kind === 'unfit');
    return `${isOfUnion ? 'the row fits no variant of the schema. Either ' : ''}${sentences.slice(0, 3).join(isOfUnion ? '. Or ' : '. Also, ')}${ofList}`;
  }

  /** Shows the cell of a field, unless it is hidden. */
  shown(cells: Cells, field: string): string {
    const entry = this.#entriesOf(cells).find((each) => each.field === field);
    return this.hides([field]) ? '(hidden)' : show(entry && this.#valueAt(entry, [field]));
  }

  hides(path: Path): boolean {
    return [this.#tableName, ...path].some((step) => this.#table.checks.hidden.includes(step));
  }

  async #settleNull(check: RowCheck): Promise<string | undefined> {
    const { nullMarker, dialect } = this.#options;
    if (nullMarker === undefined) {
      const decision = await this.#nullMarker.decide(this.#conventions, (...trial) => this.#verdictOn(check, ...trial));
      if (typeof decision === 'string') {
        return decision;
      }
      Object.assign(this.#conventions, { nullWords: decision.words });
      for (const note of decision.notes) {
        this.#notes.add(note);
      }
    } else if (this.#traits.isJson) {
      return '--null is only for CSV, because JSON has its own null; remove it';
    }
    const hasEscapes = this.#conventions.nullWords!.includes('\\N') && dialect === undefined;
    Object.assign(this.#conventions, { hasEscapes });
    return undefined;
  }

  /** The rest of the row is the real one, because it may choose the variant of a union. */
  async #verdictOn(check: RowCheck, cells: Cells, name: string, value: unknown): Promise<Verdict> {
    const entries = this.#entriesOf(cells);
    const { field } = entries.find((entry) => entry.name === name)!;
    const row = Object.fromEntries(entries.map((each) => [each.field, each.column.widestPlaceOf(each.cell)]));
    const own = (await check({ ...row, [field]: [value] }))?.filter(({ path }) => path[0] === field);
    if (own === undefined || own.length === 0) {
      return own === undefined ? 'unknown' : 'kept';
    }
    // A schema that turns NA into 'na' does take text.
    const isOfType = ({ kind, text }: Problem): boolean =>
      kind === 'changed' ? /^[^'"]/.test(text) : kind === 'refused' || kind === 'unfit';
    return own.every(isOfType) ? 'refused' : 'unknown';
  }

  #sentenceFor({ path, kind, text }: Problem, entry: Entry | undefined): string {
    const message = text || 'the schema refuses it';
    if (entry === undefined) {
      return path.length === 0
        ? `the schema refuses the row: ${message}`
        : `there is no column for field '${path[0]}': ${message}`;
    }
    if (kind === 'dropped') {
      return this.#unknown(path, entry.name);
    }
    if (kind === 'misnamed') {
      return `column '${entry.name}': the schema has ${text ? `'${text}'` : 'another spelling'} for '${path.join('.')}', and would fill that in; rename it`;
    }
    const value = this.#valueAt(entry, path);
    const problem = kind === 'changed' ? `the schema would store ${text || 'another value'} instead` : message;
    const advice = this.#adviceFor(entry, value, { path, kind, text });
    return `${this.#subjectOf(entry, path)}: ${problem}${advice === undefined ? '' : `. ${advice}`}`;
  }

  #adviceForAbsent(field: string, entries: readonly Entry[]): string {
    const known = fieldsIn(this.#table);
    const similar = entries.find((entry) => !known.includes(entry.field) && didYouMean(entry.name, [field]) !== '');
    if (similar !== undefined) {
      return `. If column '${similar.name}' is meant, rename it`;
    }
    const hasKey = this.#table.key.every((part) => entries.some((entry) => entry.field === part));
    return hasKey ? '. A new row needs it; only --replace can leave it out, for a stored row' : '';
  }

  #adviceFor({ name, field, column, cell }: Entry, value: unknown, { path, kind, text }: Problem): string | undefined {
    const advice = typeof value === 'string' ? column.adviceFor(value, { path, kind, text }) : undefined;
    const isEmpty = 'text' in cell && cell.text === '' && !cell.isQuoted;
    const convert = `--convert ${quoted(name)}`;
    if (advice !== undefined && (kind === 'changed' || text === '' || /date|number|bigint/i.test(text))) {
      return this.hides(path) ? advice.replace(/^It may be .*? and the/, 'The') : advice;
    }
    if (kind === 'changed' && this.convert.includes(field)) {
      return 'Even --convert does not let a schema change the type; write the value that is meant';
    }
    if (isEmpty || value === null || column.isMarker(cell)) {
      const ofMarker = column.isMarker(cell) ? 'That is a missing value in this file, unless it is in quotes. ' : '';
      const start = `${ofMarker}Write a value, or make the field nullable`;
      if (kind === 'changed') {
        return `${start}. If the field has a default that is meant, add ${convert}`;
      }
      const isText = isEmpty && this.#conventions.dialect === 'database' && /string/.test(text);
      return isText ? `${start}. If it is empty text rather than NULL, write "" or add --dialect spreadsheet` : start;
    }
    if (kind === 'changed') {
      return `Write the value that is meant, or let the schema adjust it with ${convert}`;
    }
    if (/Uint8Array/.test(text)) {
      return `Write bytes as \\x00ff or X'00ff'; in SQLite, select nullif(quote(${name}), 'NULL')`;
    }
    const type = /(?:expected|must be an?) (\w+)/.exec(text)?.[1]?.toLowerCase();
    const isLikeNull = 'text' in cell && !cell.isQuoted && LIKE_NULL.test(cell.text) && !this.hides(path);
    const ofNull = isLikeNull
      ? `. If it is a missing value, and the field allows that, add --null ${quoted(cell.text)}`
      : '';
    return EXAMPLES.has(type) ? `Write it as ${EXAMPLES.get(type)}${ofNull}` : undefined;
  }

  #unknown(path: Path, name: string): string {
    const advice = adviceForName(this.#table, path);
    return path.length === 1 ? `${advice} add --skip ${quoted(name)}` : `column '${name}': ${advice} remove it`;
  }

  #subjectOf(entry: Entry, path: Path): string {
    const { name, cell } = entry;
    const subject = `column '${name}'${path.length > 1 ? ` at ${path.join('.')}` : ''}`;
    const value = this.#valueAt(entry, path);
    if ('text' in cell && cell.text === '') {
      return `${subject} ${cell.isQuoted ? 'has empty text' : 'is empty'}`;
    }
    const hasHidden = this.#table.checks.hidden.some(
      (hidden) => typeof value === 'string' && value.includes(`"${hidden}`),
    );
    const isShown = !this.hides(path) && !hasHidden && (value === null || typeof value !== 'object');
    return value === undefined ? `${subject} is missing` : isShown ? `${subject} has ${show(value)}` : subject;
  }

  /** Prefers the text of a value, which is how the file has it. */
  #valueAt({ column, cell }: Entry, path: Path): unknown {
    if ('text' in cell && path.length === 1) {
      return cell.text;
    }
    let place = column.placeOf(cell);
    for (const step of path.slice(1)) {
      const containers = [place].flat().filter((reading) => /array|object/.test(typeOf(reading))) as OpenRow[];
      place = containers.find((reading) => Object.hasOwn(reading, step))?.[step];
    }
    return Array.isArray(place) ? (place.find((reading) => typeof reading === 'string') ?? place[0]) : place;
  }

  #fieldsOf(cells: Cells): readonly string[] {
    const names = [...cells.keys()];
    if (names.length !== this.#latest.names.length || names.some((name, i) => name !== this.#latest.names[i])) {
      this.#latest = { names, fields: fieldsFor(names, this.#fields) };
    }
    return this.#latest.fields;
  }

  #entriesOf(cells: Cells): Entry[] {
    const { skip = [] } = this.#options;
    const fields = this.#fieldsOf(cells);
    return [...cells].flatMap(([name, cell], i) => {
      const field = fields[i]!;
      this.#unseen.delete(name);
      this.#unseen.delete(field);
      const isSkipped = skip.includes(name) || skip.includes(field);
      return isSkipped ? [] : [{ field, name, column: this.#columnFor(name, field), cell }];
    });
  }

  #columnFor(name: string, field: string): Column {
    // The keys of JSON Lines may be data, such as ids. Those beyond the limit share a column.
    const key = this.#columns.has(name) || this.#columns.size < MAX_COLUMNS ? name : '';
    let column = this.#columns.get(key);
    if (column === undefined) {
      const converts = key === name && this.convert.includes(field);
      const { dates } = this.#options;
      const dateForm = key === name ? (dates?.get(name) ?? dates?.get(field)) : undefined;
      const isKey = key === name && this.#table.key.includes(field);
      column = new Column(key, Object.assign(Object.create(this.#conventions), { converts, dateForm, isKey }));
      this.#columns.set(key, column);
      if (field !== name && this.#traits.isJson) {
        this.#notes.add(`Column '${name}' fills the field '${field}'.`);
      }
    }
    return column;
  }
}

function isListOfObjects(cell: Cell): boolean {
  return 'json' in cell && Array.isArray(cell.json) && cell.json[0] instanceof Map;
}
