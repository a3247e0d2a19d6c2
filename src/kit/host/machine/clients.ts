import type { CallBatch } from '../../encoding/mod.ts';
import { KeptOutcomes } from './kept-outcomes.ts';
import type { OutcomeList } from './outcome-list.ts';

/** The state of one client in the service. All of it is replicated. */
export interface Client {
  readonly id: number;
  /** The principal that opened the client. Messages with this client id from other principals are ignored. */
  readonly principal: Uint8Array;
  /** The session of its last call. A call from an older session shows that the client id is used twice. */
  sessionId: number;
  /** Cluster time of its last message, in milliseconds. */
  lastSeenMs: number;
  /** The sequence number up to which the client has received all results. */
  acknowledged: number;
  /** The sequence number of the last applied call. */
  applied: number;
  /** The encoded outcomes of applied commands that the client has not acknowledged, by sequence number. */
  readonly outcomes: KeptOutcomes;
  /** The total length of these outcomes, in bytes. */
  keptLength: number;
}

/** Limits for the number of clients and for their silence, beyond which clients are forgotten. */
export interface ClientLimits {
  readonly maxClients: number;
  readonly clientTimeoutMs: number;
}

/**
 * The id of a client since format 5. A restored log repeats the positions of the lost one, but at other times. The factor is odd and
 * positions are aligned, so that a difference in time rarely cancels one in position. The result is a safe integer.
 */
export function clientIdAt(position: number, nowMs: number): number {
  return position + (Math.abs(nowMs) % 2 ** 42) * 1001;
}

/** The clients of the service, ordered by the time of their last message. */
export class Clients {
  readonly #limits: ClientLimits;
  readonly #clients = new Map<number, Client>();
  /** The total length of all stored outcomes, in bytes. */
  length = 0;

  constructor(limits: ClientLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#clients.size;
  }

  /** The cluster time of the last message of any client; 0 without clients. */
  get lastSeenMs(): number {
    return this.#clients.values().reduce((latest, { lastSeenMs }) => Math.max(latest, lastSeenMs), 0);
  }

  get(id: number): Client | undefined {
    return this.#clients.get(id);
  }

  open(id: number, sessionId: number, principal: Uint8Array, nowMs: number): void {
    this.add({
      id,
      principal,
      sessionId,
      lastSeenMs: nowMs,
      acknowledged: 0,
      applied: 0,
      outcomes: new KeptOutcomes(),
      keptLength: 0,
    });
    this.#forget(nowMs);
  }

  /**
   * Returns the client with this id, and updates its last message time; undefined if the client is unknown
   * or has another principal.
   */
  hear(id: number, principal: Uint8Array, nowMs: number): Client | undefined {
    this.#forget(nowMs);
    const client = this.#clients.get(id);
    if (client === undefined || !areEqual(client.principal, principal)) {
      return undefined;
    }
    if (client.lastSeenMs !== nowMs) {
      client.lastSeenMs = nowMs;
      this.#clients.delete(id);
      this.#clients.set(id, client);
    }
    return client;
  }

  /** Like `hear`, but changes nothing: returns a temporary copy of the client. */
  peek(id: number, principal: Uint8Array): Client | undefined {
    const client = this.#clients.get(id);
    return client !== undefined && areEqual(client.principal, principal) ? { ...client } : undefined;
  }

  /**
   * Skips the sequence numbers of reads, unless an earlier call is missing. Returns false for a read that has to be dropped
   * for this reason: the client resends it after that call.
   */
  skipReads(client: Client, { after, calls, firstSequence, isRead }: CallBatch): boolean {
    if (after === undefined || after > client.applied) {
      return !isRead;
    }
    // A read is answered like a resent call, which never runs a command.
    client.applied = Math.max(client.applied, firstSequence - 1 + (isRead ? calls.length : 0));
    return true;
  }

  add(client: Client): void {
    this.#clients.set(client.id, client);
    this.length += client.keptLength;
  }

  /** Stores the last outcome of a list. */
  keep(client: Client, sequence: number, outcomes: OutcomeList): void {
    const length = outcomes.lengthOf(outcomes.length - 1);
    client.outcomes.add(sequence, outcomes);
    client.keptLength += length;
    this.length += length;
  }

  /** Deletes the outcomes that the client has received. */
  acknowledge(client: Client, sequence: number): void {
    const last = Math.min(sequence, client.applied);
    if (last > client.acknowledged) {
      client.acknowledged = last;
      const length = client.outcomes.removeUpTo(last);
      client.keptLength -= length;
      this.length -= length;
    }
  }

  /** Deletes the outcomes of clients that have been silent since `limitMs`. Their calls are still recognised as applied. */
  expireOutcomes(limitMs: number): void {
    for (const client of this.#clients.values()) {
      if (client.lastSeenMs <= limitMs) {
        this.acknowledge(client, client.applied);
      }
    }
  }

  [Symbol.iterator](): IterableIterator<Client> {
    return this.#clients.values();
  }

  #forget(nowMs: number): void {
    const { maxClients, clientTimeoutMs } = this.#limits;
    for (const { id, lastSeenMs, keptLength } of this.#clients.values()) {
      if (this.#clients.size <= maxClients && lastSeenMs + clientTimeoutMs > nowMs) {
        return;
      }
      this.#clients.delete(id);
      this.length -= keptLength;
    }
  }
}

function areEqual(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}
