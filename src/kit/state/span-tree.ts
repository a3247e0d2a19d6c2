import type { Key } from '../table/mod.ts';

/** A range of keys in a treap: sorted by `low` and `id`, and a heap by `priority`. */
export interface SpanNode {
  readonly low: Key;
  readonly high: Key;
  readonly id: number;
  readonly priority: number;
  /** The greatest `high` in this subtree. */
  highest: Key;
  left: SpanNode | undefined;
  right: SpanNode | undefined;
}

type Subtree = SpanNode | undefined;

/** An interval tree: finds the ranges that contain a key, in a time that is logarithmic in the number of the others. */
export class SpanTree {
  #root: Subtree;
  #lastId: number = 0;

  add(low: Key, high: Key): SpanNode {
    const id = ++this.#lastId;
    const mixed = Math.imul(id ^ (id >>> 16), 0x85eb_ca6b);
    const priority = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
    const node = { low, high, id, priority, highest: high, left: undefined, right: undefined };
    const [before, after] = split(this.#root, node);
    this.#root = joined(joined(before, node), after);
    return node;
  }

  delete(node: SpanNode): void {
    this.#root = without(this.#root!, node);
  }

  containing(key: Key): SpanNode[] {
    return collect(this.#root, key, []);
  }
}

function collect(tree: Subtree, key: Key, found: SpanNode[]): SpanNode[] {
  for (let node = tree; node !== undefined && key < node.highest; node = node.low <= key ? node.right : undefined) {
    collect(node.left, key, found);
    if (node.low <= key && key < node.high) {
      found.push(node);
    }
  }
  return found;
}

function split(tree: Subtree, at: SpanNode): [before: Subtree, after: Subtree] {
  if (tree === undefined) {
    return [undefined, undefined];
  }
  if (precedes(tree, at)) {
    const [before, after] = split(tree.right, at);
    return [withChildren(tree, tree.left, before), after];
  }
  const [before, after] = split(tree.left, at);
  return [before, withChildren(tree, after, tree.right)];
}

function joined(first: Subtree, second: Subtree): Subtree {
  if (first === undefined || second === undefined) {
    return first ?? second;
  }
  return first.priority > second.priority
    ? withChildren(first, first.left, joined(first.right, second))
    : withChildren(second, joined(first, second.left), second.right);
}

function without(tree: SpanNode, node: SpanNode): Subtree {
  if (tree === node) {
    return joined(tree.left, tree.right);
  }
  return precedes(node, tree)
    ? withChildren(tree, without(tree.left!, node), tree.right)
    : withChildren(tree, tree.left, without(tree.right!, node));
}

function withChildren(node: SpanNode, left: Subtree, right: Subtree): SpanNode {
  node.left = left;
  node.right = right;
  node.highest = greater(greater(node.high, left?.highest), right?.highest);
  return node;
}

function greater(key: Key, other: Key = key): Key {
  return other > key ? other : key;
}

function precedes(first: SpanNode, second: SpanNode): boolean {
  return first.low === second.low ? first.id < second.id : first.low < second.low;
}
