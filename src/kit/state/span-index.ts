import type { Change, Index, Key, TableStore } from '../table/mod.ts';
import type { SpanRead } from './reads.ts';

const MAX_PREFIX_LENGTH = 64;

/** Finds the readers of the table ranges that contain a key. A range is filed under the bytes that all of its keys begin with. */
export class SpanIndex<Reader> {
  readonly #byIndex = new Map<Index, Map<Key, Map<SpanRead, Reader>>>();

  add(reader: Reader, read: SpanRead): void {
    const byPrefix = this.#byIndex.get(read.span.index) ?? new Map<Key, Map<SpanRead, Reader>>();
    const prefix = prefixOf(read);
    byPrefix.set(prefix, (byPrefix.get(prefix) ?? new Map()).set(read, reader));
    this.#byIndex.set(read.span.index, byPrefix);
  }

  delete(read: SpanRead): void {
    const byPrefix = this.#byIndex.get(read.span.index);
    const prefix = prefixOf(read);
    const readers = byPrefix?.get(prefix);
    if (readers?.delete(read) && readers.size === 0 && byPrefix?.delete(prefix) && byPrefix.size === 0) {
      this.#byIndex.delete(read.span.index);
    }
  }

  /** Reports and removes the reads that a change affects. */
  notify({ indexes }: TableStore, { before, after }: Change, onChange: (reader: Reader) => void): void {
    for (let i = 0; i < indexes.length; i++) {
      const byPrefix = this.#byIndex.get(indexes[i]!);
      const [from, to] = [before?.keys[i], after?.keys[i]];
      if (byPrefix !== undefined && from !== undefined) {
        this.#notifyAt(byPrefix, from, from !== to, onChange);
      }
      if (byPrefix !== undefined && to !== undefined && to !== from) {
        this.#notifyAt(byPrefix, to, true, onChange);
      }
    }
  }

  #notifyAt(
    byPrefix: Map<Key, Map<SpanRead, Reader>>,
    key: Key,
    isMoved: boolean,
    onChange: (reader: Reader) => void,
  ): void {
    for (let length = Math.min(key.length, MAX_PREFIX_LENGTH); length >= 0; length--) {
      byPrefix.get(key.slice(0, length))?.forEach((reader, read) => {
        if ((isMoved || read.readsRows) && read.span.low <= key && key < read.span.high) {
          this.delete(read);
          onChange(reader);
        }
      });
    }
  }
}

function prefixOf({ span: { low, high } }: SpanRead): Key {
  let length = 0;
  while (length < low.length && length < MAX_PREFIX_LENGTH && low[length] === high[length]) {
    length++;
  }
  return low.slice(0, length);
}
