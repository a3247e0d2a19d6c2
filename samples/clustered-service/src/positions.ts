import {
  type AtomicBuffer,
  type ClientSession,
  type Cluster,
  type ClusteredService,
  type ExclusivePublication,
  type Image,
  readSnapshot,
  sendReply,
  writeSnapshot,
} from 'aeron-ts';
import { AgreedVersion } from './agreed-version.ts';
import { dispatch, encode, type Messages, Side } from './generated/messages.ts';
import { TradeDecoder } from './generated/mod.ts';

export const POSITION_LIMIT = 1_000_000_000n;
/** For at least this long after a trade, its client may safely resend it. */
export const REMEMBER_MS = 3_600_000n;
const FORGET_TIMER = 1n;

/** Keeps the net position in each symbol. Every member runs it on the same log, so it must be deterministic. */
export default class Positions implements ClusteredService {
  readonly #positions = new Map<string, bigint>();
  /** The last trade of each client. While there is one, FORGET_TIMER is scheduled. */
  readonly #clients = new Map<bigint, Messages['SavedClient']>();
  readonly #version: AgreedVersion;
  #cluster!: Cluster;

  constructor(schemaVersion: number = TradeDecoder.SCHEMA_VERSION) {
    this.#version = new AgreedVersion(schemaVersion);
  }

  onStart(cluster: Cluster, snapshot: Image | undefined): void {
    this.#cluster = cluster;
    readSnapshot(cluster, snapshot, (buffer, offset, length) => {
      dispatch<void>(buffer, offset, length, {
        LeaderVersion: ({ schemaVersion }) => (this.#version.value = schemaVersion),
        SavedPosition: ({ symbol, quantity }) => this.#positions.set(symbol, quantity),
        SavedClient: (client) => this.#clients.set(client.clientId, client),
        otherwise({ text }) {
          throw new Error(`cannot load the snapshot: ${text}`);
        },
      });
    });
  }

  onNewLeadershipTermEvent(): void {
    this.#version.announce(this.#cluster);
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    if (session === undefined) {
      this.#version.value = dispatch(buffer, offset, length, {
        acceptNewer: true,
        LeaderVersion: ({ schemaVersion }) => schemaVersion,
        otherwise: () => this.#version.value,
      });
      return;
    }
    const tooNew = this.#version.check(buffer, offset, length);
    if (tooNew !== undefined) {
      sendReply(this.#cluster, session, encode('Rejected', { reason: 'newer-version', text: tooNew }));
      return;
    }
    const reply = dispatch(buffer, offset, length, {
      acceptNewer: true, // The version was checked above.
      Trade: (trade) => this.#tradeOnce(trade, timestamp),
      GetPosition: ({ requestId, symbol }) => encode('Position', { requestId, symbol, quantity: this.#held(symbol) }),
      otherwise: ({ reason, text }) => encode('Rejected', { reason, text }),
    });
    sendReply(this.#cluster, session, reply);
  }

  onTimerEvent(_correlationId: bigint, timestamp: bigint): void {
    for (const { clientId, expiresAt } of this.#clients.values()) {
      if (expiresAt <= timestamp) this.#clients.delete(clientId);
    }
    if (this.#clients.size > 0) this.#forgetAt(timestamp + REMEMBER_MS);
  }

  /** The cluster saves timers and sessions itself. */
  onTakeSnapshot(publication: ExclusivePublication): void {
    writeSnapshot(this.#cluster, publication, this.#saved());
  }

  *#saved(): Generator<Uint8Array> {
    yield encode('LeaderVersion', { schemaVersion: this.#version.value });
    for (const [symbol, quantity] of this.#positions) yield encode('SavedPosition', { symbol, quantity });
    for (const client of this.#clients.values()) yield encode('SavedClient', client);
  }

  /** A client cannot tell a lost trade from a lost reply, and resends in both cases. */
  #tradeOnce(trade: Messages['Trade'], timestamp: bigint): Uint8Array {
    const { clientId, requestId } = trade;
    const last = this.#clients.get(clientId);
    if (last?.requestId === requestId) return last.reply;
    if (last !== undefined && requestId < last.requestId) {
      const text = `request ${requestId} arrived after request ${last.requestId}; send one trade at a time`;
      return encode('Rejected', { requestId, reason: 'stale-request', text });
    }
    const reply = this.#trade(trade);
    const expiresAt = timestamp + REMEMBER_MS;
    if (this.#clients.size === 0) this.#forgetAt(expiresAt);
    this.#clients.set(clientId, { clientId, requestId, expiresAt, reply });
    return reply;
  }

  #trade({ requestId, symbol, side, quantity }: Messages['Trade']): Uint8Array {
    const position = this.#held(symbol) + (side === Side.BUY ? quantity : -quantity);
    if (position > POSITION_LIMIT || position < -POSITION_LIMIT) {
      const text = `the position in ${symbol} would be ${position}, but the limit is ${POSITION_LIMIT}, long or short`;
      return encode('Rejected', { requestId, reason: 'position-limit', text });
    }
    this.#positions.set(symbol, position);
    return encode('Position', { requestId, symbol, quantity: position });
  }

  #held(symbol: string): bigint {
    return this.#positions.get(symbol) ?? 0n;
  }

  #forgetAt(deadline: bigint): void {
    while (!this.#cluster.scheduleTimer(FORGET_TIMER, deadline)) this.#cluster.idleStrategy.idle(0);
  }
}
