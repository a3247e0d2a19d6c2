import { AeronError } from '../../platform/mod.ts';
import { type FormatRule, type LogRules, TABLE, valueStep } from '../encoding/mod.ts';
import {
  type Change,
  type Key,
  type Row,
  type Span,
  type TableAccess,
  TableStore,
  TableView,
  type Version,
} from '../table/mod.ts';
import { RowCopies } from './row-copies.ts';
import { TrackedNode } from './transaction.ts';

/** The estimated heap that the notes of rows may take in one call, in bytes. Digests depend on it. */
const MAX_NOTED_LENGTH = 4 * 1024 ** 2;
/** The estimated heap that one array of rows may take in a command, in bytes. Results depend on it. */
const MAX_READ_LENGTH = 32 * 1024 ** 2;
/** The key of a note that stands for all later writes to a table. */
const ANY_ROW: readonly never[] = [];

/**
 * A table of the state. A note has the primary key as handlers pass it, the `Change`, and the hash of the new row. When a call
 * has written many rows, one more note has a copy of the table, which shares its pages, and later writes are not noted.
 */
export class TableNode extends TrackedNode {
  declare readonly source: TableView;
  readonly store: TableStore = (this as TableNode).source[TABLE];
  view: object = this.newView();
  private checkpoint: TableStore | undefined = undefined;

  protected newView(): object {
    // Otherwise, `table[key] = row` would be lost without an error.
    return Object.preventExtensions(new TableView(this.store, new CallAccess(this)));
  }

  /** Records a change before it happens. */
  note(change: Change): void {
    const { store, transaction } = this;
    if (this.checkpoint !== undefined) {
      return;
    }
    transaction.notedRowsLength += notedLength(change.before) + notedLength(change.after);
    if (store.hasEach) {
      transaction.notedRowsLength += keysLength(change.before) + keysLength(change.after);
    }
    if (transaction.notedRowsLength <= MAX_NOTED_LENGTH || !transaction.rules.boundedTableCalls) {
      transaction.note(this, store.keyOf((change.after ?? change.before)!), change, change.rowHash);
      return;
    }
    const checkpoint = store.copyAs(store.field!, undefined);
    transaction.note(this, ANY_ROW, checkpoint);
    this.checkpoint = checkpoint;
    transaction.finishLater(this);
  }

  undo(_key: unknown, old: Change | TableStore): void {
    if (old instanceof TableStore) {
      this.store.revertTo(old);
      this.checkpoint = undefined;
    } else {
      this.store.revert(old);
    }
  }

  override finish(): unknown {
    const { size, hash } = this.store;
    this.checkpoint!.release();
    this.checkpoint = undefined;
    return [size, hash];
  }

  changed(key: unknown, old: Change | TableStore): [path: string, value: unknown] {
    return old instanceof TableStore ? [this.path(), this.view] : [this.path() + this.step(key), old.after?.row];
  }

  step(key: unknown): string {
    return valueStep(key);
  }
}

class CallAccess implements TableAccess {
  private readonly node: TableNode;
  private readonly call: number;

  constructor(node: TableNode) {
    this.node = node;
    this.call = node.transaction.call;
  }

  get rules(): LogRules {
    return this.node.transaction.rules;
  }

  get isReadOnly(): boolean {
    return !this.node.transaction.isWritable;
  }

  get ignoresReads(): boolean {
    return this.node.transaction.reads === undefined;
  }

  get maxReadLength(): number {
    const { isWritable, tableLimits } = this.node.transaction;
    return isWritable ? MAX_READ_LENGTH : Math.max(MAX_READ_LENGTH, tableLimits.heapLength / 4);
  }

  check(): void {
    this.node.transaction.check(this.node, this.call);
  }

  checkWritable(rule?: FormatRule): void {
    const { transaction, parent, key } = this.node;
    this.check();
    transaction.checkWritable(parent!, key);
    if (rule !== undefined && !transaction.rules[rule]) {
      throw new AeronError(
        'NOT_ACTIVE_YET',
        `this use of ${this.node.path()} is not possible in log format ${transaction.rules.format}`,
      );
    }
  }

  onRead(span: Span, readsRows: boolean): void {
    this.node.transaction.reads?.addSpan(span, readsRows);
  }

  onCopy(key: Key, row: Row, isRead: boolean): void {
    const { store, transaction } = this.node;
    // A query stores nothing, so it can change a copy only for its result.
    if (transaction.isWritable && !transaction.isPeeking && transaction.rules.checkedRowCopies) {
      transaction.rowCopies ??= new RowCopies();
      transaction.rowCopies.add(store, key, row, isRead);
    }
  }

  onWrite(change: Change, given: unknown, isWhole: boolean): void {
    this.node.transaction.rowCopies?.onWrite(this.node.store, change, given, isWhole);
  }

  apply(change: Change): void {
    const { node } = this;
    const { store, transaction } = node;
    const { length } = store;
    if (change.after !== undefined) {
      transaction.checkTableGrowth();
      if (store.written !== undefined && store.written.size <= maxWrittenRows(transaction.tableLimits)) {
        store.written.add(change.after.keys[0]!);
      }
    }
    store.conversion?.onWrite((change.after ?? change.before)!.keys[0]!, change.before?.bytes);
    transaction.unappliedWrites++;
    node.note(change);
    store.apply(change);
    transaction.grow(store.length - length);
    transaction.onRowChange?.(store, change);
    transaction.unappliedWrites--;
  }
}

/** The number of keys in `TableStore.written` that a heap has room for. After one more, the set is incomplete. */
export function maxWrittenRows({ heapLength }: { readonly heapLength: number }): number {
  return Math.min(2_000_000, Math.floor(heapLength / 1024));
}

function notedLength(version: Version | undefined): number {
  return version === undefined ? 0 : 400 + 100 * version.keys.length + 4 * version.bytes.length;
}

function keysLength(version: Version | undefined): number {
  return version === undefined ? 0 : version.keys.reduce((sum, key) => sum + 2 * key.length, 0);
}
