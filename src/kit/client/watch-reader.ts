const DONE = { done: true, value: undefined } as const;

interface Owner {
  /** The program waits for a value. An error ends the iteration. */
  want(): void;
  end(): void;
}

/** The iterator of a live query. Unlike that of a generator, its `return` does not wait for a pending `next`. */
export class WatchReader implements AsyncIterableIterator<unknown> {
  /** The last value that the program has got, encoded. */
  last: Uint8Array | undefined;
  readonly #signal: AbortSignal | undefined;
  readonly #owner: Owner;
  readonly #waiting: Array<{ resolve(step: IteratorResult<unknown>): void; reject(error: unknown): void }> = [];
  #isEnded = false;
  /** The error for the next `next`. */
  #reason: unknown;

  constructor(signal: AbortSignal | undefined, owner: Owner) {
    this.#signal = signal;
    this.#owner = owner;
    signal?.addEventListener('abort', this.#abort);
  }

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  next(): Promise<IteratorResult<unknown>> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      if (this.#isEnded) {
        this.#flush();
        return;
      }
      try {
        this.#signal?.throwIfAborted();
        this.#owner.want();
      } catch (error) {
        this.finish(error);
      }
    });
  }

  async return(): Promise<IteratorResult<unknown>> {
    this.finish(undefined);
    return DONE;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  push(value: unknown): void {
    this.#waiting.shift()?.resolve({ done: false, value });
  }

  /** Ends the iteration; with an error if there is a `reason`. */
  finish(reason: unknown): void {
    if (!this.#isEnded) {
      this.#isEnded = true;
      this.#reason = reason;
      this.#signal?.removeEventListener('abort', this.#abort);
      this.#flush();
      this.#owner.end();
    }
  }

  readonly #abort = (): void => this.finish(this.#signal?.reason);

  #flush(): void {
    for (const { resolve, reject } of this.#waiting.splice(0)) {
      if (this.#reason === undefined) {
        resolve(DONE);
      } else {
        reject(this.#reason);
        this.#reason = undefined;
      }
    }
  }
}
