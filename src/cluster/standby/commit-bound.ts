import { NULL_POSITION, type Procedure } from '../../agrona/internal.ts';
import { type Asking, askMember, MemberArchive, Questions } from '../admin/mod.ts';
import { ClusterError, Members } from '../protocol/mod.ts';
import { compareIdentities } from './compare-logs.ts';
import type { StandbyContext } from './context.ts';

interface Recorded {
  readonly member: MemberArchive;
  readonly position: number;
}

/**
 * Finds a position at or beyond everything that a cluster has committed, by asking the archives of a majority how far
 * they have recorded the log. Each committed entry is on a majority, and so on one of those. The word of the leader
 * alone would not do: it may have been replaced without knowing it.
 */
export class CommitBound {
  readonly #asking: Asking<StandbyContext>;
  /** The majority that has answered last, by consensus endpoint. */
  readonly #members = new Map<string, MemberArchive>();
  /** The members of which they are a majority, as the standby has noted them; undefined without a note. */
  #followed: string | undefined;

  constructor(asking: Asking<StandbyContext>) {
    this.#asking = asking;
  }

  /**
   * Whether the standby has not found other members in its log since the last `read`. Otherwise that position is too low:
   * entries may have been committed without any of the members that were asked.
   */
  get isCurrent(): boolean {
    return this.#asking.context.directory.read('followed-members') === this.#followed;
  }

  /**
   * Returns a position that covers all entries that were committed before the call. The log may never reach it, if an
   * election removes the last entries. One call at a time.
   * @throws ClusterError BACKUP_FAILED when no majority answers within `clusterBackupResponseTimeoutNs`
   */
  *read(): Procedure<number> {
    const { clusterBackupResponseTimeoutNs, endpoints, platform } = this.#asking.context;
    const endNs = platform.clock.nanoTime() + clusterBackupResponseTimeoutNs;
    if (!this.isCurrent) {
      this.close();
      this.#followed = this.#asking.context.directory.read('followed-members');
    }
    const voters = this.#followed === undefined ? undefined : Members.parse(this.#followed).all;
    const all = [...new Set([...endpoints, ...(voters ?? []).map((voter) => voter.endpoints.consensus)])];
    const asked = this.#members.size > 0 ? [...this.#members.keys()] : all;
    const questions = new Questions(asked, (endpoint) => this.#ask(endpoint));
    const { answers, failures } = questions;
    // Two endpoints may lead to the same member.
    const hasQuorum = () => {
      const ids = new Set(answers.map(({ member }) => member.offer.memberId));
      return voters === undefined
        ? ids.size >= (answers[0]?.member.offer.members.quorum ?? 1)
        : 2 * voters.filter(({ id }) => ids.has(id)).length > voters.length;
    };
    yield* questions.run(() => hasQuorum() || platform.clock.nanoTime() >= endNs);
    if (!hasQuorum()) {
      this.close();
      throw new ClusterError(
        'BACKUP_FAILED',
        `only ${answers.length} of the members at ${all.join(', ')} answer, which is no majority` +
          (failures.length > 0 ? ` (${failures.join('; ')})` : ''),
      );
    }
    for (const [endpoint, member] of this.#members) {
      if (!answers.some((answer) => answer.member === member)) {
        member[Symbol.dispose]();
        this.#members.delete(endpoint);
      }
    }
    return Math.max(...answers.map(({ position }) => position));
  }

  /** Closes the connections. The next `read` asks all members again. */
  close(): void {
    for (const member of this.#members.values()) {
      member[Symbol.dispose]();
    }
    this.#members.clear();
  }

  /** The positions of another timeline say nothing about how current the standby is. */
  *#connect(endpoint: string): Procedure<MemberArchive> {
    const answer = yield* askMember(this.#asking, endpoint);
    const mismatch = compareIdentities(this.#asking.context.directory, answer.offer);
    if (mismatch !== undefined) {
      throw new ClusterError('BACKUP_FAILED', `it ${mismatch}`);
    }
    return yield* MemberArchive.connect(this.#asking, answer);
  }

  *#ask(endpoint: string): Procedure<Recorded> {
    const member = this.#members.get(endpoint) ?? (yield* this.#connect(endpoint));
    this.#members.set(endpoint, member);
    const position = yield* member.archive.getRecordingPosition(member.offer.logRecordingId);
    if (position === NULL_POSITION) {
      throw new ClusterError('BACKUP_FAILED', 'it is not recording the log');
    }
    return { member, position };
  }
}
