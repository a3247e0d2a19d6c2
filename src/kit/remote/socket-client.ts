import { AeronError } from '../../platform/mod.ts';
import { checkNames, type FollowOptions, WATCH, type WatchOptions } from '../definition/mod.ts';
import { Caller, type GatewayClientOptions } from './caller.ts';
import { following, Subscription, watching } from './client-subscriptions.ts';
import type { HttpClient } from './http-client.ts';
import { type SocketEvents, SocketLink } from './socket-link.ts';
import type { WebSocketLike } from './web-socket.ts';
import { withCalls } from './with-calls.ts';

/** A client of a gateway with one WebSocket for its calls, topics and watches. */
export type SocketClient<Defined> = HttpClient<Defined> &
  AsyncDisposable & {
    /** Adds a listener, and returns a function that removes it. A connected client calls a 'connected' listener at once. */
    on<Name extends keyof SocketEvents>(event: Name, listener: (event: SocketEvents[Name]) => void): () => void;
    /** Closes the connection, rejects unanswered calls and ends the subscriptions. */
    close(): Promise<void>;
  };

export interface SocketClientOptions extends GatewayClientOptions {
  /** Opens each connection, in place of `new WebSocket(url, protocol)`. It can add headers, or choose one of several gateways. */
  readonly webSocket?: (url: string, protocol: string) => WebSocketLike;
}

/**
 * Creates a client of the gateway at an address, such as '/api' or 'https://shop.example/api'. It connects on first use and
 * reconnects automatically. Commands are applied once, in the order of the calls.
 *
 * @throws AeronError CONFIGURATION, INVALID_DURATION
 */
export function socketClient<Defined>(url: string, options: SocketClientOptions = {}): SocketClient<Defined> {
  checkNames('the options of socketClient', options, { giveUpAfter: true, token: true, webSocket: true });
  if (!/^((http|ws)s?:\/\/[^/?#]|\.*\/)[^?#]*$/.test(url)) {
    throw new AeronError(
      'CONFIGURATION',
      `the gateway '${url}' must be a URL such as 'http://localhost:8080', or a path such as '/api'`,
    );
  }
  const link = new SocketLink(`${url.replace(/\/$/, '')}/socket`, options.webSocket, new Caller(options, true));
  const close = async () => link.close();
  const members = {
    follow(name: string, how: FollowOptions = {}) {
      const subscription = new Subscription(link, { type: 'follow', name, after: how.after }, how.signal);
      if (!how.signal?.aborted) {
        link.pull(subscription);
      }
      return following(() => subscription, how);
    },
    [WATCH]: (name: string, input: unknown, how?: WatchOptions) => watching(link, name, input, how),
    on: link.on.bind(link),
    close,
    [Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose')]: close,
  };
  return withCalls(members, (name, input, how) => link.call(name, input, how));
}
