import type { Procedure } from '../../agrona/internal.ts';
import { type Asking, findSource, MemberArchive, positionOf } from '../../cluster/admin/mod.ts';
import { timestampMs } from '../../cluster/files/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { INTERVAL_MS } from './layout.ts';
import { connectToLeader } from './leader-log.ts';
import { SnapshotSpool } from './snapshot-spool.ts';
import type { TimelineWriter } from './timeline-writer.ts';
import { askingOf, type Cluster, monotonicMs, type Session, type UploadJob } from './upload-job.ts';

/** How long a standby leaves a snapshot to the other process. Meanwhile, a restore only replays more log. */
const TAKEOVER_MS = 5 * 60_000;

/** Copies the snapshot at which the stored log begins, and the latest one. */
export class SnapshotUploader {
  readonly #job: UploadJob;
  /** How often copying has failed, by consensus endpoint. */
  readonly #failures = new Map<string, number>();
  /** When the first snapshot after the stored one was taken, in monotonic time. */
  #waiting: { readonly writer: TimelineWriter; readonly storedPosition: number; readonly takenMs: number } | undefined;
  #listedMs = -Infinity;

  constructor(job: UploadJob) {
    this.#job = job;
  }

  /** How long a snapshot has waited for its upload; 0 if the latest one is stored. */
  get lagMs(): number {
    return this.#waiting === undefined ? 0 : Math.max(0, monotonicMs(this.#job) - this.#waiting.takenMs);
  }

  /** A later snapshot waits for the log before it, because a restarted backup continues after the latest stored one. */
  async copy(cluster: Cluster, session: Session): Promise<void> {
    const { events, signal, snapshotTakeoverMs = TAKEOVER_MS } = this.#job;
    const { leader, writer } = session;
    this.#updateLag(session);
    if (writer.isStandby && writer.isRestorable && this.lagMs < snapshotTakeoverMs) {
      if (this.#waiting !== undefined && monotonicMs(this.#job) - this.#listedMs >= INTERVAL_MS) {
        this.#listedMs = monotonicMs(this.#job);
        await writer.adoptSnapshot(writer.snapshotPosition + 1, writer.end.to);
      }
      return;
    }
    for (const position of [writer.startPosition, positionOf(leader.offer.snapshots)]) {
      if (position > writer.snapshotPosition && position <= writer.end.to && !(await writer.adoptSnapshot(position))) {
        using spool = new SnapshotSpool(events);
        if (position > 0) {
          await cluster.run(this.#fill(spool, askingOf(cluster, session), writer, position));
        }
        await writer.addSnapshot(spool.parts, spool.read(signal), leader);
      }
    }
  }

  #updateLag({ leader, writer }: Session): void {
    const [latest] = leader.offer.snapshots;
    const storedPosition = writer.snapshotPosition;
    if (latest === undefined || latest.logPosition <= storedPosition) {
      this.#waiting = undefined;
    } else if (this.#waiting?.writer !== writer || this.#waiting.storedPosition !== storedPosition) {
      const ageMs = Math.max(0, leader.clusterTimeMs - timestampMs(latest.timestamp));
      this.#waiting = { writer, storedPosition, takenMs: monotonicMs(this.#job) - ageMs };
    }
  }

  /** Prefers a follower. If the snapshot has been purged meanwhile, it takes the next one. */
  *#fill(spool: SnapshotSpool, asking: Asking, { identity }: TimelineWriter, position: number): Procedure {
    const offered = ({ offer }: MemberArchive): number =>
      offer.identity?.timeline === identity.timeline ? positionOf(offer.snapshots) : -1;
    const answer = yield* findSource(asking, this.#failures);
    this.#failures.set(answer.endpoint, (this.#failures.get(answer.endpoint) ?? 0) + 1);
    using member = yield* MemberArchive.connect(asking, answer);
    yield* member.query(position);
    using leader = offered(member) === position ? undefined : yield* connectToLeader(asking);
    if (leader !== undefined) {
      yield* leader.query(position);
      if (offered(leader) < position) {
        yield* leader.query();
      }
      if (offered(leader) < position) {
        throw new AeronError('BACKUP_FAILED', `the leader does not have the snapshot at position ${position}`);
      }
    }
    yield* spool.fill(leader ?? member);
    this.#failures.clear();
  }
}
