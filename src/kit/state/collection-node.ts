import { ViewIterator } from '../encoding/mod.ts';
import { EntriesNode } from './entries-node.ts';
import { ALL, KEYS } from './reads.ts';

const INSPECT = Symbol.for('nodejs.util.inspect.custom');

type What = 'keys' | 'values' | 'entries';

/** A Map or a Set of the state. Its keys may be objects. */
export abstract class CollectionNode extends EntriesNode {
  declare readonly source: Map<unknown, unknown> | Set<unknown>;
  /** Keys that are objects: maps each view to its stored object. */
  private objects: Map<unknown, unknown> | undefined;

  /** Returns the stored key for a lookup. */
  toKey(key: unknown): unknown {
    return typeof key === 'object' ? (this.objects?.get(key) ?? key) : key;
  }

  /** Returns the stored key for an insertion. */
  toNewKey(key: unknown): unknown {
    if (typeof key === 'string' || typeof key === 'number') {
      return key;
    }
    const known = this.objects?.get(key);
    if (known !== undefined) {
      return known;
    }
    this.transaction.checkWritable(this, key);
    return this.remember(key, this.transaction.toStored(key, this, key, true));
  }

  /**
   * Must be called before each use of a view.
   * @throws AeronError STALE_STATE
   */
  checkView(view: object): void {
    this.transaction.check(this, view === this.view ? this.call : -1);
  }

  /** @throws AeronError STALE_STATE */
  iterate(view: object, what: 'keys'): CollectionIterator<unknown>;
  iterate(view: object, what: 'entries'): CollectionIterator<[unknown, unknown]>;
  iterate(view: object, what: What): CollectionIterator<unknown>;
  iterate(view: object, what: What): CollectionIterator<unknown> {
    this.checkView(view);
    this.transaction.reads?.add(this, what === 'keys' ? KEYS : ALL);
    return new CollectionIterator(this, what);
  }

  isHidden(key: unknown): boolean {
    return this.hidden?.has(key) === true;
  }

  /** The entries that come after all stored ones. */
  get lateEntries(): Iterator<[unknown, unknown], undefined> | undefined {
    return this.late?.entries();
  }

  clear(): void {
    for (const key of this.keys()) {
      this.remove(key);
    }
  }

  showKey(stored: unknown): unknown {
    const shown = this.transaction.show(stored, this, stored);
    this.remember(shown, stored);
    return shown;
  }

  private remember(shown: unknown, stored: unknown): unknown {
    if (typeof stored === 'object' && stored !== null) {
      this.objects ??= new Map();
      this.isReusable = false;
      this.objects.set(shown, stored);
    }
    return stored;
  }
}

/** Iterates over a collection, including entries added during the iteration, as the language does. */
class CollectionIterator<T> extends ViewIterator<T> {
  private stored: Iterator<[unknown, unknown], undefined>;
  /** Whether only the entries in `late` remain. */
  private isLate = false;
  private readonly node: CollectionNode;
  private readonly call: number;
  private readonly what: What;

  constructor(node: CollectionNode, what: What) {
    super();
    this.node = node;
    this.call = node.call;
    this.what = what;
    this.stored = node.source.entries();
  }

  next(): IteratorResult<T, undefined> {
    const { node } = this;
    node.transaction.check(node, this.call);
    const step = this.stored.next();
    const entry = step.done === true || node.hides ? this.skip(step) : step.value;
    if (entry === undefined) {
      return { done: true, value: undefined };
    }
    return { done: false, value: this.shown(node, entry[0], entry[1]) as T };
  }

  private shown(node: CollectionNode, key: unknown, stored: unknown): unknown {
    if (this.what === 'values') {
      return node.transaction.show(stored, node, key);
    }
    const shown = typeof key === 'object' ? node.showKey(key) : key;
    return this.what === 'keys' ? shown : [shown, node.transaction.show(stored, node, key)];
  }

  /** Returns the first entry that is not hidden, starting with the given one. */
  private skip(from: IteratorResult<[unknown, unknown], undefined>): [unknown, unknown] | undefined {
    let step = from;
    while (step.done === true || (!this.isLate && this.node.isHidden(step.value[0]))) {
      if (step.done === true) {
        const late = this.isLate ? undefined : this.node.lateEntries;
        this.isLate = true;
        if (late === undefined) {
          return undefined;
        }
        this.stored = late;
      }
      step = this.stored.next();
    }
    return step.value;
  }
}

/**
 * The only element of the native Maps and Sets on which views are based. Functions such as `structuredClone` see it
 * instead of the state, and quote this description in their error message.
 */
const ADVICE = Symbol('a Map or Set of the state, which new Map(map) or new Set(set) copies,');

export class EmptyMap extends Map<unknown, unknown> {
  constructor() {
    super();
    super.set(ADVICE, undefined);
  }
}

export class EmptySet extends Set<unknown> {
  constructor() {
    super();
    super.add(ADVICE);
  }
}

/** Before the rule `nativeCollections`, views are not native Maps or Sets, which `util.types.isMap` and the like can detect. */
export class NoCollection {}

/**
 * Makes the instances of a view class look like those of a built-in class. Methods that the view does not implement,
 * such as `union` on releases of Node.js that have it, work on a copy.
 */
export function standsFor(view: new (...args: never[]) => object, original: new () => Iterable<unknown>): void {
  if (view.prototype instanceof original) {
    Object.defineProperty(view.prototype, 'constructor', { value: original });
  }
  Object.setPrototypeOf(view.prototype, original.prototype);
  Object.defineProperty(view.prototype, INSPECT, {
    value(this: Iterable<unknown>) {
      return Reflect.construct(original, [this]);
    },
  });
  for (const name of Object.getOwnPropertyNames(original.prototype)) {
    if (!Object.hasOwn(view.prototype, name)) {
      Object.defineProperty(view.prototype, name, {
        value(this: Iterable<unknown>, ...given: unknown[]) {
          return Reflect.construct(original, [this])[name](...given);
        },
      });
    }
  }
}
