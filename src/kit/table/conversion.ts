import { AeronError } from '../../platform/mod.ts';
import { hashOf, type LogRules } from '../encoding/mod.ts';
import type { Change, Version } from './change.ts';
import { indexValue } from './index-builder.ts';
import { END, encodeField } from './keys.ts';
import type { Key } from './page.ts';
import { isObject, MAX_SHAPES, type Row } from './row-codec.ts';
import { ownRow } from './row-copy.ts';
import { checkedRow, filledRow, invalidRow, isRow, type RowSchema } from './row-schema.ts';
import { ShapeOrder } from './shape-order.ts';
import { emptyIndexes, hasSameFields, type Index, type IndexSpec, TableStore } from './store.ts';
import { Place, Tree } from './tree.ts';

const NO_BYTES = new Uint8Array(0);
/** The estimated memory for an index entry, in bytes, before any has been built. */
const ENTRY_LENGTH = 32;

export type RowConverter = (row: Row) => unknown;

/** What the next code makes of a stored table. */
export interface TableChange {
  readonly schema: RowSchema | undefined;
  /** The first one is the primary key. */
  readonly indexes: readonly IndexSpec[];
  /** Each row passes through these, and then through the schema. */
  readonly converters: readonly RowConverter[];
  /** Without converters: whether the rows get the fields that the schema adds. */
  readonly isFilled: boolean;
  readonly rules: LogRules;
}

/** Gets each pair of rows with the weight 1, and again with -1 if the stored row is replaced or deleted. */
export interface PairObserver {
  add(before: Row, after: Row, weight: 1 | -1): void;
}

export function rewritesRows({ converters, isFilled }: TableChange): boolean {
  return isFilled || converters.length > 0;
}

/** Whether a change has work to do for each row, which a `TableConversion` can do. */
export function needsConversion(source: TableStore, change: TableChange): boolean {
  const [key, ...indexes] = change.indexes;
  return (
    rewritesRows(change) ||
    (hasSameFields(key!, source.primary) && indexes.some((spec) => source.indexFor(spec) === undefined))
  );
}

/** Whether a stored row lacks a field of a new key or index. The schema may have a default for it. */
export function lacksIndexedField(source: TableStore, { indexes }: TableChange): boolean {
  const names = indexes
    .filter((spec) => source.indexFor(spec) === undefined)
    .flatMap(({ fields, each }) => fields.filter((_, i) => i !== each));
  return names.length > 0 && source.rows().some((row) => names.some((name) => row[name] === undefined));
}

/**
 * Builds the next version of a table in steps, while calls write to the present one. The result does not depend on when they do.
 *
 *     above the cursor ─▶ converted ─▶ stale, after a write ─▶ converted again
 *                                        └─▶ waiting, if it has the unique values of a row that may be stale too
 *
 * Waiting rows are added when no row is stale. So it reports a duplicate only if two stored rows have the same values.
 */
export class TableConversion<Observer extends PairObserver = PairObserver> {
  readonly source: TableStore;
  readonly change: TableChange;
  observer: Observer | undefined;
  /** After an error: the stored row that has caused it. */
  row: Row | undefined;
  readonly #newObserver: (() => Observer) | undefined;
  /** The declared indexes that are taken from the source, as long as each row keeps their values. */
  readonly #kept = new Map<IndexSpec, Index>();
  #built: Index[] = [];
  #rows: TableStore | undefined;
  #shapes!: ShapeOrder;
  #sorting: Generator<void, TableStore> | undefined;
  #cursor: Key = '';
  /** By stored key: the stored row as it was converted, or no bytes if there was none. */
  #stale!: Tree;
  #waiting!: Tree;
  /** Whether any row has got another primary key. */
  #hasOtherKeys: boolean = false;
  /** Whether the source was written since the start. */
  #hasFollowed: boolean = false;
  #isFinal: boolean = false;
  /** Whether the shapes have used up their numbers since the start. */
  #hasOverflown: boolean = false;
  readonly #place: Place = new Place();

  constructor(source: TableStore, change: TableChange, newObserver?: () => Observer) {
    this.source = source;
    this.change = change;
    this.#newObserver = newObserver;
    for (const spec of change.indexes.slice(1)) {
      const isRenamed = ({ name, fields, isUnique, each }: Index): boolean =>
        name === spec.name &&
        each === spec.each &&
        fields.length === spec.fields.length &&
        (isUnique || !spec.isUnique);
      const index =
        source.indexFor(spec) ?? (change.converters.length > 0 ? source.indexes.find(isRenamed) : undefined);
      if (index !== undefined) {
        this.#kept.set(spec, index);
      }
    }
    this.#start();
  }

