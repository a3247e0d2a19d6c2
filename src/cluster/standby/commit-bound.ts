import { NULL_POSITION, type Procedure } from '../../agrona/internal.ts';
import { ClusterError } from '../protocol/mod.ts';
import { type Asking, askMember } from './ask-member.ts';
import { MemberArchive } from './member-archive.ts';
import { Questions } from './questions.ts';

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
  readonly #asking: Asking;
  /** The majority that has answered last, by consensus endpoint. */
  readonly #members = new Map<string, MemberArchive>();

  constructor(asking: Asking) {
    this.#asking = asking;
  }

  /**
   * Returns a position that covers all entries that were committed before the call. The log may never reach it, if an
   * election removes the last entries. One call at a time.
   * @throws ClusterError BACKUP_FAILED when no majority answers within `clusterBackupResponseTimeoutNs`
   */
  *read(): Procedure<number> {
    const { clusterBackupResponseTimeoutNs, endpoints, platform } = this.#asking.context;
    const endNs = platform.clock.nanoTime() + clusterBackupResponseTimeoutNs;
    const asked = this.#members.size > 0 ? [...this.#members.keys()] : endpoints;
    const questions = new Questions(asked, (endpoint) => this.#ask(endpoint));
    const { answers, failures } = questions;
    // Two endpoints may lead to the same member.
    const hasQuorum = () =>
      new Set(answers.map(({ member }) => member.offer.memberId)).size >= (answers[0]?.member.quorum ?? 1);
    yield* questions.run(() => hasQuorum() || platform.clock.nanoTime() >= endNs);
    if (!hasQuorum()) {
      this.close();
      throw new ClusterError(
        'BACKUP_FAILED',
        `only ${answers.length} of the members at ${endpoints.join(', ')} answer, which is no majority` +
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

  *#ask(endpoint: string): Procedure<Recorded> {
    const member =
      this.#members.get(endpoint) ??
      (yield* MemberArchive.connect(this.#asking, yield* askMember(this.#asking, endpoint)));
    this.#members.set(endpoint, member);
    const position = yield* member.archive.getRecordingPosition(member.offer.logRecordingId);
    if (position === NULL_POSITION) {
      throw new ClusterError('BACKUP_FAILED', 'it is not recording the log');
    }
    return { member, position };
  }
}
