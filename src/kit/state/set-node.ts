import { elementStep, KIND } from '../encoding/mod.ts';
import { CollectionNode, EmptySet, NoCollection, standsFor } from './collection-node.ts';
import type { Entries } from './entries-node.ts';
import { NODE } from './view-target.ts';

export class SetNode extends CollectionNode {
  view: object = this.newView();
  declare readonly source: Set<unknown>;
  private entries: Entries | undefined;

  protected newView(): object {
    return new (this.transaction.rules.nativeCollections ? SetView : SetViewOfFormat1)(this);
  }

  protected get stored(): Entries {
    this.entries ??= new SetEntries(this.source);
    return this.entries;
  }

  /** Before the rule `exactGrowth`, a value counts for each element that is added. */
  protected override get hasValues(): boolean {
    return !this.transaction.rules.exactGrowth;
  }

  step(element: unknown): string {
    return elementStep(element);
  }

  override changed(element: unknown): [path: string, value: unknown] {
    return [this.path() + this.step(element), this.holds(element)];
  }
}

/** Adapts a Set to the interface of a Map without values. */
class SetEntries implements Entries {
  readonly #set: Set<unknown>;

  constructor(set: Set<unknown>) {
    this.#set = set;
  }

  get size(): number {
    return this.#set.size;
  }

  has(key: unknown): boolean {
    return this.#set.has(key);
  }

  get(): undefined {}

  set(key: unknown): void {
    this.#set.add(key);
  }

  delete(key: unknown): void {
    this.#set.delete(key);
  }

  keys(): Iterable<unknown> {
    return this.#set.keys();
  }
}

/** Creates the class for views of a Set of the state. */
function viewOn(Base: new () => object) {
  class View extends Base {
    readonly #node: SetNode;

    constructor(node: SetNode) {
      super();
      this.#node = node;
    }

    get [NODE](): object {
      return this.#node;
    }

    get [KIND](): string {
      return 'set';
    }

    get [Symbol.toStringTag](): string {
      return 'Set';
    }

    get size(): number {
      this.#node.checkView(this);
      return this.#node.size;
    }

    has(element: unknown): boolean {
      this.#node.checkView(this);
      return this.#node.holds(this.#node.toKey(element));
    }

    add(element: unknown): this {
      this.#node.checkView(this);
      this.#node.write(this.#node.toNewKey(element), undefined);
      return this;
    }

    delete(element: unknown): boolean {
      this.#node.checkView(this);
      return this.#node.remove(this.#node.toKey(element));
    }

    clear(): void {
      this.#node.checkView(this);
      this.#node.clear();
    }

    forEach(callback: (element: unknown, again: unknown, set: unknown) => void, self?: unknown): void {
      for (const element of this.values()) {
        callback.call(self, element, element, this);
      }
    }

    keys(): SetIterator<unknown> {
      return this.#node.iterate(this, 'keys');
    }

    values(): SetIterator<unknown> {
      return this.#node.iterate(this, 'keys');
    }

    *entries(): Generator<[unknown, unknown]> {
      for (const element of this.values()) {
        yield [element, element];
      }
    }

    [Symbol.iterator](): SetIterator<unknown> {
      return this.values();
    }
  }
  standsFor(View, Set);
  return View;
}

const SetView = viewOn(EmptySet);
const SetViewOfFormat1 = viewOn(NoCollection);
