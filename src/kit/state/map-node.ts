import { KIND, valueStep } from '../encoding/mod.ts';
import { CollectionNode, EmptyMap, NoCollection, standsFor } from './collection-node.ts';
import { NODE } from './view-target.ts';

export class MapNode extends CollectionNode {
  view: object = this.newView();
  declare readonly source: Map<unknown, unknown>;

  protected newView(): object {
    return new (this.transaction.rules.nativeCollections ? MapView : MapViewOfFormat1)(this);
  }

  protected get stored(): Map<unknown, unknown> {
    return this.source;
  }

  step(key: unknown): string {
    return valueStep(key);
  }
}

/** Creates the class for views of a Map of the state. */
function viewOn(Base: new () => object) {
  class View extends Base implements Map<unknown, unknown> {
    readonly #node: MapNode;

    constructor(node: MapNode) {
      super();
      this.#node = node;
    }

    get [NODE](): object {
      return this.#node;
    }

    get [KIND](): string {
      return 'map';
    }

    get [Symbol.toStringTag](): string {
      return 'Map';
    }

    get size(): number {
      this.#node.checkView(this);
      return this.#node.size;
    }

    has(key: unknown): boolean {
      this.#node.checkView(this);
      return this.#node.holds(this.#node.toKey(key));
    }

    get(key: unknown): unknown {
      this.#node.checkView(this);
      return this.#node.read(this.#node.toKey(key));
    }

    set(key: unknown, value: unknown): this {
      this.#node.checkView(this);
      this.#node.write(this.#node.toNewKey(key), value);
      return this;
    }

    /** A recent addition to the language, implemented here for every release of Node.js. */
    getOrInsert(key: unknown, value: unknown): unknown {
      return this.getOrInsertComputed(key, () => value);
    }

    getOrInsertComputed(key: unknown, compute: (key: unknown) => unknown): unknown {
      if (!this.has(key)) {
        this.set(key, compute(key));
      }
      return this.get(key);
    }

    delete(key: unknown): boolean {
      this.#node.checkView(this);
      return this.#node.remove(this.#node.toKey(key));
    }

    clear(): void {
      this.#node.checkView(this);
      this.#node.clear();
    }

    forEach(callback: (value: unknown, key: unknown, map: Map<unknown, unknown>) => void, self?: unknown): void {
      for (const [key, value] of this.entries()) {
        callback.call(self, value, key, this);
      }
    }

    keys(): MapIterator<unknown> {
      return this.#node.iterate(this, 'keys');
    }

    values(): MapIterator<unknown> {
      return this.#node.iterate(this, 'values');
    }

    entries(): MapIterator<[unknown, unknown]> {
      return this.#node.iterate(this, 'entries');
    }

    [Symbol.iterator](): MapIterator<[unknown, unknown]> {
      return this.entries();
    }
  }
  standsFor(View, Map);
  return View;
}

const MapView = viewOn(EmptyMap);
const MapViewOfFormat1 = viewOn(NoCollection);
