import type { LogReader, StateCopy, Watch } from './log-reader.ts';
import type { When } from './view/mod.ts';

/** Each copy needs as much memory as a member does. Two are enough to compare the present with the past. */
const MAX_COPIES = 2;
/** The time after which a copy that nobody looks at is closed. */
const IDLE_MS = 120_000;

interface Held {
  readonly opened: Promise<StateCopy>;
  readonly ending: AbortController;
  /** The requests that use the copy, or wait for it. */
  readonly users: Set<Watch>;
  readonly isLive: boolean;
  idleTimer?: NodeJS.Timeout;
}

/** The copies of states that browsers look at. All requests for the same directory and moment share one. */
export class StateCopies {
  readonly #reader: LogReader;
  /** The copies, the least recently used one first. */
  readonly #held = new Map<string, Held>();
  /** Resolves when the copies that were dropped have released their memory. */
  #closed: Promise<unknown> = Promise.resolve();

  constructor(reader: LogReader) {
    this.#reader = reader;
  }

  /** Calls `use` with the state at a moment; without one, with the present state. */
  async use<T>(
    directory: string,
    at: When | undefined,
    watch: Watch,
    use: (copy: StateCopy) => Promise<T>,
  ): Promise<T> {
    const key = JSON.stringify([directory, at]);
    const held = this.#held.get(key) ?? this.#open(directory, at);
    this.#held.delete(key);
    this.#held.set(key, held);
    clearTimeout(held.idleTimer);
    held.users.add(watch);
    const leave = () => {
      if (held.users.delete(watch) && held.users.size === 0 && this.#held.get(key) === held) {
        held.idleTimer = setTimeout(() => this.#drop(key), IDLE_MS);
      }
    };
    watch.signal.addEventListener('abort', leave);
    try {
      const copy = await held.opened;
      if (held.isLive) {
        await copy.follow();
      }
      return await use(copy);
    } catch (error) {
      const { aborted, reason } = held.ending.signal;
      if (this.#held.get(key) === held) {
        this.#drop(key);
      }
      throw aborted ? reason : error;
    } finally {
      leave();
    }
  }

  async close(): Promise<void> {
    for (const key of this.#held.keys()) {
      this.#drop(key);
    }
    await this.#closed;
  }

  #open(directory: string, at: When | undefined): Held {
    if (this.#held.size >= MAX_COPIES) {
      // A page asks for the present state every few seconds, so that would have to be opened again at once.
      const all = [...this.#held];
      this.#drop((all.find(([, { isLive }]) => !isLive) ?? all[0]!)[0]);
    }
    const ending = new AbortController();
    const users = new Set<Watch>();
    const onProgress: Watch['onProgress'] = (progress) => {
      for (const user of users) {
        user.onProgress(progress);
      }
    };
    const opened = this.#closed.then(() =>
      this.#reader.openState(directory, { at, onProgress, signal: ending.signal }),
    );
    return { opened, ending, users, isLive: at === undefined };
  }

  #drop(key: string): void {
    const { opened, ending, idleTimer } = this.#held.get(key)!;
    this.#held.delete(key);
    clearTimeout(idleTimer);
    ending.abort(new Error(`the console holds ${MAX_COPIES} states at a time, and has closed this one; ask again`));
    const before = this.#closed;
    this.#closed = opened
      .then((copy) => copy.close())
      .then(
        () => before,
        () => before,
      );
  }
}
