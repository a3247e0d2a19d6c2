import { AeronError } from '../../platform/mod.ts';
import {
  CallError,
  type CallOptions,
  checkNames,
  durationMs,
  type FollowOptions,
  Rejection,
  WATCH,
  type WatchOptions,
} from '../definition/mod.ts';
import { type GatewayFrame, isTransient, notApplied, SOCKET_PROTOCOL, SOCKET_WINDOW, toJson } from '../wire/mod.ts';
import {
  type CallKey,
  callKeys,
  cancelled,
  errorOf,
  type GatewayClientOptions,
  pause,
  read,
  SILENCE_MS,
  tokenOf,
  watchdog,
  withCalls,
} from './client-parts.ts';
import { type Carrier, following, nextId, Subscription, watching, withInput } from './client-subscriptions.ts';
import type { HttpClient } from './http-client.ts';

/** A client of a gateway with one WebSocket for its calls, topics and watches. */
export type SocketClient<Defined> = HttpClient<Defined> &
  AsyncDisposable & {
    /** Adds a listener, and returns a function that removes it. A connected client calls a 'connected' listener at once. */
    on<Name extends keyof SocketEvents>(event: Name, listener: (event: SocketEvents[Name]) => void): () => void;
    /** Closes the connection, rejects unanswered calls and ends the subscriptions. */
    close(): Promise<void>;
  };

export interface SocketEvents {
  connected: undefined;
  /** The connection was lost, or an attempt to connect has failed. */
  disconnected: { readonly reason: CallError };
}

/** The parts of a standard `WebSocket` that the client uses. */
export interface WebSocketLike {
  addEventListener(type: 'open' | 'close' | 'error', listener: (event: unknown) => void): void;
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void;
  send(text: string): void;
  close(): void;
}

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
  const link = new SocketLink(url, options);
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

interface Call {
  readonly id: number;
  readonly name: string;
  readonly input: string;
  /** By the wall clock, which unlike timers continues while the device sleeps. */
  readonly endMs: number;
  /** An automatic key is taken when the call is first sent, so that queued calls need no slots. */
  key: CallKey | undefined;
  /** The number of attempts that may have been applied. */
  attempts: number;
  resolve(result: unknown): void;
  reject(error: Rejection | CallError): void;
}

/** A connection that the gateway has accepted. */
interface Connection {
  readonly socket: WebSocketLike;
  readonly maxFrameLength: number;
  /** The ids of unanswered calls, including those that were cancelled. */
  readonly calls: Set<number>;
  readonly subscriptions: Set<number>;
}

type Listeners = { [Name in keyof SocketEvents]: Set<(event: SocketEvents[Name]) => void> };

/**
 * After a reconnect, unanswered calls are sent again in order and with their keys. Each gateway forwards them in that order, and
 * the service applies the first copy of each, so the order holds even while an old connection still delivers.
 */
class SocketLink implements Carrier {
  readonly #url: string;
  readonly #options: SocketClientOptions;
  readonly #giveUpAfterMs: number;
  readonly #keyOf = callKeys(true);
  readonly #calls = new Map<number, Call>();
  readonly #subscriptions = new Map<number, Subscription>();
  /** The subscriptions for which the gateway may send frames. */
  readonly #pulled = new Set<Subscription>();
  readonly #listeners: Listeners = { connected: new Set(), disconnected: new Set() };
  readonly #closing = new AbortController();
  #connection: Connection | undefined;
  #failure: CallError | undefined;
  #userId: unknown;
  #isRunning = false;
  #attempt = 0;

