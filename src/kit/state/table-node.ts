import { TABLE, valueStep } from '../encoding/mod.ts';
import { type Change, type Span, type TableAccess, type TableStore, TableView } from '../table/mod.ts';
import { TrackedNode } from './transaction.ts';

/** A table of the state. A note has the primary key as handlers pass it, the `Change`, and the hash of the new row. */
export class TableNode extends TrackedNode {
  view: object = this.newView();
  declare readonly source: TableView;

  get store(): TableStore {
    return this.source[TABLE];
  }

  protected newView(): object {
    // Otherwise, `table[key] = row` would be lost without an error.
    return Object.preventExtensions(new TableView(this.store, new CallAccess(this)));
  }

  undo(_key: unknown, change: Change): void {
    this.store.revert(change);
  }

  changed(key: unknown, { after }: Change): [path: string, value: unknown] {
    return [this.path() + this.step(key), after?.row];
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

  check(): void {
    this.node.transaction.check(this.node, this.call);
  }

  checkWritable(): void {
    const { transaction, parent, key } = this.node;
    this.check();
    transaction.checkWritable(parent!, key);
  }

  onRead(span: Span, readsRows: boolean): void {
    this.node.transaction.reads?.addSpan(span, readsRows);
  }

  apply(change: Change): void {
    const { node } = this;
    const { store, transaction } = node;
    const { length } = store;
    if (change.after !== undefined) {
      store.written?.add(change.after.keys[0]!);
    }
    transaction.unappliedWrites++;
    transaction.note(node, store.keyIn((change.after ?? change.before)!.row), change, change.after?.hash);
    store.apply(change);
    transaction.grow(store.length - length);
    transaction.unappliedWrites--;
  }
}
