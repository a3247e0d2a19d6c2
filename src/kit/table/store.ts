import { AeronError } from '../../platform/mod.ts';
import { Rejection } from '../definition/mod.ts';
import { type Layout, type LogRules, shortLivedCopy, show, type TableSummary } from '../encoding/mod.ts';
import { Change, Version } from './change.ts';
import { keysOnlyIn, MAX_ENTRIES_LENGTH, packKeys } from './each.ts';
import { fieldsLengthAt, IndexBuilder, indexValue } from './index-builder.ts';
import { END, encodeField, isUnordered, MAX_KEY_LENGTH, NO_VALUE } from './keys.ts';
import { type Key, MAX_COUNTED_LENGTH, MAX_VALUE_LENGTH } from './page.ts';
import { type EncodedFields, type Fields, hasObjects, isObject, type Row, RowCodec, type Shape } from './row-codec.ts';
import { checkedRow, invalidRow, isIdentity, type RowSchema, repeatableRow } from './row-schema.ts';
import { Place, Tree } from './tree.ts';
import { shortcutOf } from './zod-shortcut.ts';

/** The definition of a primary key or an index. */
export interface IndexSpec {
  /** Empty for the primary key. */
  readonly name: string;
  readonly fields: readonly string[];
  readonly isUnique: boolean;
  /** The position among the fields of an array whose elements are indexed: see `each.ts`. */
  readonly each?: number;
}

/**
 * The primary key has an entry of key and row for each row. In an index, the key is the indexed fields followed by the primary
 * key, and the value is the length of the former: one byte, or two in little-endian order.
 */
export interface Index extends IndexSpec {
  readonly tree: Tree;
}

type Slots = readonly (readonly number[])[];

/** What a row has under the name of a field that it lacks. */
const ABSENT: Row = {};

/** The rows and indexes of a table. */
export class TableStore implements TableSummary {
  /** The field of the state; undefined for a table that is only declared. */
  readonly field: string | undefined;
  readonly title: string;
  /** Undefined in a migration, whose rows are between two schemas. */
  readonly schema: RowSchema | undefined;
  /** The first one is the primary key. */
  readonly indexes: readonly Index[];
  readonly primary: Index;
  readonly hasEach: boolean;
  readonly codec: RowCodec;
  /** The sum of the hashes of all rows. */
  hash: number;
  /** While a deploy checks the rows: collects the primary keys that calls write. */
  written: Set<Key> | undefined;
  /** While a deploy converts the table: is told of each write before it happens. */
  conversion: { onWrite(key: Key, bytes: Uint8Array | undefined): void } | undefined;
  /** Changes with each write, so that an iterator knows when to find its place again. */
  revision: number = 0;
  private readonly keepsRows: boolean;
  private readonly noKeys: readonly Key[];
  /** By the number of a shape. */
  private readonly slots: Array<{ readonly layout: Layout; readonly slots: Slots }> = [];
  private lastRead: { readonly key: Key; readonly revision: number; readonly fields: Fields } | undefined = undefined;

  constructor(
    field: string | undefined,
    schema: RowSchema | undefined,
    indexes: readonly Index[],
    shapes?: readonly Shape[],
    hash: number = 0,
  ) {
    this.field = field;
    this.title = field === undefined ? 'a table' : `table '${field}'`;
    this.schema = schema;
    this.keepsRows = isIdentity(schema);
    this.indexes = indexes;
    this.primary = indexes[0]!;
    this.hasEach = indexes.some(({ each }) => each !== undefined);
    this.noKeys = indexes.map(() => '');
    this.codec = new RowCodec(shapes);
    this.hash = hash;
  }

  get size(): number {
    return this.primary.tree.size;
  }

  get length(): number {
    let sum = 0;
    for (const { tree } of this.indexes) {
      sum += tree.length;
    }
    return sum;
  }

