import {
  AeronError,
  AgentTerminationError,
  type ErrorHandler,
  type IdleStrategy,
  NULL_POSITION,
  NULL_VALUE,
  rethrowingErrorHandler,
  SECOND_NS,
} from '../agrona/internal.ts';
import { type FragmentHandler, type Image, ImageFragmentAssembler } from '../client/internal.ts';
import {
  type Cluster,
  ClusterRole,
  type ContainerState,
  type GivenServiceOptions,
  loadContainerState,
  ServiceReplay,
} from '../cluster/service/mod.ts';
import type { Platform } from '../platform/mod.ts';
import { MemberFiles } from './member-files.ts';
import { imageOf, MemoryStream } from './memory-stream.ts';
import { asSnapshotError, RecordedStream } from './recorded-stream.ts';

/** The term lengths for messages of the copy that are discarded, and for those that are watched: the default of IPC. */
const SHORT_TERM_LENGTH = 64 * 1024;
const TERM_LENGTH = 64 * 1024 * 1024;
const FRAGMENT_LIMIT = 100;
/** The interval and the time limit for retries when the member has committed entries but not recorded them yet. */
const RETRY_NS = 1_000_000;
const PATIENCE_NS = 10 * SECOND_NS;

/** A service between two entries of its log. */
export interface SavedService {
  readonly container: ContainerState;
  /** What the service has written to a snapshot. */
  readonly messages: readonly Uint8Array[];
}

/** Watches a replay. The service then has the role of the leader, so that it sends its answers, and its errors are only reported. */
export interface ReplayHooks {
  /** Called before `step` applies a frame. Padding has no content. */
  onFrame(content: Uint8Array | undefined): void;
  /** Receives each timer and message that the service sends to the cluster. */
  readonly onOutput: FragmentHandler;
  /** Receives each message to a client, with its session header. */
  readonly onReply: FragmentHandler;
  /** Called where the log asks for a snapshot. */
  onSnapshot(logPosition: number): void;
}

/**
 * Runs a copy of a service on the log of a running member, starting from its latest snapshot. It only reads
 * the files of the member.
 */
export class LogCopy {
  readonly #platform: Platform;
  readonly #log: RecordedStream;
  readonly #replay: ServiceReplay;
  readonly #hooks: ReplayHooks | undefined;
  readonly #idleStrategy: IdleStrategy;
  /** Moves a snapshot on while the service waits. */
  #whileWaiting = ignore;

