import { checkByteLength, explained } from '../encoding/mod.ts';
import { TrackedNode, type Transaction } from './transaction.ts';

/**
 * A Date or a Uint8Array of the state. Changes to these cannot be intercepted, so a handler gets a copy, which is
 * written back when the transaction is committed.
 */
export class CopyNode extends TrackedNode {
  view: Date | Uint8Array = this.newView();
  declare readonly source: Date | Uint8Array;

  constructor(transaction: Transaction, stored: object, parent?: TrackedNode, key?: unknown) {
    super(transaction, stored, parent, key);
    this.isReusable = false;
    if (transaction.isWritable && !transaction.isPeeking) {
      transaction.finishLater(this);
    }
  }

  protected newView(): Date | Uint8Array {
    const { source } = this;
    return source instanceof Uint8Array ? source.slice() : new Date(source);
  }

  override isChangedInPlace(): boolean {
    const stored = this.source;
    return !(stored instanceof Uint8Array)
      ? !Object.is(stored.getTime(), (this.view as Date).getTime())
      : stored.some((byte, index) => byte !== (this.view as Uint8Array)[index]);
  }

  override isOnlyRead(): boolean {
    return !this.isChangedInPlace();
  }

  override prepareFinish(isRemoved: boolean): void {
    const { source, view } = this;
    if (isRemoved) {
      this.view = source;
    } else if (source instanceof Uint8Array) {
      try {
        checkByteLength(view as Uint8Array, source.length);
      } catch (error) {
        throw explained(error, this.path());
      }
    } else if (this.isChangedInPlace()) {
      this.view = new Date((view as Date).getTime()); // The handler may have replaced the method.
    }
  }

  override finish(): unknown {
    if (!(this.source instanceof Uint8Array)) {
      this.source.setTime((this.view as Date).getTime());
    } else {
      this.source.set(this.view as Uint8Array);
    }
    return this.source;
  }

  // Nothing was changed in the stored object.
  undo(): void {}

  step(): string {
    return '';
  }

  changed(): [path: string, value: unknown] {
    return [this.path(), this.view];
  }
}
