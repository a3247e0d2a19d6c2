import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, isHidden, Rejection } from '../../definition/mod.ts';
import { unorderedHashOf } from '../../encoding/mod.ts';
import { type Row, storeOf, type TableStore, type TableView } from '../../table/mod.ts';
import { chooseRow, type OpenRow, readingOf } from './row-choice.ts';
import { changesOf, type FieldChange, type Path, type Problem, typeOf } from './row-values.ts';

const MAX_CHANGES = 50;
const MAX_KEYS = 1000;

export interface ImportRows {
  readonly table: string;
  /** The rows, under the name of the table, so that the history withholds those of a hidden one. */
  readonly batch?: Readonly<Record<string, readonly OpenRow[]>>;
  /** The fields whose values the schema may change. */
  readonly convert?: readonly string[];
  /** 'preview' changes nothing, and gives a stamp for each row. With these, rows replace stored ones, and need no mark. */
  readonly replace?: 'preview' | readonly string[];
  /** The rows of an importer that knows only format 6. */
  readonly rows?: readonly object[];
  /** Whether `rows` are `Readings`. */
  readonly isText?: boolean;
}

/** The details of the rejection INVALID_CELL. */
export interface RowRefusal {
  readonly index: number;
  readonly problems: readonly Problem[];
}

/** What replacing would do with a row. A list of these is the details of the rejection DRY_RUN. */
export interface RowPreview {
  /** Its primary key, by field. */
  readonly key: Row;
  /** Stands for the stored row and its replacement. */
  readonly stamp: string;
  /** The first changes; missing for a new row. */
  readonly changes?: readonly FieldChange[];
  readonly changeCount?: number;
}

/**
 * Writes the rows of a request by the rule `checkedImports`.
 * @throws Rejection INVALID_INPUT, INVALID_CELL, INVALID_ROW, DUPLICATE_KEY, ROW_CHANGED, DRY_RUN
 */
export function importBatch(service: AnyService, table: TableView, request: ImportRows): void {
  const { batch, convert = [], replace } = request;
  const store = storeOf(table)!;
  const rows = batch === undefined ? openRowsOf(request) : batch?.[request.table];
  if (!Array.isArray(rows) || !Array.isArray(convert) || rows.some((row) => typeOf(row) !== 'object')) {
    throw new Rejection('INVALID_INPUT', []);
  }
  const hides = (path: Path): boolean => [request.table, ...path].some((step) => isHidden(service, step));
  const previews: RowPreview[] = [];
  for (const [index, open] of (rows as OpenRow[]).entries()) {
    const before = replace === undefined ? undefined : storedRowFor(table, store, open);
    const key = before && keyOf(store, before);
    const choice = chooseRow(store, { ...open, ...(readingOf(key) as Row) }, before ?? {}, convert);
    if ('problems' in choice) {
      const problems = choice.problems.map((each) => withheld(each, service, hides));
      throw batch === undefined ? olderRefusal(problems) : new Rejection('INVALID_CELL', { index, problems });
    }
    const stamp = replace === undefined ? '' : [0, 1].map((seed) => unorderedHashOf([before, choice.row], seed)).join();
    if (replace !== undefined && replace !== 'preview' && replace?.[index] !== stamp) {
      throw new Rejection('ROW_CHANGED');
    }
    const after = before === undefined ? table.insert(choice.row) : table.update(store.keyIn(before), () => choice.row);
    if (replace === 'preview') {
      const changes = before && changesOf(before, after, [], hides);
      const listed = changes && { changes: changes.slice(0, MAX_CHANGES), changeCount: changes.length };
      previews.push({ key: keyOf(store, after), stamp, ...listed });
    }
  }
  if (replace === 'preview') {
    throw new Rejection('DRY_RUN', { [request.table]: previews });
  }
}

/** The history shows problems, whose messages may quote values, and whose paths may have the keys in a hidden field. */
function withheld(problem: Problem, { hidden = [] }: AnyService, hides: (path: Path) => boolean): Problem {
  const end = 1 + problem.path.findIndex((_, i) => hides(problem.path.slice(0, i + 1)));
  if (end > 0 && end < problem.path.length) {
    return { path: problem.path.slice(0, end), kind: 'refused', text: '' };
  }
  const isSecret = hides(problem.path) || hidden.some((name) => problem.text.includes(`"${name}"`));
  return isSecret ? { ...problem, text: '' } : problem;
}

/** Converts the request of an importer that knows only format 6. */
function openRowsOf({ rows, isText }: ImportRows): unknown {
  if (!Array.isArray(rows)) {
    return undefined;
  }
  const fieldsOf = (row: object): unknown[][] =>
    Object.entries(Object(row)).map(([field, values]) => [field, [values].flat().map(readingOf)]);
  return rows.map((row) => (isText ? Object.fromEntries(fieldsOf(row)) : readingOf(row)));
}

/** Such an importer prints the details of INVALID_ROW. */
function olderRefusal(problems: readonly Problem[]): Rejection {
  const sentences = problems.slice(0, 4).map(({ path, kind, text }) => {
    const subject = path.length > 0 ? `field '${path.join('.')}'` : 'the row';
    return `${subject} is ${kind} by the schema${text && ` (${text})`}`;
  });
  return new Rejection('INVALID_ROW', `${sentences.join('; ')}. For advice, import with the aeron-ts of the members`);
}

function keyOf({ primary }: TableStore, row: Row): Row {
  return Object.fromEntries(primary.fields.map((field) => [field, row[field]]));
}

/** The schema cannot choose among the readings of a key, because it may need the stored row to accept the given one. */
function storedRowFor(table: TableView, { primary }: TableStore, open: OpenRow): Row | undefined {
  let keys: unknown[][] = [[]];
  for (const field of primary.fields) {
    keys = keys.flatMap((start) => [open[field]].flat().map((value) => [...start, value])).slice(0, MAX_KEYS);
  }
  for (const key of keys) {
    try {
      const row = table.get(key);
      if (row !== undefined) {
        return row;
      }
    } catch (error) {
      if (!AeronError.hasCode(error, 'INVALID_KEY')) {
        throw error;
      }
    }
  }
  return undefined;
}