  /**
   * @param from a saved service, or a position. The copy then starts from the latest snapshot that is not after it.
   * @throws AeronError when the files are damaged, or the service does not start
   */
  constructor(
    platform: Platform,
    { archiveDir, clusterDir }: { readonly archiveDir: string; readonly clusterDir: string },
    service: GivenServiceOptions,
    report: ErrorHandler,
    from: SavedService | number = Infinity,
    hooks?: ReplayHooks,
  ) {
    this.#platform = platform;
    this.#hooks = hooks;
    const { publication: outbox, drain } = newOutbox(hooks?.onOutput);
    const egress = hooks && newOutbox(hooks.onReply);
    const idle = () => {
      drain();
      egress?.drain();
      this.#whileWaiting();
    };
    const errorHandler = (error: unknown) =>
      error instanceof AgentTerminationError ? rethrowingErrorHandler(error) : report(error);
    this.#idleStrategy = { alias: 'copy', reset: ignore, idle };
    this.#replay = new ServiceReplay(service, platform, {
      role: hooks ? ClusterRole.LEADER : ClusterRole.FOLLOWER,
      outbox,
      egress: egress?.publication,
      clusterDir,
      platform,
      idleStrategy: this.#idleStrategy,
      errorHandler,
      onSnapshot: hooks?.onSnapshot ?? ignore,
    });
    using member = new MemberFiles(platform, archiveDir, clusterDir);
    const saved = typeof from === 'number' ? undefined : from;
    const snapshot = member
      .snapshotsOf(service.serviceId ?? 0)
      .findLast(({ logPosition }) => typeof from === 'number' && logPosition <= from);
    if (saved !== undefined) {
      this.#replay.start(imageOf(saved.messages), saved.container);
    } else if (snapshot === undefined) {
      this.#replay.start(undefined, { logPosition: 0, leadershipTermId: NULL_VALUE, timestamp: 0n });
    } else {
      this.#read(member, snapshot.recordingId, (image) => this.#replay.start(image, snapshot));
    }
    const position = (saved?.container ?? snapshot)?.logPosition ?? 0;
    this.#log = hooks
      ? new RecordedStream(member, member.logRecordingId, position, errorHandler)
      : new RecordedStream(member, member.logRecordingId, position, rethrowingErrorHandler, position);
    this.#replay.join(this.#log.image);
  }

  /**
   * Applies the entries that end at or before this position, which the cluster must have committed.
   * @throws AeronError INVALID_POSITION, MISSING_SEGMENT when the member does not record it; DAMAGED_RECORDING
   */
  follow(position: number): void {
    const { clock } = this.#platform;
    const deadlineNs = clock.nanoTime() + PATIENCE_NS;
    this.#apply(ignore, position);
    while (this.#log.readPosition < position) {
      try {
        this.#log.continueTo(position, true);
      } catch (error) {
        if (clock.nanoTime() >= deadlineNs || AeronError.hasCode(error, 'DAMAGED_RECORDING')) {
          throw error;
        }
      }
      this.#apply(ignore, position);
      if (this.#log.readPosition < position) {
        this.#platform.park(RETRY_NS);
      }
    }
  }

  get cluster(): Cluster {
    return this.#replay.cluster;
  }

  get containerState(): ContainerState {
    return this.#replay.containerState;
  }

  /** The position up to which the copy has applied the log. */
  get position(): number {
    return this.#log.image.position;
  }

  /**
   * Applies the entries that begin before this position, as far as the member has recorded them. It does not wait.
   * @param onStep called after each hundred frames; it may throw to end the replay
   * @throws AeronError INVALID_POSITION, MISSING_SEGMENT, DAMAGED_RECORDING; what the service throws
   */
  advance(position: number, onStep: () => void): void {
    this.#log.continueTo(position);
    this.#apply(onStep);
  }

  /** With hooks: applies the next frame. Returns false at the end of the log. */
  step(): boolean {
    const contents: Uint8Array[] = [];
    if (this.#log.feed(1, (content) => contents.push(content)) === 0) {
      return false;
    }
    this.#hooks?.onFrame(contents[0]);
    this.#replay.poll();
    this.#idleStrategy.idle(0);
    return true;
  }

  /** Makes the service take a snapshot, and passes its messages to a handler. */
  writeState(onMessage: FragmentHandler): void {
    const { publication, drain } = newOutbox(onMessage);
    this.#whileWaiting = drain;
    this.#replay.writeState(publication);
    this.#whileWaiting = ignore;
    drain();
  }

  /** Passes the service's messages in a snapshot of the member to a handler. */
  readState(member: MemberFiles, recordingId: number, onMessage: FragmentHandler): void {
    const { onFragment } = new ImageFragmentAssembler(onMessage);
    this.#read(member, recordingId, (image) => {
      loadContainerState(image, this.#idleStrategy);
      while (!image.isEndOfStream) {
        this.#idleStrategy.idle(image.poll(onFragment, FRAGMENT_LIMIT));
      }
    });
  }

  close(): void {
    this.#log.close();
    this.#replay.close();
  }

  #read(member: MemberFiles, recordingId: number, read: (image: Image) => void): void {
    const recorded = new RecordedStream(member, recordingId, NULL_POSITION, rethrowingErrorHandler);
    let failure: unknown;
    this.#whileWaiting = () => {
      try {
        recorded.feed(FRAGMENT_LIMIT);
      } catch (error) {
        failure = asSnapshotError(error);
        throw failure;
      }
    };
    try {
      this.#whileWaiting();
      read(recorded.image);
    } catch (error) {
      throw failure ?? error;
    } finally {
      this.#whileWaiting = ignore;
      recorded.close();
    }
    // The error has passed through the service, which may have caught it.
    if (failure !== undefined) {
      throw failure;
    }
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

/** A publication in memory. `drain` passes its messages to the handler. */
export function newOutbox(onMessage: FragmentHandler | undefined) {
  const termLength = onMessage ? TERM_LENGTH : SHORT_TERM_LENGTH;
  const stream = new MemoryStream({ termLength, initialTermId: 0, streamId: 1, position: 0 }, rethrowingErrorHandler);
  const onFragment = onMessage ? new ImageFragmentAssembler(onMessage).onFragment : ignore;
  const drain = () => {
    while (stream.image.poll(onFragment, FRAGMENT_LIMIT) > 0) {
      stream.release();
    }
  };
  return { publication: stream.publication, drain };
}
