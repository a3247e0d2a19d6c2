import type { Wait } from '../../client/internal.ts';
import type { Scheduler } from '../../platform/mod.ts';

/**
 * The maximum number of sessions that are opened concurrently. With a thousand at a time, every attempt would
 * time out and start again.
 */
const MAX_OPENING = 8;
/**
 * An attempt is aborted when a new leader has reached its client. The clients in the queue will be reached soon as well, so
 * the next one waits this long: its attempt would only delay that leader.
 */
const PAUSE_AFTER_ABORT_MS: number = 250;

/** The sessions that the clients of one process are opening with one cluster: a few at a time, in the order of the requests. */
export class Openings {
  /** The member that leads the last session that was opened; undefined when it may not lead any more. */
  leaderMemberId: number | undefined;
  #opening = 0;
  /** Callbacks of those waiting for their turn. */
  readonly #queue = new Set<() => void>();
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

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
      if (wait.signal?.aborted === true && this.#queue.size > 0) {
        this.#scheduler.after(PAUSE_AFTER_ABORT_MS, () => this.#pass(), { keepAlive: true });
      } else {
        this.#pass();
      }
    }
  }

  async #turn(wait: Wait): Promise<void> {
    let begin!: () => void;
    const turn = new Promise<void>((resolve) => {
      begin = resolve;
    });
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
