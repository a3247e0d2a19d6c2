import {
  CallError,
  type CallOptions,
  type CallSignal,
  type ClientMembers,
  isLightMethod,
  isNameOfClient,
  type LightCallOptions,
  type Watchable,
  type WithCallNames,
} from '../definition/mod.ts';
import type { Subscribe } from '../wire/mod.ts';
import { notApplied } from '../wire/mod.ts';
import { type Login, logIn } from './authentication.ts';
import type { Incoming } from './exchange.ts';
import { type GatewayOptions, type RequestedCall, settingsOf } from './gateway-options.ts';
import { Origins } from './origins.ts';
import { startOf } from './request-input.ts';
import { RequestSignal } from './request-signal.ts';
import { type Slot, WaitingCalls } from './waiting-calls.ts';

export type Client = Pick<ClientMembers<object>, 'follow' | 'closed'> &
  Partial<Pick<ClientMembers<object>, 'on'>> &
  Watchable &
  WithCallNames;
export type Method = (input: unknown, options: CallOptions) => Promise<unknown>;
/** An HTTP request, or a WebSocket. */
export type Requester = Pick<Incoming, 'onAbort' | 'toRequest'>;

/**
 * A request that counts toward the limits of calls. Like its parts, it is no literal: after a failover with many waiting requests,
 * V8 might allocate all later ones in the old generation.
 */
export class Pending {
  readonly slot: Slot;
  /** Aborted at the deadline, and when the client disconnects. */
  readonly signal: RequestSignal = new RequestSignal();
  /** The deadline, by `performance.now()`. */
  readonly endMs: number;
  isCalled: boolean = false;

  constructor(slot: Slot, endMs: number) {
    this.slot = slot;
    this.endMs = endMs;
  }
}

/** A name of this length fits into the shortest message that a client can be limited to. */
export const MAX_NAME_LENGTH = 200;
/** The heap that the inputs of one connection's watches may need, in bytes. */
const MAX_INPUTS_LENGTH = 1024 * 1024;

/** A service behind the checks and limits of a gateway, which HTTP requests and WebSockets share. */
export class GuardedService {
  readonly client: Client;
  readonly settings: ReturnType<typeof settingsOf>;
  readonly origins: Origins;
  readonly #calls: WaitingCalls;
  readonly #onDrain = new Set<() => void>();
  #isDraining = false;

  constructor(client: Client, options: GatewayOptions) {
    this.client = client;
    this.settings = settingsOf(options);
    this.origins = new Origins(options.origins ?? []);
    this.#calls = new WaitingCalls(this.settings.maxCalls, this.settings.maxWaitingLength);
  }

  get isDraining(): boolean {
    return this.#isDraining;
  }

  /** Whether WebSockets should wait. They leave a quarter of `maxCalls` to HTTP requests, which would be refused instead. */
  get isBusy(): boolean {
    return this.#calls.count >= 0.75 * this.settings.maxCalls;
  }

  /** Returns a function that removes the listener. */
  onDrain(listener: () => void): () => void {
    this.#onDrain.add(listener);
    return () => this.#onDrain.delete(listener);
  }

  async drain(): Promise<void> {
    this.#isDraining = true;
    for (const listener of this.#onDrain) {
      listener();
    }
    await this.#calls.empty();
    // The server has to write the last response before the program closes its connections.
    await new Promise((resolve) => setTimeout(resolve, 0));
  }

  /** Returns undefined unless the name can be a command or a query. Built-in calls are never forwarded. */
  methodOf(name: string): Method | undefined {
    const isAllowed = name.length <= MAX_NAME_LENGTH && !isNameOfClient(name) && !name.startsWith('aeron:');
    const method = isAllowed ? Reflect.get(this.client, name) : undefined;
    return typeof method === 'function' ? method : undefined;
  }

  /** @throws CallError UNKNOWN_CALL */
  requireMethod(name: string): Method {
    const method = this.methodOf(name);
    if (method === undefined) {
      throw notApplied(
        'UNKNOWN_CALL',
        `the service has no command or query '${name.slice(0, MAX_NAME_LENGTH)}'; check the name`,
      );
    }
    return method;
  }

  /** @throws CallError UNAUTHENTICATED, INVALID_USER; the reason of the signal */
  logIn(request: Requester, signal: CallSignal | undefined): Promise<Login> {
    const { authenticate } = this.settings;
    const login = logIn(authenticate, () => request.toRequest());
    return authenticate === undefined || signal === undefined ? login : within(signal, login);
  }

  /**
   * Checks and authorizes a subscription. A watch counts as a call of its query.
   * @param signal needed if there is an `authorize`
   * @throws CallError FORBIDDEN_CALL, INVALID_REQUEST, UNKNOWN_CALL, UNKNOWN_TOPIC; the reason of the signal
   */
  async admitSubscription(
    request: Requester,
    { type, id, name, input, after }: Subscribe,
    signal: CallSignal | undefined,
  ): Promise<Subscribe> {
    type === 'watch' ? this.requireMethod(name) : this.#checkTopic(name);
    const checked = type === 'watch' ? { type, id, name, input } : { type, id, name, after: startOf(after) };
    if (this.settings.authorize !== undefined) {
      await this.admit(request, type === 'watch' ? { kind: 'call', name, input } : { kind: 'topic', name }, signal!);
    }
    return checked;
  }