  /**
   * Encodes the first fields of a key.
   * @param rules as for `extendKey`
   * @throws AeronError INVALID_KEY
   */
  encodeKey({ fields }: IndexSpec, values: readonly unknown[], rules?: LogRules): Key {
    let key = '';
    for (let i = 0; i < values.length; i++) {
      key = this.extendKey(key, fields[i]!, values[i], rules);
    }
    return key;
  }

  /**
   * @param rules those of a call that only searches for the key. One that cannot be stored then equals no stored one.
   * @throws AeronError INVALID_KEY
   */
  extendKey(key: Key, field: string, value: unknown, rules?: LogRules): Key {
    const encoded = encodeField(value);
    if (encoded !== undefined && key.length + encoded.length <= MAX_KEY_LENGTH) {
      return key + encoded;
    }
    if (rules?.unstorableKeys && (encoded !== undefined || isUnordered(value))) {
      // It differs from every stored key before the cut, so it keeps its place in their order.
      return (key + (encoded ?? NO_VALUE)).slice(0, MAX_KEY_LENGTH + 1);
    }
    if (Array.isArray(value)) {
      throw new AeronError(
        'INVALID_KEY',
        `key field '${field}' of ${this.title} is an array; index its elements with each('${field}'), and look up one element at a time`,
      );
    }
    const what =
      typeof value === 'object' ? 'an object or invalid date' : typeof value === 'number' ? 'NaN' : typeof value;
    const problem =
      encoded === undefined
        ? `is ${what}; use a string, number, bigint, boolean, date, bytes or null. Indexed fields may be nullable, but not optional`
        : `makes the key longer than ${MAX_KEY_LENGTH} bytes; use a shorter value, or a hash of it`;
    throw new AeronError('INVALID_KEY', `key field '${field}' of ${this.title} ${problem}`);
  }

  /** Returns a key as handlers pass it: a value, or an array of several. */
  keyIn(row: Row, { fields }: IndexSpec = this.primary): unknown {
    return fields.length === 1 ? row[fields[0]!] : fields.map((field) => row[field]);
  }

  get(key: Key): Row | undefined {
    const place = this.primary.tree.find(key);
    return place.slot < 0 ? undefined : this.rowAt(this.primary, place);
  }

  /** Like `get`, and remembers the fields for `versionAt`, because a handler often reads a row before it writes it. */
  getBeforeWrite(key: Key): Row | undefined {
    const { page, slot } = this.primary.tree.find(key);
    if (slot < 0) {
      return undefined;
    }
    const fields = this.codec.read(page.bytes, page.valueStart(slot), page.valueEnd(slot));
    // The handler could change a date, or compare objects by identity.
    this.lastRead = hasObjects(fields.values) ? undefined : { key, revision: this.revision, fields };
    return Object.freeze(fields.layout.make(fields.values));
  }

  /** @throws AeronError MALFORMED_DATA */
  rowAt(index: Index, place: Place): Row {
    const { page, slot } = this.placeOfRow(index, place);
    return this.codec.decode(page.bytes, page.valueStart(slot), page.valueEnd(slot));
  }

  /** Returns the entry of the primary key that an entry of an index names. @throws AeronError MALFORMED_DATA */
  placeOfRow(index: Index, place: Place): Place {
    const { page, slot } = place;
    const found = index === this.primary ? place : this.primary.tree.find(page.keyAt(slot, fieldsLengthAt(page, slot)));
    if (found.slot < 0) {
      throw new AeronError('MALFORMED_DATA', `index '${index.name}' of ${this.title} names a row that is missing`);
    }
    return found;
  }

  /** Yields the rows in key order, beginning at a rank. The table must not change meanwhile. */
  *rows(from: number = 0): Generator<Row> {
    const place = new Place();
    for (let rank = from; rank < this.size; rank++) {
      yield this.rowAt(this.primary, ++place.slot < place.page.count ? place : this.primary.tree.seek(rank, place));
    }
  }