  /** The converted rows so far, without indexes. Undefined if the rows stay as they are. */
  get rows(): TableStore | undefined {
    return this.#rows;
  }

  /** The number of stored rows that the scan has passed. */
  get scannedCount(): number {
    return this.source.primary.tree.rankOf(`${this.#cursor}\0`);
  }

  /** Like `staleCount`, but Infinity until all other work is done. */
  get backlog(): number {
    const isDone = this.#cursor === END && this.#sorting === undefined && this.#shapes.isSorted;
    return isDone ? this.staleCount : Infinity;
  }

  /** The number of written rows that wait for a step. */
  get staleCount(): number {
    return this.#stale.size + this.#waiting.size;
  }

  /** The bytes by which the table will have grown, counted as `TableStore.length` does. */
  get growth(): number {
    const trees = [this.#rows?.primary ?? this.source.primary, ...this.#built, ...this.#kept.values()];
    return trees.reduce((sum, { tree }) => sum + tree.length, -this.source.length);
  }

  /** The approximate memory that it has taken, in bytes. */
  get length(): number {
    const indexes = [...(this.#rows?.indexes ?? []), ...this.#built];
    return indexes.reduce(
      (sum, { tree }) => sum + tree.pagesLength,
      this.#stale.pagesLength + this.#waiting.pagesLength,
    );
  }

  /** Estimates the memory that the rest of the scan needs, in bytes. */
  get neededLength(): number {
    const { size, primary } = this.source;
    const { scannedCount } = this;
    const guess = (this.#rows ? primary.tree.length : 0) + this.#built.length * size * ENTRY_LENGTH;
    return 10 * scannedCount > size ? (this.length * (size - scannedCount)) / scannedCount : guess;
  }

  /**
   * Whether `finish` has to begin again. If there are more shapes than numbers for them, the order of the rows decides which are
   * stored with their names, and thus the length of the table.
   */
  get dependsOnOrder(): boolean {
    return this.#hasOverflown;
  }

  /** Must be called before each write to the source. @param bytes the stored row, if there is one */
  onWrite(key: Key, bytes: Uint8Array | undefined): void {
    this.#hasFollowed = true;
    const isWaiting = this.#waiting.size > 0 && this.#waiting.find(key).slot >= 0;
    if (key <= this.#cursor && !isWaiting && this.#stale.find(key).slot < 0) {
      this.#stale.set(key, bytes ?? NO_BYTES);
    }
  }

  /**
   * Works on up to so many rows. Returns false if there is nothing left to do. No call may be running.
   * @throws what a converter throws; AeronError INVALID_ROW, INVALID_KEY, NOT_PLAIN_DATA; Rejection DUPLICATE_KEY
   */
  step(rowCount: number): boolean {
    for (let left = rowCount; left > 0; left--) {
      if (this.#sorting !== undefined) {
        this.#sort(this.#sorting);
      } else if (this.#stale.size > 0) {
        this.#refresh();
      } else if (this.#waiting.size > 0) {
        this.#addWaiting();
      } else if (this.#cursor !== END) {
        this.#scan(left);
        return true;
      } else if (!this.#shapes.isSorted) {
        this.#sorting = this.#shapes.sort(this.#rows!);
      } else if (this.#isFinal && this.#hasFollowed && this.dependsOnOrder) {
        this.#start();
      } else {
        return false;
      }
    }
    return true;
  }

  /** Declares that the source will not be written any more. */
  endWrites(): void {
    this.#isFinal = true;
  }

  /**
   * Does the remaining work, and returns the table. It shares the unchanged pages with the source.
   * @throws as `step`
   */
  finish(schema: RowSchema | undefined = this.change.schema): TableStore {
    this.endWrites();
    while (this.step(Infinity)) {}
    const { field, primary } = this.source;
    const { codec, hash } = this.#rows ?? this.source;
    const built = [this.#rows?.primary.tree ?? primary.tree.copy(), ...this.#built.map(({ tree }) => tree)];
    const indexes = this.change.indexes.map((spec) => ({
      ...spec,
      tree: this.#kept.get(spec)?.tree.copy() ?? built.shift()!,
    }));
    return new TableStore(field, schema, indexes, codec.shapes, hash);
  }

  #start(): void {
    const [key, ...indexes] = this.change.indexes;
    const rows = new TableStore(this.source.field, undefined, emptyIndexes([key!]));
    this.#rows = rewritesRows(this.change) ? rows : undefined;
    this.#built = emptyIndexes(indexes.filter((spec) => !this.#kept.has(spec)));
    this.#shapes = new ShapeOrder();
    this.#cursor = '';
    this.#stale = new Tree();
    this.#waiting = new Tree();
    this.#hasFollowed = false;
    this.#hasOverflown = false;
    this.observer = this.#newObserver?.();
  }

  #sort(sorting: Generator<void, TableStore>): void {
    const { done, value } = sorting.next();
    if (done) {
      this.#rows = value;
      this.#sorting = undefined;
    }
  }

  /** Continues to the end of a page at most. */
  #scan(rowCount: number): void {
    const { primary, codec, size } = this.source;
    const rank = this.scannedCount;
    if (rank === size) {
      this.#cursor = END;
      return;
    }
    const { page, slot: first } = primary.tree.seek(rank, this.#place);
    for (let slot = first; slot < page.count && slot - first < rowCount; slot++) {
      this.#cursor = page.keyAt(slot);
      const stored = codec.decode(page.bytes, page.valueStart(slot), page.valueEnd(slot));
      if (!this.#add(this.#cursor, stored, this.#convert(stored))) {
        return;
      }
    }
  }

  #addWaiting(): void {
    const key = this.#waiting.seek(0, this.#place).page.keyAt(0);
    const row = this.source.get(key);
    this.#waiting.delete(key);
    if (row !== undefined) {
      this.#add(key, row, this.#convert(row));
    }
  }

  /** Takes the last stale row, whose entry is the cheapest to delete. */
  #refresh(): void {
    const { source } = this;
    const { page, slot } = this.#stale.seek(this.#stale.size - 1, this.#place);
    const storedKey = page.keyAt(slot);
    const [start, end] = [page.valueStart(slot), page.valueEnd(slot)];
    const earlier = start === end ? undefined : source.codec.decode(page.bytes, start, end);
    this.#stale.delete(storedKey);
    const stored = source.get(storedKey);
    const before = earlier && this.#versionOf(storedKey, earlier);
    const row = stored && this.#convert(stored);
    const rows = this.#rows;
    const old = before?.row ?? earlier;
    const oldKey = before?.keys[0] ?? storedKey;
    if (before !== undefined) {
      this.#shapes.count(before.bytes, -1);
      this.observer?.add(earlier!, old!, -1);
    }
    const isInPlace =
      old !== undefined &&
      row !== undefined &&
      (rows === undefined || haveSameFields(rows.primary, row, old)) &&
      this.#built.every((index) => haveSameFields(index, row, old));
    if (isInPlace) {
      rows && this.#write(rows.prepare(before, row), storedKey, stored!, row);
      return;
    }
    before && rows!.apply(rows!.changeOf(before, undefined));
    for (const index of old === undefined ? [] : this.#built) {
      for (const fields of this.#entriesOf(index, old!).keys()) {
        index.tree.delete(fields + oldKey);
      }
    }
    if (row !== undefined && this.#isDuplicate(row)) {
      this.#waiting.set(storedKey, NO_BYTES);
    } else if (row !== undefined) {
      this.#add(storedKey, stored!, row);
    }
  }

  /** Returns what a stored row has become; undefined if the rows stay as they are. */
  #versionOf(storedKey: Key, stored: Row): Version | undefined {
    const rows = this.#rows;
    const version = rows?.versionAt(
      this.#hasOtherKeys ? rows.fieldsOf(rows.primary, this.#convert(stored)) : storedKey,
    );
    if (rows !== undefined && version === undefined) {
      throw notRepeatable();
    }
    return version;
  }

