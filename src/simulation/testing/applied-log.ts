import type { Behavior } from './behavior.ts';
import { checkResult, type Entry, type Result } from './results.ts';

export interface AppliedEntry extends Entry {
  /** The member that applied it first, and what it did. */
  readonly first: Result;
  /** The first result of each code in each role. */
  readonly results: Result[];
  /** What the leader did, once it has applied the entry. */
  ofLeader?: Behavior;
}

/** The entries that the members have applied. It checks that all members do the same at each position. */
export class AppliedLog {
  readonly entries: AppliedEntry[] = [];
  /** The pending timers by id. Scheduling one again replaces its object. */
  readonly timers = new Map<bigint, { readonly deadline: bigint }>();
  readonly closedSessions = new Set<number>();
  /** The latest leadership term. A message of an earlier term that is not in `entries` is lost for good. */
  termId = -1;
  readonly #byPosition = new Map<number, AppliedEntry>();

  get position(): number {
    return this.entries.at(-1)?.position ?? 0;
  }

  get nextDeadline(): bigint | undefined {
    return [...this.timers.values()].reduce<bigint | undefined>(
      (min, { deadline }) => (min === undefined || deadline < min ? deadline : min),
      undefined,
    );
  }

  /** @throws InvariantError if another member has behaved differently */
  add(entry: Entry, result: Result): void {
    const { behavior, code, isLeader } = result;
    const applied = this.#byPosition.get(entry.position) ?? this.#append({ ...entry, first: result, results: [] });
    if (isLeader) {
      applied.ofLeader = behavior;
    }
    checkResult(entry, applied.results, result);
    if (!applied.results.some((other) => other.code === code && other.isLeader === isLeader)) {
      applied.results.push(result);
    }
  }

  #append(entry: AppliedEntry): AppliedEntry {
    this.entries.push(entry);
    this.#byPosition.set(entry.position, entry);
    this.termId = entry.termId ?? this.termId;
    if (entry.closedSessionId !== undefined) {
      this.closedSessions.add(entry.closedSessionId);
    }
    if (entry.timerId !== undefined) {
      this.timers.delete(entry.timerId);
    }
    for (const { timer } of entry.first.behavior.requests) {
      if (timer?.deadline !== undefined) {
        this.timers.set(timer.id, { deadline: timer.deadline });
      } else if (timer !== undefined) {
        this.timers.delete(timer.id);
      }
    }
    return entry;
  }
}
