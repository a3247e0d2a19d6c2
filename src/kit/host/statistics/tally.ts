import type { Counted, TimeUse } from '../../../cluster/protocol/mod.ts';

/** The number of reports over which a rate is averaged. */
const WINDOW = 5;

/** Counts events, and derives their rate. */
export class Tally {
  count = 0;
  readonly #earlier: Array<{ readonly count: number; readonly timeNs: number }> = [];

  /** Call this once for each report. */
  report(timeNs: number): Counted {
    const { count } = this;
    const oldest = this.#earlier[0];
    if (this.#earlier.push({ count, timeNs }) > WINDOW) {
      this.#earlier.shift();
    }
    const perSecond = oldest === undefined ? 0 : ((count - oldest.count) * 1e9) / (timeNs - oldest.timeNs);
    return { count, perSecond: Math.round(perSecond * 10) / 10 };
  }
}

/** Reports a tally of nanoseconds. */
export function timeUseOf(usedNs: Tally, nowNs: number): TimeUse {
  const { count, perSecond } = usedNs.report(nowNs);
  return { timeNs: Math.round(count), timeShare: Math.min(1, Math.round(perSecond / 1e6) / 1000) };
}

/** The name under which everything beyond a limit of names is counted. */
const OTHERS = '(others)';

/** Returns the entry for a name, which is added if necessary. Once there are `limit` names, new ones share an entry. */
export function entryOf<T>(entries: Map<string, T>, name: string, limit: number, create: (name: string) => T): T {
  const key = entries.size < limit || entries.has(name) ? name : OTHERS;
  let entry = entries.get(key);
  if (entry === undefined) {
    entry = create(key);
    entries.set(key, entry);
  }
  return entry;
}