  /** @throws CallError TOO_MANY_SUBSCRIPTIONS */
  checkSubscriptions(ofConnection: number, ofGateway = 0): void {
    const option = ofGateway > this.settings.maxSubscriptions ? 'maxSubscriptions' : 'maxSubscriptionsPerConnection';
    if (option === 'maxSubscriptions' || ofConnection > this.settings[option]) {
      throw notApplied(
        'TOO_MANY_SUBSCRIPTIONS',
        `the gateway allows ${this.settings[option]} open topics and watches (${option}); end those that are no longer needed`,
      );
    }
  }

  /** @throws CallError TOO_MANY_SUBSCRIPTIONS */
  checkInputs(heapLength: number): void {
    if (heapLength > MAX_INPUTS_LENGTH) {
      throw notApplied(
        'TOO_MANY_SUBSCRIPTIONS',
        `the watches of this connection need ${heapLength} bytes for their inputs, and the limit is ${MAX_INPUTS_LENGTH}; use smaller inputs`,
      );
    }
  }

  #checkTopic(name: string): void {
    const declared = Object.keys(this.settings.service?.topics ?? {});
    if (declared.length > 0 && !declared.includes(name)) {
      throw notApplied(
        'UNKNOWN_TOPIC',
        `the service has no topic '${name.slice(0, MAX_NAME_LENGTH)}', but: ${declared.join(', ')}`,
      );
    }
    if (name === '' || name.length > MAX_NAME_LENGTH || /\p{Surrogate}/u.test(name)) {
      throw notApplied(
        'UNKNOWN_TOPIC',
        `the topic name has ${name.length} characters; use 1 to ${MAX_NAME_LENGTH} of valid Unicode`,
      );
    }
  }

  /**
   * Does the work of a request within the deadline and the limits of calls.
   * @param statedMs the request's own deadline, which can only shorten that of the gateway
   */
  async limited<T>(request: Requester, work: (pending: Pending) => Promise<T>, statedMs = Infinity): Promise<T> {
    this.checkOpen();
    const deadline = Math.min(this.settings.deadline, statedMs);
    const pending = new Pending(this.#calls.enter(), performance.now() + deadline);
    const { signal } = pending;
    const timer = setTimeout(() => signal.abort('deadline'), deadline);
    const unwatch = request.onAbort(() => signal.abort('disconnect'));
    try {
      signal.throwIfAborted();
      return await work(pending);
    } catch (error) {
      throw signal.aborted ? interruption(error, pending, deadline) : error;
    } finally {
      unwatch();
      clearTimeout(timer);
      pending.slot.release();
    }
  }

  checkOpen(): void {
    if (this.#isDraining) {
      throw notApplied('CLOSED', 'the gateway is shutting down; send the request again');
    }
  }

  /** @throws CallError FORBIDDEN_CALL; the reason of the signal */
  async admit(request: Requester, call: RequestedCall, signal: CallSignal): Promise<void> {
    signal.throwIfAborted();
    const decision = this.settings.authorize!(request.toRequest(), call);
    if ((await within(signal, decision)) !== true) {
      throw notApplied('FORBIDDEN_CALL', `the gateway does not allow this request to use '${call.name}' (authorize)`);
    }
  }
}

/** Makes the call of a request. One user's slow query must not delay another's command, so each socket client keeps its own order. */
export function callFor(
  pending: Pending,
  method: Method,
  input: unknown,
  idempotencyKey: string | undefined,
  user: CallOptions['user'],
  { timeLeftMs, isPatient, isIndependent }: Pick<LightCallOptions, 'timeLeftMs' | 'isPatient' | 'isIndependent'>,
): Promise<unknown> {
  const { signal } = pending;
  pending.isCalled = true;
  // A program's wrapper around the method may read the result.
  const acceptsJson = isLightMethod(method);
  const options = {
    signal,
    idempotencyKey,
    user,
    isUnordered: true,
    isIndependent,
    timeLeftMs,
    isPatient,
    acceptsJson,
  };
  return acceptsJson ? method(input, options) : method(input, { ...options, signal: signal.toAbortSignal() });
}

/** Rejects with the reason of the signal if that is aborted first. */
function within<T>(signal: CallSignal, work: T | Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener('abort', abort);
    void Promise.resolve(work)
      .then(resolve, reject)
      .then(() => signal.removeEventListener('abort', abort));
  });
}

/** Returns the error for a request whose signal was aborted. */
function interruption(error: unknown, { signal, isCalled }: Pending, deadlineMs: number): CallError {
  const outcome = error instanceof CallError ? error.outcome : isCalled ? 'unknown' : 'not applied';
  if (signal.reason !== 'deadline') {
    return new CallError('CANCELLED', 'the client has disconnected', { outcome });
  }
  const cause = isCalled
    ? 'the cluster has not answered, and may be overloaded or have no leader'
    : 'the request was not read and authorized';
  const message = `${cause} after ${deadlineMs} ms (deadline); call again, with the same Idempotency-Key`;
  return new CallError('CALL_TIMEOUT', message, { outcome });
}
