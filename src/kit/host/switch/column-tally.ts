import { type Cell, type Cells, type Column, countShared, tokensOf } from './row-cells.ts';

const KEY_SEPARATOR = /[/:|,#]/;

/** Where the values of an old column are afterwards. */
export interface Fate {
  readonly from: Column;
  /** Undefined if none of them is anywhere. */
  readonly to: Column | undefined;
  /** The power of ten by which they were multiplied. */
  readonly exponent: number;
  readonly keptCount: number;
  readonly lostCount: number;
}

/** How often a value of an old column was found in a new one of the same row. */
interface Link {
  equalCount: number;
  zeroCount: number;
  scaled?: Map<number, { count: number; readonly first: string; isVaried: boolean }>;
}

/**
 * Finds out from pairs of rows which old column has become which new one. A new column stands for only one old column, so a
 * value that happens to equal its neighbour is not mistaken for kept. Memory depends only on the number of columns.
 */
export class ColumnTally {
  readonly #columns: Map<Column, { count: number; readonly links: Map<Column, Link> }> = new Map();
  readonly #key: Column;

  /** @param key the keys of a Map, which often repeat a field of their row */
  constructor(key: Column) {
    this.#key = key;
  }

  /** @param weight -1 takes back a pair that was added before */
  add(before: Cells, after: Cells, weight: number = 1): void {
    const [targets, others] = [[...after.keys()], [...after.values()]];
    for (const [from, cell] of before) {
      let column = this.#columns.get(from);
      if (column === undefined) {
        column = { count: 0, links: new Map() };
        this.#columns.set(from, column);
      }
      column.count += weight * cell.tokens.length;
      for (let i = 0; i < targets.length; i++) {
        compare(cell, others[i]!, column.links, targets[i]!, weight);
      }
      if (from === this.#key && !after.has(from) && isJoinedFrom(cell, after)) {
        linkTo(column.links, from).equalCount += weight;
      }
    }
  }

  get fates(): Fate[] {
    const columns = [...this.#columns].filter(([, { count }]) => count > 0);
    const options = columns.flatMap(([from, { count, links }]) =>
      [...links].map(([to, link]) => {
        const [keptCount, exponent] = bestOf(link, from === to);
        const rank = from === to ? 2 : this.#columns.has(to) ? 0 : 1;
        return { from, to, exponent, keptCount, lostCount: count - keptCount, share: keptCount / count, rank };
      }),
    );
    options.sort((a, b) => b.share - a.share || b.rank - a.rank || b.keptCount - a.keptCount);
    const chosen = new Map<Column, Fate>();
    const taken = new Set<Column>();
    for (const option of options) {
      if (option.keptCount > 0 && !chosen.has(option.from) && (option.from === this.#key || !taken.has(option.to))) {
        chosen.set(option.from, option);
        if (option.from !== this.#key) {
          taken.add(option.to);
        }
      }
    }
    return columns.map(
      ([from, { count }]) => chosen.get(from) ?? { from, to: undefined, exponent: 0, keptCount: 0, lostCount: count },
    );
  }
}

function compare(cell: Cell, other: Cell, links: Map<Column, Link>, to: Column, weight: number): void {
  const equalCount = countShared(cell.tokens, other.tokens);
  if (equalCount > 0) {
    linkTo(links, to).equalCount += weight * equalCount;
  }
  for (let i = 0; i < cell.values.length && cell.values.length === other.values.length; i++) {
    const value = cell.values[i];
    const next = other.values[i];
    const token = cell.tokens[i]!;
    if (!isNumeric(value) || !isNumeric(next)) {
      continue;
    }
    if (token === '0' && other.tokens[i] === '0') {
      linkTo(links, to).zeroCount += weight;
      continue;
    }
    const power = Math.log10(Number(next) / Number(value));
    const exponent = Math.round(power);
    if (exponent !== 0 && Math.abs(power - exponent) < 1e-9 && digitsOf(token) === digitsOf(other.tokens[i]!)) {
      const scaled = (linkTo(links, to).scaled ??= new Map());
      const seen = scaled.get(exponent) ?? { count: 0, first: token, isVaried: false };
      seen.count += weight;
      seen.isVaried ||= token !== seen.first;
      scaled.set(exponent, seen);
    }
  }
}

/** Whether the key of a Map, such as 'ada/7', consists of values that the row has. */
function isJoinedFrom({ tokens }: Cell, row: Cells): boolean {
  const parts = tokens.length === 1 ? tokens[0]!.split(KEY_SEPARATOR) : [];
  return parts.length > 1 && countShared(parts, tokensOf(row)) === parts.length;
}

function linkTo(links: Map<Column, Link>, to: Column): Link {
  let link = links.get(to);
  if (link === undefined) {
    link = { equalCount: 0, zeroCount: 0 };
    links.set(to, link);
  }
  return link;
}

/** A single value that has become ten times smaller, or has moved, may as well have been replaced by a default. */
function bestOf({ equalCount, zeroCount, scaled }: Link, isInPlace: boolean): [count: number, exponent: number] {
  let best: [number, number] = [equalCount, 0];
  for (const [exponent, { count, isVaried }] of scaled ?? []) {
    if ((isVaried || (isInPlace && exponent > 0)) && count + zeroCount > best[0]) {
      best = [count + zeroCount, exponent];
    }
  }
  return best;
}

function isNumeric(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}

function digitsOf(number: string): string {
  return number.replace(/e.*|\D/g, '').replace(/^0+|0+$/g, '');
}
