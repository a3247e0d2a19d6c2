/*
 * The frames of a WebSocket, each a text message of tagged JSON. A shared event stream uses the same ones: its request lists
 * subscriptions, and each event is a frame of the gateway. See docs/build/websockets.md.
 */

/** The WebSocket subprotocol. */
export const SOCKET_PROTOCOL = 'aeron.v1';
/** The maximum number of unanswered calls of a WebSocket. */
export const SOCKET_WINDOW = 64;
/** The interval of heartbeats, which also keep proxies from closing a quiet connection. */
export const HEARTBEAT_MS = 15_000;

export interface Subscribe {
  readonly type: 'follow' | 'watch';
  readonly id: number;
  readonly name: string;
  readonly input?: unknown;
  readonly after?: number | string;
}

export interface CallFrame {
  readonly type: 'call';
  readonly id: number;
  readonly name: string;
  readonly input?: unknown;
  readonly key?: string;
  /** How much longer the caller waits, in milliseconds. */
  readonly deadline?: number;
}

export type ClientFrame =
  | { readonly type: 'hello'; readonly token?: string }
  | CallFrame
  | Subscribe
  | { readonly type: 'next' | 'stop'; readonly id: number };

/** After 'value' and 'paused', a subscription on a WebSocket waits for 'next'. */
export type EventType = 'message' | 'start' | 'cursor' | 'gap' | 'reset' | 'paused' | 'value';

export interface GatewayFrame {
  readonly type: EventType | 'ready' | 'heartbeat' | 'result' | 'error';
  /** Missing if the frame concerns the whole connection. */
  readonly id?: number;
  readonly value?: unknown;
  readonly cursor?: string | undefined;
}

/** The value of a 'ready' frame. */
export interface Ready {
  readonly maxFrameLength: number;
  readonly userId: string | null;
  /** The names of the service's calls, if the gateway knows them. A deploy may add others. */
  readonly commands?: readonly string[];
  readonly queries?: readonly string[];
}
