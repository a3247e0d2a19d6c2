import { roughLength } from '../encoding/mod.ts';
import { KEYS } from './reads.ts';
import { KEPT, TrackedNode } from './transaction.ts';

/** The methods of Maps that are needed here. Adapters provide them for Sets and plain objects. */
export interface Entries {
  readonly size: number;
  has(key: unknown): boolean;
  get(key: unknown): unknown;
  set(key: unknown, value: unknown): unknown;
  delete(key: unknown): unknown;
  keys(): Iterable<unknown>;
}

const NONE: Entries = new Map();

/** The old value of a key that did not exist. */
const ABSENT = Symbol('absent');

/**
 * An object of the state with entries: a Map, a Set or a plain object.
 *
 * Entries are ordered, and can be added only at the end. To let a rollback restore the order, a deleted entry remains
 * stored, but hidden, until the transaction is committed. If its key is set again, the new entry and all later ones are
 * kept in `late` until then:
 *
 *     stored:  a  b  (c)  d     hidden: c     late:  c  e
 *     shown:   a  b  d  c  e
 */
export abstract class EntriesNode extends TrackedNode {
  protected hidden: Set<unknown> | undefined;
  protected late: Map<unknown, unknown> | undefined;

  /** The stored object, through the interface of a Map. */
  protected abstract get stored(): Entries;

  /** Whether the position of a key is fixed, like that of integer keys in an object. */
  protected hasOwnPlace(_key: unknown): boolean {
    return false;
  }

  /** Whether entries have values whose length counts. */
  protected get hasValues(): boolean {
    return true;
  }

  /** Whether any stored entries are deleted. */
  get hides(): boolean {
    return this.hidden !== undefined;
  }

  get size(): number {
    this.transaction.reads?.add(this, KEYS);
    return this.stored.size - (this.hidden?.size ?? 0) + (this.late?.size ?? 0);
  }

  holds(key: unknown): boolean {
    this.transaction.reads?.add(this, key);
    return this.holder(key).has(key);
  }

  read(key: unknown): unknown {
    this.transaction.reads?.add(this, key);
    return this.show(this.holder(key).get(key), key);
  }

  /** Returns the stored value of a key, even if the call has deleted it. */
  storedAt(key: unknown, otherwise: unknown): unknown {
    return this.stored.has(key) ? this.stored.get(key) : otherwise;
  }

  protected show(stored: unknown, key: unknown): unknown {
    if (typeof stored !== 'object' || stored === null) {
      return stored;
    }
    this.isLeaf = false;
    return this.transaction.show(stored, this, key);
  }

  *keys(): Generator<unknown> {
    for (const key of this.stored.keys()) {
      if (!this.hidden?.has(key)) {
        yield key;
      }
    }
    if (this.late !== undefined) {
      yield* this.late.keys();
    }
  }

  write(key: unknown, value: unknown): void {
    this.transaction.checkWritable(this, key);
    const holder = this.holder(key);
    const old = holder.get(key);
    if (old === undefined && !holder.has(key)) {
      this.add(key, this.hasValues ? this.transaction.toStored(value, this, key) : value);
    } else if (!this.transaction.isShownAs(old, value)) {
      const stored = this.transaction.toStored(value, this, key);
      this.transaction.release(old);
      this.transaction.note(this, key, holder === this.stored ? old : KEPT, stored);
      holder.set(key, stored);
    }
  }

  remove(key: unknown): boolean {
    this.transaction.checkWritable(this, key);
    const holder = this.holder(key);
    if (!holder.has(key)) {
      return false;
    }
    this.transaction.release(key);
    if (this.hasValues) {
      this.transaction.release(holder.get(key));
    }
    if (holder !== this.stored) {
      this.transaction.note(this, key, KEPT);
      holder.delete(key);
    } else if (this.hasOwnPlace(key)) {
      this.transaction.note(this, key, holder.get(key));
      holder.delete(key);
    } else {
      this.transaction.note(this, key, KEPT);
      this.hide(key);
    }
    return true;
  }

  override undo(key: unknown, old: unknown): void {
    if (old === ABSENT) {
      this.stored.delete(key);
    } else if (old !== KEPT) {
      this.stored.set(key, old);
    }
  }

  override changed(key: unknown): [path: string, value: unknown] {
    return [this.path() + this.step(key), this.read(key)];
  }

  override deferredLength(): number {
    const lengthOf = (key: unknown, value: unknown) => roughLength(key) + (this.hasValues ? roughLength(value) : 0);
    let length = 0;
    for (const key of this.hidden!) {
      length += lengthOf(key, this.stored.get(key));
    }
    for (const [key, value] of this.late ?? []) {
      length -= lengthOf(key, value);
    }
    return length;
  }

  override finish(): void {
    for (const key of this.hidden!) {
      this.stored.delete(key);
    }
    for (const [key, value] of this.late ?? []) {
      this.stored.set(key, value);
    }
  }

  private holder(key: unknown): Entries {
    const isStored = this.hidden === undefined || (!this.hidden.has(key) && this.stored.has(key));
    return isStored ? this.stored : (this.late ?? NONE);
  }

  private add(key: unknown, stored: unknown): void {
    this.transaction.addKey(key);
    if (this.hidden?.has(key)) {
      this.late ??= new Map();
    }
    if (this.late === undefined || this.hasOwnPlace(key)) {
      this.transaction.note(this, key, ABSENT, stored);
      this.stored.set(key, stored);
    } else {
      this.transaction.note(this, key, KEPT, stored);
      this.late.set(key, stored);
    }
  }

  private hide(key: unknown): void {
    if (this.hidden === undefined) {
      this.hidden = new Set();
      this.isReusable = false;
      this.transaction.finishLater(this);
    }
    this.hidden.add(key);
  }
}
