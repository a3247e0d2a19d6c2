import { type CallError, type CallOptions, checkNames } from '../definition/mod.ts';
import { errorOf, type GatewayFrame, notApplied, withExpiry } from '../wire/mod.ts';
import type { Call, Caller } from './caller.ts';
import type { Carrier, Subscription } from './client-subscriptions.ts';
import type { Token } from './login.ts';
import { OpenConnection } from './open-connection.ts';
import { userChanged } from './owner.ts';
import { canResume, Retries } from './retries.ts';
import { type Channel, type OpenWebSocket, runWebSocket } from './web-socket.ts';

export interface SocketEvents {
  connected: undefined;
  /** The connection was lost, or an attempt to connect has failed. */
  disconnected: { readonly reason: CallError };
}

type Listeners = { [Name in keyof SocketEvents]: Set<(event: SocketEvents[Name]) => void> };

/**
 *     idle ──► connecting ──► open ──► switching ──► connecting      the login has changed
 *                  │            │
 *                  └──► waiting ◄┘ ──► connecting, or idle without work
 *
 * `isFirst` marks the attempt that follows 'idle'. No call has waited for it, so its cookies are those of the calls.
 */
type State =
  | { readonly name: 'idle' | 'switching' | 'closed' }
  | { readonly name: 'connecting'; readonly isFirst: boolean; readonly failure: CallError | undefined }
  | { readonly name: 'open'; readonly isFirst: boolean; readonly connection: OpenConnection }
  | { readonly name: 'waiting'; readonly failure: CallError };

/**
 * Carries the calls and subscriptions of a client over one WebSocket after another. After a reconnect, unanswered calls are sent
 * again in order and with their keys. Each gateway forwards them in that order, and the service applies the first copy of each, so
 * the order holds even while an old connection still delivers.
 */
export class SocketLink implements Carrier {
  readonly #url: string;
  readonly #open: OpenWebSocket | undefined;
  readonly #caller: Caller;
  readonly #retries: Retries;
  readonly #calls = new Map<number, Call>();
  readonly #subscriptions = new Map<number, Subscription>();
  /** The subscriptions whose readers want more frames. */
  readonly #pulled = new Set<Subscription>();
  /** Those of them that the current connection has not asked for yet. */
  #unsent = new Set<Subscription>();
  /** New subscriptions that wait for the token function, in case the connection is of an earlier user. */
  readonly #unchecked = new Set<Subscription>();
  #loginCheck: Promise<unknown> | undefined;
  readonly #listeners: Listeners = { connected: new Set(), disconnected: new Set() };
  readonly #closing = new AbortController();
  #state: State = { name: 'idle' };

  constructor(url: string, open: OpenWebSocket | undefined, caller: Caller) {
    this.#url = url;
    this.#open = open;
    this.#caller = caller;
    this.#retries = new Retries(caller.login);
  }

  on<Name extends keyof SocketEvents>(name: Name, listener: (event: SocketEvents[Name]) => void): () => void {
    this.#listeners[name].add(listener);
    if (name === 'connected' && this.#state.name === 'open') {
      listener(undefined as SocketEvents[Name]);
    }
    return () => void this.#listeners[name].delete(listener);
  }

  async call(name: string, input: unknown, options: CallOptions): Promise<unknown> {
    checkNames('the options of a call', options, { signal: true, deadline: true, idempotencyKey: true });
    if (this.#state.name === 'closed' && !options.signal?.aborted) {
      throw closed();
    }
    const call = this.#caller.start(name, input, options, () => this.#failure ?? timeout(name, this.#caller));
    this.#calls.set(call.id, call);
    call.owner.firstToken?.then(this.#flush, this.#flush);
    this.#start();
    try {
      return await call.result;
    } finally {
      this.#calls.delete(call.id) && this.#flush();
    }
  }

  pull(subscription: Subscription): void {
    if (this.#state.name === 'closed') {
      subscription.end(subscription.hasStarted ? undefined : closed());
    } else if (!this.#pulled.has(subscription)) {
      if (!this.#subscriptions.has(subscription.id) && this.#state.name !== 'idle') {
        void this.#checkLogin(subscription);
      }
      this.#subscriptions.set(subscription.id, subscription);
      this.#pulled.add(subscription);
      this.#unsent.add(subscription);
      this.#start();
    }
  }

  stop(subscription: Subscription): void {
    this.#subscriptions.delete(subscription.id);
    this.#pulled.delete(subscription);
    this.#unsent.delete(subscription);
    if (this.#state.name === 'open') {
      this.#state.connection.sendStop(subscription);
      queueMicrotask(this.#flush);
    }
  }

  close(): void {
    this.#state = { name: 'closed' };
    this.#closing.abort();
    this.#endAll(undefined);
  }

  get #failure(): CallError | undefined {
    return 'failure' in this.#state ? this.#state.failure : undefined;
  }

  #enter(state: State): void {
    this.#state = this.#state.name === 'closed' ? this.#state : state;
  }

