import { AeronError } from '../../platform/mod.ts';
import { checkNames, type Validator } from '../definition/mod.ts';
import { show } from '../encoding/mod.ts';
import { declareEmpty } from './declarations.ts';
import { isRow } from './row-schema.ts';
import { emptyIndexes, type IndexSpec, TableStore } from './store.ts';
import type { Fields, IndexFields, Table, TableIndex, TableRemovals, ValuesOf } from './types.ts';
import { TableView, viewOf } from './views.ts';

/** An index may hide these, because programs had such names before the methods existed. */
const LATER_METHODS: readonly string[] = ['deleteRange', 'upsert'];

type Indexes<Row> = Readonly<Record<string, IndexFields<Row>>>;
type None = Record<never, never>;

/** Programs may implement the exported types, so those cannot gain a method. Their declarations spell this alias out. */
type Upserts<Row, Input> = {
  /**
   * Inserts a row, or replaces the whole row that has its key. Returns the stored row.
   * @throws as `insert`; Rejection DUPLICATE_KEY only for a unique index
   */
  upsert(row: Input): Readonly<Row>;
};

interface TableOptions<Key, Plain, Unique> {
  /** The field or fields that identify a row. */
  readonly key: Key;
  /** The fields of each index, by its name. One of them may be `each('name')` of an array. */
  readonly indexes?: Plain;
  /** Indexes in which no two rows may have the same values, unless one of the values is null. */
  readonly unique?: Unique;
}

/**
 * Declares a table: sorted, indexed rows that are stored outside the heap. It must be a top-level field of the state.
 *
 *     const orders = table(Order, { key: 'id', indexes: { byOwner: ['owner', 'at'] } });
 *     defineService({ state: () => ({ orders }), ... });
 *     state.orders.byOwner.page({ prefix: ['ada'], reverse: true, after });
 *
 * @param schema a Standard Schema that checks every write. Without a library, `(row: Order) => row` gives only the type.
 * @throws AeronError INVALID_DEFINITION
 */
export function table<
  Row extends object,
  Input,
  const Key extends Fields<Row>,
  const Plain extends Indexes<Row> = None,
  const Unique extends Indexes<Row> = None,
>(
  schema: Validator<Row, Input>,
  options: TableOptions<Key, Plain, Unique>,
): Table<Row, ValuesOf<Row, Key>, Input> &
  Upserts<Row, Input> &
  TableRemovals<Row, ValuesOf<Row, Key>, Input> & {
    readonly [Name in keyof (Plain & Unique)]: TableIndex<Row, ValuesOf<Row, (Plain & Unique)[Name]>> &
      Pick<TableRemovals<Row, ValuesOf<Row, (Plain & Unique)[Name]>>, 'deleteRange'>;
  };
export function table<
  Row extends object,
  const Key extends Fields<Row>,
  const Plain extends Indexes<Row> = None,
  const Unique extends Indexes<Row> = None,
>(
  schema: ((row: Row) => Row) | Validator<Row>,
  options: TableOptions<Key, Plain, Unique>,
): Table<Row, ValuesOf<Row, Key>> &
  Upserts<Row, Row> &
  TableRemovals<Row, ValuesOf<Row, Key>> & {
    readonly [Name in keyof (Plain & Unique)]: TableIndex<Row, ValuesOf<Row, (Plain & Unique)[Name]>> &
      Pick<TableRemovals<Row, ValuesOf<Row, (Plain & Unique)[Name]>>, 'deleteRange'>;
  };
export function table(
  schema: Validator | ((row: never) => unknown),
  options: TableOptions<unknown, object, object>,
): unknown {
  // ArkType's schemas are functions, and the first read of `~standard` does what handlers may not do.
  const isSchema = typeof (schema as Validator)?.['~standard']?.validate === 'function' || typeof schema === 'function';
  check(isSchema && isRow(options), "needs a schema and a key; write table(z.object({ ... }), { key: 'id' })");
  checkNames('table()', options, { key: 0, indexes: 0, unique: 0 }, 'INVALID_DEFINITION');
  const { key, indexes = {}, unique = {} } = options;
  const specs = [specOf('', key, true)];
  for (const named of [indexes, unique]) {
    check(isRow(named), "needs a name for each index; write { byOwner: ['owner'] }");
    for (const [name, fields] of Object.entries(named)) {
      const isFree =
        (!(name in TableView.prototype) || LATER_METHODS.includes(name)) && specs.every((spec) => spec.name !== name);
      check(isFree, `cannot have an index '${name}', because that name is taken; rename it`);
      specs.push(specOf(name, fields, named === unique));
    }
  }
  const store = new TableStore(undefined, schema, emptyIndexes(specs));
  declareEmpty(store);
  return viewOf(store);
}

function specOf(name: string, given: unknown, isUnique: boolean): IndexSpec {
  const parts = [given].flat();
  const isEach = (part: unknown): part is { each: unknown } => isRow(part) && 'each' in part;
  const fields = parts.map((part) => (isEach(part) ? part.each : part));
  const each = parts.findIndex(isEach);
  const isValid = fields.length > 0 && fields.every((field) => typeof field === 'string');
  check(isValid, `has ${name || 'key'}: ${show(given)}; name a field, or several in an array`);
  check(each < 0 || name !== '', 'has each() in its key, which must identify one row; use it in an index');
  check(each === parts.findLastIndex(isEach), `has each() twice in index '${name}'; declare an index for each array`);
  return { name, fields: fields as string[], isUnique, ...(each >= 0 && { each }) };
}

function check(isValid: boolean, problem: string): void {
  if (!isValid) {
    throw new AeronError('INVALID_DEFINITION', `table() ${problem}`);
  }
}
