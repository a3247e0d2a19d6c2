import type { Span } from '../table/mod.ts';

/** In place of a key: all keys of an object and their values, but not the content of those values. */
export const ALL = Symbol('all');
/** In place of a key: which keys an object has, and their order. */
export const KEYS = Symbol('keys');

/** Beyond this number of reads, only the top-level fields of the state are recorded. */
const MAX_READS = 4096;
const MAX_FIELDS = 64;
/** Keys may come from clients, so a key counts as one more read for each such number of characters. */
const KEY_UNIT = 64;

/** A bounded set of top-level fields of the state, each with everything in it. */
export class Fields {
  /** Undefined for the whole state. */
  names: Set<string> | undefined = new Set();

  add(key: unknown): void {
    if (typeof key !== 'string' || key.length > KEY_UNIT || (this.names?.add(key).size ?? 0) > MAX_FIELDS) {
      this.names = undefined;
    }
  }

  overlaps({ names }: Fields): boolean {
    const own = this.names;
    return own === undefined || names === undefined
      ? own?.size !== 0 && names?.size !== 0
      : [...own].some((name) => names.has(name));
  }
}

/** A range of a table that a query has read. */
export interface SpanRead {
  readonly span: Span;
  /** False if the query depends only on which keys there are. */
  readonly readsRows: boolean;
}

/** What a query has read. */
export class Reads {
  /** The stored objects, by the key that was read; undefined if there were too many. A scan reads few keys of many objects. */
  places: Map<unknown, Set<object>> | undefined = new Map();
  /** Incomplete if `places` is undefined. */
  readonly spans: SpanRead[] = [];
  count = 0;
  readonly fields = new Fields();

  add({ source, parent }: { readonly source: object; readonly parent: unknown }, key: unknown): void {
    if (parent === undefined) {
      this.fields.add(Array.isArray(source) ? ALL : key);
    }
    if (this.places === undefined) {
      return;
    }
    const objects = this.places.get(key) ?? new Set();
    if (!objects.has(source)) {
      this.places.set(key, objects.add(source));
      this.count += typeof key === 'string' ? 1 + Math.floor(key.length / KEY_UNIT) : 1;
      if (this.count > MAX_READS) {
        this.places = undefined;
      }
    }
  }

  addSpan(span: Span, readsRows: boolean): void {
    if (this.places !== undefined) {
      this.spans.push({ span, readsRows });
      this.count += 1 + Math.floor(span.low.length / KEY_UNIT);
      this.places = this.count > MAX_READS ? undefined : this.places;
    }
  }

  /** Records a read of something outside the state, whose changes are passed to `ReadIndex.touch`. */
  addExternal(name: string): void {
    this.add({ source: FIELDS, parent: undefined }, name);
  }
}

/** In place of a stored object: its keys are the top-level fields, each with everything in it. */
export const FIELDS = {};
