import { AeronError } from '../../platform/mod.ts';
import type { Method } from './misplaced-options.ts';
import type { CallOptions, QueryName } from './service-client.ts';

/** The key of the method behind `watch`. It is a symbol, so that it cannot collide with the name of a handler. */
export const WATCH: unique symbol = Symbol.for('aeron-ts.watch');

export interface WatchOptions extends Pick<CallOptions, 'user'> {
  /** Aborts the iteration, which then throws the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}

/** A client that has live queries. */
export interface Watchable {
  /** The watch starts with the first `next()`. `return()` ends it, even while a `next()` is pending. */
  [WATCH](name: string, input: unknown, options?: WatchOptions): AsyncIterableIterator<unknown>;
}

/** The queries of a client, as methods that return live results. */
export type LiveQueries<Client> = { readonly [Name in QueryName<Client>]: LiveQuery<Client[Name]> };

type LiveQuery<Query> = Query extends (...parameters: infer Given) => infer Result
  ? Method<Given[0], OptionsOf<Given[1]>, AsyncIterableIterator<Awaited<Result>>>
  : never;

/** The options of the call, such as its typed `user`. */
type OptionsOf<Options> = Pick<WatchOptions, 'signal'> &
  ([Extract<Options, object>] extends [never]
    ? unknown
    : Omit<Extract<Options, object>, 'signal' | 'deadline' | 'idempotencyKey'>);

/**
 * Returns the queries of a client as live queries. Each yields its current result, and then the latest one after every change:
 *
 *     for await (const orders of watch(shop).myOrders()) render(orders);
 *
 * The iteration continues after a failover. It throws what the query throws, and `break` ends it.
 *
 * @throws AeronError CONFIGURATION if the argument is not a client
 */
export function watch<Client extends object>(client: Client): LiveQueries<Client> {
  const start = (client as Partial<Watchable> | undefined)?.[WATCH];
  if (typeof start !== 'function') {
    throw new AeronError(
      'CONFIGURATION',
      'watch() needs a client of a service or a gateway, a standby or a mock cluster; if you have a promise of one, await it first',
    );
  }
  return new Proxy({} as LiveQueries<Client>, {
    get: (_, name) =>
      typeof name === 'symbol' || name === 'then'
        ? undefined
        : (input: unknown, options?: WatchOptions) => start.call(client, name, input, options),
  });
}