  #endAll(error: CallError | undefined): void {
    for (const call of this.#calls.values()) {
      call.reject(error ?? closed());
    }
    for (const subscription of this.#subscriptions.values()) {
      subscription.end(error);
    }
  }

  async #checkLogin(subscription: Subscription): Promise<void> {
    const { login } = this.#caller;
    if (login.fixedToken === undefined) {
      // Subscriptions of the same turn share the question.
      this.#loginCheck ??= Promise.resolve().then(() => {
        this.#loginCheck = undefined;
        return login.latestToken(this.#closing.signal).catch(() => {});
      });
      this.#unchecked.add(subscription);
      await this.#loginCheck;
      this.#unchecked.delete(subscription);
      this.#flush();
    }
  }

  #start(): void {
    this.#state.name === 'idle' ? void this.#run() : this.#flush();
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    for (let isFirst = true; !signal.aborted && this.#calls.size + this.#subscriptions.size > 0; isFirst = false) {
      this.#enter({ name: 'connecting', isFirst, failure: this.#failure });
      const failure = await this.#connect().catch((error: CallError) => error);
      if (failure !== undefined && !signal.aborted) {
        this.#enter({ name: 'waiting', failure });
        this.#emit('disconnected', { reason: failure });
        await this.#retries.pause(signal);
      }
    }
    this.#enter({ name: 'idle' });
  }

  /** Runs a connection for the user of the oldest call. Resolves with why it failed, or with nothing to connect again at once. */
  async #connect(): Promise<CallError | undefined> {
    const [oldest] = this.#calls.values();
    const { signal } = this.#closing;
    const { refused } = this.#retries;
    const token = await (oldest?.owner.nextToken(refused) ?? this.#caller.login.latestToken(signal, refused)).catch(
      (error) => (oldest?.isSettled ? undefined : Promise.reject(error)),
    );
    if (token === undefined) {
      oldest!.reject((refused && this.#failure) ?? oldest!.owner.failure ?? userChanged(oldest!.name));
      return undefined;
    }
    return runWebSocket(this.#url, this.#open, token.text, signal, (frame, length, channel) => {
      if (frame.type === 'error' && frame.id === undefined) {
        const { code, message, expiresAt } = Object(frame.value);
        this.#onRefused(withExpiry(notApplied(code, message), expiresAt), token, channel, oldest);
      } else {
        this.#receive(frame, length, token, channel);
        this.#flush();
      }
    });
  }

  /** A login that ends later always gets another attempt, with the token of that time. */
  #onRefused(error: CallError, token: Token, channel: Channel, oldest: Call | undefined): void {
    if (this.#state.name === 'connecting' && !canResume(error, false) && !this.#retries.canRenew(token, error)) {
      this.#caller.login.isCurrent(token) ? this.#endAll(error) : oldest?.reject(error);
    }
    channel.close(error);
  }

  #receive(frame: GatewayFrame, length: number, token: Token, channel: Channel): void {
    const { type, id, value } = frame;
    const state = this.#state;
    if (state.name === 'connecting' && type === 'ready') {
      const connection = new OpenConnection(channel, token, Object(value));
      this.#retries.onLogin(token, connection.user);
      this.#unsent = new Set(this.#pulled);
      this.#enter({ name: 'open', isFirst: state.isFirst, connection });
      this.#emit('connected', undefined);
    } else if (state.name === 'open') {
      this.#retries.reset();
      state.connection.calls.delete(id!) ? this.#settle(frame) : this.#deliver(frame, length);
    }
  }

  #settle({ type, id, value }: GatewayFrame): void {
    const call = this.#calls.get(id!);
    if (call !== undefined) {
      this.#calls.delete(call.id);
      call.unansweredAttempts--;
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

  /** Sends what may be sent. If the login has changed, it ends the connection once its calls are answered. */
  readonly #flush = (): void => {
    if (this.#state.name !== 'open') {
      return;
    }
    const { connection, isFirst } = this.#state;
    const isCurrent = this.#caller.login.isCurrent(connection.token);
    for (const subscription of isCurrent ? this.#unsent : []) {
      this.#unchecked.has(subscription) || this.#sendPull(connection, subscription);
    }
    const obstacle = this.#calls.size > 0 ? this.#sendCalls(connection, isFirst, isCurrent) : undefined;
    if (connection.calls.size === 0 && (obstacle === 'login' || (obstacle === undefined && !isCurrent))) {
      this.#enter({ name: 'switching' });
      connection.channel.close(undefined);
    }
  };

  #sendPull(connection: OpenConnection, subscription: Subscription): void {
    this.#unsent.delete(subscription) && connection.sendPull(subscription);
  }

  /** Returns what the first unsent call waits for. */
  #sendCalls(connection: OpenConnection, isFirst: boolean, isCurrent: boolean): 'answer' | 'login' | undefined {
    const starting = [...this.#pulled].find(({ type, after }) => type === 'follow' && after === undefined);
    const earlier: string[] = [];
    for (const call of this.#calls.values()) {
      const { id, name, owner } = call;
      if (connection.isFull || owner.isAsking) {
        return 'answer';
      }
      if (!connection.calls.has(id) && call.checkDeadline()) {
        if (!owner.recognizes(connection.token, connection.user, isFirst)) {
          if (!isCurrent || owner.user === undefined) {
            return 'login';
          }
          call.reject(owner.failure ?? userChanged(name));
        } else if (starting !== undefined && starting.id < id) {
          // Once a subscription knows its start, it gets the messages of this call even after a reconnect.
          this.#sendPull(connection, starting);
          return 'answer';
        } else if (connection.mustWait(name, earlier)) {
          return 'answer';
        } else {
          connection.sendCall(call);
        }
      }
      call.isSettled || earlier.push(name);
    }
    return undefined;
  }

  #emit<Name extends keyof SocketEvents>(name: Name, event: SocketEvents[Name]): void {
    for (const listener of this.#listeners[name]) {
      // An error of the listener must not affect the connection.
      queueMicrotask(() => listener(event));
    }
  }
}

function timeout(name: string, { giveUpAfterMs }: Caller): CallError {
  return notApplied(
    'CALL_TIMEOUT',
    `'${name}' had no answer within ${giveUpAfterMs} ms (giveUpAfter); check the gateway and the cluster`,
  );
}

function closed(): CallError {
  return notApplied('CLOSED', 'the client was closed; create a new one');
}
