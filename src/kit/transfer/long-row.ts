import { encode } from '../encoding/mod.ts';
import { type OpenRow, type Problem, typeOf } from '../host/mod.ts';

/** Shorter places keep all their readings, in bytes. */
const SHORT = 64;

/** Offers the readings of a row one after another, if they do not fit into a message together. */
export class LongRow {
  /** The types that were refused, each with its path. The elements of an array share one, to need few attempts. */
  readonly #refused = new Set<string>();
  /** For each path that has further readings, the entry for `#refused` of the one that is offered. */
  readonly #offered = new Map<string, string>();

  narrowed(row: OpenRow): OpenRow {
    this.#offered.clear();
    const narrow = ([name, place]: [string, unknown]): [string, unknown] => [
      name,
      encode(place).length <= SHORT ? place : this.#narrowed(place, name, name),
    ];
    return Object.fromEntries(Object.entries(row).map(narrow));
  }

  /** Goes on to the next readings. Returns false if there are none. */
  advance(problems: readonly Problem[]): boolean {
    const { size } = this.#refused;
    for (const { path } of problems) {
      const entry = path.map((_, i) => this.#offered.get(path.slice(0, i + 1).join('\0'))).findLast(Boolean);
      if (entry !== undefined) {
        this.#refused.add(entry);
      }
    }
    return this.#refused.size > size;
  }

  #narrowed(place: unknown, path: string, pattern: string): unknown {
    if (!Array.isArray(place)) {
      return place;
    }
    const entryOf = (reading: unknown): string => `${typeOf(reading)} ${pattern}`;
    const left = place.filter((each, i) => i === place.length - 1 || !this.#refused.has(entryOf(each)));
    const [reading] = left;
    if (left.length > 1) {
      this.#offered.set(path, entryOf(reading));
    }
    if (Array.isArray(reading)) {
      return [reading.map((each, i) => this.#narrowed(each, `${path}\0${i}`, `${pattern}\0`))];
    }
    if (typeOf(reading) !== 'object') {
      return reading === undefined ? [reading] : reading;
    }
    const inner = ([name, each]: [string, unknown]): [string, unknown] => [
      name,
      this.#narrowed(each, `${path}\0${name}`, `${pattern}\0${name}`),
    ];
    return [Object.fromEntries(Object.entries(reading).map(inner))];
  }
}