  /** The length of an entry depends on the key, which a converted row may have in other fields. */
  #entriesOf(index: Index, row: Row): Map<Key, Row> {
    return ((this.change.rules.convertedKeys && this.#rows) || this.source).entriesOf(index, row);
  }

  #isDuplicate(row: Row): boolean {
    const rows = this.#rows;
    return (
      (rows !== undefined && rows.primary.tree.find(rows.fieldsOf(rows.primary, row)).slot >= 0) ||
      this.#built.some((index) =>
        [...this.#entriesOf(index, row).values()].some((entry) => this.source.isTaken(index, entry)),
      )
    );
  }

  /** Returns false if the conversion has started again. */
  #add(storedKey: Key, stored: Row, row: Row): boolean {
    const insert = this.#rows?.prepare(undefined, row);
    if (insert !== undefined && !this.#write(insert, storedKey, stored, row)) {
      return false;
    }
    const key = insert === undefined ? storedKey : insert.after!.keys[0]!;
    for (const index of this.#built) {
      for (const [fields, entry] of this.#entriesOf(index, row)) {
        this.source.checkUnique(index, entry, key);
        index.tree.set(fields + key, indexValue(fields.length));
      }
    }
    return true;
  }

  /** Returns false if the row changes an index that was to be kept, so that the conversion has started again. */
  #write(change: Change, storedKey: Key, stored: Row, row: Row): boolean {
    const rows = this.#rows!;
    const { bytes, keys } = change.after!;
    this.#hasOtherKeys ||= keys[0] !== storedKey;
    if (this.#dropMovedIndexes(stored, row)) {
      this.#start();
      return false;
    }
    rows.apply(change);
    this.#shapes.count(bytes, 1);
    this.#hasOverflown ||= rows.codec.shapes.length === MAX_SHAPES;
    this.observer?.add(stored, row, 1);
    return true;
  }

  /** Members convert at different moments, so a counter would give each of them other rows. Two runs reveal it. */
  #convert(stored: Row): Row {
    const { converters, isFilled, rules } = this.change;
    const { title } = this.source;
    const own = rules.ownRows ? ownRow : sameRow;
    this.row = stored;
    if (converters.length === 0) {
      return isFilled ? this.#withDefaults(stored, filledRow) : stored;
    }
    let given = stored;
    let row = stored;
    for (const convert of converters) {
      const next = convert(own(row));
      if (!isRow(next)) {
        throw invalidRow(title, 'its step has not returned a row; to delete rows, use a command');
      }
      // The second run could change an object that both return.
      const first = own(next);
      const second = convert(own(row)) as Row;
      if (!isSameRow(first, second) || (rules.ownRows && !isSameRow(second, first))) {
        throw notRepeatable();
      }
      given = row;
      row = first;
    }
    const checked = this.#withDefaults(row, checkedRow);
    // A misspelled field would be dropped, and the right one would get its default.
    for (const name in row) {
      if (checked[name] === undefined && given[name] === undefined && row[name] !== undefined) {
        throw invalidRow(title, `its step adds the field '${name}', which the schema does not have`);
      }
    }
    return checked;
  }

  #withDefaults(row: Row, check: (schema: RowSchema | undefined, row: Row, title: string) => Row): Row {
    const { schema, rules } = this.change;
    const { title } = this.source;
    if (!rules.ownRows) {
      return check(schema, row, title);
    }
    const first = ownRow(check(schema, ownRow(row), title));
    if (!isSameRow(first, row) && !isSameRow(first, check(schema, ownRow(row), title))) {
      throw new AeronError(
        'NOT_DETERMINISTIC',
        'its schema gives it another default each time. Use a constant, or compute the field from the row in a row step',
      );
    }
    return first;
  }

  /** Returns whether there were any. */
  #dropMovedIndexes(stored: Row, row: Row): boolean {
    const { size } = this.#kept;
    for (const [spec, { fields }] of this.#kept) {
      if (this.#hasOtherKeys || !haveSameFields(spec, row, stored, fields)) {
        this.#kept.delete(spec);
      }
    }
    return this.#kept.size < size;
  }
}

