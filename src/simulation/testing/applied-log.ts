import { InvariantError } from '../suite.ts';
import { type Behavior, findDifference } from './behavior.ts';

/** An entry of the log, as the services see it. */
export interface Entry {
  /** Such as "message 'bid 5' of session 1". */
  readonly text: string;
  readonly position: number;
  readonly timestamp: bigint;
  readonly message?: { readonly sessionId: number | undefined; readonly bytes: Uint8Array };
  readonly timerId?: bigint;
  readonly termId?: number;
  readonly closedSessionId?: number;
}

export interface AppliedEntry extends Entry {
  /** The member that applied it first, and what it did. */
  readonly first: { readonly name: string; readonly behavior: Behavior };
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
  add(entry: Entry, name: string, behavior: Behavior, isLeader: boolean): void {
    const applied = this.#byPosition.get(entry.position) ?? this.#append({ ...entry, first: { name, behavior } });
    if (isLeader) {
      applied.ofLeader = behavior;
    }
    const difference = findDifference([applied.first.name, name], applied.first.behavior, behavior, true);
    if (difference !== undefined) {
      throw new InvariantError(
        `members diverge at log position ${entry.position}, ${entry.text}:\n${difference}\n` +
          'The state must depend only on the log: not on cluster.role, cluster.memberId, the result of session.offer, ' +
          'a clock, or a field that the snapshot omits.',
      );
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
