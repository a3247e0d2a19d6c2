import { AeronError, messageOf, type Procedure } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { UpgradeFacts } from '../../encoding/mod.ts';
import { request, TRY_MIGRATION } from '../copied-state.ts';
import type { Copy, ServiceThread } from '../leader/slow-queries.ts';
import type { Digest } from '../machine/digest.ts';

/** A digest counts for this number of comparisons: after that, its member may run another program. */
const RECENT_CHECKS = 8;
/** The pause from which a migration is announced to clients. */
const LONG_MS = 100;
/** The maximum duration of a migration: half of the time for which the others wait for a member that is busy. */
export const MAX_MIGRATION_MS = 30_000;

/** The version to which a member can switch, as in its digests. */
type NextVersion = Pick<Digest, 'nextVersion' | 'nextHash'>;

/**
 * Decides when the leader's service switches the log to the next version. It lasts for one term and one version.
 *
 *     digests of all members have the same next version ─▶ a copy migrates its state ─▶ all members still have it ─▶ switch
 */
export class VersionChoice {
  readonly next: NextVersion;
  /** Called when the trial is left out, so that the members first try the migration at the switch. */
  onCopyDiffers: ((error: AeronError) => void) | undefined;
  readonly #title: string;
  #thread: ServiceThread | undefined;
  readonly #onFailure: (reason: string) => void;
  /** The latest digest of each member, by its id. */
  readonly #digests = new Map<number, Digest>();
  readonly #memberIds: () => readonly number[];
  /** The positions of the recent comparisons. */
  #checks: number[] = [];
  /** The position at which all members had first shown the version. Only later comparisons show that all run at the same time. */
  #shownAt: number | undefined;
  #copy: Copy | undefined;
  #trial: Procedure | undefined;
  #nowNs = 0;
  /** The time that the copy has needed; undefined unless it has succeeded. */
  #pauseMs: number | undefined;
  #hasFailed = false;
  #hasToldDifference = false;

  /**
   * @param thread makes the copy; without one, the migration is first tried at the switch
   * @param onFailure receives the reason why there will be no switch
   */
  constructor(
    next: NextVersion,
    memberIds: () => readonly number[],
    thread: ServiceThread | undefined,
    onFailure: (reason: string) => void,
    title = `version ${next.nextVersion}`,
  ) {
    this.#title = title;
    this.next = next;
    this.#memberIds = memberIds;
    this.#thread = thread;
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

  /** What clients are told before the migration; undefined if it is known to be short. */
  get announcement(): UpgradeFacts | undefined {
    const version = this.next.nextVersion;
    const duration = this.#pauseMs === undefined ? '' : `, for about ${Math.round(this.#pauseMs)} ms`;
    return (this.#pauseMs ?? Infinity) < LONG_MS
      ? undefined
      : {
          version,
          stage: 'pausing',
          reason: `calls wait while the state is migrated to version ${version}${duration}`,
        };
  }

  /** Called at each position where the members take their digests. */
  onCheck(position: number): void {
    this.#checks = [...this.#checks.slice(1 - RECENT_CHECKS), position];
  }

  /**
   * Notes the digest of a member, and returns whether it is time for the switch.
   * @param position the present position of the log
   */
  hear(digest: Digest, position: number): boolean {
    if (this.#hasFailed || !this.#checks.includes(digest.position)) {
      return false;
    }
    this.#digests.set(digest.memberId, digest);
    const difference = this.#difference;
    if (difference !== undefined) {
      if (!this.#hasToldDifference) {
        this.#hasToldDifference = true;
        this.#onFailure(difference);
      }
      return false;
    }
    if (this.#membersWith((each) => each === undefined || each.position < digest.position).length > 0) {
      return false;
    }
    this.#shownAt ??= position;
    const thread = this.#thread;
    if (thread === undefined || this.#pauseMs !== undefined) {
      return digest.position > this.#shownAt;
    }
    if (this.#copy === undefined) {
      unguarded(() => this.#beginTrial(thread, position));
    }
    return false;
  }

  /** Takes the answer of the copy. Call this in every duty cycle. */
  poll(nowNs: number): void {
    this.#nowNs = nowNs;
    this.#trial?.next();
  }

  *#try(copy: Copy, position: number): Procedure {
    try {
      const reply = yield* request(copy, TRY_MIGRATION, position, { ms: MAX_MIGRATION_MS, nowNs: () => this.#nowNs });
      if (reply === undefined) {
        this.fail(
          `on a copy of the state, the migration takes more than ${MAX_MIGRATION_MS / 1000} s, for which all calls would wait. Let the handlers ` +
            "convert each entry when they use it, or upgrade with a stop, without 'previous'",
        );
      } else if (reply.answer === undefined) {
        this.#pauseMs = reply.elapsedMs;
      } else {
        this.fail(`on a copy of the state, ${reply.answer}`);
      }
    } catch (error) {
      if (AeronError.is(error) && error.code === 'COPY_DIFFERS') {
        this.onCopyDiffers?.(error);
        this.#thread = undefined;
      } else {
        this.fail(`the copy that was to try the migration has ended: ${messageOf(error)}`);
      }
    }
    this.close();
  }

  fail(reason: string): void {
    this.#hasFailed = true;
    this.close();
    this.#onFailure(reason);
  }

  /** Ends the copy. */
  close(): void {
    unguarded(() => this.#copy?.close());
    this.#copy = undefined;
    this.#trial = undefined;
  }

  #beginTrial(thread: ServiceThread, position: number): void {
    if (thread.hasRoomForCopy) {
      this.#copy = thread.openCopy();
      this.#trial = this.#try(this.#copy, position);
      this.#trial.next();
    } else {
      this.fail(
        "the machine has no memory for a copy of the state, which the migration needs. Give it more, or upgrade with a stop, without 'previous'",
      );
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

/** Creates the error which says why a service does not switch to its next version. */
export function upgradeFailed({ name, version }: { name: string; version: number }, reason: string): AeronError {
  return new AeronError('UPGRADE_FAILED', `service '${name}' stays at version ${version}: ${reason}`);
}
