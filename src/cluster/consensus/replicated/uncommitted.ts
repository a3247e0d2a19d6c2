import type { ConsensusModuleState } from '../../protocol/mod.ts';

interface At<T> {
  readonly logPosition: number;
  readonly value: T;
}

/** Entries that a leader has appended but not committed yet, in the order of the log. */
class AppendedQueue<T> {
  #items: At<T>[] = [];

  add(logPosition: number, value: T): void {
    this.#items.push({ logPosition, value });
  }

  dropTo(commitPosition: number): void {
    let count = 0;
    while (count < this.#items.length && this.#items[count]!.logPosition <= commitPosition) {
      count++;
    }
    if (count > 0) {
      this.#items.splice(0, count);
    }
  }

  /** Removes and returns the entries after the commit position. */
  takeBeyond(commitPosition: number): T[] {
    this.dropTo(commitPosition);
    return this.#items.splice(0).map(({ value }) => value);
  }
}

/**
 * The changes that a leader has made by appending to its log, and must revert if the log loses the entries: expired
 * timers, lists of members, and states of the module that cluster actions have ended.
 */
export class Uncommitted {
  readonly #reverts = new AppendedQueue<() => void>();
  readonly #previousStates = new AppendedQueue<ConsensusModuleState>();

  /** Called when a timer has expired, or the members have changed, by an entry that ends at this position of the log. */
  onChange(logPosition: number, revert: () => void): void {
    this.#reverts.add(logPosition, revert);
  }

  /** Called when a cluster action, which ends at this position of the log, has ended `previousState`. */
  onAction(logPosition: number, previousState: ConsensusModuleState): void {
    this.#previousStates.add(logPosition, previousState);
  }

  onCommitted(commitPosition: number): void {
    this.#reverts.dropTo(commitPosition);
    this.#previousStates.dropTo(commitPosition);
  }

  /** Called when this member no longer leads. Reverts the changes, and returns the state to restore, if there is one. */
  restore(commitPosition: number): ConsensusModuleState | undefined {
    for (const revert of this.#reverts.takeBeyond(commitPosition).reverse()) {
      revert();
    }
    return this.#previousStates.takeBeyond(commitPosition)[0];
  }
}
