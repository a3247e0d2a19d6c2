import type { PairObserver, Row, TableStore } from '../../table/mod.ts';
import { ChangedRows } from './changed-rows.ts';
import { type Collection, collectionOf, collectionsOf } from './collections.ts';
import type { CollectionChange, CollectionShape, DataLoss } from './migration-report.ts';
import { type Column, Columns } from './row-cells.ts';
import { type Pairing, pairingOf, samplesOf, type Work } from './row-pairs.ts';

/*
 * Finds out what a migration has done, from the states before and after it:
 *
 *     collections.ts    both states as tables, Maps, arrays and so on, and one row of other fields
 *     this file         which old collection has become which new one
 *     row-pairs.ts      which old row has become which new one
 *     row-cells.ts      a row as columns of values
 *     column-tally.ts   which old column has become which new one; what is left over is lost
 *
 * A value is kept if its row still has it, under any name, in any type, or multiplied by a power of ten. Whatever cannot be
 * followed counts as lost, so the errors are on the safe side.
 */

/** Smaller collections are listed only if they change. */
const LARGE_SIZE = 100;

export interface Side {
  readonly state: unknown;
  readonly initial: unknown;
}

export interface Comparison {
  readonly collections: CollectionChange[];
  readonly losses: Array<Omit<DataLoss, 'isDeclared'>>;
}

/** The states must not change until the work is done. */
export function* compareStates(before: Side, after: Side, hidden: readonly string[]): Work<Comparison> {
  yield;
  const olds = collectionsOf(before.state, [before.initial, after.initial], hidden);
  yield;
  const targets = collectionsOf(after.state, [after.initial, before.initial], hidden);
  yield;
  const columnsOf = new Map(olds.map((old) => [old, new Columns(hidden)]));
  /** The rows of each new collection that no old row has become. */
  const free = new Map(targets.map((target) => [target, target.size]));
  const results = new Map<Collection, Result>();
  const pending = (): Collection[] => olds.filter((old) => !results.has(old));

  function* settle(old: Collection, pairing: Pick<Pairing, 'target' | 'run'> | undefined): Work<void> {
    const target = pairing?.target;
    const rows = new ChangedRows(old, target, columnsOf.get(old)!);
    if (pairing === undefined) {
      for (const { rank } of samplesOf(old, columnsOf.get(old)!)) {
        rows.add(old.at(rank), undefined);
      }
    } else {
      yield* pairing.run((entry, next) => rows.add(entry, next));
    }
    const keptCount = target === undefined ? 0 : Math.min(old.size - rows.lostCount, free.get(target)!);
    if (target !== undefined) {
      free.set(target, free.get(target)! - keptCount);
    }
    results.set(old, { target, rows, keptCount });
  }

  for (const isInPlace of [true, false]) {
    for (const old of pending()) {
      const isCopy = (each: Collection): boolean =>
        each.kind === old.kind && each.hash === old.hash && each.size === old.size && free.get(each) === old.size;
      const target = targets.find((each) => isCopy(each) && (isInPlace ? each.path === old.path : old.size > 0));
      if (target !== undefined) {
        yield* settle(old, { target, *run() {} });
      }
    }
  }
  for (const old of pending()) {
    const target = targets.find((each) => each.path === old.path && free.get(each)! > 0);
    const pairing = target && old.size > 0 ? yield* pairingOf(old, target, columnsOf.get(old)!) : undefined;
    if (pairing !== undefined) {
      yield* settle(old, pairing);
    }
  }
  const moves: Array<readonly [old: Collection, pairing: Pairing]> = [];
  for (const old of pending().filter(({ size }) => size > 0)) {
    for (const target of targets.filter((each) => each.kind !== 'fields' && each.path !== old.path)) {
      const pairing = free.get(target)! > 0 ? yield* pairingOf(old, target, columnsOf.get(old)!) : undefined;
      if (pairing !== undefined) {
        moves.push([old, pairing]);
      }
    }
  }
  for (const [old, pairing] of moves.sort(([, a], [, b]) => b.score - a.score)) {
    const { target, columnCount } = pairing;
    // Unrelated collections often have the same ids, so one column alone proves little.
    const isEvident =
      columnCount > 1 ? free.get(target)! > 0 : free.get(target) === old.size && target.size === old.size;
    if (!results.has(old) && isEvident) {
      yield* settle(old, pairing);
    }
  }
  for (const old of pending()) {
    yield* settle(old, undefined);
  }

  const used = new Set([...results.values()].map(({ target }) => target));
  const changes = olds.flatMap((old) => {
    const result = results.get(old)!;
    const target = result.target ?? targets.find((each) => each.path === old.path && !used.has(each));
    used.add(target);
    return changeOf(old, { ...result, target }, columnsOf.get(old)!);
  });
  const added = targets.filter((target) => !used.has(target) && isLarge(target));
  return {
    collections: [
      ...changes,
      ...added.map((target) => ({
        after: shapeOf(target, new Columns(hidden)),
        changedRows: 0,
        conversions: [],
        examples: [],
      })),
    ],
    losses: olds.flatMap((old) => lossesOf(old, results.get(old)!)),
  };
}