  versionAt(key: Key): Version | undefined {
    const { page, slot } = this.primary.tree.find(key);
    if (slot < 0) {
      return undefined;
    }
    const bytes = shortLivedCopy(page.bytes, page.valueStart(slot), page.valueEnd(slot));
    const { lastRead } = this;
    const isKnown = lastRead?.revision === this.revision && lastRead.key === key;
    const { layout, values } = isKnown ? lastRead.fields : this.codec.read(bytes, 0, bytes.length);
    return this.versionOf({ layout, values, bytes }, undefined, key);
  }

  /**
   * Checks a new row, or the replacement of one, and changes nothing.
   * @param rules those of the call, if a schema that changes its argument is to be detected
   * @param mayExist whether a new row replaces the one with its key
   * @throws AeronError INVALID_ROW, INVALID_KEY, NOT_PLAIN_DATA; Rejection DUPLICATE_KEY
   */
  prepare(before: Version | undefined, given: unknown, rules?: LogRules, mayExist: boolean = false): Change {
    const { title, revision } = this;
    const row =
      rules?.repeatableSchemas && !this.keepsRows
        ? repeatableRow(this.schema, given, title, rules.singleValidation)
        : checkedRow(this.schema, given, title);
    const fields = this.codec.encode(row, before);
    this.checkLength(fields, rules);
    if (revision !== this.revision) {
      throw invalidRow(title, 'a getter in it writes to the table');
    }
    const after = this.versionOf(fields, before);
    return this.checkedChange(mayExist ? this.versionAt(after.keys[0]!) : before, after);
  }

  /**
   * Like `prepare`, for new primitive values in fields that a row already has. It needs neither a merged row nor a run of the
   * schema. Returns undefined unless the schema is certain to return the result as it is.
   */
  prepareEdit(
    before: Version,
    names: readonly string[],
    given: readonly unknown[],
    rules?: LogRules,
  ): Change | undefined {
    const tests = this.keepsRows ? undefined : shortcutOf(this.schema!)?.tests;
    if ((tests === undefined && !this.keepsRows) || this.codec.hasNames(before)) {
      return undefined;
    }
    const shape = before.layout.names;
    const values = before.values.slice();
    for (let i = 0; i < names.length; i++) {
      if (given[i] !== undefined) {
        const at = shape.indexOf(names[i]!);
        if (at < 0 || isObject(given[i])) {
          return undefined;
        }
        values[at] = given[i];
      }
    }
    // The other fields are tested too, because an earlier schema may have accepted them.
    if (tests?.accepts(shape, values) === false) {
      return undefined;
    }
    const fields = this.codec.encodeChanged(before, values);
    this.checkLength(fields, rules);
    return this.checkedChange(before, this.versionOf(fields, before));
  }

  private checkLength({ bytes: { length } }: EncodedFields, rules: LogRules | undefined): void {
    if (length <= MAX_COUNTED_LENGTH) {
      return;
    }
    const limit = rules === undefined || rules.tableAdditions ? MAX_VALUE_LENGTH : MAX_COUNTED_LENGTH;
    if (length > limit) {
      throw invalidRow(this.title, `it has ${length} bytes, and the limit is ${limit}; split it into several rows`);
    }
  }

  private checkedChange(before: Version | undefined, after: Version): Change {
    const { indexes, title } = this;
    if (before !== undefined && before.keys[0] !== after.keys[0]) {
      throw invalidRow(title, 'an update cannot change the key; delete the row and insert a new one');
    }
    for (let i = 0; i < indexes.length; i++) {
      const index = indexes[i]!;
      if (after.keys[i] === before?.keys[i]) {
        continue;
      }
      if (index.each === undefined) {
        this.checkUnique(index, after.row, after.keys[0]!);
      } else if (index.isUnique) {
        const entries = this.entriesOf(index, after.row);
        for (const key of keysOnlyIn(after.keys[i], before?.keys[i])) {
          this.checkUnique(index, entries.get(key.slice(0, -after.keys[0]!.length))!, after.keys[0]!);
        }
      }
    }
    return this.changeOf(before, after);
  }

