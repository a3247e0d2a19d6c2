import { type Procedure, until } from '../../../agrona/internal.ts';
import { type AeronArchive, sessionIdOfReplay } from '../../../archive/client/mod.ts';
import { Adding, type Aeron, type FragmentHandler, type Image, type Subscription } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { withinMessageTimeout } from './log-recording.ts';

export interface ReplayRequest {
  readonly recordingId: number;
  readonly position: number;
  /** The length to replay, in bytes; undefined for everything up to the end of the recording. */
  readonly length?: number;
  readonly channel: string;
  readonly streamId: number;
  /** Gets the correlation id of the request, which the archive repeats in later errors about this replay. */
  readonly onRequest?: ((correlationId: number) => void) | undefined;
}

/** The clients and options for reading a recording. */
export interface ReadingParts {
  readonly aeron: Aeron;
  readonly archive: AeronArchive;
  readonly context: ConsensusModuleContext;
}

/** A replay of a recording in this node's archive, and its image. */
export class LocalReplay {
  readonly #archive: AeronArchive;
  #subscription: Subscription | undefined;

  constructor(archive: AeronArchive) {
    this.#archive = archive;
  }

  /** Starts the replay, and waits for its image. @throws ClusterError REPLAY_FAILED, ARCHIVE_TIMEOUT; ArchiveError */
  *start(aeron: Aeron, request: ReplayRequest): Procedure<Image> {
    const { recordingId, position, length, channel, streamId } = request;
    const params = length === undefined ? { position } : { position, length };
    const starting = this.#archive.startReplay(recordingId, channel, streamId, params);
    request.onRequest?.(this.#archive.lastCorrelationId);
    const sessionId = sessionIdOfReplay(yield* starting);
    const subscription = yield* Adding.subscription(
      aeron,
      ChannelUri.addSessionId(channel, sessionId),
      streamId,
      () => {},
      () => {},
    );
    this.#subscription = subscription;
    const arrived = until(() => subscription.imageBySessionId(sessionId));
    const image = yield* withinMessageTimeout(
      this.#archive,
      arrived,
      `replay of recording ${recordingId} has not started`,
    );
    if (image.joinPosition !== position) {
      throw new ClusterError('REPLAY_FAILED', `joinPosition=${image.joinPosition} expected startPosition=${position}`);
    }
    return image;
  }

  /** Closes the subscription. The archive then ends the replay by itself. */
  closeSubscription(): void {
    this.#subscription?.close();
    this.#subscription = undefined;
  }
}

/** The maximum number of fragments that are read in one duty cycle: as many as the archive replays meanwhile. */
const BATCH = 20_000;

/**
 * Reads a part of a recording in this node's archive, from one position to another.
 * @throws ClusterError REPLAY_FAILED, ARCHIVE_TIMEOUT; ArchiveError
 */
export function* readRecording(
  { aeron, archive, context }: ReadingParts,
  recordingId: number,
  from: number,
  to: number,
  onFragment: FragmentHandler,
  onRequest?: ReplayRequest['onRequest'],
): Procedure<void> {
  if (from === to) {
    return;
  }
  const { replayChannel: channel, replayStreamId: streamId } = context;
  const replay = new LocalReplay(archive);
  try {
    const image = yield* replay.start(aeron, {
      recordingId,
      position: from,
      length: to - from,
      channel,
      streamId,
      onRequest,
    });
    while (image.position < to) {
      if (image.poll(onFragment, BATCH) === 0 && image.isClosed) {
        throw new ClusterError(
          'REPLAY_FAILED',
          `the replay of the log has ended at position ${image.position} instead of ${to}`,
        );
      }
      yield;
    }
  } finally {
    replay.closeSubscription();
  }
}
