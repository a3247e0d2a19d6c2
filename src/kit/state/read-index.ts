import { type Change, TableStore } from '../table/mod.ts';
import { ALL, FIELDS, type Fields, KEYS, type Reads, type SpanRead } from './reads.ts';
import { SpanIndex } from './span-index.ts';
import { TableNode } from './table-node.ts';
import type { TrackedNode, Transaction } from './transaction.ts';

/** Beyond this total number of reads, further readers are indexed by their top-level fields. */
const MAX_INDEXED = 250_000;

/** Finds the readers that a commit affects, in a time that does not depend on the number of other readers. */
export class ReadIndex<Reader extends object> {
  /** Each of these collects the fields that change, for a reader whose reads are not known yet. */
  readonly recorders = new Set<Fields>();
  readonly #readers = new Map<unknown, Map<object, Set<Reader>>>();
  /** The keys and objects of each reader, alternating. */
  readonly #places = new Map<
    Reader,
    {
      readonly pairs: unknown[];
      readonly spans: readonly SpanRead[];
      readonly count: number;
      readonly hasFields: boolean;
    }
  >();
  readonly #spans = new SpanIndex<Reader>();
  readonly #onChange: (reader: Reader) => void;
  #count = 0;
  #withFields = 0;

  /** @param onChange called at least once when anything that a reader has read changes. The reader must then be deleted. */
  constructor(onChange: (reader: Reader) => void) {
    this.#onChange = onChange;
  }

  add(reader: Reader, reads: Reads): void {
    const { places, count, fields } = reads;
    const isExact = places !== undefined && this.#count + count <= MAX_INDEXED;
    const pairs: unknown[] = [];
    for (const [key, objects] of isExact
      ? places
      : [...(fields.names ?? [ALL])].map((name) => [name, [FIELDS]] as const)) {
      const byObject = this.#readers.get(key) ?? new Map<object, Set<Reader>>();
      this.#readers.set(key, byObject);
      for (const object of objects) {
        byObject.set(object, (byObject.get(object) ?? new Set()).add(reader));
        pairs.push(key, object);
      }
    }
    const spans = isExact ? reads.spans : [];
    for (const read of spans) {
      this.#spans.add(reader, read);
    }
    this.#places.set(reader, { pairs, spans, count: isExact ? count : 0, hasFields: !isExact });
    this.#count += isExact ? count : 0;
    this.#withFields += isExact ? 0 : 1;
  }

  delete(reader: Reader): void {
    const { pairs = [], spans = [], count = 0, hasFields = false } = this.#places.get(reader) ?? {};
    for (let i = 0; i < pairs.length; i += 2) {
      const byObject = this.#readers.get(pairs[i]);
      const readers = byObject?.get(pairs[i + 1] as object);
      if (readers?.delete(reader) && readers.size === 0) {
        byObject?.delete(pairs[i + 1] as object);
      }
      if (byObject?.size === 0) {
        this.#readers.delete(pairs[i]);
      }
    }
    for (const read of spans) {
      this.#spans.delete(read);
    }
    this.#places.delete(reader);
    this.#count -= count;
    this.#withFields -= hasFields ? 1 : 0;
  }

  /** Reports a change in a top-level field, or of something outside the state. */
  touch(field: unknown): void {
    this.#notify(FIELDS, field);
    this.#notify(FIELDS, ALL);
    for (const recorder of this.recorders) {
      recorder.add(field);
    }
  }

  onCommit({ lastNote, unfinished }: Transaction): void {
    for (let note = lastNote; note !== undefined; note = note.before) {
      const { node, key, old, stored } = note;
      if (node instanceof TableNode) {
        this.#spans.notify(node.store, old instanceof TableStore ? undefined : (old as Change), this.#onChange);
      }
      // A new or deleted entry has no old or no new value.
      this.#onWrite(node, key, typeof old === 'symbol' || stored === undefined);
    }
    if (unfinished !== undefined) {
      for (const node of unfinished) {
        if (node.parent !== undefined && node.isChangedInPlace()) {
          // The date or byte array may be a key itself.
          this.#onWrite(node.parent, node.key, typeof node.key === 'object');
        }
      }
    }
  }

  #onWrite(node: TrackedNode, key: unknown, changesKeys: boolean): void {
    const { source } = node;
    this.#notify(source, key);
    this.#notify(source, ALL);
    if (changesKeys) {
      this.#notify(source, KEYS);
    }
    if (this.#withFields > 0 || this.recorders.size > 0) {
      let field = key;
      for (let each = node; each.parent !== undefined; each = each.parent) {
        field = each.key;
      }
      this.touch(field);
    }
  }

  #notify(object: object, key: unknown): void {
    const byObject = this.#readers.get(key);
    const readers = byObject?.get(object);
    if (readers !== undefined) {
      byObject?.delete(object);
      readers.forEach(this.#onChange);
    }
  }
}
