import { messageOf } from '../../agrona/internal.ts';
import { ArchiveError } from '../../archive/client/mod.ts';
import type { BackupOffer } from '../../cluster/admin/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import type { LogEnd } from './log-buffer.ts';
import { LogUploader } from './log-uploader.ts';
import { checkStore, freeSpace } from './maintenance.ts';
import { SnapshotUploader } from './snapshot-uploader.ts';
import { type Cluster, monotonicMs, POLL_MS, pause, type Session, type UploadJob } from './upload-job.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** Mistakes in the setup. They end the command, unless it has worked before. */
const SETUP_CODES = ['CONFIGURATION', 'IDENTITY_MISMATCH', 'INVALID_BACKUP_KEY', 'STORE_REFUSED'] as const;
/** Some stores report a lack of space as an internal error. */
const FULL_CODES = ['STORE_FULL', 'STORE_UNAVAILABLE'] as const;

interface Uploaded {
  readonly offer: BackupOffer;
  readonly startPosition: number;
  readonly end: LogEnd;
  readonly gapPosition: number | undefined;
}

/** Schedules and retries the work of a backup. Log, snapshots and maintenance are separate loops, so that none delays another. */
export class Uploader {
  failureCount = 0;
  readonly #job: UploadJob;
  readonly #log: LogUploader;
  readonly #snapshots: SnapshotUploader;
  /** The last check of the store. */
  #checked: { readonly nextMs: number; readonly snapshotPosition: number } | undefined;
  /** The last attempt to free space after a failure. */
  #freed = { nextMs: -Infinity, failureCount: 0 };

  constructor(job: UploadJob) {
    this.#job = job;
    this.#log = new LogUploader(job);
    this.#snapshots = new SnapshotUploader(job);
  }

  /** Infinite until the store is up to date for the first time, so that restarts cannot hide a lag. */
  get lagMs(): number {
    return monotonicMs(this.#job) - (this.#log.safeMs ?? -Infinity);
  }

  get snapshotLagMs(): number {
    return this.#snapshots.lagMs;
  }

  /** Whether the store has caught up since the last failure. */
  get isUpToDate(): boolean {
    return this.#log.isUpToDate && this.lagMs < MINUTE_MS;
  }

  /** Adds what the store lacks, and applies the retention. */
  async once(cluster: Cluster): Promise<Uploaded> {
    let session = await this.#copy(cluster);
    if (!(await checkStore(this.#job, session))) {
      session = await this.#copy(cluster);
    }
    await freeSpace(this.#job, session);
    const { startPosition, end } = session.writer;
    return { offer: session.leader.offer, startPosition, end, gapPosition: this.#log.gapPosition };
  }

  /** Returns when the signal is aborted, or the client is closed. @throws AeronError for a mistake in the setup */
  async follow(cluster: Cluster): Promise<void> {
    let fatal: unknown;
    const isOver = (): boolean => fatal !== undefined || this.#job.signal.aborted || cluster.aeron.isClosed;
    const repeat = async (what: string, maxDelayMs: number, step: () => Promise<void> | undefined): Promise<void> => {
      let [delayMs, warnedMs, warned] = [POLL_MS, -Infinity, ''];
      while (!isOver()) {
        const startMs = monotonicMs(this.#job);
        try {
          await step();
          delayMs = POLL_MS;
        } catch (error) {
          fatal ??= this.#isFatal(error) ? error : undefined;
          this.failureCount++;
          delayMs = Math.min(2 * delayMs, maxDelayMs);
          const kind = AeronError.is(error) ? error.code : messageOf(error);
          if (!isOver() && (kind !== warned || monotonicMs(this.#job) - warnedMs >= MINUTE_MS)) {
            [warnedMs, warned] = [monotonicMs(this.#job), kind];
            const source =
              error instanceof ArchiveError || kind === 'ARCHIVE_TIMEOUT'
                ? 'cannot read from the member, which is normal in a failover: '
                : '';
            this.#job.events.warn(`${what} has failed, and is retried: ${source}${messageOf(error)}`);
          }
        }
        while (!isOver() && monotonicMs(this.#job) < startMs + delayMs) {
          await pause(this.#job);
        }
      }
    };
    const log = this.#log;
    await Promise.all([
      repeat('the backup of the log', 3000, () => log.follow(cluster, isOver)),
      repeat('the backup of a snapshot', MINUTE_MS, () => log.session && this.#snapshots.copy(cluster, log.session)),
      repeat('the retention', MINUTE_MS, () => log.session && this.#maintain(log.session)),
    ]);
    if (fatal !== undefined) {
      throw fatal;
    }
  }

  #isFatal(error: unknown): boolean {
    const code = AeronError.is(error) ? error.code : undefined;
    return (
      code === 'CREDENTIALS_REFUSED' || (this.#log.safeMs === undefined && SETUP_CODES.some((each) => each === code))
    );
  }

  async #copy(cluster: Cluster): Promise<Session> {
    try {
      const session = await this.#log.once(cluster);
      await this.#snapshots.copy(cluster, session);
      return session;
    } catch (error) {
      if (this.#log.session !== undefined && FULL_CODES.some((code) => AeronError.hasCode(error, code))) {
        await freeSpace(this.#job, this.#log.session).catch((failure: unknown) => {
          this.#job.events.warn(`the retention has failed too: ${messageOf(failure)}`);
        });
      }
      throw error;
    }
  }

  /** Checks the store at the start, a minute later, after each snapshot, and hourly. */
  async #maintain(session: Session): Promise<void> {
    const nowMs = monotonicMs(this.#job);
    const { snapshotPosition } = session.writer;
    const checked = this.#checked;
    if (this.#log.isUpToDate && (checked?.snapshotPosition !== snapshotPosition || nowMs >= checked.nextMs)) {
      const isIntact = await checkStore(this.#job, session);
      this.#checked = { nextMs: nowMs + (checked !== undefined && isIntact ? HOUR_MS : MINUTE_MS), snapshotPosition };
      if (isIntact) {
        await freeSpace(this.#job, session);
      } else {
        this.failureCount++;
      }
    } else if (this.failureCount > this.#freed.failureCount && nowMs >= this.#freed.nextMs) {
      // A full store needs the retention before the backup can catch up.
      this.#freed = { nextMs: nowMs + MINUTE_MS, failureCount: this.failureCount };
      await freeSpace(this.#job, session);
    }
  }
}
