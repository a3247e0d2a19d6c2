import { AeronError } from '../../src/platform/mod.ts';
import { Prng } from '../../src/platform/simulated/mod.ts';
import { SbeError } from '../../src/sbe/mod.ts';
import { Coverage } from './coverage.ts';
import { mutate } from './mutate.ts';
import { bytesOf, type Target } from './target.ts';

/** How many inputs are read before the fuzzer looks whether one of them reached new code. */
const BATCH = 250;
const OWN_CODE = '/build/src/';
const MINIMISING_ATTEMPTS = 3000;
/** What a message contains that was put together from something that is not there. */
const SENSELESS = /\bundefined\b|\bNaN\b|\[object /;

/** An input that made the code fail in a way that it must not. */
export interface Finding {
  readonly input: Uint8Array;
  readonly error: unknown;
}

/** Reads an input. Returns the error if it is a finding. */
export function findingOf({ read }: Target, input: Uint8Array): Finding | undefined {
  try {
    read(input);
    return undefined;
  } catch (error) {
    const isRefusal = (AeronError.is(error) || error instanceof SbeError) && !SENSELESS.test(error.message);
    return isRefusal ? undefined : { input, error };
  }
}

/** Looks for findings among inputs that are made from those which reached code that no other had reached. */
export class Fuzzer {
  readonly #target: Target;
  readonly #random: Prng;
  readonly #coverage: Coverage;
  readonly #words: readonly Uint8Array[];
  readonly #before: (input: Uint8Array) => void;
  #corpus: Uint8Array[] = [];
  runs = 0;

  /** @param before called with each input before it is read, which may never end */
  constructor(target: Target, seed: number, before: (input: Uint8Array) => void = () => {}) {
    this.#target = target;
    this.#random = Prng.seeded(seed);
    this.#coverage = new Coverage(target.code ?? OWN_CODE);
    this.#words = (target.words ?? []).map(bytesOf);
    this.#before = before;
  }

  /** The inputs that together reach all code that was reached. */
  get corpus(): readonly Uint8Array[] {
    return this.#corpus;
  }

  /** Reads inputs that are known, and keeps those that reach new code. */
  learn(inputs: readonly Uint8Array[]): Finding | undefined {
    for (const input of inputs) {
      const finding = this.#read(input);
      if (finding !== undefined) {
        return finding;
      }
      if (this.#coverage.hasNew(true)) {
        this.#corpus.push(input);
      }
    }
    return undefined;
  }

  /**
   * Makes some inputs and reads them.
   * @param lastRun after this many runs, nothing uses the corpus. Finding out which input reached new code is most of the work.
   */
  search(lastRun: number = Number.POSITIVE_INFINITY): Finding | undefined {
    const inputs = Array.from({ length: BATCH }, () => mutate(this.#random, this.#known(), this.#known(), this.#words));
    for (const input of inputs) {
      const finding = this.#read(input);
      if (finding !== undefined) {
        return this.#minimised(finding);
      }
    }
    return this.runs < lastRun && this.#coverage.hasNew(false) ? this.learn(inputs) : undefined;
  }

  /** Drops inputs that reach nothing that shorter ones do not reach. */
  tidy(): void {
    this.#coverage.forget();
    const known = this.#corpus.toSorted((a, b) => a.length - b.length);
    this.#corpus = [];
    this.learn(known);
  }

  #known(): Uint8Array {
    return this.#corpus[this.#random.below(this.#corpus.length)] ?? new Uint8Array(0);
  }

  #read(input: Uint8Array): Finding | undefined {
    this.runs++;
    this.#before(input);
    return findingOf(this.#target, input);
  }

  /** Takes parts away for as long as the same happens. */
  #minimised(finding: Finding): Finding {
    const place = placeOf(finding.error);
    let best = finding;
    let length = Math.ceil(finding.input.length / 2);
    for (let at = 0, attempts = 0; length > 0 && attempts < MINIMISING_ATTEMPTS; attempts++) {
      const { input } = best;
      const shorter = new Uint8Array([...input.subarray(0, at), ...input.subarray(at + length)]);
      const found = this.#read(shorter);
      if (found !== undefined && placeOf(found.error) === place) {
        best = found;
      } else {
        at += length;
      }
      if (at >= best.input.length) {
        at = 0;
        length = length === 1 ? 0 : Math.ceil(length / 2);
      }
    }
    return best;
  }
}

/** What identifies an error: its kind, and the line that threw it. */
function placeOf(error: unknown): string {
  return error instanceof Error ? `${error.name} ${/\n\s+at .*/.exec(error.stack ?? '')?.[0]}` : String(error);
}
