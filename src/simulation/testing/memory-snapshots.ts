import { AtomicBuffer, KIB, MIB, rethrowingErrorHandler } from '../../agrona/internal.ts';
import type { ExclusivePublication, Image } from '../../client/internal.ts';
import { MemoryStream, newOutbox } from '../../replay/mod.ts';

/** The position after which the stream is replaced, to bound its memory. */
const MAX_POSITION = 8 * MIB;
const MAX_FRAME_OVERHEAD = 64;

/** Takes snapshots without an archive. */
export class MemorySnapshots {
  #outbox: ReturnType<typeof newOutbox> | undefined;
  #messages: Uint8Array[] = [];

  /** Returns the messages that `write` offers. It must call `idle` when it is back-pressured. */
  take(write: (publication: ExclusivePublication, idle: () => void) => void): Uint8Array[] {
    if (this.#outbox === undefined || this.#outbox.publication.position > MAX_POSITION) {
      this.#outbox = newOutbox((buffer, offset, length) => void this.#messages.push(buffer.copyBytes(offset, length)));
    }
    this.#messages = [];
    write(this.#outbox.publication, this.#outbox.drain);
    this.#outbox.drain();
    return this.#messages;
  }
}

/** Returns an image that delivers these messages, and then ends. */
export function imageOf(messages: readonly Uint8Array[]): Image {
  // A message may take an eighth of a term. All fit into one term, so no offer fails.
  const needed = messages.reduce((sum, { length }) => sum + 8 * length + MAX_FRAME_OVERHEAD, 0);
  const termLength = Math.max(64 * KIB, 2 ** Math.ceil(Math.log2(needed)));
  const stream = new MemoryStream({ termLength, initialTermId: 0, streamId: 1, position: 0 }, rethrowingErrorHandler);
  const buffer = AtomicBuffer.allocate(messages.reduce((max, { length }) => Math.max(max, length), 0));
  for (const message of messages) {
    buffer.u8.set(message);
    stream.publication.offer(buffer, 0, message.length);
  }
  stream.end();
  return stream.image;
}
