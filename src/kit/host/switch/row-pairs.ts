import { hashOf } from '../../encoding/mod.ts';
import { differingRows } from '../../table/mod.ts';
import { type Collection, type Entry, entryIn } from './collections.ts';
import { ColumnTally, type Fate } from './column-tally.ts';
import { type Cells, type Column, type Columns, countShared, tokensOf } from './row-cells.ts';

const SAMPLE_SIZE = 32;
/** A sampled row is looked for by this number of its rarest values. */
const SEARCHED_TOKENS = 3;
/** The new rows that one pass indexes, with 16 bytes for each outside the heap. */
const ROWS_PER_PASS = 2 ** 20;

/** Yields after each row, so that the caller can divide the work into steps. */
export type Work<Result> = Generator<void, Result>;

/** Gets an old row, and the new one that it has become; undefined if there is none. */
type OnPair = (before: Entry, after: Entry | undefined) => void;

/** A way to find the rows of an old collection in a new one. */
export interface Pairing {
  readonly target: Collection;
  /** The number of sampled values that it has found. */
  readonly score: number;
  /** The number of columns that it has found, not counting one that repeats another. */
  readonly columnCount: number;
  /** May pass over rows that are unchanged. */
  run(onPair: OnPair): Work<void>;
}

interface Sample {
  readonly key: unknown;
  readonly cells: Cells;
  readonly tokens: readonly string[];
}

interface Match {
  readonly sample: Sample;
  readonly key: unknown;
  readonly cells: Cells;
  readonly sharedCount: number;
}

export function samplesOf(collection: Collection, columns: Columns): Array<Sample & { readonly rank: number }> {
  const length = Math.min(collection.size, SAMPLE_SIZE);
  return Array.from({ length }, (_, i) => {
    // Without the jitter, a filter that keeps every second row could remove all samples.
    const [start, end] = [i, i + 1].map((each) => Math.floor((each * collection.size) / length)) as [number, number];
    const rank = start + ((hashOf(i, 0) >>> 8) % (end - start));
    const entry = collection.at(rank);
    const cells = columns.cellsOf(collection, entry);
    return { rank, key: entry.key, cells, tokens: tokensOf(cells) };
  });
}

/**
 * Tries on a sample whether the rows have kept their keys, their order, or else some of their values. A wrong choice pairs rows
 * that differ, and so can only overstate a loss.
 */
export function* pairingOf(old: Collection, target: Collection, columns: Columns): Work<Pairing | undefined> {
  const spread = samplesOf(old, columns);
  const survivors = 2 * target.size < old.size ? yield* survivorsOf(old, target, columns) : [];
  const samples = [...spread, ...survivors];
  const weight = survivors.length > 0 ? target.size / old.size : 1;
  const isInPlace = old.path === target.path;
  const pairingBy = (matches: readonly Match[], run: Pairing['run']): Pairing => {
    const kept = fatesOf(matches, columns).filter(({ keptCount, lostCount }) => keptCount > lostCount);
    const score = weight * kept.reduce((sum, { keptCount }) => sum + keptCount, 0);
    const contents = kept.map(({ from }) => matches.map(({ sample }) => sample.cells.get(from)?.tokens).join());
    return { target, score, columnCount: new Set(contents).size, run };
  };
  const isLossless = (matches: readonly Match[]): boolean =>
    fatesOf(matches, columns).every(({ lostCount }) => lostCount === 0);

  const ofKeys =
    old.find && target.find ? matchesIn(target, samples, columns, ({ key }) => target.find!(key)) : undefined;
  const byKey = ofKeys && pairingBy(ofKeys, (onPair) => pairByKey(old, target, onPair));
  if (ofKeys?.length === samples.length) {
    return byKey;
  }
  const ofRanks =
    old.size === target.size ? matchesIn(target, spread, columns, ({ rank }) => target.at(rank)) : undefined;
  const byRank = ofRanks && pairingBy(ofRanks, (onPair) => pairByRank(old, target, onPair));
  if (old.kind === 'fields' || (ofRanks !== undefined && isLossless(ofRanks))) {
    return byRank;
  }
  if (ofKeys?.length && (isInPlace || byKey!.columnCount > 1)) {
    return byKey;
  }
  const similar = yield* search(samples, target, columns);
  const found = isLossless(similar) ? similar : similar.filter(isClose);
  const identity = identityOf(found, columns.keyOf(old), columns);
  const byValues = pairingBy(found, (onPair) => pairByValues(old, target, columns, identity, onPair));
  if (identity.length > 0 && byValues.score > (byRank?.score ?? 0)) {
    return byValues;
  }
  return isInPlace || byRank?.score ? (byRank ?? byKey) : undefined;
}

