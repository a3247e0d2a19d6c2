import { MILLISECOND_NS } from '../../agrona/internal.ts';

/** Shorter events count as this long, because a client needs the same time for each event. */
const TYPICAL_EVENT_LENGTH = 128;

/**
 * Estimates how far the slowest client is behind in the broadcast buffer. Clients do not publish their positions, and
 * one that is lapped terminates. The service containers of Java and of earlier versions read one event per
 * millisecond, so that rate is assumed.
 */
export class UnreadEvents {
  readonly #capacity: number;
  #length: number = 0;
  #updatedNs: number = Number.NEGATIVE_INFINITY;

  /** @param capacity that of the broadcast buffer, in bytes */
  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Whether half of the buffer is free. That half is left for events that cannot be put off. */
  get hasRoom(): boolean {
    return this.#length < this.#capacity / 2;
  }

  add(length: number): void {
    this.#length = Math.min(this.#capacity, this.#length + Math.max(length, TYPICAL_EVENT_LENGTH));
  }

  advance(nowNs: number): void {
    const readLength = ((nowNs - this.#updatedNs) / MILLISECOND_NS) * TYPICAL_EVENT_LENGTH;
    this.#length = Math.max(0, this.#length - readLength);
    this.#updatedNs = nowNs;
  }
}
