import { AeronError, formatDuration, type Procedure, until, within } from '../../agrona/internal.ts';
import { AeronArchive, type RecordingDescriptor, type ReplayParams } from '../../archive/client/mod.ts';
import type { Image } from '../../client/internal.ts';
import { ChannelUri } from '../../protocol/internal.ts';
import { ClusterError } from '../protocol/mod.ts';
import { type Asking, askMember, type MemberAnswer } from './ask-member.ts';
import type { BackupOffer } from './query-backup.ts';

/** The number of attempts in a row that may break off without having copied anything. */
const MAX_FUTILE_ATTEMPTS = 3;

/** A member, with a connection to its archive. */
export class MemberArchive {
  /** `resuming` replaces it. */
  archive: AeronArchive;
  /** The last answer of the member. */
  answer: MemberAnswer;
  readonly #asking: Asking;
  /** The last replay that stalled or ended early. */
  #broken: { readonly error: unknown; readonly recording: RecordingDescriptor } | undefined;

  private constructor(asking: Asking, answer: MemberAnswer, archive: AeronArchive) {
    this.#asking = asking;
    this.answer = answer;
    this.archive = archive;
  }

  /**
   * Connects to the archive of a member that has answered, and asks the member again: the ids in an answer from before
   * the connection would have another meaning if the member had restarted in between.
   * @throws ArchiveError, ArchiveTimeoutError; as `query`
   */
  static *connect(asking: Asking, answer: MemberAnswer): Procedure<MemberArchive> {
    const { aeron, context } = asking;
    const { members, memberId } = answer.offer;
    const endpoint = members.all.find(({ id }) => id === memberId)?.endpoints.archive;
    const archive = yield* AeronArchive.asyncConnect({
      controlResponseChannel: `aeron:udp?endpoint=${answer.ownEndpoint}`,
      messageTimeoutNs: context.clusterBackupResponseTimeoutNs,
      ...context.clusterArchiveContext,
      controlRequestChannel: `aeron:udp?endpoint=${endpoint}`,
      aeron,
      platform: context.platform,
    });
    let connected: MemberArchive | undefined;
    try {
      const member = new MemberArchive(asking, answer, archive);
      yield* member.query();
      connected = member;
      return member;
    } finally {
      if (connected === undefined) {
        archive.close();
      }
    }
  }

  get offer(): BackupOffer {
    return this.answer.offer;
  }

