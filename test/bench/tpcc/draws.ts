const SYLLABLES = ['BAR', 'OUGHT', 'ABLE', 'PRI', 'PRES', 'ESE', 'ANTI', 'CALLY', 'ATION', 'EING'];
export const LAST_NAMES = 1000;

export function lastName(index: number): string {
  return [100, 10, 1].map((unit) => SYLLABLES[Math.floor(index / unit) % 10]).join('');
}

/** Seeded random integers, by SplitMix32, so that all systems get the same rows and inputs. All bounds are inclusive. */
export class Draws {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  between(low: number, high: number): number {
    this.#state = (this.#state + 0x9e3779b9) | 0;
    let bits = Math.imul(this.#state ^ (this.#state >>> 16), 0x21f0aaad);
    bits = Math.imul(bits ^ (bits >>> 15), 0x735a2d97);
    return low + (((bits ^ (bits >>> 15)) >>> 0) % (high - low + 1));
  }

  happens(percent: number): boolean {
    return this.between(1, 100) <= percent;
  }

  /** NURand of clause 2.1.6, whose A is `mask`, and whose C is `shift`. */
  skewed(mask: number, shift: number, low: number, high: number): number {
    return (((this.between(0, mask) | this.between(low, high)) + shift) % (high - low + 1)) + low;
  }
}