/**
 * Returns old rows that a sample of the new ones may come from. If a migration keeps few rows, a sample of the old ones can miss
 * them all, and the verdict would change with each write.
 */
function* survivorsOf(old: Collection, target: Collection, columns: Columns): Work<Sample[]> {
  const samples = samplesOf(target, columns);
  const originsIn = (matches: readonly Match[]): Sample[] =>
    matches.flatMap(({ sample, key, cells, sharedCount }) => {
      const tokens = tokensOf(cells);
      return 2 * sharedCount >= Math.min(tokens.length, sample.tokens.length) ? [{ key, cells, tokens }] : [];
    });
  const ofKeys =
    old.find && target.find ? originsIn(matchesIn(old, samples, columns, ({ key }) => old.find!(key))) : [];
  // A search reads all old rows, which dropping a table must not cost.
  const isSearched = ofKeys.length === 0 && (old.path === target.path || old.kind === 'array');
  return isSearched ? originsIn(yield* search(samples, old, columns)) : ofKeys;
}

function matchesIn<Each extends Sample>(
  collection: Collection,
  samples: readonly Each[],
  columns: Columns,
  find: (sample: Each) => Entry | undefined,
): Match[] {
  return samples.flatMap((sample) => {
    const entry = find(sample);
    return entry === undefined ? [] : [matchOf(sample, entry, columns.cellsOf(collection, entry))];
  });
}

function matchOf(sample: Sample, { key }: Entry, cells: Cells): Match {
  return { sample, key, cells, sharedCount: countShared(sample.tokens, tokensOf(cells)) };
}

function missesOf({ sample, sharedCount }: Match): number {
  return sample.tokens.length - sharedCount;
}

function isComplete(match: Match): boolean {
  return missesOf(match) === 0;
}

function isClose(match: Match): boolean {
  return missesOf(match) <= match.sharedCount;
}

function fatesOf(matches: readonly Match[], columns: Columns): Fate[] {
  const tally = new ColumnTally(columns.key);
  for (const { sample, cells } of matches) {
    tally.add(sample.cells, cells);
  }
  return tally.fates;
}

/** Returns the most similar row of `target` for each sample that has one. */
function* search(samples: readonly Sample[], target: Collection, columns: Columns): Work<Match[]> {
  const holders = new Map<string, number>();
  for (const token of samples.flatMap(({ tokens }) => [...new Set(tokens)])) {
    holders.set(token, (holders.get(token) ?? 0) + 1);
  }
  const wanted = new Map<string, Sample[]>();
  for (const sample of samples) {
    const rarest = [...new Set(sample.tokens)].sort((a, b) => holders.get(a)! - holders.get(b)!);
    for (const token of rarest.slice(0, SEARCHED_TOKENS)) {
      wanted.set(token, [...(wanted.get(token) ?? []), sample]);
    }
  }
  const best = new Map<Sample, Match>();
  for (const entry of target.entries()) {
    const cells = columns.cellsOf(target, entry);
    for (const sample of new Set(tokensOf(cells).flatMap((token) => wanted.get(token) ?? []))) {
      const known = best.get(sample);
      const match = known !== undefined && isComplete(known) ? known : matchOf(sample, entry, cells);
      if (match.sharedCount > (known?.sharedCount ?? 0)) {
        best.set(sample, match);
      }
    }
    yield;
  }
  return [...best.values()];
}

