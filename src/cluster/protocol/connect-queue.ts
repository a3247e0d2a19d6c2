/** With no more sessions than this, all are connected at once. */
const WINDOW: number = 32;

export interface Connector<Session> {
  begin(session: Session): void;
  /** Whether the driver has answered. */
  isDone(session: Session): boolean;
}

/**
 * The order in which a new leader connects to the clients of its sessions. The driver needs a socket and a log buffer for
 * each, and serves requests in order. If it got them all at once, no client would be answered before the last was connected.
 */
export class ConnectQueue<Session> {
  readonly #connector: Connector<Session>;
  readonly #waiting: Set<Session>;
  readonly #begun: Set<Session> = new Set();
  #settledCount: number = 0;

  constructor(sessions: Iterable<Session>, connector: Connector<Session>) {
    this.#waiting = new Set(sessions);
    this.#connector = connector;
  }

  get isEmpty(): boolean {
    return this.#waiting.size + this.#begun.size === 0;
  }

  /** Whether as many sessions as are connected at once are done, or all of them. */
  get isUnderWay(): boolean {
    return this.#settledCount >= WINDOW || this.isEmpty;
  }

  add(session: Session): void {
    this.#waiting.add(session);
  }

  /** Returns the number of sessions that are done. */
  poll(): number {
    const before = this.#settledCount;
    for (const session of this.#begun) {
      this.hurry(session);
    }
    for (const session of this.#waiting) {
      if (this.#begun.size >= WINDOW) {
        break;
      }
      this.hurry(session);
    }
    return this.#settledCount - before;
  }

  /** Lets a session skip the queue. Returns whether it is done. */
  hurry(session: Session): boolean {
    if (this.#waiting.delete(session)) {
      this.#begun.add(session);
      this.#connector.begin(session);
    }
    if (this.#begun.has(session) && this.#connector.isDone(session)) {
      this.#begun.delete(session);
      this.#settledCount++;
    }
    return !this.#begun.has(session);
  }

  isWaiting(session: Session): boolean {
    return this.#waiting.has(session);
  }

  remove(session: Session): void {
    this.#waiting.delete(session);
    this.#begun.delete(session);
  }
}