  changeOf(before: Version | undefined, after: Version | undefined): Change {
    return new Change(before, after, this.hash, this.codec.shapes.length);
  }

  apply({ before, after, newHash }: Change): void {
    if (after !== undefined && this.codec.lacksShapeOf(after.bytes)) {
      this.codec.shapes.push(after.layout.names);
    }
    this.replace(before, after);
    this.hash = newHash;
  }

  /** Undoes the last change, even if `apply` did not finish. */
  revert({ before, after, oldHash, oldShapeCount }: Change): void {
    this.replace(after, before);
    this.hash = oldHash;
    this.codec.shapes.length = oldShapeCount;
  }

  /** Undoes all changes since a copy was made, which must not be used any more. */
  revertTo(copy: TableStore): void {
    for (let i = 0; i < this.indexes.length; i++) {
      this.indexes[i]!.tree.revertTo(copy.indexes[i]!.tree);
    }
    this.revision++;
    this.hash = copy.hash;
    this.codec.shapes.length = copy.codec.shapes.length;
  }

  /** Ends a copy. It stays readable until the next write to the original. */
  release(): void {
    for (const { tree } of this.indexes) {
      tree.release();
    }
  }

  /**
   * Returns a copy, which shares the pages of the rows and of each index that it keeps. The rows are not checked by the schema.
   * @throws as `prepare`, if the rows do not fit a new key or index
   */
  copyAs(field: string, schema: RowSchema | undefined, specs: readonly IndexSpec[] = this.indexes): TableStore {
    if (!hasSameFields(specs[0]!, this.primary)) {
      const rekeyed = new TableStore(field, undefined, emptyIndexes(specs.slice(0, 1)));
      for (const row of this.rows()) {
        rekeyed.apply(rekeyed.prepare(undefined, row));
      }
      return rekeyed.withIndexes(schema, specs);
    }
    const indexes = specs.map((spec) => ({ ...spec, tree: this.indexFor(spec)?.tree.copy() ?? new Tree() }));
    const added = indexes.filter((index) => this.indexFor(index) === undefined);
    return new TableStore(field, schema, indexes, this.codec.shapes, this.hash).filled(added);
  }

  /** Returns an index that can serve as a declared one. */
  indexFor(spec: IndexSpec): Index | undefined {
    return this.indexes.find(
      (own) => (own.name === '') === (spec.name === '') && hasSameFields(own, spec) && (own.isUnique || !spec.isUnique),
    );
  }

  /** Whether a table is this one, or a copy of it, and neither has been written since. */
  sharesRowsWith(other: TableStore): boolean {
    const [own, others] = [this, other].map(({ primary }) => (this === other ? [] : primary.tree.listPages().flat()));
    return own!.length === others!.length && own!.every((page, i) => page === others![i]);
  }

  /**
   * Hands the rows over to a table with the same key, and builds its indexes. That is faster than maintaining them row by row.
   * @throws as `copyAs`
   */
  withIndexes(schema: RowSchema | undefined, specs: readonly IndexSpec[]): TableStore {
    const indexes = [this.primary, ...emptyIndexes(specs.slice(1))];
    return new TableStore(this.field, schema, indexes, this.codec.shapes, this.hash).filled(indexes.slice(1));
  }

  /** Returns a replacement for this table in which these of its indexes, which are empty, are built. */
  private filled(added: readonly Index[]): TableStore {
    const builders = added.map(() => new IndexBuilder());
    for (const row of added.length > 0 ? this.rows() : []) {
      const key = this.fieldsOf(this.primary, row);
      for (let i = 0; i < added.length; i++) {
        const index = added[i]!;
        for (const fields of index.each === undefined
          ? [this.fieldsOf(index, row)]
          : this.entriesOf(index, row).keys()) {
          builders[i]!.add(fields, key);
        }
      }
    }
    const indexes = this.indexes.map((index) => {
      const tree = builders[added.indexOf(index)]?.finish();
      if (tree !== undefined && index.isUnique) {
        this.checkAllUnique({ ...index, tree });
      }
      return { ...index, tree: tree ?? index.tree };
    });
    return new TableStore(this.field, this.schema, indexes, this.codec.shapes, this.hash);
  }

