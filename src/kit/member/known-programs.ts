import {
  type Fingerprint,
  haveSameProgram,
  type Release,
  type ReleaseStore,
  type Rules,
  rulesOf,
} from '../code/release/mod.ts';
import type { ReleaseTable } from '../host/mod.ts';

type PolledFingerprint = () => Fingerprint | undefined | 'pending';

/** Begins to compute a fingerprint. */
export type Fingerprinter = (release: Release) => PolledFingerprint;

export type Likeness = 'same' | 'changed' | 'unknown' | 'pending';

/** Remembers what a member has found out about release files, by their hashes. */
export class KnownPrograms {
  readonly #store: ReleaseStore;
  readonly #fingerprinter: Fingerprinter;
  readonly #fingerprints = new Map<string, PolledFingerprint>();
  readonly #rules = new Map<string, Rules>();

  constructor(store: ReleaseStore, fingerprinter: Fingerprinter) {
    this.#store = store;
    this.#fingerprinter = fingerprinter;
  }

  /** Returns undefined if the file is missing. */
  rulesOf(hash: string, { files }: ReleaseTable, directory: string): Rules | undefined {
    const release = this.#rules.has(hash) ? undefined : this.#store.find(hash, files.get(hash), directory);
    if (release !== undefined) {
      this.#rules.set(hash, rulesOf(release));
    }
    return this.#rules.get(hash);
  }

  /** Compares the program of a release with that of the file with this hash. */
  compare(release: Release, hash: string, { files }: ReleaseTable, directory: string): Likeness {
    if (release.hash === hash) {
      return 'same';
    }
    const other = this.#poll(hash, () => this.#store.find(hash, files.get(hash), directory));
    const own = other === undefined ? undefined : this.#poll(release.hash, () => release);
    if (own === 'pending' || other === 'pending') {
      return 'pending';
    }
    const isSame = haveSameProgram(own, other);
    return isSame === undefined ? 'unknown' : isSame ? 'same' : 'changed';
  }

  #poll(hash: string, find: () => Release | undefined): ReturnType<PolledFingerprint> {
    const release = this.#fingerprints.has(hash) ? undefined : find();
    if (release !== undefined) {
      this.#fingerprints.set(hash, this.#fingerprinter(release));
    }
    return this.#fingerprints.get(hash)?.();
  }
}
