/** The limit for all clients together, in bytes. The oldest outcomes are dropped first. */
const MAX_LENGTH = 32 * 1024 * 1024;
/** The approximate memory of an entry without its outcome, in bytes. */
const OVERHEAD = 300;

/** The outcomes of queries that could not be sent. Running such a query again might show it later commands of its client. */
export class UnsentOutcomes {
  readonly #outcomes = new Map<string, Uint8Array>();
  #length = 0;

  keep(clientId: number, sequence: number, outcome: Uint8Array): void {
    const key = `${clientId}/${sequence}`;
    if (this.#outcomes.has(key)) {
      return;
    }
    this.#outcomes.set(key, outcome);
    this.#length += outcome.length + OVERHEAD;
    if (this.#length > MAX_LENGTH) {
      this.#shrink();
    }
  }

  take(clientId: number, sequence: number): Uint8Array | undefined {
    return this.#length === 0 ? undefined : this.#remove(`${clientId}/${sequence}`);
  }

  /** Frees a quarter at once, because each iteration of a Map first skips its deleted entries. */
  #shrink(): void {
    for (const key of this.#outcomes.keys()) {
      this.#remove(key);
      if (this.#length <= 0.75 * MAX_LENGTH) {
        return;
      }
    }
  }

  #remove(key: string): Uint8Array | undefined {
    const outcome = this.#outcomes.get(key);
    if (outcome !== undefined) {
      this.#outcomes.delete(key);
      this.#length -= outcome.length + OVERHEAD;
    }
    return outcome;
  }
}