  private checkAllUnique(index: Index): void {
    const place = new Place();
    for (let rank = 0, previous = ''; rank < index.tree.size; rank++) {
      const { page, slot } = ++place.slot < place.page.count ? place : index.tree.seek(rank, place);
      const fields = page.keyAt(slot).slice(0, fieldsLengthAt(page, slot));
      if (fields === previous) {
        this.checkUnique(index, this.entryAt(index, place), page.keyAt(slot, fields.length));
      }
      previous = fields;
    }
  }

  private replace(from: Version | undefined, to: Version | undefined): void {
    const { indexes } = this;
    this.revision++;
    if (to === undefined) {
      this.primary.tree.delete(from!.keys[0]!);
    } else {
      this.primary.tree.set(to.keys[0]!, to.bytes);
    }
    for (let i = 1; i < indexes.length; i++) {
      const isMoved = from?.keys[i] !== to?.keys[i];
      if (isMoved && indexes[i]!.each !== undefined) {
        moveEntries(indexes[i]!, from?.keys[i], to?.keys[i], (to ?? from)!.keys[0]!);
        continue;
      }
      if (isMoved && from !== undefined) {
        indexes[i]!.tree.delete(from.keys[i]!);
      }
      if (isMoved && to !== undefined) {
        indexes[i]!.tree.set(to.keys[i]!, indexValue(to.keys[i]!.length - to.keys[0]!.length));
      }
    }
  }

  /** @param before lends the keys whose fields are unchanged */
  private versionOf(fields: EncodedFields, before?: Version, key?: Key): Version {
    const slots = this.slotsOf(fields);
    const { values } = fields;
    const keys = this.noKeys.slice();
    for (let i = 0; i < keys.length; i++) {
      const own = slots[i]!;
      if (before?.layout === fields.layout && haveSameValues(own, values, before.values)) {
        keys[i] = before.keys[i]!;
      } else if (i === 0 && key !== undefined) {
        keys[i] = key;
      } else if (this.indexes[i]!.each !== undefined) {
        keys[i] = packKeys(this.entriesOf(this.indexes[i]!, fields.layout.make(values)).keys(), keys[0]!);
      } else {
        const names = this.indexes[i]!.fields;
        let encoded = '';
        for (let j = 0; j < own.length; j++) {
          encoded = this.extendKey(encoded, names[j]!, own[j]! < 0 ? ABSENT[names[j]!] : values[own[j]!]);
        }
        keys[i] = i === 0 ? encoded : encoded + keys[0]!;
      }
    }
    return new Version(fields, keys);
  }

  /** Like `keyIn` for the primary key, and faster. */
  keyOf(version: Version): unknown {
    const slots = this.slotsOf(version)[0]!;
    const { values } = version;
    return slots.length === 1 ? values[slots[0]!] : slots.map((slot) => values[slot]);
  }

  /** Returns where the fields of each index are among the values of a row. A lookup by name takes several times as long. */
  private slotsOf({ layout, bytes }: EncodedFields): Slots {
    let known = this.slots[bytes[0]!];
    if (known?.layout !== layout) {
      known = { layout, slots: this.indexes.map(({ fields }) => fields.map((field) => layout.names.indexOf(field))) };
      this.slots[bytes[0]!] = known;
    }
    return known.slots;
  }

  /** Encodes the fields of a key or an index in a row. @throws AeronError INVALID_KEY */
  fieldsOf({ fields }: IndexSpec, row: Row): Key {
    let key = '';
    for (const field of fields) {
      key = this.extendKey(key, field, row[field]);
    }
    return key;
  }

