/**
 * # kit/browser
 *
 * The clients of a gateway of `aeron-ts/kit/http`, for browsers and Node.js, over a WebSocket or HTTP. Each has the methods and the
 * errors of a client of `connect`, and takes only the type of the definition, so the page gets no code of the service:
 *
 *     const tickets = socketClient<typeof shop>('/api');
 *     await tickets.hold({ seat: 'A1', customer: 'ada' });
 *     for await (const { seat, isFree } of tickets.follow('changes')) { ... }
 *
 * | file | what it decides |
 * |---|---|
 * | `login.ts` | when the token is asked for and renewed |
 * | `owner.ts` | for which user a call may be sent |
 * | `retries.ts` | which errors are temporary, and how long to wait |
 * | `caller.ts` | when a call gives up, and with which outcome |
 *
 * The HTTP and WebSocket files ask these, and only carry the requests.
 *
 * @module aeron-ts/kit/browser
 */
export { CallError, Rejection, type RejectionOf, watch } from '../definition/mod.ts';
export { fromJson, toJson } from '../wire/mod.ts';
export type { GatewayClientOptions } from './caller.ts';
export { type HttpClient, type HttpClientOptions, httpClient } from './http-client.ts';
export {
  type SocketClient,
  type SocketClientOptions,
  socketClient,
} from './socket-client.ts';
export type { SocketEvents } from './socket-link.ts';
export type { WebSocketLike } from './web-socket.ts';
