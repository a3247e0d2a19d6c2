import { formatDuration, type Procedure, until, within } from '../../../agrona/internal.ts';
import { Adding, type Image, type Subscription } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import type { AeronArchive } from '../aeron-archive.ts';
import { ArchiveError, ArchiveTimeoutError } from '../errors.ts';
import { sessionIdOfReplay } from '../replay-params.ts';
import type { PersistentSubscriptionOptions } from './options.ts';

/** A replay that follows a recording, and the subscription that receives it. Close it even if `start` fails. */
export class Replay {
  /** Set when `start` has completed. */
  image: Image | undefined;
  readonly #archive: AeronArchive;
  readonly #options: PersistentSubscriptionOptions;
  #subscription: Subscription | undefined;
  #id: bigint | undefined;

  constructor(archive: AeronArchive, options: PersistentSubscriptionOptions) {
    this.#archive = archive;
    this.#options = options;
  }

  get hasEnded(): boolean {
    return this.image !== undefined && (this.image.isClosed || this.image.isEndOfStream);
  }

  *start(position: number): Procedure {
    const { platform, messageTimeoutNs } = this.#archive.context;
    const { recordingId, replayChannel } = this.#options;
    const deadlineNs = platform.clock.nanoTime() + messageTimeoutNs;
    const image = yield* within(
      this.#request(position),
      () => platform.clock.nanoTime() > deadlineNs,
      () =>
        new ArchiveTimeoutError(
          `no replay of recording ${recordingId} arrived within ${formatDuration(messageTimeoutNs)} ` +
            `(messageTimeoutNs); check that the archive can reach ${replayChannel}`,
        ),
    );
    if (image.joinPosition !== position) {
      throw new ArchiveError(
        `joined the replay of recording ${recordingId} at ${image.joinPosition} instead of ${position}; ` +
          'use a replayStreamId that no plain subscription reads',
      );
    }
    this.image = image;
  }

  close(): void {
    if (this.#id !== undefined && this.image?.isEndOfStream !== true) {
      // The answer does not matter: the archive also ends a replay that has lost its subscriber.
      this.#archive.stopReplay(this.#id).cancel();
    }
    this.#subscription?.close();
  }

  *#request(position: number): Procedure<Image> {
    const { recordingId, replayChannel, replayStreamId } = this.#options;
    const uri = ChannelUri.parse(replayChannel);
    uri.put('rejoin', 'false');
    const channel = uri.toString();
    // Otherwise the channel may be shared, and the subscription needs the session id to receive only this replay.
    const needsAddress = uri.hasControlModeResponse || uri.get('endpoint')?.endsWith(':0') === true;
    const early = needsAddress ? yield* this.#subscribe(channel) : undefined;
    const destination = early === undefined ? channel : yield* until(() => early.tryResolveChannelEndpointPort());
    this.#id = yield* this.#archive.startReplay(recordingId, destination, replayStreamId, {
      position,
      ...(early && { subscriptionRegistrationId: early.registrationId }),
    });
    const sessionId = sessionIdOfReplay(this.#id);
    const subscription = early ?? (yield* this.#subscribe(ChannelUri.addSessionId(channel, sessionId)));
    return yield* until(() => subscription.imageBySessionId(sessionId));
  }

  *#subscribe(channel: string): Procedure<Subscription> {
    const { aeron, replayStreamId } = this.#options;
    this.#subscription = yield* Adding.patiently(() => Adding.subscription(aeron, channel, replayStreamId));
    return this.#subscription;
  }
}
