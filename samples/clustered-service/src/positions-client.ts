import { randomBytes } from 'node:crypto';
import { type ClusterClient, connectCluster } from 'aeron-ts';
import { dispatch, encode, type Messages } from './generated/messages.ts';

const RESEND_MS = 1000;
/** Must be far below the time for which the service remembers a trade. */
const GIVE_UP_MS = 60_000;

type Options = Parameters<typeof connectCluster>[0];
type Reply = Messages['Position'] | Messages['Rejected'];

/** Sends one request at a time, and resends it until it is answered. A rejection is an error whose `cause` is the reply. */
export class PositionsClient {
  readonly #options: Options;
  readonly #clientId = randomBytes(8).readBigInt64LE();
  #requestId = 0n;
  #session: ClusterClient | undefined;
  #previous: Promise<unknown> = Promise.resolve();

  constructor(options: Options) {
    this.#options = options;
  }

  get leaderMemberId(): number | undefined {
    return this.#session?.leaderMemberId;
  }

  /** Returns the new position. After an error other than a rejection, the trade may have been applied. */
  trade(trade: Omit<Messages<never>['Trade'], 'clientId' | 'requestId'>): Promise<bigint> {
    return this.#enqueue((requestId) => encode('Trade', { ...trade, clientId: this.#clientId, requestId }));
  }

  position(symbol: string): Promise<bigint> {
    return this.#enqueue((requestId) => encode('GetPosition', { requestId, symbol }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#previous;
    await this.#session?.close();
  }

  #enqueue(request: (requestId: bigint) => Uint8Array): Promise<bigint> {
    const result = this.#previous.then(() => this.#call(request(++this.#requestId)));
    this.#previous = result.catch(() => {});
    return result;
  }

  async #call(request: Uint8Array): Promise<bigint> {
    for (const end = Date.now() + GIVE_UP_MS; Date.now() < end;) {
      if (this.#session === undefined || this.#session.isClosed) this.#session = await connectCluster(this.#options);
      const reply = await this.#attempt(this.#session, request);
      if (reply === undefined) continue;
      if ('quantity' in reply) return reply.quantity;
      // Further replies to an unreadable request have no id, and would be taken for those to the next one.
      if (reply.requestId === undefined) await this.#session.close();
      throw new Error(reply.text, { cause: reply });
    }
    throw new Error(`no reply within ${GIVE_UP_MS} ms; check that a majority of the members is running`);
  }

  async #attempt(session: ClusterClient, request: Uint8Array): Promise<Reply | undefined> {
    const signal = AbortSignal.timeout(RESEND_MS);
    try {
      await session.send(request, { signal });
      for await (const { data } of session.messages({ signal })) {
        const reply = dispatch<Reply>(data, {
          acceptNewer: true,
          Position: (position) => position,
          Rejected: (rejected) => rejected,
          otherwise({ text }) {
            throw new Error(`cannot read a reply: ${text}`);
          },
        });
        if (reply.requestId === this.#requestId || reply.requestId === undefined) return reply;
      }
    } catch (error) {
      if (!signal.aborted && !session.isClosed) throw error;
    }
    return undefined;
  }
}
