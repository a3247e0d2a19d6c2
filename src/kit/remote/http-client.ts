import {
  CallError,
  type ClientMembers,
  type FollowOptions,
  Rejection,
  type ServiceClient,
  WATCH,
  type WatchOptions,
} from '../definition/mod.ts';
import { ANY_USER, errorOf, OTHER_USER_STATUS, tryFromJson, UNKNOWN_USER, USER_HEADER } from '../wire/mod.ts';
import { type Call, Caller, type GatewayClientOptions } from './caller.ts';
import { type Carrier, following, Subscription, watching } from './client-subscriptions.ts';
import { EventStreamClient, type Send } from './event-stream-client.ts';
import type { Login, Token } from './login.ts';
import { userChanged } from './owner.ts';
import { isTemporaryStatus, Retries } from './retries.ts';
import { SILENCE_MS, watchdog } from './watchdog.ts';
import { withCalls } from './with-calls.ts';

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
  const caller = new Caller(options, false);
  const send: Send = (path, init, { text }) => {
    const headers = text ? { ...init.headers, Authorization: `Bearer ${text}` } : init.headers;
    return (options.fetch ?? fetch)(`${url.replace(/\/$/, '')}/${path}`, { ...init, headers });
  };
  const owner = options.fetch || options.token ? send : url;
  const carrier: Carrier = {
    pull(subscription) {
      if (!streams.has(owner)) {
        streams.set(owner, new EventStreamClient(send, caller.login, () => streams.delete(owner)));
      }
      streams.get(owner)!.pull(subscription);
    },
    stop: (subscription) => streams.get(owner)?.stop(subscription),
  };
  const members = {
    follow: (name: string, how: FollowOptions = {}) =>
      following(() => new Subscription(carrier, { type: 'follow', name, after: how.after }, how.signal), how),
    [WATCH]: (name: string, input: unknown, how?: WatchOptions) => watching(carrier, name, input, how),
  };
  return withCalls(members, async (name, input, how) => {
    const call = caller.start(name, input, how, () =>
      unreachable(`no answer within ${caller.giveUpAfterMs} ms (giveUpAfter)`),
    );
    void deliver(call, caller.login, send);
    try {
      return await call.result;
    } finally {
      streams.get(owner)?.onCallAnswered(call.owner.user);
    }
  });
}

/** Repeats a call until it is settled. */
async function deliver(call: Call, login: Login, send: Send): Promise<void> {
  const { owner } = call;
  const retries = new Retries(login);
  let isFirst = true;
  /** Whether the previous attempt has only named the user. */
  let isIntroduced = false;
  do {
    let answer: Answer | undefined;
    try {
      const token = isFirst ? (owner.token ?? (await owner.firstToken)) : await owner.nextToken(retries.refused);
      if (token === undefined || !(isFirst || call.checkDeadline()) || call.signal.aborted) {
        call.reject(call.failure ?? userChanged(call.name));
        return;
      }
      // A token cannot change between the attempts without the client noticing, unlike a cookie.
      answer = await post(call, token, owner.user ?? (token.text === undefined ? UNKNOWN_USER : ANY_USER), send);
      if (isIntroduced && answer.otherUser && (await isNewUserEachTime(call, token, send)) && call.checkDeadline()) {
        answer = await post(call, token, ANY_USER, send);
      }
      judge(call, token, answer, retries, isFirst);
    } catch (error) {
      call.failure = error instanceof CallError && error.code === 'UNAUTHENTICATED' ? error : unreachable(error);
    }
    isIntroduced = isFirst && answer?.otherUser !== undefined;
    if (call.checkDeadline() && !isIntroduced) {
      const pauseMs = retries.nextMs(answer?.response);
      if (call.failure !== undefined && pauseMs >= (call.timeLeftMs ?? Infinity)) {
        call.reject(call.failure);
        return;
      }
      await retries.pause(call.signal, pauseMs);
    }
    isFirst = false;
  } while (call.checkDeadline());
}

/** Some applications give each request of a guest a new id. Simultaneous requests have the same cookies, so they show that. */
async function isNewUserEachTime(call: Call, token: Token, send: Send): Promise<boolean> {
  const ask = async (): Promise<string | undefined> => (await post(call, token, UNKNOWN_USER, send)).otherUser;
  const [one, other] = await Promise.all([ask(), ask()]);
  return one !== undefined && other !== undefined && one !== other;
}

interface Answer {
  readonly response: Response;
  /** Undefined unless it is JSON. */
  readonly body: unknown;
  /** Set if nothing was applied, because this user is logged in instead of the expected one. */
  readonly otherUser: string | undefined;
}

async function post(call: Call, token: Token, user: string, send: Send): Promise<Answer> {
  const { timeLeftMs } = call;
  const headers = {
    Accept: `application/json; json=tagged; user=${user}${timeLeftMs === undefined ? '' : `; deadline=${timeLeftMs}`}`,
    'Content-Type': 'application/json',
    'Idempotency-Key': call.key,
  };
  const watch = watchdog(call.signal, SILENCE_MS);
  call.unansweredAttempts++;
  try {
    const init = { method: 'POST', headers, body: call.input, signal: watch.signal };
    const response = await send(encodeURIComponent(call.name), init, token);
    const body = tryFromJson(await response.text());
    // Aborting is slow, and a complete response has nothing left to release.
    watch.stop();
    const otherUser = response.status === OTHER_USER_STATUS ? Object(body).user : undefined;
    call.unansweredAttempts -= otherUser === undefined ? 0 : 1;
    return { response, body, otherUser };
  } catch (error) {
    watch.end();
    throw error;
  }
}

/** Settles the call, unless it should be sent again. */
function judge(
  call: Call,
  token: Token,
  { response, body, otherUser }: Answer,
  retries: Retries,
  isFirst: boolean,
): void {
  const { ok, status, headers } = response;
  const user = otherUser ?? headers.get(USER_HEADER) ?? undefined;
  if (user !== undefined) {
    retries.onLogin(token, user);
  }
  const isOwner = user !== undefined && call.owner.recognizes(token, user, isFirst);
  if (otherUser !== undefined) {
    isOwner || call.reject(call.owner.failure ?? userChanged(call.name));
    return;
  }
  if (status === 204 || (ok && body !== undefined)) {
    call.resolve(body);
    return;
  }
  const error = errorOf(body, response);
  if (Rejection.is(error)) {
    call.reject(error);
    return;
  }
  call.unansweredAttempts -= error.outcome === 'unknown' ? 0 : 1;
  if (isTemporaryStatus(status, error) || (user === undefined && retries.canRenew(token, error))) {
    call.failure = error;
  } else {
    call.reject(error);
  }
}

function unreachable(cause: unknown): CallError {
  // The `fetch` of Node.js says only 'fetch failed'.
  const detail = Object(cause).cause?.message;
  const message = `the gateway does not answer, or refuses this origin: ${cause}${detail ? ` (${detail})` : ''}`;
  return new CallError('GATEWAY_UNREACHABLE', message, { outcome: 'not applied', cause });
}
