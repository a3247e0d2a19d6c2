import type { AtomicBuffer, Cluster } from 'aeron-ts';
import { AgentTerminationError } from 'aeron-ts/agrona';
import { encode } from './generated/messages.ts';
import { MessageHeaderDecoder, TradeDecoder } from './generated/mod.ts';

/**
 * Decides which schema versions the cluster accepts. If each member went by its own code, an upgraded one would apply a request
 * that the others have rejected, at once or in a later replay. So all go by the version that the leader has written to the log.
 */
export class AgreedVersion {
  /** Replicated state. */
  value = 0;
  readonly #own: number;

  constructor(own: number) {
    this.#own = own;
  }

  /** Every member calls this after an election, but only the leader's message reaches the log. */
  announce(cluster: Cluster): void {
    while (cluster.offer(encode('LeaderVersion', { schemaVersion: this.#own })) < 0) cluster.idleStrategy.idle(0);
  }

  /** Returns why a request is too new, if it is. Stops this member if it cannot read a request that the leader applies. */
  check(buffer: AtomicBuffer, offset: number, length: number): string | undefined {
    if (length < MessageHeaderDecoder.ENCODED_LENGTH) return undefined;
    const header = new MessageHeaderDecoder().wrap(buffer, offset);
    if (header.schemaId() !== TradeDecoder.SCHEMA_ID) return undefined;
    const version = header.version();
    if (version > this.value) {
      return `the request has schema version ${version}, but the cluster has version ${this.value}; upgrade all members first`;
    }
    if (version > this.#own) {
      throw new AgentTerminationError(
        `the log has schema version ${version}, but this member has version ${this.#own}; upgrade it`,
      );
    }
    return undefined;
  }
}
