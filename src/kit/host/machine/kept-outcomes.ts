import { OutcomeList } from './outcome-list.ts';

/**
 * The encoded outcomes of applied commands, by sequence number. They are added and removed in order, so arrays suffice.
 * A Map would reallocate its table again and again.
 */
export class KeptOutcomes implements Iterable<[sequence: number, outcome: Uint8Array]> {
  #sequences: number[] = [];
  /** The location of each outcome: its list, and the index there. */
  #lists: OutcomeList[] = [];
  #indexes: number[] = [];
  /** The number of unused elements at the start of the arrays. */
  #removed = 0;

  constructor(entries: Iterable<readonly [sequence: number, outcome: Uint8Array]> = []) {
    for (const [sequence, outcome] of entries) {
      this.add(sequence, OutcomeList.of(outcome));
    }
  }

  get size(): number {
    return this.#sequences.length - this.#removed;
  }

  /**
   * Adds the last outcome of a list.
   * @param sequence must be greater than all existing ones
   */
  add(sequence: number, list: OutcomeList): void {
    this.#sequences.push(sequence);
    this.#lists.push(list);
    this.#indexes.push(list.length - 1);
  }

  get(sequence: number): Uint8Array | undefined {
    let [low, high] = [this.#removed, this.#sequences.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#sequences[middle]! < sequence) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return this.#sequences[low] === sequence ? this.#lists[low]!.at(this.#indexes[low]!) : undefined;
  }

  /** Removes all outcomes up to this sequence number, and returns their total length in bytes. */
  removeUpTo(sequence: number): number {
    let length = 0;
    for (; this.size > 0 && this.#sequences[this.#removed]! <= sequence; this.#removed++) {
      length += this.#lists[this.#removed]!.lengthOf(this.#indexes[this.#removed]!);
      this.#lists[this.#removed] = NOTHING;
    }
    if (this.#removed > this.size) {
      this.#sequences = this.#sequences.slice(this.#removed);
      this.#lists = this.#lists.slice(this.#removed);
      this.#indexes = this.#indexes.slice(this.#removed);
      this.#removed = 0;
    }
    return length;
  }

  *[Symbol.iterator](): Generator<[sequence: number, outcome: Uint8Array]> {
    for (let i = this.#removed; i < this.#sequences.length; i++) {
      yield [this.#sequences[i]!, this.#lists[i]!.at(this.#indexes[i]!)];
    }
  }
}

const NOTHING = new OutcomeList();
