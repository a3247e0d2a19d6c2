import { type Change, type Index, type Key, keysOnlyIn, type TableStore, unpackKeys } from '../table/mod.ts';
import type { SpanRead } from './reads.ts';
import { type SpanNode, SpanTree } from './span-tree.ts';

/** The reads of one index: those that depend only on its keys, and those that depend on its rows. */
interface Spans<Reader> {
  readonly ofKeys: SpanTree;
  readonly ofRows: SpanTree;
  readonly readers: Map<SpanNode, readonly [SpanRead, Reader]>;
}

/** Finds the readers of the table ranges that contain a key. */
export class SpanIndex<Reader> {
  readonly #byIndex = new Map<Index, Spans<Reader>>();
  readonly #nodes = new Map<SpanRead, SpanNode>();

  add(reader: Reader, read: SpanRead): void {
    const { index, low, high } = read.span;
    this.delete(read);
    const spans = this.#byIndex.get(index) ?? { ofKeys: new SpanTree(), ofRows: new SpanTree(), readers: new Map() };
    const node = (read.readsRows ? spans.ofRows : spans.ofKeys).add(low, high);
    spans.readers.set(node, [read, reader]);
    this.#nodes.set(read, node);
    this.#byIndex.set(index, spans);
  }

  delete(read: SpanRead): void {
    const node = this.#nodes.get(read);
    if (node === undefined) {
      return;
    }
    const { ofKeys, ofRows, readers } = this.#byIndex.get(read.span.index)!;
    (read.readsRows ? ofRows : ofKeys).delete(node);
    readers.delete(node);
    this.#nodes.delete(read);
    if (readers.size === 0) {
      this.#byIndex.delete(read.span.index);
    }
  }

  /**
   * Reports and removes the reads that a change affects.
   * @param change undefined if any row may have changed
   */
  notify({ indexes }: TableStore, change: Change | undefined, onChange: (reader: Reader) => void): void {
    for (let i = 0; i < indexes.length; i++) {
      const spans = this.#byIndex.get(indexes[i]!);
      if (spans === undefined) {
        continue;
      }
      const find = indexes[i]!.each === undefined ? affected : affectedByEach;
      const nodes = change ? find(spans, change.before?.keys[i], change.after?.keys[i]) : spans.readers.keys();
      for (const node of nodes) {
        // `onChange` may have deleted the other reads of its reader.
        const found = spans.readers.get(node);
        if (found !== undefined) {
          this.delete(found[0]);
          onChange(found[1]);
        }
      }
    }
  }
}

function affected({ ofKeys, ofRows }: Spans<unknown>, from: Key | undefined, to: Key | undefined): SpanNode[] {
  if (from === to) {
    return ofRows.containing(from!);
  }
  const at = (key: Key | undefined): SpanNode[] =>
    key === undefined ? [] : ofRows.containing(key).concat(ofKeys.containing(key));
  return at(from).concat(at(to));
}

function affectedByEach({ ofKeys, ofRows }: Spans<unknown>, from: Key | undefined, to: Key | undefined): Set<SpanNode> {
  const added = keysOnlyIn(to, from);
  const nodes = new Set<SpanNode>();
  const collect = (tree: SpanTree, keys: readonly Key[]): void => {
    for (const key of keys) {
      for (const node of tree.containing(key)) {
        nodes.add(node);
      }
    }
  };
  collect(ofRows, unpackKeys(from).concat(added));
  collect(ofKeys, keysOnlyIn(from, to).concat(added));
  return nodes;
}
