import { AeronError } from '../../../agrona/internal.ts';
import type { Image, Subscription } from '../../../client/internal.ts';
import type { RecordingDescriptor } from '../recording-descriptor.ts';

const SKIP_LIMIT = 4096;

function discard(): void {}

/** Picks the recorded publisher from those on the live channel. */
export class LiveStream {
  readonly subscription: Subscription;
  /** The image of the recorded publisher, once `find` has found it. */
  image: Image | undefined;

  constructor(subscription: Subscription) {
    this.subscription = subscription;
  }

  find(recording: RecordingDescriptor): Image | undefined {
    const image = this.subscription.imageBySessionId(recording.sessionId);
    if (image?.initialTermId === recording.initialTermId && image.termBufferLength === recording.termBufferLength) {
      this.image = image;
    }
    return this.image;
  }

  /** Discards what the replay has already delivered. Returns whether the live stream is exactly at `position`. */
  skipTo(position: number): boolean {
    this.image?.boundedPoll(discard, position, SKIP_LIMIT);
    return this.image?.position === position && !this.image.isClosed;
  }

  /** Discards the messages of other publishers, which would otherwise be back-pressured forever. */
  drainOthers(): void {
    const { images } = this.subscription;
    for (let i = 0; i < images.length; i++) {
      if (images[i] !== this.image) {
        images[i]!.poll(discard, SKIP_LIMIT);
      }
    }
  }

  /** Explains why `find` finds nothing. */
  whyMissing(recording: RecordingDescriptor): AeronError {
    const { channel, streamId, images } = this.subscription;
    const other = images[0];
    return other === undefined
      ? new AeronError(
          'NO_LIVE_STREAM',
          `no publisher of recording ${recording.recordingId} on ${channel} stream ${streamId}; check that it runs and can be reached`,
        )
      : new AeronError(
          'STREAM_MISMATCH',
          `${channel} stream ${streamId} carries session ${other.sessionId} (initial term ${other.initialTermId}), ` +
            `but recording ${recording.recordingId} is of session ${recording.sessionId} ` +
            `(initial term ${recording.initialTermId}); check recordingId and liveChannel`,
        );
  }
}
