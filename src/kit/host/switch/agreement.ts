import type { UpgradeFacts } from '../../encoding/mod.ts';
import type { Digest } from '../machine/digest.ts';

/** A digest counts for this number of comparisons: after that, its member may run another program. */
const RECENT_CHECKS = 8;

/** The version to which a member can switch, as in its digests. */
type NextVersion = Pick<Digest, 'nextVersion' | 'nextHash'>;

/** Finds out from their digests whether all members were started with the same next code. It lasts for one term and one version. */
export class Agreement {
  readonly next: NextVersion;
  readonly #title: string;
  readonly #onFailure: (reason: string) => void;
  /** The latest digest of each member, by its id. */
  readonly #digests = new Map<number, Digest>();
  readonly #memberIds: () => readonly number[];
  /** The positions of the recent comparisons. */
  #checks: number[] = [];
  /** The position at which all members had first shown the version. Only later comparisons show that all run at the same time. */
  #shownAt: number | undefined;
  #hasFailed = false;
  #hasToldDifference = false;

  /** @param onFailure receives the reason why there will be no switch */
  constructor(
    next: NextVersion,
    memberIds: () => readonly number[],
    onFailure: (reason: string) => void,
    title = `version ${next.nextVersion}`,
  ) {
    this.#title = title;
    this.next = next;
    this.#memberIds = memberIds;
    this.#onFailure = onFailure;
  }

  /** Whether this leader makes no further attempt. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  get facts(): UpgradeFacts {
    const version = this.next.nextVersion;
    const missing = this.#membersWith((digest) => digest === undefined);
    if (this.#hasFailed) {
      return { version, stage: 'stuck', reason: 'the migration has failed; the error log of the leader says why' };
    }
    if (this.#difference !== undefined) {
      return { version, stage: 'stuck', reason: this.#difference };
    }
    const reason =
      missing.length > 0
        ? `members that have not shown that they have ${this.#title}: ${missing.join(', ')}`
        : 'the leader tries the migration';
    return { version, stage: 'waiting', reason };
  }

  /** Called at each position where the members take their digests. */
  onCheck(position: number): void {
    this.#checks = [...this.#checks.slice(1 - RECENT_CHECKS), position];
  }

  /**
   * Notes the digest of a member. Returns 'shown' if all members have shown the code, and 'agreed' once they have it at the same time.
   * @param position the present position of the log
   */
  hear(digest: Digest, position: number): 'shown' | 'agreed' | undefined {
    if (this.#hasFailed || !this.#checks.includes(digest.position)) {
      return undefined;
    }
    this.#digests.set(digest.memberId, digest);
    const difference = this.#difference;
    if (difference !== undefined) {
      if (!this.#hasToldDifference) {
        this.#hasToldDifference = true;
        this.#onFailure(difference);
      }
      return undefined;
    }
    if (this.#membersWith((each) => each === undefined || each.position < digest.position).length > 0) {
      return undefined;
    }
    this.#shownAt ??= position;
    return digest.position > this.#shownAt ? 'agreed' : 'shown';
  }

  /** Only the first failure is reported. */
  fail(reason: string): void {
    if (!this.#hasFailed) {
      this.#hasFailed = true;
      this.#onFailure(reason);
    }
  }

  get #difference(): string | undefined {
    const { nextVersion, nextHash } = this.next;
    const others = this.#membersWith((digest) => digest !== undefined && digest.nextHash !== nextHash);
    return others.length === 0
      ? undefined
      : `members that have another definition of version ${nextVersion} than the leader: ${others.join(', ')}. Install the same build on all`;
  }

  /** Returns the ids of some members. The condition gets the digest of a member if that is recent, and has the next version. */
  #membersWith(holds: (digest: Digest | undefined) => boolean): number[] {
    return this.#memberIds().flatMap((id) => {
      const digest = this.#digests.get(id);
      const counts = digest?.nextVersion === this.next.nextVersion && this.#checks.includes(digest.position);
      return holds(counts ? digest : undefined) ? [id] : [];
    });
  }
}
