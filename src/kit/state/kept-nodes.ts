/** The node that is cached for a stored object. */
export interface KeptNode {
  readonly source: object;
  readonly transaction: object;
}

/** A base class whose constructor returns the given object, so that a subclass adds its private fields to it. */
function Given(object: object): object {
  return object;
}

/**
 * Stores the node of an object in a private field of that object. This is invisible to everything else, and the
 * fastest lookup there is.
 */
class Keeper extends (Given as unknown as new (object: object) => object) {
  #node: KeptNode | undefined;

  constructor(stored: object, node: KeptNode) {
    super(stored);
    this.#node = node;
  }

  static get(stored: object): KeptNode | undefined {
    return #node in stored ? stored.#node : undefined;
  }

  static set(stored: object, node: KeptNode | undefined): void {
    if (#node in stored) {
      stored.#node = node;
    } else if (node !== undefined) {
      new Keeper(stored, node);
    }
  }
}

export const keptNodeOf = Keeper.get;

/**
 * The maximum number of cached nodes, which use about 20 MB. The private field can permanently cost 40 bytes per stored
 * object, so a call does not add it to all objects of a large state.
 */
const MAX_KEPT = 1 << 17;

/** A cache of nodes for later calls, so that reading many objects does not produce garbage each time. */
export class KeptNodes {
  private sources: object[] = [];
  /** The number of objects that were removed from the state and may still be referenced from here. */
  removed = 0;

  get isEmpty(): boolean {
    return this.sources.length === 0;
  }

  get isFull(): boolean {
    return this.sources.length >= MAX_KEPT;
  }

  /** After a deploy, an object may still have a node of the earlier code's transaction, which must not be used. */
  get(stored: object, transaction: object): KeptNode | undefined {
    const node = keptNodeOf(stored);
    return node?.transaction === transaction ? node : undefined;
  }

  add(node: KeptNode): void {
    // In this order, a query that is interrupted here leaves no node that `clear` would miss.
    if (this.get(node.source, node.transaction) === undefined) {
      this.sources.push(node.source);
    }
    Keeper.set(node.source, node);
  }

  /** Clears the cache if it has too many nodes, or keeps too many removed objects in memory. */
  limit(): void {
    const { length } = this.sources;
    if (this.isFull || (length > 0 && this.removed > length / 8)) {
      this.clear();
    }
  }

  clear(): void {
    for (const source of this.sources) {
      Keeper.set(source, undefined);
    }
    this.sources = [];
    this.removed = 0;
  }
}
