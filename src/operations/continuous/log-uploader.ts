import { MIB, messageOf, type Procedure, SECOND_NS } from '../../agrona/internal.ts';
import { positionOf } from '../../cluster/admin/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { INTERVAL_MS, randomId } from './layout.ts';
import { LeaderLog } from './leader-log.ts';
import { LogBuffer } from './log-buffer.ts';
import { TimelineWriter } from './timeline-writer.ts';
import { askingOf, type Cluster, monotonicMs, pause, type Session, type UploadJob } from './upload-job.ts';
import { UploadSchedule } from './upload-schedule.ts';

/** A failed leader must be noticed soon enough to upload its last entries within 15 s. */
const LEADER_TIMEOUT_NS = 3 * SECOND_NS;
/** The leader keeps unread log. If a slow store adds this much to it, the backup skips to the latest snapshot. */
const MAX_BACKLOG_GROWTH = 256 * MIB;

/** Copies the committed log, and the release files that it may refer to, and knows how far behind the store is. */
export class LogUploader {
  /** The latest one. */
  session: Session | undefined;
  /** Where the stored log had ended when it had to continue at a snapshot. */
  gapPosition: number | undefined;
  /** Whether the store has caught up since the last failure. */
  isUpToDate = false;
  /** The monotonic time before which every acknowledged call can be restored. */
  safeMs: number | undefined;
  readonly #job: UploadJob;
  readonly #id = randomId();
  #isTooSlow = false;
  /** The role that was last reported. */
  #isStandby = false;

  constructor(job: UploadJob) {
    this.#job = job;
  }

  /**
   * Stores the log that the leader has now. A replay that breaks off is resumed, as long as each one brings more of it.
   * @param limit the position that the first attempt set out to reach
   */
  async once(cluster: Cluster, limit: number = Infinity): Promise<Session> {
    using leader = await cluster.run(LeaderLog.connect(cluster));
    const session = await this.#resume(cluster, leader, false);
    const { end } = session.writer;
    const buffer = new LogBuffer(end);
    const position = Math.min(limit, await cluster.run(leader.recordedPosition()));
    for (let isDone = false; !isDone;) {
      try {
        isDone = await cluster.run(leader.read(buffer, position));
      } catch (error) {
        if (
          !AeronError.hasCode(error, 'BACKUP_FAILED') ||
          this.#job.signal.aborted ||
          session.writer.end.to + buffer.length === end.to
        ) {
          throw error;
        }
        await session.writer.addLog(buffer.take(), leader, false);
        return this.once(cluster, position);
      }
      await session.writer.addLog(buffer.take(), leader, false);
      this.#job.events.progress('Uploading the log', session.writer.end.to - end.to, position - end.to);
    }
    await this.#addReleases(session.writer);
    return session;
  }

