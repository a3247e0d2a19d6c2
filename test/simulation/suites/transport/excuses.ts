/**
 * Records when a stream may lose an image without an error: when a host or a pair of hosts was cut off for longer than
 * the timeouts allow. The excuse lasts until the timeouts that may have started have expired.
 */
export class Excuses {
  readonly #now: () => number;
  readonly #graceNs: number;
  readonly #untilNs = new Map<string, number>();

  /** @param graceNs how long after its end a cut may still have effects */
  constructor(now: () => number, graceNs: number) {
    this.#now = now;
    this.#graceNs = graceNs;
  }

  /**
   * Excuses lost images between two hosts from now on, for as long as the cut lasts. For streams within a host, `a` is
   * `b`.
   */
  cut(a: string, b: string, durationNs: number): void {
    const untilNs = this.#now() + durationNs + this.#graceNs;
    for (const key of [`${a} ${b}`, `${b} ${a}`]) {
      this.#untilNs.set(key, Math.max(untilNs, this.#untilNs.get(key) ?? 0));
    }
  }

  hasEverHad(a: string, b: string): boolean {
    return this.#untilNs.has(`${a} ${b}`);
  }

  has(a: string, b: string): boolean {
    return this.#now() <= (this.#untilNs.get(`${a} ${b}`) ?? -1);
  }
}
