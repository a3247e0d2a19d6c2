import {
  CallError,
  type ClientMembers,
  durationMs,
  type FollowOptions,
  Rejection,
  type ServiceClient,
  WATCH,
  type WatchOptions,
} from '../definition/mod.ts';
import { toJson } from '../wire/mod.ts';
import {
  callKeys,
  cancelled,
  errorOf,
  type GatewayClientOptions,
  isTemporary,
  pause,
  read,
  SILENCE_MS,
  tokenOf,
  watchdog,
  withCalls,
} from './client-parts.ts';
import { type Carrier, following, Subscription, watching } from './client-subscriptions.ts';
import { EventStreamClient, type Send } from './event-stream-client.ts';

/** A client of a gateway: a method for each command and query, and `follow`. It has no connection that needs closing. */
export type HttpClient<Defined> = Omit<ServiceClient<Defined>, Exclude<keyof ClientMembers<unknown>, 'follow'>>;

export interface HttpClientOptions extends GatewayClientOptions {
  /** Sends the requests, in place of the global `fetch`. It can add credentials, or choose one of several gateways. */
  readonly fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

/** The streams in use. Clients of one address share theirs, unless they have their own `fetch` or `token`. */
const streams = new Map<string | Send, EventStreamClient>();

/**
 * Creates a client of the gateway at an address, such as '/api'. Each call gets an idempotency key, and is repeated with it until
 * it is answered. Unlike with `connect`, calls that are under way at the same time have no order.
 *
 * @throws AeronError INVALID_DURATION
 */
export function httpClient<Defined>(url: string, options: HttpClientOptions = {}): HttpClient<Defined> {
  const giveUpAfterMs = durationMs(options.giveUpAfter ?? '1m');
  const send: Send = async (path, init) => {
    const token = options.token && (await tokenOf(options));
    const headers = token ? { ...init.headers, Authorization: `Bearer ${token}` } : init.headers;
    return (options.fetch ?? fetch)(`${url.replace(/\/$/, '')}/${path}`, { ...init, headers });
  };
  const owner = options.fetch || options.token ? send : url;
  const carrier: Carrier = {
    pull(subscription) {
      if (!streams.has(owner)) {
        streams.set(owner, new EventStreamClient(send, () => streams.delete(owner)));
      }
      streams.get(owner)!.pull(subscription);
    },
    stop: (subscription) => streams.get(owner)?.stop(subscription),
  };
  const keyOf = callKeys(false);
  const members = {
    follow: (name: string, how: FollowOptions = {}) =>
      following(() => new Subscription(carrier, { type: 'follow', name, after: how.after }, how.signal), how),
    [WATCH]: (name: string, input: unknown, how?: WatchOptions) => watching(carrier, name, input, how),
  };
  return withCalls(members, async (name, input, { signal, idempotencyKey }) => {
    const { key, release } = keyOf(idempotencyKey);
    try {
      return await call(send, name, input, key, signal, giveUpAfterMs);
    } finally {
      release();
      streams.get(owner)?.onCallAnswered();
    }
  });
}

async function call(
  send: Send,
  name: string,
  input: unknown,
  idempotencyKey: string,
  signal: AbortSignal | undefined,
  giveUpAfterMs: number,
): Promise<unknown> {
  const headers = {
    Accept: 'application/json; json=tagged',
    'Content-Type': 'application/json',
    'Idempotency-Key': idempotencyKey,
  };
  const body = input === undefined ? undefined : toJson(input);
  // Unlike timers, this clock continues while the device sleeps.
  const endMs = Date.now() + giveUpAfterMs;
  // Once an attempt may have been applied, the failure of a later one does not show that the call was not.
  let outcome: CallError['outcome'] = 'not applied';
  let failure: CallError | undefined;
  for (let attempt = 0; !signal?.aborted && (attempt === 0 || Date.now() < endMs); attempt++) {
    const watch = watchdog(signal, Math.min(SILENCE_MS, endMs - Date.now()));
    let response: Response | undefined;
    let text = '';
    try {
      const started = await send(encodeURIComponent(name), { method: 'POST', headers, body, signal: watch.signal });
      text = await started.text();
      response = started;
    } catch (cause) {
      failure = failureOf(cause);
    }
    // Aborting is slow, and a complete response has nothing left to release.
    response === undefined ? watch.end() : watch.stop();
    if (response?.status === 204) {
      return undefined;
    }
    if (response !== undefined) {
      const answer = read(text);
      if (response.ok && answer !== undefined) {
        return answer;
      }
      const error = errorOf(answer, response);
      if (Rejection.is(error)) {
        throw error;
      }
      failure = error;
    }
    outcome = outcome === 'unknown' ? outcome : failure!.outcome;
    if (response !== undefined && !isTemporary(response)) {
      break;
    }
    await pause(attempt, response, signal, endMs);
  }
  throw signal?.aborted
    ? cancelled(signal, outcome)
    : new CallError(failure!.code, failure!.message, { outcome, cause: failure!.cause });
}

function failureOf(cause: unknown): CallError {
  if (cause instanceof CallError && cause.code === 'UNAUTHENTICATED') {
    return cause;
  }
  // The `fetch` of Node.js says only 'fetch failed'.
  const detail = Object(cause).cause?.message;
  const message = `the gateway does not answer, or refuses this origin: ${cause}${detail ? ` (${detail})` : ''}`;
  return new CallError('GATEWAY_UNREACHABLE', message, { outcome: 'unknown', cause });
}
