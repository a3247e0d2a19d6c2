import {
  AtomicCounter,
  CountersDescriptor,
  type CountersReader,
  NULL_VALUE,
  type Procedure,
  until,
  untilTrue,
  within,
} from '../../../agrona/internal.ts';
import {
  type AeronArchive,
  ArchiveError,
  ArchiveErrorCode,
  RecordingPos,
  type SourceLocation,
} from '../../../archive/client/mod.ts';
import type { Aeron } from '../../../client/internal.ts';
import type { RecordingLog } from '../../files/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';

const { DEFAULT_REGISTRATION_ID, NULL_COUNTER_ID, RECORD_ALLOCATED } = CountersDescriptor;

/** A parameter of the channel with which a log is recorded. Java and earlier versions do not write it. */
const CLUSTER_ID_PARAMETER: string = 'cluster-id';

/** Adds the `clusterId` to the channel of a recording, because clusters may share an archive. */
export function withClusterId(channel: string, clusterId: number): string {
  return `${channel}${channel.includes('?') ? '|' : '?'}${CLUSTER_ID_PARAMETER}=${clusterId}`;
}

/** Returns undefined if the channel of a recording names no cluster. */
export function clusterIdOf(channel: string): number | undefined {
  const [, clusterId] = new RegExp(`[?|]${CLUSTER_ID_PARAMETER}=(-?\\d+)`).exec(channel) ?? [];
  return clusterId === undefined ? undefined : Number(clusterId);
}

/**
 * The recording of the log in this node's archive. There is only one, which is extended in each term and after each
 * start, whichever member leads.
 */
export class LogRecording {
  readonly #aeron: Aeron;
  readonly #archive: AeronArchive;
  readonly #recordingLog: RecordingLog;
  /** The id of the recording; -1 while there is none. */
  recordingId = NULL_VALUE;
  /** The position at which the recording begins, as far as is known: 0, unless it was purged. */
  startPosition = 0;
  /** The position at which the recording ended when it last stopped. */
  stopPosition = 0;
  /**
   * The correlation id of the request that has started the recording. An error that the archive sends later with this
   * id concerns the recording.
   */
  requestId = NULL_VALUE;
  #subscriptionId: number | undefined;
  /** The stream that the archive was asked to record, until it answers. */
  #asked: { readonly channel: string; readonly streamId: number } | undefined;
  #position: AtomicCounter | undefined;
  #positionRegistrationId = NULL_VALUE;

  constructor(aeron: Aeron, archive: AeronArchive, recordingLog: RecordingLog) {
    this.#aeron = aeron;
    this.#archive = archive;
    this.#recordingLog = recordingLog;
  }

  /** The position up to which the log is recorded; -1 while it is not being recorded. */
  get position(): number {
    return this.#position?.get() ?? NULL_VALUE;
  }