  constructor(url: string, options: SocketClientOptions) {
    if (!/^((http|ws)s?:\/\/[^/?#]|\.*\/)[^?#]*$/.test(url)) {
      throw new AeronError(
        'CONFIGURATION',
        `the gateway '${url}' must be a URL such as 'http://localhost:8080', or a path such as '/api'`,
      );
    }
    this.#url = `${url.replace(/\/$/, '')}/socket`;
    this.#options = options;
    this.#giveUpAfterMs = durationMs(options.giveUpAfter ?? '1m');
  }

  on<Name extends keyof SocketEvents>(name: Name, listener: (event: SocketEvents[Name]) => void): () => void {
    this.#listeners[name].add(listener);
    if (name === 'connected' && this.#connection !== undefined) {
      listener(undefined as SocketEvents[Name]);
    }
    return () => void this.#listeners[name].delete(listener);
  }

  call(name: string, input: unknown, options: CallOptions): Promise<unknown> {
    return new Promise((resolve, reject) => {
      checkNames('the options of a call', options, { signal: true, idempotencyKey: true });
      const { signal, idempotencyKey } = options;
      if (signal?.aborted || this.#closing.signal.aborted) {
        throw signal?.aborted ? cancelled(signal, 'not applied') : closed();
      }
      const abort = () => call.reject(cancelled(signal!, 'not applied'));
      const forget = () => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', abort);
        this.#calls.delete(call.id);
        call.key?.release();
      };
      const call: Call = {
        id: nextId(),
        name,
        input: toJson(input),
        endMs: Date.now() + this.#giveUpAfterMs,
        key: idempotencyKey === undefined ? undefined : this.#keyOf(idempotencyKey),
        attempts: 0,
        resolve(result) {
          forget();
          resolve(result);
        },
        reject(error) {
          forget();
          const isCertain = Rejection.is(error) || call.attempts === 0;
          reject(
            isCertain ? error : new CallError(error.code, error.message, { outcome: 'unknown', cause: error.cause }),
          );
        },
      };
      const timer = setTimeout(() => this.#giveUp(call), Math.min(this.#giveUpAfterMs, 2 ** 31 - 1));
      signal?.addEventListener('abort', abort);
      this.#calls.set(call.id, call);
      this.#sendCalls();
      void this.#run();
    });
  }

  pull(subscription: Subscription): void {
    if (this.#closing.signal.aborted) {
      subscription.end(closed());
    } else if (!this.#pulled.has(subscription)) {
      this.#subscriptions.set(subscription.id, subscription);
      this.#pulled.add(subscription);
      this.#sendPull(subscription);
      void this.#run();
    }
  }

  stop(subscription: Subscription): void {
    const { id } = subscription;
    this.#subscriptions.delete(id);
    this.#pulled.delete(subscription);
    if (this.#connection?.subscriptions.delete(id)) {
      this.#connection.socket.send(JSON.stringify({ type: 'stop', id }));
      this.#sendCalls();
    }
  }

  close(): void {
    this.#closing.abort();
    this.#endAll(undefined);
  }

  #endAll(error: CallError | undefined): void {
    for (const call of this.#calls.values()) {
      call.reject(error ?? closed());
    }
    for (const subscription of this.#subscriptions.values()) {
      subscription.end(error);
    }
  }

  #giveUp(call: Call): void {
    const message = `'${call.name}' had no answer within ${this.#giveUpAfterMs} ms (giveUpAfter); check the gateway and the cluster`;
    call.reject(this.#failure ?? notApplied('CALL_TIMEOUT', message));
  }

  async #run(): Promise<void> {
    if (this.#isRunning) {
      return;
    }
    this.#isRunning = true;
    while (this.#calls.size + this.#subscriptions.size > 0) {
      const reason = await this.#connect();
      if (!this.#closing.signal.aborted) {
        this.#failure = reason;
        this.#emit('disconnected', { reason });
      }
      await pause(this.#attempt++, undefined, this.#closing.signal);
    }
    this.#isRunning = false;
  }

  /** Resolves with the reason why the connection has ended, or could not be opened. */
  #connect(): Promise<CallError> {
    return new Promise((resolve) => {
      const watch = watchdog(this.#closing.signal, SILENCE_MS);
      let socket: WebSocketLike | undefined;
      const end = (reason: CallError) => {
        resolve(reason);
        watch.end();
      };
      const lose = (cause: unknown) =>
        end(cause instanceof CallError ? cause : unreachable(this.#url, Object(cause).message));
      watch.signal.addEventListener('abort', () => {
        this.#connection = undefined;
        socket?.close();
        lose(undefined);
      });
      const open = async () => {
        const { webSocket = await defaultWebSocket() } = this.#options;
        const token = await tokenOf(this.#options);
        watch.signal.throwIfAborted();
        // Resolved only here, so that a page can create its client while it is rendered on a server.
        const { href } = new URL(this.#url, Reflect.get(globalThis, 'location')?.href);
        const opened = webSocket(href.replace(/^http/, 'ws'), SOCKET_PROTOCOL);
        socket = opened;
        opened.addEventListener('open', () => opened.send(JSON.stringify({ type: 'hello', token })));
        opened.addEventListener('error', lose);
        opened.addEventListener('close', lose);
        opened.addEventListener('message', ({ data }) => {
          if (!watch.signal.aborted) {
            watch.reset();
            this.#receive(opened, String(data), end);
          }
        });
      };
      open().catch(lose);
    });
  }

  #receive(socket: WebSocketLike, text: string, end: (reason: CallError) => void): void {
    const frame: GatewayFrame = Object(read(text));
    const { type, id, value } = frame;
    if (type === 'ready') {
      const { maxFrameLength, userId } = Object(value);
      this.#onUser(userId);
      this.#connection = { socket, maxFrameLength, calls: new Set(), subscriptions: new Set() };
      this.#failure = undefined;
      for (const subscription of this.#pulled) {
        this.#sendPull(subscription);
      }
      this.#emit('connected', undefined);
    } else if (type === 'error' && id === undefined) {
      const error = notApplied(Object(value).code, Object(value).message);
      // A login that ends later gets another attempt, with a fresh token.
      if (this.#connection === undefined && !isTransient(error) && error.code !== 'GATEWAY_FAILED') {
        this.#endAll(error);
      }
      end(error);
    } else {
      this.#attempt = 0;
      this.#connection?.calls.delete(id!) ? this.#settle(frame) : this.#deliver(frame, text.length);
    }
    this.#sendCalls();
  }

  /** Keys are scoped to the user, so a call that was resent for another one could be applied twice. */
  #onUser(userId: unknown): void {
    const calls = userId === this.#userId ? [] : [...this.#calls.values()];
    this.#userId = userId;
    for (const call of calls.some(({ attempts }) => attempts > 0) ? calls : []) {
      call.reject(notApplied('UNAUTHENTICATED', `the user changed while '${call.name}' was unanswered; log in again`));
    }
  }

  #settle({ type, id, value }: GatewayFrame): void {
    const call = this.#calls.get(id!);
    if (call !== undefined) {
      call.attempts--;
      type === 'result' ? call.resolve(value) : call.reject(errorOf(value));
    }
  }

  #deliver(frame: GatewayFrame, length: number): void {
    const subscription = this.#subscriptions.get(frame.id!);
    if (subscription !== undefined && (frame.type === 'value' || frame.type === 'paused')) {
      this.#pulled.delete(subscription);
    }
    subscription?.receive(frame, length);
  }

  #sendPull(subscription: Subscription): void {
    const connection = this.#connection;
    const { id, name } = subscription;
    if (connection?.subscriptions.has(id)) {
      connection.socket.send(JSON.stringify({ type: 'next', id }));
    } else if (connection !== undefined) {
      const refusal = send(connection, name, subscription.request);
      refusal === undefined ? connection.subscriptions.add(id) : subscription.end(refusal);
    }
  }