  /**
   * Asks the member again, for a new `offer`.
   * @param logPosition as for `askMember`
   * @throws ClusterError BACKUP_FAILED, BACKUP_REFUSED
   */
  *query(logPosition?: number): Procedure {
    const question = askMember(this.#asking, this.answer.endpoint, logPosition);
    this.answer = yield* this.#inTime(question, 'it does not answer, or has no leader');
  }

  /**
   * Starts a replay to this machine, and passes its image to a procedure. The replay ends with that procedure.
   * @throws ClusterError BACKUP_FAILED; ArchiveError, ArchiveTimeoutError
   */
  *replay<T>(recording: RecordingDescriptor, params: ReplayParams, use: (image: Image) => Procedure<T>): Procedure<T> {
    const { aeron, context } = this.#asking;
    const { recordingId, streamId } = recording;
    const uri = ChannelUri.parse(context.catchupChannel);
    const sessionId = (context.platform.random.nextDouble() * 2 ** 32) | 0;
    uri.put('endpoint', context.catchupEndpoint ?? this.answer.ownEndpoint);
    uri.put('session-id', String(sessionId));
    const id = aeron.asyncAddSubscription(uri.toString(), streamId);
    let image: Image | undefined;
    try {
      const subscription = yield* until(() => aeron.getSubscription(id));
      const channel = yield* until(() => subscription.tryResolveChannelEndpointPort());
      yield* this.archive.startReplay(recordingId, channel, streamId, params);
      const arrival = until(() => subscription.imageBySessionId(sessionId));
      image = yield* this.#inTime(arrival, `its replay does not arrive at ${channel}`);
      return yield* use(image);
    } catch (error) {
      if (image !== undefined && AeronError.hasCode(error, 'BACKUP_FAILED')) {
        this.#broken = { error, recording };
      }
      throw error;
    } finally {
      aeron.asyncRemoveSubscription(id);
    }
  }

  /**
   * Calls `poll` with an image of `replay` until the image has reached a position.
   * @throws ClusterError BACKUP_FAILED when it ends before, or stalls for `clusterBackupProgressTimeoutNs`
   */
  *read(image: Image, to: number, poll: () => number): Procedure {
    const { clusterBackupProgressTimeoutNs: timeoutNs, platform } = this.#asking.context;
    for (let progressNs = platform.clock.nanoTime(); image.position < to;) {
      const workCount = poll();
      if (workCount > 0) {
        progressNs = platform.clock.nanoTime();
      } else if (image.isClosed || platform.clock.nanoTime() - progressNs >= timeoutNs) {
        throw new ClusterError(
          'BACKUP_FAILED',
          `a replay of member ${this.offer.memberId} has ${image.isClosed ? 'ended' : `stalled for ${formatDuration(timeoutNs)}`} at ` +
            `position ${image.position} of ${to}: the member may have stopped, or lost the others`,
        );
      }
      yield workCount;
    }
  }

  /**
   * Runs `attempt` again whenever one of its replays breaks off, which a pause of a second on either side can cause. Such
   * a pause also ends the connection, so each further attempt has a new `archive` and a new `offer`.
   * @param attempt continues where the last one has stopped
   * @param progress grows with what the attempts have copied
   * @throws the error of the replay, if the member is gone or has other data now, or the attempts make no progress
   */
  *resuming<T>(attempt: () => Procedure<T>, progress: () => number = () => 0): Procedure<T> {
    for (let futileCount = 0; ;) {
      const before = progress();
      try {
        return yield* attempt();
      } catch (error) {
        const broken = this.#broken;
        futileCount = progress() > before ? 0 : futileCount + 1;
        const mayResume = broken !== undefined && broken.error === error && futileCount < MAX_FUTILE_ATTEMPTS;
        if (!(mayResume && (yield* this.#reconnect(broken.recording)))) {
          throw error;
        }
      }
    }
  }

  [Symbol.dispose](): void {
    this.archive.close();
  }

  /**
   * Returns whether the member answers, and has the same recording under its id. One with a new disk reuses the ids.
   * @throws ClusterError UNKNOWN_RECORDING; ArchiveError
   */
  *#reconnect({ recordingId, startTimestamp }: RecordingDescriptor): Procedure<boolean> {
    let next: MemberArchive;
    try {
      next = yield* MemberArchive.connect(this.#asking, this.answer);
    } catch (error) {
      if (!AeronError.is(error)) {
        throw error;
      }
      return false;
    }
    this.archive.close();
    this.archive = next.archive;
    this.answer = next.answer;
    return (yield* describeRecording(this.archive, recordingId)).startTimestamp === startTimestamp;
  }

  #inTime<T>(procedure: Procedure<T>, what: string): Procedure<T> {
    const { clusterBackupResponseTimeoutNs: timeoutNs, platform } = this.#asking.context;
    const deadlineNs = platform.clock.nanoTime() + timeoutNs;
    return within(
      procedure,
      () => platform.clock.nanoTime() >= deadlineNs,
      () =>
        new ClusterError(
          'BACKUP_FAILED',
          `member ${this.offer.memberId} cannot be copied: ${what} (clusterBackupResponseTimeoutNs is ${formatDuration(timeoutNs)})`,
        ),
    );
  }
}

/** Returns the entry of a recording in the catalog. @throws ClusterError UNKNOWN_RECORDING; ArchiveError */
export function* describeRecording(archive: AeronArchive, recordingId: number): Procedure<RecordingDescriptor> {
  let recording: RecordingDescriptor | undefined;
  yield* archive.listRecording(recordingId, (descriptor) => {
    recording = { ...descriptor };
  });
  if (recording === undefined) {
    throw new ClusterError(
      'UNKNOWN_RECORDING',
      `the archive at ${archive.context.controlRequestChannel} does not have recording ${recordingId}, or no longer has it`,
    );
  }
  return recording;
}