/** Compares a table while it is converted row by row. The pairs are known then, and no row is lost. */
export class ConvertedRows implements PairObserver {
  readonly #source: TableStore;
  readonly #hidden: readonly string[];
  readonly #columns: Columns;
  readonly #rows: ChangedRows;

  constructor(source: TableStore, hidden: readonly string[]) {
    const collection = collectionOf(source, hidden);
    this.#source = source;
    this.#hidden = hidden;
    this.#columns = new Columns(hidden);
    this.#rows = new ChangedRows(collection, collection, this.#columns);
  }

  add(before: Row, after: Row, weight: number): void {
    this.#rows.addRows(before, after, weight);
  }

  /** @param converted may lag behind the source by a few writes */
  comparison(converted: TableStore): Comparison {
    const old = collectionOf(this.#source, this.#hidden);
    const result = { target: collectionOf(converted, this.#hidden), rows: this.#rows, keptCount: old.size };
    const collections = changeOf(old, result, this.#columns);
    return {
      collections: collections.map((change) => ({ ...change, after: { ...change.after!, rows: old.size } })),
      losses: lossesOf(old, result),
    };
  }
}

interface Result {
  readonly target: Collection | undefined;
  readonly rows: ChangedRows;
  readonly keptCount: number;
}

function isLarge({ kind, size }: Collection): boolean {
  return kind === 'table' || size >= LARGE_SIZE;
}

function changeOf(old: Collection, { target, rows, keptCount }: Result, columns: Columns): CollectionChange[] {
  const isSame = target?.path === old.path && target.size === old.size && target.kind === old.kind;
  if (isSame && keptCount === old.size && rows.changedCount === 0 && !isLarge(old)) {
    return [];
  }
  // The keys of a hidden collection may be among its columns.
  const isHidden = old.isHidden || target?.isHidden === true;
  const conversions = rows.fates.flatMap(({ from, to, exponent, lostCount }) =>
    to === undefined || lostCount > 0 || (to === from && exponent === 0) || from === columns.key || isHidden
      ? []
      : [{ from: from.path, to: to.path, ...(exponent !== 0 && { factor: Number(`1e${exponent}`) }) }],
  );
  return [
    {
      before: shapeOf(old, columns, rows.before, isHidden),
      ...(target && { after: shapeOf(target, columns, rows.after, isHidden) }),
      changedRows: rows.changedCount,
      conversions,
      examples: rows.examples,
    },
  ];
}

function shapeOf(
  collection: Collection,
  columns: Columns,
  changed: Iterable<Column> = [],
  isHidden: boolean = collection.isHidden,
): CollectionShape {
  const { path, kind, size } = collection;
  const seen = new Set([...samplesOf(collection, columns).flatMap(({ cells }) => [...cells.keys()]), ...changed]);
  const fields = isHidden ? [] : [...seen].filter((column) => column !== columns.key).map((column) => column.path);
  return { path, kind, rows: size, fields };
}

function lossesOf(old: Collection, { target, rows, keptCount }: Result): Comparison['losses'] {
  const { path, size } = old;
  const losses: Comparison['losses'] = [];
  if (keptCount < size) {
    losses.push({ path: keptCount === 0 ? path : `${path}[]`, count: size - keptCount, unit: 'rows' });
  }
  const ofValues = rows.fates.filter(({ lostCount }) => lostCount > 0);
  if (ofValues.length > 0 && (old.isHidden || target?.isHidden)) {
    return [...losses, { path, count: ofValues.reduce((sum, { lostCount }) => sum + lostCount, 0), unit: 'values' }];
  }
  for (const { from, lostCount } of ofValues) {
    losses.push({ path: path === '' ? from.path : `${path}.${from.path}`, count: lostCount, unit: 'values' });
  }
  return losses;
}
