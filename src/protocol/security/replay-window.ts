const WORDS = 64;

/** Remembers which of the latest 2016 or more counters were received. Older ones count as replayed. */
export class ReplayWindow {
  readonly #bits = new Int32Array(WORDS);
  #lastWord = 0;

  isFresh(counter: number): boolean {
    const word = Math.floor(counter / 32);
    return (
      word > this.#lastWord ||
      (word > this.#lastWord - WORDS && (this.#bits[word % WORDS]! & (1 << (counter % 32))) === 0)
    );
  }

  /** Call this only for an authentic packet with a fresh counter. */
  add(counter: number): void {
    const word = Math.floor(counter / 32);
    for (let skipped = Math.min(word - this.#lastWord, WORDS); skipped > 0; skipped--) {
      this.#bits[(this.#lastWord + skipped) % WORDS] = 0;
    }
    this.#lastWord = Math.max(this.#lastWord, word);
    this.#bits[word % WORDS]! |= 1 << (counter % 32);
  }
}
