import type { Sums } from '../../protocol/mod.ts';
import { mix, NO_RESULTS } from './entry-results.ts';

/** What a member does when the results of its service differ from those of the others. */
export type ResultComparison = 'enforce' | 'warn' | 'off';

/** Enough for the time in which members narrow a difference down, at 100,000 entries a second. */
const RECENT_ENTRIES: number = 64 * 1024;
const WORDS_PER_ENTRY: number = 6;
const MAX_ANCHORS: number = 4;

/**
 * Running checksums of the entries that a service applies, and of their results. They are sums, so the checksum of any range is
 * the difference of its ends, wherever a member has started.
 */
export class EntrySums {
  /** The end of the last entry. */
  position: number = 0;
  /** A hash of the scripts that give the results. */
  program: number = 0;
  /** The sums at the start and at the latest snapshots, from which other members may have started. */
  readonly anchors: Sums[] = [];
  readonly #positions: Float64Array = new Float64Array(RECENT_ENTRIES);
  readonly #words: Int32Array = new Int32Array(RECENT_ENTRIES * WORDS_PER_ENTRY);
  #count: number = 0;
  #log: number = 0;
  #results: number = 0;
  #gaps: number = 0;
  #answers: number = 0;
  #replies: number = 0;
  #replyGaps: number = 0;
  #hasResults: boolean = false;
  #isAtSnapshot: boolean = false;

  start(position: number): void {
    this.position = position;
    this.anchors.push({ position, log: 0, results: 0, gaps: 0, answers: 0, replies: 0, replyGaps: 0 });
  }

  /**
   * Adds the results of the current entry. Without any call, all results count as unknown.
   * @param hash undefined if they cannot be compared
   * @param reply the hash of the reply to its sender, likewise
   */
  addResults(hash: number | undefined, isAnswered: boolean, reply?: number): void {
    this.#hasResults = true;
    if (isAnswered) {
      this.#answers = (this.#answers + 1) | 0;
    }
    if (hash === undefined) {
      this.#gaps = (this.#gaps + 1) | 0;
    } else if (hash !== NO_RESULTS) {
      this.#results = (this.#results + placed(hash, this.position)) | 0;
    }
    if (reply === undefined) {
      this.#replyGaps = (this.#replyGaps + 1) | 0;
    } else if (reply !== NO_RESULTS) {
      this.#replies = (this.#replies + placed(reply, this.position)) | 0;
    }
  }

  /** Called if the current entry is a snapshot. */
  onSnapshot(): void {
    this.#isAtSnapshot = true;
  }

  /** Ends an entry. */
  add(position: number, hash: number): void {
    this.position = position;
    this.#log = (this.#log + placed(hash, position)) | 0;
    if (!this.#hasResults) {
      this.#replyGaps = (this.#replyGaps + 1) | 0;
      this.#gaps = (this.#gaps + 1) | 0;
    }
    const slot = this.#count++ % RECENT_ENTRIES;
    const words = this.#words;
    this.#positions[slot] = position;
    words[slot * WORDS_PER_ENTRY] = this.#log;
    words[slot * WORDS_PER_ENTRY + 1] = this.#results;
    words[slot * WORDS_PER_ENTRY + 2] = this.#gaps;
    words[slot * WORDS_PER_ENTRY + 3] = this.#answers;
    words[slot * WORDS_PER_ENTRY + 4] = this.#replies;
    words[slot * WORDS_PER_ENTRY + 5] = this.#replyGaps;
    if (this.#isAtSnapshot) {
      this.#isAtSnapshot = false;
      this.anchors.push(this.#sumsOf(this.#count - 1));
      this.anchors.splice(0, this.anchors.length - MAX_ANCHORS);
    }
  }

  /** Returns undefined unless a recent entry or an anchor ends there. */
  at(position: number): Sums | undefined {
    const index = this.#firstFrom(position);
    const recent = index < this.#count ? this.#sumsOf(index) : undefined;
    return recent?.position === position ? recent : this.anchors.find((each) => each.position === position);
  }

  /** Returns the sums of up to `limit` recent entries that end after `from` and before `to`, evenly spread. */
  between(from: number, to: number, limit: number): Sums[] {
    const first = this.#firstFrom(from + 1);
    const count = Math.max(0, this.#firstFrom(to) - first);
    const length = Math.min(count, limit);
    return Array.from({ length }, (_, i) => this.#sumsOf(first + Math.floor((i * count) / length)));
  }

  /** Whether it is known that a single entry lies between two positions. */
  isOneEntry(from: number, to: number): boolean {
    const next = this.#firstFrom(from + 1);
    return next > this.#count - RECENT_ENTRIES && next < this.#count && this.#sumsOf(next).position === to;
  }

  /** The index of the first recent entry that ends at or after a position. */
  #firstFrom(position: number): number {
    let [low, high] = [Math.max(0, this.#count - RECENT_ENTRIES), this.#count];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      [low, high] = this.#positions[middle % RECENT_ENTRIES]! < position ? [middle + 1, high] : [low, middle];
    }
    return low;
  }

  #sumsOf(index: number): Sums {
    const slot = index % RECENT_ENTRIES;
    const [log, results, gaps, answers, replies, replyGaps] = this.#words.subarray(slot * WORDS_PER_ENTRY);
    return {
      position: this.#positions[slot]!,
      log: log!,
      results: results!,
      gaps: gaps!,
      answers: answers!,
      replies: replies!,
      replyGaps: replyGaps!,
    };
  }
}

/** Keeps opposite errors in two entries from cancelling out. */
function placed(hash: number, position: number): number {
  return mix(mix(hash, position | 0), hash);
}