type Identity = ReadonlyArray<readonly [from: Column, to: Column]>;

/** Returns the columns by which a row can be recognised: its old key if that is kept, and otherwise all that are kept. */
function identityOf(matches: readonly Match[], key: readonly Column[], columns: Columns): Identity {
  // A row that was dropped has been matched with some similar one.
  const fewest = Math.min(...matches.map(missesOf));
  const best = matches.filter((match) => missesOf(match) === fewest);
  const kept = fatesOf(best, columns).flatMap(({ from, to, lostCount, exponent }) =>
    to !== undefined && best.some(({ cells }) => cells.has(to)) && lostCount === 0 && exponent === 0
      ? [[from, to] as const]
      : [],
  );
  const ofKey = kept.filter(([from]) => key.includes(from));
  return key.length > 0 && ofKey.length === key.length ? ofKey : kept;
}

function* pairByKey(old: Collection, target: Collection, onPair: OnPair): Work<void> {
  if (old.store && target.store) {
    for (const [before, after] of differingRows(old.store, target.store)) {
      if (before !== undefined) {
        onPair(entryIn(old.store, before), after && entryIn(target.store, after));
      }
      yield;
    }
    return;
  }
  for (const entry of old.entries()) {
    onPair(entry, target.find!(entry.key));
    yield;
  }
}

function* pairByRank(old: Collection, target: Collection, onPair: OnPair): Work<void> {
  const others = target.entries()[Symbol.iterator]();
  for (const entry of old.entries()) {
    onPair(entry, others.next().value);
    yield;
  }
}

/** A hash join, in as many passes as keep its memory bounded. Each new row is paired only once. */
function* pairByValues(
  old: Collection,
  target: Collection,
  columns: Columns,
  identity: Identity,
  onPair: OnPair,
): Work<void> {
  const idOf = (side: 0 | 1, entry: Entry): string => {
    const cells = columns.cellsOf(side === 0 ? old : target, entry);
    return identity.map((pair) => cells.get(pair[side])?.tokens.sort().join('\0')).join('\x01');
  };
  const passCount = Math.ceil(target.size / ROWS_PER_PASS);
  // Passes differ in size. A row that does not fit counts as lost.
  const capacity = Math.min(target.size, 1.25 * ROWS_PER_PASS);
  const [ranks, hashes, links, heads] = Array.from({ length: 4 }, () => new Int32Array(capacity + 1)) as [
    Int32Array,
    Int32Array,
    Int32Array,
    Int32Array,
  ];
  const passOf = (hash: number): number => (hash >>> 20) % passCount;
  const bucketOf = (hash: number): number => (hash >>> 0) % capacity;
  const take = (id: string, hash: number): Entry | undefined => {
    for (let [list, at] = [heads, bucketOf(hash)]; list[at] !== 0; [list, at] = [links, list[at]!]) {
      const slot = list[at]!;
      const entry = hashes[slot] === hash ? target.at(ranks[slot]!) : undefined;
      if (entry !== undefined && idOf(1, entry) === id) {
        list[at] = links[slot]!;
        return entry;
      }
    }
    return undefined;
  };
  for (let pass = 0; pass < passCount; pass++) {
    let [rank, count] = [0, 0];
    for (const entry of target.entries()) {
      const hash = hashOf(idOf(1, entry), 0);
      if (passOf(hash) === pass && count < capacity) {
        ranks[++count] = rank;
        hashes[count] = hash;
      }
      rank++;
      yield;
    }
    heads.fill(0);
    // Backwards, so that equal rows are paired in their order.
    for (let slot = count; slot > 0; slot--) {
      links[slot] = heads[bucketOf(hashes[slot]!)]!;
      heads[bucketOf(hashes[slot]!)] = slot;
    }
    for (const entry of old.entries()) {
      const id = idOf(0, entry);
      const hash = hashOf(id, 0);
      if (passOf(hash) === pass) {
        onPair(entry, take(id, hash));
      }
      yield;
    }
  }
}
