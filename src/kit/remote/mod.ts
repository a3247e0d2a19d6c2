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
 * @module aeron-ts/kit/browser
 */
export { CallError, Rejection, watch } from '../definition/mod.ts';
export { fromJson, toJson } from '../wire/mod.ts';
export type { GatewayClientOptions } from './client-parts.ts';
export { type HttpClient, type HttpClientOptions, httpClient } from './http-client.ts';
export {
  type SocketClient,
  type SocketClientOptions,
  type SocketEvents,
  socketClient,
  type WebSocketLike,
} from './socket-client.ts';
