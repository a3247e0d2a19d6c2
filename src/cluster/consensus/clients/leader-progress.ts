import { type AtomicCounter, NULL_VALUE } from '../../../agrona/internal.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Backlog } from '../services/backlog.ts';
import type { ServicePositions } from '../services/service-positions.ts';
import type { Progress } from './ingress-window.ts';
import type { ReadIndex } from './read-index.ts';

export interface LeaderProgressParts {
  readonly view: MemberView;
  readonly log: LogPublisher;
  readonly commitPosition: AtomicCounter;
  readonly reads: ReadIndex;
  readonly backlog: Backlog;
  readonly positions: ServicePositions;
}

/** Collects the measurements for `IngressWindow`. */
export class LeaderProgress {
  readonly #p: LeaderProgressParts;
  readonly #progress: Progress = { admitted: 0, committed: 0, applied: 0, nsPerByte: 0, rateShare: 1 };
  #termId = NULL_VALUE;

  constructor(parts: LeaderProgressParts) {
    this.#p = parts;
  }

  /** Whether the services had committed work left at the last `read`. */
  get isServiceBehind(): boolean {
    return this.#progress.applied < this.#progress.committed;
  }

  /** Returns undefined unless this member leads, takes messages, and knows what they cost. */
  read(): Progress | undefined {
    const { backlog, commitPosition, log, positions, reads, view } = this.#p;
    if (!view.isLeader || view.intake !== 'take' || !log.isConnected) {
      return undefined;
    }
    if (this.#termId !== view.leadershipTermId) {
      this.#termId = view.leadershipTermId;
      positions.slowest(undefined);
    }
    const servicePosition = positions.slowest(log.sessionId);
    const progress = this.#progress;
    // Overdue reads wait for the next entry of the log, and must not keep it out.
    const finishedLength = reads.isOverdue ? reads.passedLength : backlog.finishedReadsLength;
    progress.admitted = log.position + reads.passedLength;
    progress.committed = commitPosition.getPlain() + Math.max(reads.confirmedLength, finishedLength);
    progress.applied = servicePosition + finishedLength;
    progress.nsPerByte = backlog.nsPerByte;
    progress.rateShare = view.rateShare;
    return servicePosition === NULL_VALUE || progress.nsPerByte < 0 ? undefined : progress;
  }
}
