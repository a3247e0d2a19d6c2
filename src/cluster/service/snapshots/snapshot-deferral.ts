import type { AtomicCounter } from '../../../agrona/internal.ts';

/** Tells the consensus module for how much log the next snapshot may wait: see `DEFERRED_LENGTH_TYPE_ID`. */
export class SnapshotDeferral {
  readonly #counter: Pick<AtomicCounter, 'setRelease'>;
  readonly #maxReplayNs: number;
  /** The time that the service has spent on the log: in all, before the last snapshot began, and before the last stored one. */
  #appliedNs: number = 0;
  #begunNs: number = 0;
  #storedNs: number = 0;

  constructor(counter: Pick<AtomicCounter, 'setRelease'>, maxReplayNs: number) {
    this.#counter = counter;
    this.#maxReplayNs = maxReplayNs;
  }

  /** Queries count too, although a replay has none. */
  onApplied(durationNs: number): void {
    this.#appliedNs += durationNs;
    if (this.#appliedNs - this.#storedNs >= this.#maxReplayNs) {
      this.#counter.setRelease(0);
    }
  }

  onBegin(): void {
    this.#begunNs = this.#appliedNs;
  }

  /** Called when a snapshot is recorded or loaded. */
  onStored(length: number): void {
    this.#storedNs = this.#begunNs;
    this.#counter.setRelease(length);
    this.onApplied(0);
  }
}
