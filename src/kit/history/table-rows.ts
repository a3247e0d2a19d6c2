import { AeronError } from '../../platform/mod.ts';
import { END, type Index, type Key, Place, type Row, type TableStore } from '../table/mod.ts';
import { bytesBeginningIn, periodIn, textBeginningIn, valuesIn } from './typed-keys.ts';

/** The entries of an index from one rank up to, but not including, another. */
type Run = readonly [from: number, to: number];

/** Appends fields to an encoded key; undefined if no row can have them. */
function extended(store: TableStore, prefix: Key, fields: readonly unknown[]): Key | undefined {
  try {
    return fields.reduce((key: Key, value) => store.extendKey(key, '', value), prefix);
  } catch (error) {
    if (!AeronError.hasCode(error, 'INVALID_KEY')) {
      throw error;
    }
    return undefined;
  }
}

export function fieldsIn(step: unknown): readonly unknown[] {
  return Array.isArray(step) ? step : [step];
}

/** Encodes a step of a path as a primary key; undefined if no row can have it. */
export function storedKey(store: TableStore, step: unknown): Key | undefined {
  const fields = fieldsIn(step);
  return fields.length === store.primary.fields.length ? extended(store, '', fields) : undefined;
}

/** Some rows of a table, in the order of an index. It counts them without reading any, and is valid until the table changes. */
export class Selection {
  readonly store: TableStore;
  readonly index: Index;
  /** The values that all of its rows have in the first fields of the index. */
  readonly prefix: readonly unknown[];
  readonly #encoded: Key | undefined;
  readonly #omitted: readonly Row[];
  readonly #typed: readonly string[];
  #runs: readonly Run[] | undefined;

  /**
   * @param omitted rows of the table that it never contains
   * @param typed see `search`
   */
  constructor(
    store: TableStore,
    index: Index,
    prefix: readonly unknown[] = [],
    omitted: readonly Row[] = [],
    typed: readonly string[] = [],
  ) {
    this.store = store;
    this.index = index;
    this.prefix = prefix;
    this.#encoded = prefix.length > index.fields.length ? undefined : extended(store, '', prefix);
    this.#omitted = omitted;
    this.#typed = typed;
  }

  get size(): number {
    return this.#ranks.reduce((sum, [from, to]) => sum + to - from, 0);
  }

  /** Whether it can never have more than one row. */
  get isUnique(): boolean {
    const { index, prefix } = this;
    return index.isUnique && prefix.length === index.fields.length && !prefix.includes(null);
  }

  /** Keeps the rows whose fields after the prefix are what a person has typed. Of the last one, the beginning is enough. */
  search(typed: readonly string[]): Selection {
    return new Selection(this.store, this.index, this.prefix, this.#omitted, typed);
  }

  /** Whether a row, which need not be stored, has the prefix. */
  hasPrefix(row: Row): boolean {
    return this.#encoded !== undefined && this.#keysOf(row).some((key) => key.startsWith(this.#encoded!));
  }

  /** Returns the row at a position from 0; undefined after the last one. */
  at(position: number): Row | undefined {
    let rest = position;
    for (const [from, to] of this.#ranks) {
      if (rest < to - from) {
        return this.store.rowAt(this.index, this.index.tree.seek(from + rest, new Place()));
      }
      rest -= to - from;
    }
    return undefined;
  }

  page(offset: number, limit: number): Row[] {
    return Array.from({ length: Math.min(limit, this.size - offset) }, (_, i) => this.at(offset + i)!);
  }

  get #ranks(): readonly Run[] {
    this.#runs ??= this.#omitted
      .flatMap((row) => this.#keysOf(row))
      .reduce(
        (runs, key) => without(runs, this.index.tree.rankOf(key)),
        merged(this.#encoded === undefined ? [] : this.#find(this.#encoded, this.#typed)),
      );
    return this.#runs;
  }

  #keysOf(row: Row): Key[] {
    const { store, index } = this;
    const key = index === store.primary ? '' : store.fieldsOf(store.primary, row);
    return Array.from(store.entriesOf(index, row).keys(), (fields) => fields + key);
  }

  #find(prefix: Key, [typed, ...rest]: readonly string[]): Run[] {
    const runOf = (low: Key, high: Key = low + END): Run => [this.index.tree.rankOf(low), this.index.tree.rankOf(high)];
    const keysOf = (values: readonly unknown[]): Key[] =>
      values.flatMap((value) => extended(this.store, prefix, [value]) ?? []);
    const [from, to] = runOf(prefix);
    if (typed === undefined || from === to) {
      return [[from, to]];
    }
    const exact = [...new Set(keysOf(valuesIn(typed)))].flatMap((key) => this.#find(key, rest));
    if (rest.length > 0) {
      return exact;
    }
    // An encoded string ends with a terminator, which longer ones do not share. So do bytes.
    const beginnings = keysOf([textBeginningIn(typed), bytesBeginningIn(typed)]).map((key) => runOf(key.slice(0, -1)));
    const [start, end] = keysOf(periodIn(typed) ?? []);
    return [...exact, ...beginnings, ...(start && end ? [runOf(start, end)] : [])];
  }
}

function merged(runs: readonly Run[]): Run[] {
  let end = 0;
  return runs
    .toSorted((a, b) => a[0] - b[0])
    .map(([from, to]): Run => {
      const start = Math.max(from, end);
      end = Math.max(to, start);
      return [start, end];
    });
}

function without(runs: readonly Run[], rank: number): Run[] {
  return runs.flatMap(([from, to]): Run[] =>
    rank < from || rank >= to
      ? [[from, to]]
      : [
          [from, rank],
          [rank + 1, to],
        ],
  );
}
