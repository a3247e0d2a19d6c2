import { AeronError } from '../../platform/mod.ts';
import { hashOf, isOwn, kindOf, propertyStep, roughLength, show, unorderedHashOf } from '../encoding/mod.ts';
import type { Change, Key, Row, TableStore } from '../table/mod.ts';

/** The estimated heap of the parts in one generation, in bytes. Results depend on this and the next two. */
const GENERATION_LENGTH = 16 * 1024 ** 2;
const PART_OVERHEAD = 256;
/** The number of changed parts that outlive their generation. One is enough to fail the call. */
const MAX_OLD_CHANGES = 1000;

const { getTime } = Date.prototype;

/** A date, Map, Set or byte array in a row that a handler has got. It is a class for the same reason as `Note`. */
class Part {
  readonly store: TableStore;
  readonly value: object;
  /** Whether it comes from a read, and not from the result of a write. */
  readonly isRead: boolean;
  readonly isDate: boolean;
  key: Key;
  field: string;
  /** The value of the field, which is or contains the part. */
  outer: unknown;
  /** Stands for the content when it was last read or written. */
  mark: number;

  constructor(store: TableStore, key: Key, field: string, outer: unknown, value: object, isRead: boolean) {
    this.store = store;
    this.value = value;
    this.isRead = isRead;
    this.isDate = kindOf(value) === 'date';
    this.key = key;
    this.field = field;
    this.outer = outer;
    this.mark = this.currentMark;
  }

  get currentMark(): number {
    return this.isDate ? getTime.call(this.value) : markOf(this.value);
  }

  get isChanged(): boolean {
    return !Object.is(this.mark, this.currentMark);
  }

  /** Records that the handler has written the part, as it is now, to a field of a row. */
  moveTo(key: Key, field: string, outer: unknown): void {
    this.key = key;
    this.field = field;
    this.outer = outer;
    this.mark = this.currentMark;
  }

  isStoredIn(row: Row): boolean {
    return markOf(this.outer, unorderedHashOf) === unorderedHashOf(row[this.field], 0);
  }
}

/**
 * Finds the changes that a command makes to its copies of rows, and never writes. `Object.freeze` protects everything in a row but
 * dates, Maps, Sets and byte arrays, so those are compared when the call ends. A change is not lost if
 *
 * - the handler then passes the changed object to a write of the same table;
 * - it then writes that field of the row, and has no other copy from which the new value may come;
 * - the row has the changed content, or is deleted.
 *
 * A call may scan more rows than the heap can hold. So parts are kept for two generations, and then only if they have changed.
 */
export class RowCopies {
  private readonly stores: Set<TableStore> = new Set();
  private old: Part[] = [];
  private young: Part[] = [];
  private youngLength: number = 0;
  /** Writes look parts up in the next two, which only they bring up to date. */
  private unindexed: Part[] = [];
  private byValue: Map<object, Part> | undefined;
  /** The parts that the handler has got since the last write to their field. */
  private byField: Map<string, Part[]> | undefined;

  add(store: TableStore, key: Key, row: Row, isRead: boolean): void {
    for (const field in row) {
      const outer = row[field];
      if (typeof outer === 'object' && isOwn(row, field)) {
        this.addField(store, key, field, outer, isRead);
      }
    }
  }

  /**
   * Accepts the changes that a write has stored.
   * @param given the fields that the handler has passed
   * @param isWhole whether they replace the whole row
   */
  onWrite(store: TableStore, { before, after }: Change, given: unknown, isWhole: boolean): void {
    if (!this.stores.has(store)) {
      return;
    }
    const key = after!.keys[0]!;
    const passed = (given ?? {}) as Row;
    for (const field in passed) {
      const outer = passed[field];
      if (typeof outer === 'object') {
        this.onOverwrite(store, key, field, after!.row);
        forEachPart(outer, after!.row[field], (value) => {
          const part = this.byValue!.get(value);
          if (part?.store === store) {
            part.moveTo(key, field, outer);
          }
        });
      }
    }
    for (const field of isWhole && before !== undefined ? before.layout.names : []) {
      if (passed[field] === undefined) {
        this.onOverwrite(store, key, field, after!.row);
      }
    }
  }