  #sendCalls(): void {
    const connection = this.#connection;
    if (connection === undefined || this.#calls.size === 0 || connection.calls.size >= SOCKET_WINDOW) {
      return;
    }
    // A call waits until earlier subscriptions know their start, so that they get its messages even after a reconnect.
    const starting = [...this.#pulled].find(({ type, after }) => type === 'follow' && after === undefined);
    for (const call of this.#calls.values()) {
      if (connection.calls.size >= SOCKET_WINDOW || call.id > (starting?.id ?? Infinity)) {
        return;
      }
      if (!connection.calls.has(call.id)) {
        Date.now() > call.endMs ? this.#giveUp(call) : this.#sendCall(connection, call);
      }
    }
  }

  #sendCall(connection: Connection, call: Call): void {
    const { id, name, input } = call;
    call.key ??= this.#keyOf(undefined);
    const refusal = send(connection, name, withInput({ type: 'call', id, name, key: call.key.key }, input));
    if (refusal === undefined) {
      call.attempts++;
      connection.calls.add(id);
    } else {
      call.reject(refusal);
    }
  }

  #emit<Name extends keyof SocketEvents>(name: Name, event: SocketEvents[Name]): void {
    for (const listener of this.#listeners[name]) {
      // An error of the listener must not affect the connection.
      queueMicrotask(() => listener(event));
    }
  }
}

/** Returns an error instead of sending a frame for which the gateway would close the connection. */
function send({ socket, maxFrameLength }: Connection, name: string, frame: string): CallError | undefined {
  const length = 3 * frame.length > maxFrameLength ? new TextEncoder().encode(frame).length : 0;
  if (length > maxFrameLength) {
    return notApplied(
      'MESSAGE_TOO_LONG',
      `the request for '${name}' has ${length} bytes, and maxBodyLength of the gateway is ${maxFrameLength}; send it in parts`,
    );
  }
  socket.send(frame);
  return undefined;
}

/** Node.js has a global `WebSocket` from version 22 on. */
async function defaultWebSocket(): Promise<NonNullable<SocketClientOptions['webSocket']>> {
  const Socket: new (url: string, protocol: string) => WebSocketLike =
    Reflect.get(globalThis, 'WebSocket' as string) ?? (await import('ws')).default;
  return (url, protocol) => new Socket(url, protocol);
}

function unreachable(url: string, cause: string | undefined): CallError {
  return notApplied(
    'GATEWAY_UNREACHABLE',
    `no WebSocket connection to ${url}${cause ? ` (${cause})` : ''}; check that the gateway runs with acceptSockets(), and that ` +
      'proxies forward the Upgrade header',
  );
}

function closed(): CallError {
  return notApplied('CLOSED', 'the client was closed; create a new one');
}
