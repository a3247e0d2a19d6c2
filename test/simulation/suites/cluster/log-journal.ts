import type { ServiceObserver } from './register-service.ts';

interface Entry {
  readonly what: string;
  readonly digest: number;
  readonly member: string;
}

/**
 * Records the actions of all members' services at each log position. At the same position, all members must have the
 * same entry and the same state. Services see only committed entries, which never change.
 */
export class LogJournal {
  readonly #fail: (message: string) => void;
  readonly #entries = new Map<number, Entry>();
  readonly #leaderOfTerm = new Map<number, number>();
  /** The log position at which each client operation was applied, by operation id. */
  readonly #positionOf = new Map<string, number>();
  #endPosition = 0;

  constructor(fail: (message: string) => void) {
    this.#fail = fail;
  }

  /** The highest position that any service has reached. */
  get endPosition(): number {
    return this.#endPosition;
  }

  get length(): number {
    return this.#entries.size;
  }

  get termCount(): number {
    return this.#leaderOfTerm.size;
  }

  hasApplied(operationId: string): boolean {
    return this.#positionOf.has(operationId);
  }

  /** An observer that reports the actions of a member's service to this journal. */
  observerOf(member: string): ServiceObserver {
    return {
      onStart: (logPosition, digest) => this.#onStart(member, logPosition, digest),
      onTerm: (leadershipTermId, leaderMemberId) => this.onLeader(leadershipTermId, leaderMemberId, member),
      onApplied: (logPosition, what, digest) => this.#onApplied(member, logPosition, { what, digest, member }),
      onBroken: (message) => this.#fail(`${member}: ${message}`),
    };
  }

  /** Checks that all members report the same leader of a term. */
  onLeader(leadershipTermId: number, leaderMemberId: number, witness: string): void {
    const known = this.#leaderOfTerm.get(leadershipTermId);
    if (known === undefined) {
      this.#leaderOfTerm.set(leadershipTermId, leaderMemberId);
    } else if (known !== leaderMemberId) {
      this.#fail(`term ${leadershipTermId} has two leaders: ${known}, and ${leaderMemberId} according to ${witness}`);
    }
  }

  #onStart(member: string, logPosition: number, digest: number): void {
    const entry = this.#entries.get(logPosition);
    if (entry !== undefined && entry.digest !== digest) {
      this.#fail(`${member} starts from a snapshot at ${logPosition} that differs from the state of ${entry.member}`);
    }
  }

  #onApplied(member: string, logPosition: number, entry: Entry): void {
    const known = this.#entries.get(logPosition);
    if (known === undefined) {
      this.#entries.set(logPosition, entry);
      this.#endPosition = Math.max(this.#endPosition, logPosition);
      this.#onFirstApplied(logPosition, entry);
    } else if (known.what !== entry.what) {
      this.#fail(`logs differ at ${logPosition}: '${known.what}' for ${known.member}, '${entry.what}' for ${member}`);
    } else if (known.digest !== entry.digest) {
      this.#fail(`services differ at ${logPosition}, '${entry.what}': ${known.member} and ${member}`);
    }
  }

  #onFirstApplied(logPosition: number, { what, member }: Entry): void {
    const id = /^(\S+#\d+) (?!told)/.exec(what)?.[1];
    if (id === undefined) {
      return;
    }
    const before = this.#positionOf.get(id);
    if (before !== undefined) {
      this.#fail(`${member} applied ${id} at ${before} and again at ${logPosition}`);
    }
    this.#positionOf.set(id, logPosition);
  }
}
