import {
  AeronError,
  AgentTerminationError,
  type ErrorHandler,
  type IdleStrategy,
  NULL_POSITION,
  NULL_VALUE,
  SECOND_NS,
} from '../agrona/internal.ts';
import { ClusterRole, type GivenServiceOptions, ServiceReplay } from '../cluster/service/mod.ts';
import type { Platform } from '../platform/mod.ts';
import { MemberFiles } from './member-files.ts';
import { MemoryStream } from './memory-stream.ts';
import { RecordedStream } from './recorded-stream.ts';

/** The stream that receives the messages of the copy to the cluster, such as its timers. They are discarded. */
const OUTBOX = { termLength: 64 * 1024, initialTermId: 0, streamId: 1, position: 0 };
const FRAGMENT_LIMIT = 100;
/** The interval and the time limit for retries when the member has committed entries but not recorded them yet. */
const RETRY_NS = 1_000_000;
const PATIENCE_NS = 10 * SECOND_NS;

/**
 * Runs a copy of a service on the log of a running member, starting from its latest snapshot. It only reads
 * the files of the member.
 */
export class LogCopy {
  readonly #platform: Platform;
  readonly #log: RecordedStream;
  readonly #replay: ServiceReplay;

  /**
   * @param maxPosition the copy starts from the latest snapshot that is not after this position
   * @throws AeronError when the files are damaged, or the service does not start
   */
  constructor(
    platform: Platform,
    { archiveDir, clusterDir }: { readonly archiveDir: string; readonly clusterDir: string },
    service: GivenServiceOptions,
    report: ErrorHandler,
    maxPosition = Infinity,
  ) {
    this.#platform = platform;
    const outbox = new MemoryStream(OUTBOX, ignore);
    let feed = () => {};
    const idleStrategy: IdleStrategy = {
      alias: 'copy',
      reset: () => {},
      idle: () => {
        while (outbox.image.poll(ignore, FRAGMENT_LIMIT) > 0) {
          outbox.release();
        }
        feed();
      },
    };
    this.#replay = new ServiceReplay(
      service,
      { environment: platform.environment },
      {
        role: ClusterRole.FOLLOWER,
        outbox: outbox.publication,
        platform,
        idleStrategy,
        errorHandler: (error) => {
          if (error instanceof AgentTerminationError) {
            throw error;
          }
          report(error);
        },
        onSnapshot: () => {},
      },
    );
    const member = new MemberFiles(platform, archiveDir, clusterDir);
    try {
      const snapshot = member
        .snapshotsOf(service.serviceId ?? 0)
        .findLast(({ logPosition }) => logPosition <= maxPosition);
      if (snapshot === undefined) {
        this.#replay.start(undefined, { logPosition: 0, leadershipTermId: NULL_VALUE, timestamp: 0n });
      } else {
        const recorded = new RecordedStream(member, snapshot.recordingId, NULL_POSITION, rethrow);
        feed = () => void recorded.feed(FRAGMENT_LIMIT);
        try {
          feed();
          this.#replay.start(recorded.image, snapshot);
        } finally {
          feed = () => {};
          recorded.close();
        }
      }
      const position = snapshot?.logPosition ?? 0;
      this.#log = new RecordedStream(member, member.logRecordingId, position, rethrow, position);
      this.#replay.join(this.#log.image);
    } finally {
      member.close();
    }
  }

  /**
   * Applies the entries that end at or before this position, which the cluster must have committed.
   * @throws AeronError INVALID_POSITION, MISSING_SEGMENT when the member does not record it
   */
  follow(position: number): void {
    const { clock } = this.#platform;
    const deadlineNs = clock.nanoTime() + PATIENCE_NS;
    this.#apply(ignore, position);
    while (this.#log.readPosition < position) {
      try {
        this.#log.continueTo(position, true);
      } catch (error) {
        if (clock.nanoTime() >= deadlineNs) {
          throw error;
        }
      }
      this.#apply(ignore, position);
      if (this.#log.readPosition < position) {
        this.#platform.park(RETRY_NS);
      }
    }
  }

  /** The position up to which the copy has applied the log. */
  get position(): number {
    return this.#log.image.position;
  }

  /**
   * Applies the entries that begin before this position, as far as the member has recorded them. It does not wait.
   * @param onStep called after each hundred frames; it may throw to end the replay
   * @throws AeronError INVALID_POSITION, MISSING_SEGMENT; what the service throws
   */
  advance(position: number, onStep: () => void): void {
    this.#log.continueTo(position);
    this.#apply(onStep);
  }

  close(): void {
    this.#log.close();
    this.#replay.close();
  }

  #apply(onStep: () => void, end = Infinity): void {
    let frames: number;
    do {
      frames = this.#log.feed(FRAGMENT_LIMIT);
      const limit = this.#log.readPosition > end ? this.#log.lastFramePosition : Number.MAX_SAFE_INTEGER;
      for (let before = -1; before !== this.position; this.#replay.poll(limit)) {
        before = this.position;
      }
      onStep();
    } while (frames > 0);
  }
}

/** Returns the error for which the service of a copy has terminated itself, or else the given one. */
export function reasonOf(error: unknown): unknown {
  return error instanceof AgentTerminationError && AeronError.hasCode(error.cause, 'COPY_DIFFERS')
    ? error.cause
    : error;
}

function ignore(): void {}

function rethrow(error: unknown): never {
  throw error;
}
