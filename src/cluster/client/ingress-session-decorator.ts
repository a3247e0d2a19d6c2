import { type AtomicBuffer, NULL_VALUE } from '../../agrona/internal.ts';
import type { Publication } from '../../client/internal.ts';
import { SESSION_HEADER_LENGTH, SessionHeader } from '../protocol/mod.ts';

/**
 * Puts the session header in front of messages, for a session's second publication. That must use the same media driver
 * and channel as the first: members of this implementation ignore messages from any other source.
 *
 * Upstream: `io.aeron.cluster.client.IngressSessionDecorator`.
 */
export class IngressSessionDecorator {
  /** Length of the header in bytes. */
  static readonly HEADER_LENGTH = SESSION_HEADER_LENGTH;

  readonly #header = new SessionHeader();

  constructor(clusterSessionId = NULL_VALUE, leadershipTermId = NULL_VALUE) {
    this.#header.clusterSessionId = clusterSessionId;
    this.#header.leadershipTermId = leadershipTermId;
    this.#header.timestamp = BigInt(NULL_VALUE);
  }

  /** The encoded header. Change it only by the methods of this class. */
  get header(): AtomicBuffer {
    return this.#header.buffer;
  }

  clusterSessionId(clusterSessionId: number): this {
    this.#header.clusterSessionId = clusterSessionId;
    return this;
  }

  leadershipTermId(leadershipTermId: number): this {
    this.#header.leadershipTermId = leadershipTermId;
    return this;
  }

  /** Offers a message with its header. Returns the result of `publication.offer`. */
  offer(publication: Publication, buffer: AtomicBuffer, offset: number, length: number): number {
    return publication.offerTwo(this.#header.buffer, 0, SESSION_HEADER_LENGTH, buffer, offset, length);
  }
}
