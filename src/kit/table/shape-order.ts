import { MAX_SHAPES, type Shape } from './row-codec.ts';
import { TableStore } from './store.ts';

/**
 * Gives a converted table the same list of shapes on every member: those that its rows have, sorted. Shapes are numbered as they
 * appear, which depends on the moments at which a member has followed the writes.
 */
export class ShapeOrder {
  /** The number of rows with each shape. */
  #counts: number[] = [];
  /** The number of shapes after the last `sort`. */
  #sortedCount: number = 0;

  /** Whether `sort` has nothing to do. */
  get isSorted(): boolean {
    return this.#counts.length === this.#sortedCount && !this.#counts.includes(0);
  }

  /** Counts a row that is added to the table or removed from it. */
  count(bytes: Uint8Array, weight: 1 | -1): void {
    const number = bytes[0]!;
    if (number !== MAX_SHAPES) {
      this.#counts[number] = (this.#counts[number] ?? 0) + weight;
    }
  }

  /**
   * Returns the table with its sorted shapes. If that changes the number of any row, it yields after each page.
   * @param table has no index, shares no page, and must not change meanwhile
   */
  *sort({ field, primary, codec, hash }: TableStore): Generator<void, TableStore> {
    const { shapes } = codec;
    const order = [...shapes.keys()]
      .filter((number) => this.#counts[number]! > 0)
      .sort((a, b) => compare(shapes[a]!, shapes[b]!));
    if (order.some((number, i) => number !== i)) {
      const numbers = Uint8Array.from({ length: MAX_SHAPES + 1 }, (_, old) => order.indexOf(old) & MAX_SHAPES);
      for (const page of primary.tree.listPages().flat()) {
        const { bytes, count } = page;
        for (let slot = 0; slot < count; slot++) {
          const start = page.valueStart(slot);
          bytes[start] = numbers[bytes[start]!]!;
        }
        yield;
      }
    }
    this.#counts = order.map((number) => this.#counts[number]!);
    this.#sortedCount = order.length;
    const sorted = order.map((number) => shapes[number]!);
    return new TableStore(field, undefined, [primary], sorted, hash);
  }
}

/** A rare shape usually has further fields. At the end of the list, it comes and goes without changing other numbers. */
function compare(shape: Shape, other: Shape): number {
  return shape.length - other.length || (JSON.stringify(shape) < JSON.stringify(other) ? -1 : 1);
}