  /** Follows one leader until `isOver`, or until the store turns out to be damaged. */
  follow(cluster: Cluster, isOver: () => boolean): Promise<void> {
    return this.#followLeader(cluster, isOver).finally(() => {
      this.isUpToDate = false;
    });
  }

  /** A failure closes the replay until the store has accepted the failed upload, so the leader keeps no log meanwhile. */
  async #followLeader(cluster: Cluster, isOver: () => boolean): Promise<void> {
    const { maxBacklogGrowth = MAX_BACKLOG_GROWTH } = this.#job;
    if (this.session !== undefined) {
      await this.session.writer.flush();
      await this.#addReleases(this.session.writer);
    }
    using leader = await cluster.run(LeaderLog.connect(askingOf(cluster, this.session, LEADER_TIMEOUT_NS)));
    const { writer } = await this.#resume(cluster, leader, true);
    const buffer = new LogBuffer(writer.end);
    const save = async (): Promise<void> => {
      leader.drain(buffer);
      await writer.addLog(buffer.take(), leader, !isOver());
    };
    // The entries that have arrived may be the only copy left.
    const ask = <T>(procedure: Procedure<T>): Promise<T> =>
      cluster.run(procedure).catch(async (error: unknown) => {
        await save();
        throw error;
      });
    const schedule = new UploadSchedule();
    let [refreshedMs, leastBacklog] = [monotonicMs(this.#job), Infinity];
    await this.#addReleases(writer);
    while (!isOver() && !writer.isDamaged) {
      const askedMs = monotonicMs(this.#job);
      const position = await ask(leader.recordedPosition());
      const hasAll = await ask(leader.read(buffer, position));
      schedule.onRead(hasAll ? buffer.position : position, askedMs, writer.end.to);
      if (!hasAll) {
        schedule.onFull(askedMs);
      }
      const isDue = (): boolean => buffer.length > 0 && askedMs >= schedule.dueMs(writer.isStandby);
      // A standby with a full buffer cannot read on, so it keeps looking for the upload that empties it.
      const isAdopted = (isDue() || !hasAll) && (await this.#adoptLog({ leader, writer }, buffer, schedule));
      const mustUpload = isDue() && (hasAll || !isAdopted);
      const isStale = (hasAll && (mustUpload || isAdopted)) || askedMs - refreshedMs >= INTERVAL_MS;
      if (isStale) {
        await ask(leader.refresh());
        refreshedMs = askedMs;
      }
      if (mustUpload || (isStale && buffer.length === 0)) {
        if (await writer.addLog(buffer.take(), leader, true)) {
          schedule.onStored(writer.end.to, hasAll ? askedMs : -Infinity);
          this.#reportRole(writer);
        }
      }
      if (mustUpload || isStale) {
        await this.#addReleases(writer);
      }
      this.#onProgress(writer, schedule);
      if (hasAll || !(mustUpload || isAdopted)) {
        await pause(this.#job);
      }
      const backlog = position - writer.end.to;
      leastBacklog = Math.min(leastBacklog, backlog);
      if (!hasAll && backlog > leastBacklog + maxBacklogGrowth && positionOf(leader.offer.snapshots) > writer.end.to) {
        this.#isTooSlow = true;
        throw new AeronError(
          'BACKUP_FAILED',
          `the log grows faster than it is uploaded, and is ${backlog} bytes ahead`,
        );
      }
    }
    try {
      const position = await ask(leader.recordedPosition());
      while (!(await ask(leader.read(buffer, position))) && isOver()) {
        await writer.addLog(buffer.take(), leader, true);
      }
      await save();
    } catch (error) {
      this.#job.events.warn(`the backup stops at position ${writer.end.to}: ${messageOf(error)}`);
    }
  }

  /** Drops the entries that another process has stored, and returns whether there were any. */
  async #adoptLog({ leader, writer }: Session, buffer: LogBuffer, schedule: UploadSchedule): Promise<boolean> {
    const manifest = await writer.adoptLog().catch((error: unknown) => {
      writer.queueLog(buffer.take(), leader, true);
      throw error;
    });
    if (manifest === undefined) {
      return false;
    }
    const ageMs = writer.isStandby ? leader.clusterTimeMs - manifest.takenMs : Infinity;
    buffer.skipTo(writer.end);
    schedule.onStored(writer.end.to, monotonicMs(this.#job) - ageMs);
    this.#reportRole(writer);
    return true;
  }

  #reportRole({ isStandby }: TimelineWriter): void {
    const { events, store } = this.#job;
    if (isStandby !== this.#isStandby) {
      this.#isStandby = isStandby;
      events.note(
        isStandby ? `Standing by: another process uploads to ${store.url}` : `Taking over the uploads to ${store.url}`,
      );
    }
  }

  /** Complete log counts once the snapshot before it is stored too. */
  #onProgress(writer: TimelineWriter, { completeMs }: UploadSchedule): void {
    const { events, store } = this.#job;
    if (!writer.isRestorable || completeMs === undefined) {
      return;
    }
    if (!this.isUpToDate) {
      events.note(`${store.url} is up to date at position ${writer.end.to}, on timeline ${writer.identity.timeline}`);
    }
    this.safeMs = completeMs;
    this.isUpToDate = true;
  }

  /** Starts the replay where the stored log ends, or at a snapshot if the leader no longer has that position. */
  async #resume({ run }: Cluster, leader: LeaderLog, isFollowing: boolean): Promise<Session> {
    const { events, store } = this.#job;
    const { identity, undoPoints } = leader.describe().facts;
    const earliest = this.#isTooSlow ? positionOf(leader.offer.snapshots) : leader.startPosition;
    let writer = this.session?.writer;
    if (writer?.identity.timeline !== identity.timeline || writer.isDamaged || writer.end.to < earliest) {
      writer = new TimelineWriter(store, identity, this.#id, writer);
      await writer.open(leader, run);
      const stored = writer.isRestorable ? writer.end.to : undefined;
      if (stored === undefined || stored < earliest) {
        // After a gap, a continuous backup takes the quickest way to the latest call.
        const since = stored === undefined ? undoPoints[0]?.position : isFollowing ? undefined : stored;
        await writer.startAt(await run(leader.startFor(Math.max(earliest, since ?? Infinity))));
        this.gapPosition = stored;
        if (stored !== undefined && isFollowing) {
          events.warn(
            `the backup has fallen behind, and continues at a snapshot. Point-in-time recovery is not possible from position ${stored} to ${writer.startPosition}`,
          );
        }
      }
    } else {
      await writer.adoptLog();
    }
    await writer.checkSameLog(leader, run);
    await run(leader.open(writer.end.to));
    this.#isTooSlow = false;
    this.session = { leader, writer };
    return this.session;
  }

  async #addReleases(writer: TimelineWriter): Promise<void> {
    for (const [hash, read] of this.#job.releases()) {
      await writer.addRelease(hash, read);
    }
  }
}