  /** @throws AeronError READ_ONLY_STATE */
  check(): void {
    this.old.forEach(refuseLostChange);
    this.young.forEach(refuseLostChange);
  }

  private onOverwrite(store: TableStore, key: Key, field: string, stored: Row): void {
    const byField = this.index();
    const place = placeOf(store, key, field);
    const parts = byField.get(place);
    if (parts === undefined) {
      return;
    }
    byField.delete(place);
    const latest = parts.at(-1)!.outer;
    const hasOtherRead = parts.some(({ isRead, outer }) => isRead && outer !== latest);
    for (const part of parts) {
      if ((part.outer === latest && !hasOtherRead) || (part.isChanged && part.isStoredIn(stored))) {
        part.mark = part.currentMark;
      }
    }
  }

  private index(): Map<string, Part[]> {
    this.byValue ??= new Map();
    this.byField ??= new Map();
    for (const part of this.unindexed) {
      this.byValue.set(part.value, part);
      this.byField.getOrInsertComputed(placeOf(part.store, part.key, part.field), () => []).push(part);
    }
    this.unindexed.length = 0;
    return this.byField;
  }

  private addField(store: TableStore, key: Key, field: string, outer: unknown, isRead: boolean): void {
    forEachPart(outer, outer, (value) => this.addPart(new Part(store, key, field, outer, value, isRead)));
  }

  private addPart(part: Part): void {
    if (this.youngLength > GENERATION_LENGTH) {
      const changed = this.old.filter(({ isChanged }) => isChanged).slice(0, MAX_OLD_CHANGES);
      this.old = changed.concat(this.young);
      this.young = [];
      this.youngLength = 0;
      this.unindexed = this.old.slice();
      this.byValue = undefined;
      this.byField = undefined;
    }
    this.stores.add(part.store);
    this.young.push(part);
    this.unindexed.push(part);
    this.youngLength += PART_OVERHEAD + part.key.length + (part.isDate ? 0 : 2 * roughLength(part.value));
  }
}

function refuseLostChange(part: Part): void {
  const { store, key, field } = part;
  const row = part.isChanged ? store.get(key) : undefined;
  if (row === undefined || part.isStoredIn(row)) {
    return;
  }
  const table = `state${propertyStep(store.field!)}`;
  const shown = show(store.keyIn(row));
  const step = propertyStep(field);
  throw new AeronError(
    'READ_ONLY_STATE',
    `${table}.get(${shown})${step} was changed, but a row is a copy, and the change was not stored; write it with ${table}.update(${shown}, { ${step.replace(/^\./, '')}: changed }), or copy the value before you change it`,
  );
}

function placeOf(store: TableStore, key: Key, field: string): string {
  return `${store.field}\0${field}\0${key}`;
}

/**
 * Visits the outermost objects in a field that are neither plain nor arrays.
 * @param stored what the row has for the value. What the schema has dropped may be anything, and is skipped.
 */
function forEachPart(value: unknown, stored: unknown, visit: (part: object) => void): void {
  if (typeof value !== 'object' || value === null || typeof stored !== 'object' || stored === null) {
    return;
  }
  if (!Array.isArray(stored) && Object.getPrototypeOf(stored) !== Object.prototype) {
    visit(value);
    return;
  }
  for (const key of Array.isArray(stored) ? stored.keys() : Object.keys(stored)) {
    forEachPart((value as Row)[key], (stored as Row)[key], visit);
  }
}

/** Returns a number that changes with a value; NaN if the handler has put something into it that is not plain data. */
function markOf(value: unknown, hash: typeof hashOf = hashOf): number {
  try {
    return hash(value, 0);
  } catch {
    return Number.NaN;
  }
}