  /**
   * Returns the entries of a row in an index: by their encoded fields, the values of those. An element takes the place of its array.
   * @throws AeronError INVALID_KEY
   */
  entriesOf(index: IndexSpec, row: Row): Map<Key, Row> {
    const entries = new Map<Key, Row>();
    if (index.each === undefined) {
      return entries.set(this.fieldsOf(index, row), row);
    }
    const name = index.fields[index.each]!;
    const elements = row[name] ?? [];
    if (!Array.isArray(elements)) {
      throw new AeronError(
        'INVALID_KEY',
        `field '${name}' of ${this.title} is not an array, which index '${index.name}' needs for each('${name}'); store an array, or index the field without each()`,
      );
    }
    const others = Object.fromEntries(index.fields.map((field) => [field, row[field]]));
    const keyLength = this.fieldsOf(this.primary, row).length;
    let length = 0;
    for (const element of elements) {
      const values = { ...others, [name]: element };
      const fields = this.fieldsOf(index, values);
      length += entries.has(fields) ? 0 : fields.length + keyLength;
      if (length > MAX_ENTRIES_LENGTH) {
        throw new AeronError(
          'INVALID_KEY',
          `the ${elements.length} elements of field '${name}' take more than ${MAX_ENTRIES_LENGTH} bytes in index '${index.name}' of ${this.title}; spread them over several rows`,
        );
      }
      entries.set(fields, values);
    }
    return entries;
  }

  /** Returns the values of the fields of an entry, as `entriesOf` does. */
  entryAt(index: Index, place: Place): Row {
    const { page, slot } = place;
    const row = this.rowAt(index, place);
    return index.each === undefined
      ? row
      : this.entriesOf(index, row).get(page.keyAt(slot).slice(0, fieldsLengthAt(page, slot)))!;
  }

  /** Whether a unique index, other than the primary key, has the values of this row or entry. */
  isTaken(index: Index, row: Row): boolean {
    const { tree, fields, isUnique } = index;
    const start = isUnique && fields.every((field) => row[field] !== null) ? this.fieldsOf(index, row) : undefined;
    return start !== undefined && tree.rankOf(start) !== tree.rankOf(start + END);
  }

  /** @throws Rejection DUPLICATE_KEY if the index has the values of this row already */
  checkUnique(index: Index, row: Row, key: Key): void {
    const { tree, fields } = index;
    if (index === this.primary ? tree.find(key).slot < 0 : !this.isTaken(index, row)) {
      return;
    }
    throw this.rejection(
      'DUPLICATE_KEY',
      index,
      `already has a row with ${fields.join(', ')} = ${show(this.keyIn(row, index))}`,
    );
  }

  /** The message may name values, because only the code and the details are sent to the caller. */
  rejection(code: string, { fields }: IndexSpec, problem: string): Rejection {
    const details = { table: this.field, fields: [...fields] };
    return Object.assign(new Rejection(code, details), { message: `${this.title} ${problem}` });
  }
}

export function emptyIndexes(specs: readonly IndexSpec[]): Index[] {
  return specs.map((spec) => ({ ...spec, tree: new Tree() }));
}

function moveEntries({ tree }: Index, from: Key | undefined, to: Key | undefined, primaryKey: Key): void {
  for (const key of keysOnlyIn(from, to)) {
    tree.delete(key);
  }
  for (const key of keysOnlyIn(to, from)) {
    tree.set(key, indexValue(key.length - primaryKey.length));
  }
}

function haveSameValues(slots: readonly number[], values: readonly unknown[], others: readonly unknown[]): boolean {
  for (let i = 0; i < slots.length; i++) {
    if (values[slots[i]!] !== others[slots[i]!]) {
      return false;
    }
  }
  return true;
}

export function hasSameFields({ fields, each }: IndexSpec, other: IndexSpec): boolean {
  return (
    each === other.each &&
    fields.length === other.fields.length &&
    fields.every((field, i) => field === other.fields[i])
  );
}
