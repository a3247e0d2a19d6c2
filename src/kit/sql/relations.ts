import { printable } from '../../agrona/internal.ts';
import { storeOf, type TableStore } from '../table/mod.ts';
import { kindOf } from './values.ts';

/** The limit of SQLite. Objects whose fields are named by users can exceed it. */
export const MAX_COLUMNS = 2000;

/** The fields that an entry of a Map gets for its key, and for a value that is not an object. */
const KEY = Symbol('key');
const VALUE = Symbol('value');

type Field = string | symbol;
type Row = Readonly<Record<Field, unknown>>;

export interface Column {
  /** The name in SQL. */
  readonly name: string;
  readonly field: Field;
  /** The bits of `Kind` for its values. */
  readonly kinds: number;
  /** Whether it is the whole key. */
  readonly isKey: boolean;
}

/** A table or a Map of the state, as SQL sees it. */
export interface Relation {
  /** The name in SQL. */
  readonly name: string;
  readonly size: number;
  readonly keyFields: readonly Field[];
  /** Returns the fields that are known without reading rows. */
  knownFields(): Iterable<string>;
  /** Yields the rows, except those under a hidden key. They still have their hidden fields. */
  rows(): Iterable<Row>;
}

/** Returns the tables and the Maps at the top of a state. It reads no rows. */
export function relationsIn(state: unknown, hidden: ReadonlySet<unknown>): Relation[] {
  const nameFor = uniqueNames();
  return Object.entries(isRecord(state) ? state : {}).flatMap(([field, value]) => {
    const store = storeOf(value);
    // The order of the rows would reveal a hidden key.
    const isHidden = [field, ...(store?.primary.fields ?? [])].some((each) => hidden.has(each));
    if (isHidden || (store === undefined && !(value instanceof Map))) {
      return [];
    }
    // SQLite reserves these names.
    const name = nameFor(field.replace(/^sqlite_/i, '_$&'));
    return store === undefined ? ofMap(name, value as Map<unknown, unknown>, hidden) : ofTable(name, store, hidden);
  });
}

function ofTable(name: string, store: TableStore, hidden: ReadonlySet<unknown>): Relation {
  return {
    name,
    size: store.size,
    keyFields: store.primary.fields,
    knownFields: () => [
      ...declaredFields(store),
      ...store.codec.shapes.flat(),
      ...store.indexes.flatMap(({ fields }) => fields),
    ],
    *rows() {
      for (const row of store.rows()) {
        if (!hidden.has(store.keyIn(row))) {
          yield row;
        }
      }
    },
  };
}

function ofMap(name: string, map: ReadonlyMap<unknown, unknown>, hidden: ReadonlySet<unknown>): Relation {
  return {
    name,
    size: map.size,
    keyFields: [KEY],
    knownFields: () => [],
    *rows() {
      for (const [key, value] of map) {
        if (!hidden.has(key)) {
          yield isRecord(value) ? { [KEY]: key, ...value } : { [KEY]: key, [VALUE]: value };
        }
      }
    },
  };
}

/** A statement must also work while no row has a field that it names. */
function declaredFields({ schema }: TableStore): string[] {
  try {
    // Zod and ArkType each need an option to pass over what JSON lacks, such as dates.
    const libraryOptions = { unrepresentable: 'any', fallback: (context: { base: unknown }): unknown => context.base };
    const { jsonSchema } = Object(schema)['~standard'];
    return Object.keys(jsonSchema.output({ target: 'draft-2020-12', libraryOptions }).properties);
  } catch {
    return []; // The schema cannot describe itself.
  }
}

/**
 * Finds the columns by reading the rows. Hidden fields get none.
 * @param maxRows the number of rows to read
 */
export function columnsOf(relation: Relation, hidden: ReadonlySet<unknown>, maxRows: number = Infinity): Column[] {
  const { keyFields } = relation;
  const found = new Map([...keyFields, ...relation.knownFields()].map((field) => [field, { kinds: 0 }]));
  const add = (row: Row, field: Field): void => {
    let column = found.get(field);
    if (column === undefined) {
      column = { kinds: 0 };
      found.set(field, column);
    }
    column.kinds |= kindOf(row[field]);
  };
  let count = 0;
  for (const row of relation.rows()) {
    for (const field of keyFields[0] === KEY ? Reflect.ownKeys(row) : Object.keys(row)) {
      add(row, field);
    }
    if (++count === maxRows) {
      break;
    }
  }
  const nameFor = uniqueNames();
  return [...found]
    .filter(([field]) => !hidden.has(field))
    .map(([field, { kinds }]) => ({
      name: nameFor(typeof field === 'string' ? field : field.description!),
      field,
      kinds,
      isKey: keyFields.length === 1 && field === keyFields[0],
    }));
}

/** Returns a function that makes names printable and distinct. SQL ignores case, so `ID` after `id` becomes `ID:1`. */
export function uniqueNames(): (wanted: string) => string {
  const taken = new Set<string>();
  return (wanted) => {
    const base = printable(wanted).replace(/\p{Surrogate}/gu, '\ufffd');
    let name = base;
    for (let count = 1; taken.has(name.toLowerCase()); count++) {
      name = `${base}:${count}`;
    }
    taken.add(name.toLowerCase());
    return name;
  };
}

export function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Lists names as a statement has to spell them. */
export function listOf(named: ReadonlyArray<{ readonly name: string }>): string {
  const names = named.slice(0, 100).map(({ name }) => (/^[a-z_]\w*$/i.test(name) ? name : quoted(name)));
  return [...names, ...(named.length > names.length ? [`and ${named.length - names.length} more`] : [])].join(', ');
}

function isRecord(value: unknown): value is Row {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}
