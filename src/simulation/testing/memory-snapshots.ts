import { MIB } from '../../agrona/internal.ts';
import type { ExclusivePublication } from '../../client/internal.ts';
import { newOutbox } from '../../replay/mod.ts';

/** The position after which the stream is replaced, to bound its memory. */
const MAX_POSITION = 8 * MIB;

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