/** @param names the same fields in the other row */
function haveSameFields({ fields }: IndexSpec, row: Row, other: Row, names: readonly string[] = fields): boolean {
  for (let i = 0; i < fields.length; i++) {
    if (!isSameField(row[fields[i]!], other[names[i]!])) {
      return false;
    }
  }
  return true;
}

function isSameField(value: unknown, stored: unknown): boolean {
  if (Array.isArray(value) && Array.isArray(stored)) {
    return value.length === stored.length && value.every((element, i) => isSameField(element, stored[i]));
  }
  return value === stored || (encodeField(value) ?? false) === encodeField(stored);
}

function sameRow(row: Row): Row {
  return row;
}

function isSameRow(row: Row, other: Row | undefined): boolean {
  for (const name in row) {
    const value = row[name];
    if (!Object.is(value, other?.[name]) && !(isObject(value) && isSameObject(value, other?.[name]))) {
      return false;
    }
  }
  return true;
}

function isSameObject(value: object, other: unknown): boolean {
  try {
    return hashOf(value, 0) === hashOf(other, 0);
  } catch {
    return true; // The schema converts or refuses what is not plain data.
  }
}

function notRepeatable(): AeronError {
  return new AeronError(
    'NOT_DETERMINISTIC',
    'converting it twice gives different rows. A step that needs more than its own row must be a function of the whole state',
  );
}