  /**
   * Starts or extends the recording with a stream, and waits until its session is being recorded.
   * @throws ClusterError ARCHIVE_TIMEOUT; ArchiveError, ArchiveTimeoutError
   */
  *start(channel: string, streamId: number, sessionId: number, source: SourceLocation): Procedure<void> {
    const lastRecordingId = this.#recordingLog.findLastTermRecordingId();
    const recordingId = lastRecordingId === NULL_VALUE ? this.recordingId : lastRecordingId;
    const request =
      recordingId === NULL_VALUE
        ? this.#archive.startRecording(channel, streamId, source, true)
        : this.#archive.extendRecording(recordingId, channel, streamId, source, true);
    const requestId = this.#archive.lastCorrelationId;
    this.#asked = { channel, streamId };
    this.#subscriptionId = yield* request;
    this.#asked = undefined;
    this.requestId = requestId;
    const counters = this.#aeron.countersReader;
    const recorded = until(() => {
      const id = RecordingPos.findCounterIdBySession(counters, sessionId, this.#archive.archiveId);
      const isWhole =
        id !== NULL_COUNTER_ID &&
        RecordingPos.getRecordingId(counters, id) !== NULL_VALUE &&
        // A driver sets this after it has added the counter.
        counters.getCounterRegistrationId(id) !== DEFAULT_REGISTRATION_ID;
      return isWhole ? id : undefined;
    });
    const what = `the log is not being recorded: channel=${channel} streamId=${streamId}`;
    const counterId = yield* withinMessageTimeout(this.#archive, recorded, what);
    this.recordingId = RecordingPos.getRecordingId(counters, counterId);
    this.#positionRegistrationId = counters.getCounterRegistrationId(counterId);
    this.#position = new AtomicCounter(counters.valuesBuffer, counterId);
  }

  /**
   * Called when a counter has gone. If it was that of the recording, the log is no longer being recorded, and this
   * returns true.
   */
  onUnavailableCounter(registrationId: number): boolean {
    if (this.#position === undefined || registrationId !== this.#positionRegistrationId) {
      return false;
    }
    this.#position = undefined;
    this.#subscriptionId = undefined;
    return true;
  }

  /** Stops the recording, if there is one, and waits until it has ended. */
  *stop(): Procedure<void> {
    const position = this.#position;
    const registrationId = this.#positionRegistrationId;
    this.#position = undefined;
    if (this.#asked !== undefined) {
      // The request was cancelled before the archive answered. If the log has gone meanwhile, the archive would wait
      // for its image forever.
      const { channel, streamId } = this.#asked;
      this.#asked = undefined;
      yield* this.#archive.tryStopRecording(channel, streamId);
    }
    if (this.#subscriptionId !== undefined) {
      const subscriptionId = this.#subscriptionId;
      this.#subscriptionId = undefined;
      yield* this.#archive.tryStopRecording(subscriptionId);
    } else if (this.recordingId !== NULL_VALUE) {
      yield* this.#archive.tryStopRecordingByIdentity(this.recordingId);
    }
    if (this.recordingId === NULL_VALUE) {
      return;
    }
    const counters = this.#aeron.countersReader;
    yield* untilTrue(() =>
      position === undefined
        ? RecordingPos.findCounterIdByRecording(counters, this.recordingId, this.#archive.archiveId) === NULL_COUNTER_ID
        : !isSameCounter(counters, position.id, registrationId),
    );
  }

  /** Waits until the recording has stopped. Returns the position at which it ends; -1 when there is no recording. */
  *awaitStopPosition(): Procedure<number> {
    if (this.recordingId === NULL_VALUE) {
      return NULL_VALUE;
    }
    for (;;) {
      const position = yield* this.#archive.getStopPosition(this.recordingId);
      if (position !== NULL_VALUE) {
        this.stopPosition = position;
        return position;
      }
      yield;
    }
  }

  /** Removes everything after a position. */
  *truncate(position: number): Procedure<void> {
    // Java's archive truncates nothing that is being replayed.
    yield* this.#archive.stopAllReplays(this.recordingId);
    yield* this.#archive.truncateRecording(this.recordingId, position);
    this.stopPosition = position;
  }
}

/**
 * Stops a recording that an earlier process of this member has left running, and waits until its end is known. An
 * unknown recording is not reported here, but as soon as it is needed.
 */
export function* stopLeftRecording(archive: AeronArchive, recordingId: number): Procedure<void> {
  try {
    if (yield* archive.tryStopRecordingByIdentity(recordingId)) {
      while ((yield* archive.getStopPosition(recordingId)) === NULL_VALUE) {
        yield;
      }
    }
  } catch (error) {
    if (!(error instanceof ArchiveError && error.errorCode === ArchiveErrorCode.UNKNOWN_RECORDING)) {
      throw error;
    }
  }
}

/**
 * Waits until the archive has noticed that a stream has ended. Returns the position at which its recording ends.
 * @throws ClusterError ARCHIVE_TIMEOUT
 */
export function awaitStopPosition(archive: AeronArchive, recordingId: number): Procedure<number> {
  const ended = (function* () {
    for (;;) {
      const position = yield* archive.getStopPosition(recordingId);
      if (position !== NULL_VALUE) {
        return position;
      }
      yield;
    }
  })();
  return withinMessageTimeout(archive, ended, `recording ${recordingId} has not stopped`);
}

function isSameCounter(counters: CountersReader, counterId: number, registrationId: number): boolean {
  return (
    counters.getCounterState(counterId) === RECORD_ALLOCATED &&
    counters.getCounterRegistrationId(counterId) === registrationId
  );
}

/**
 * Runs a procedure that waits for the archive, with the message timeout of the archive client.
 * @throws ClusterError ARCHIVE_TIMEOUT
 */
export function withinMessageTimeout<T>({ context }: AeronArchive, steps: Procedure<T>, what: string): Procedure<T> {
  const { messageTimeoutNs, platform } = context;
  const deadlineNs = platform.clock.nanoTime() + messageTimeoutNs;
  return within(
    steps,
    () => platform.clock.nanoTime() - deadlineNs >= 0,
    () =>
      new ClusterError(
        'ARCHIVE_TIMEOUT',
        `${what}: the archive has not answered within ${messageTimeoutNs} ns (messageTimeoutNs of archiveContext)`,
      ),
  );
}
