import type { Wait } from '../../client/internal.ts';

/**
 * The maximum number of sessions that are opened concurrently. With a thousand at a time, every attempt would
 * time out and start again.
 */
const MAX_OPENING = 8;

/** The sessions that the clients of one process are opening with one cluster: a few at a time, in the order of the requests. */
export class Openings {
  /** The member that leads the last session that was opened; undefined when it may not lead any more. */
  leaderMemberId: number | undefined;
  #opening = 0;
  /** Callbacks of those waiting for their turn. */
  readonly #queue = new Set<() => void>();

  /**
   * Opens a session, after those requested earlier.
   * @throws as `open`; the reason of the signal of `wait`, if that is aborted before the turn of this session
   */
  async add<Session>(wait: Wait, open: () => Promise<Session>): Promise<Session> {
    if (this.#opening < MAX_OPENING) {
      this.#opening++;
    } else {
      await this.#turn(wait);
    }
    try {
      return await open();
    } finally {
      this.#pass();
    }
  }

  async #turn(wait: Wait): Promise<void> {
    const { promise: turn, resolve: begin } = Promise.withResolvers<void>();
    this.#queue.add(begin);
    try {
      await wait.until(turn);
    } catch (error) {
      if (!this.#queue.delete(begin)) {
        this.#pass();
      }
      throw error;
    }
  }

  /** Passes the turn to the next one in the queue. */
  #pass(): void {
    const [first] = this.#queue;
    if (first === undefined) {
      this.#opening--;
    } else {
      this.#queue.delete(first);
      first();
    }
  }
}
