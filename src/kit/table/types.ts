type KeyValue = string | number | bigint | boolean | Date | Uint8Array | null;
type KeyField<Row> = { [Name in keyof Row]-?: Row[Name] extends KeyValue ? Name : never }[keyof Row] & string;

/** One field of a row, or several. They cannot be optional: use null for a missing value. */
export type Fields<Row> = KeyField<Row> | readonly [KeyField<Row>, ...KeyField<Row>[]];

type ArrayField<Row> = {
  [Name in keyof Row]-?: NonNullable<Row[Name]> extends readonly KeyValue[] ? Name : never;
}[keyof Row] &
  string;
type IndexField<Row> = KeyField<Row> | { readonly each: ArrayField<Row> };

/** Like `Fields`, and one of them may be the result of `each`. */
export type IndexFields<Row> = IndexField<Row> | readonly [IndexField<Row>, ...IndexField<Row>[]];

type ElementOf<List> = List extends ReadonlyArray<infer Element> ? Element : never;
type ValueOf<Row, Name> = [Name] extends [{ readonly each: infer Field }]
  ? ElementOf<Row[Field & keyof Row]>
  : Row[Name & keyof Row];

export type ValuesOf<Row, Names> = Names extends readonly unknown[]
  ? { -readonly [At in keyof Names]: ValueOf<Row, Names[At]> }
  : [ValueOf<Row, Names>];

type KeyOf<Values> = Values extends [infer Only] ? Only : Readonly<Values>;

type Bounds<Value> = { readonly [Name in 'gt' | 'gte' | 'lt' | 'lte']?: Value | undefined };

type Conditions<Rest, Prefix extends unknown[] = []> =
  | ((Prefix extends [] ? { readonly prefix?: readonly [] } : { readonly prefix: Readonly<Prefix> }) &
      Bounds<Rest extends [infer Next, ...unknown[]] ? Next : never>)
  | (Rest extends [infer Next, ...infer Later] ? Conditions<Later, [...Prefix, Next]> : never);

/** The rows whose first fields equal `prefix`, and whose next field is within `gt`, `gte`, `lt` and `lte`. */
type RangeOptions<Values> = Conditions<Values> & {
  /** Starts with the highest key. */
  readonly reverse?: boolean | undefined;
  /** The maximum number of rows. By default 50 for `page`, and unlimited otherwise. */
  readonly limit?: number | undefined;
  /** Skips this number of rows, without reading them. With `after`, they are counted from the cursor. */
  readonly offset?: number | undefined;
  /** The `next` of the previous page. One from another prefix, index or direction rejects the call with INVALID_CURSOR. */
  readonly after?: string | null | undefined;
};

export interface TablePage<Row> {
  readonly rows: Readonly<Row>[];
  /** The `after` for the next page; null if this is the last. It stays valid while rows change. */
  readonly next: string | null;
}

/** The rows of a table, sorted by some fields and then by primary key. Rows are frozen copies. */
export interface TableIndex<Row, Values> extends Iterable<Readonly<Row>> {
  /** Returns the first row with this value, or with this array of values if there are several fields. */
  get(key: KeyOf<Values>): Readonly<Row> | undefined;
  range(options?: RangeOptions<Values>): Readonly<Row>[];
  /** Like `range`, with a cursor for the rest. */
  page(options?: RangeOptions<Values>): TablePage<Row>;
  /** Like `range`, but reads each row when a loop asks for it. The loop may write, but not add rows ahead of itself. */
  scan(options?: RangeOptions<Values>): IteratorObject<Readonly<Row>, undefined>;
  /** Counts the rows of a range without reading them. */
  count(options?: RangeOptions<Values>): number;
}

/** A table of the state, sorted by its primary key. Each of its indexes is a property. */
// biome-ignore lint/suspicious/noExplicitAny: `Table<Row>` accepts any key, for the old state in a migration
export interface Table<Row, Values = [any], Input = Row> extends TableIndex<Row, Values> {
  readonly size: number;
  has(key: KeyOf<Values>): boolean;
  /**
   * Stores the output of the schema, and returns it.
   * @throws Rejection DUPLICATE_KEY; AeronError INVALID_ROW, INVALID_KEY
   */
  insert(row: Input): Readonly<Row>;
  /**
   * Replaces some fields, other than those of the primary key, and returns the new row. Undefined leaves a field as it is.
   * @throws Rejection ROW_NOT_FOUND; as `insert`
   */
  update(key: KeyOf<Values>, changes: { readonly [Name in keyof Row]?: Row[Name] | undefined }): Readonly<Row>;
  /** Returns whether the row existed. */
  delete(key: KeyOf<Values>): boolean;
  /** Returns a new table of this definition with the given rows or values of a Map, for `state()` and migrations. */
  from(rows: ReadonlyMap<unknown, Input> | Iterable<Input>): this;
  from<Key, Value>(source: ReadonlyMap<Key, Value>, convert: (value: Value, key: Key) => Input): this;
  from<Value>(source: Iterable<Value>, convert: (value: Value, index: number) => Input): this;
}

/** Further methods of the result of `table()`; its indexes have `deleteRange`. They are not in `Table`, which programs may implement. */
// biome-ignore lint/suspicious/noExplicitAny: as for `Table`
export interface TableRemovals<Row, Values = [any], Input = Row> {
  /**
   * Deletes the rows of a range, and returns their number. `{}` selects all.
   * @throws AeronError INVALID_RANGE if a bound is undefined, or has another type than its field
   */
  deleteRange(options: RangeOptions<Values>): number;
  /** Replaces the row with the result of a function. Fields that are missing or undefined there are removed. */
  update(key: KeyOf<Values>, replace: (row: Readonly<Row>) => Input): Readonly<Row>;
}
