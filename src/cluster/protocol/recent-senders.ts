const CAPACITY: number = 1024;
/** An idle client sends a few messages as well, when it connects. */
const MIN_BUSY_COUNT: number = 8;

/** The sessions of the last messages in the log. A new leader connects to the busy ones first. */
export class RecentSenders {
  readonly #ids: Int32Array = new Int32Array(CAPACITY).fill(-1);
  #next: number = 0;

  add(sessionId: number): void {
    this.#ids[this.#next] = sessionId;
    this.#next = (this.#next + 1) % CAPACITY;
  }

  /** Otherwise keeps the order. */
  busyFirst<Session extends { readonly id: number }>(sessions: readonly Session[]): Session[] {
    const counts = new Map<number, number>();
    for (const id of this.#ids) {
      counts.set(id, (counts.get(id) ?? 0) + 1);
    }
    const rank = ({ id }: Session): number => ((counts.get(id | 0) ?? 0) >= MIN_BUSY_COUNT ? 0 : 1);
    return sessions.toSorted((a, b) => rank(a) - rank(b));
  }
}
