import { AeronError } from '../../platform/mod.ts';
import {
  CallError,
  type CallOptions,
  type ClientMembers,
  type Duration,
  durationMs,
  type Following,
  type FollowOptions,
  parseCursor,
  Rejection,
  resetError,
  type ServiceClient,
  type TopicGap,
  type TopicReset,
} from '../definition/mod.ts';
import { fromJson, toJson } from './json.ts';
import { notApplied } from './not-applied.ts';

/** A client of a gateway: a method for each command and query, and `follow`. It has no connection that needs closing. */
export type HttpClient<Defined> = Omit<ServiceClient<Defined>, Exclude<keyof ClientMembers<unknown>, 'follow'>>;

export interface HttpClientOptions {
  /**
   * For how long a call is repeated while it gets no answer; '1m' by default. Keep it well below `limits.keyTimeoutMs` of the
   * service, after which a repeated command would be applied again.
   */
  readonly giveUpAfter?: Duration;
  /** Sends the requests, in place of the global `fetch`. It can add credentials, or choose one of several gateways. */
  readonly fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

type Send = (path: string, init: RequestInit) => Promise<Response>;

/** A connection that is silent for this long counts as lost. A gateway writes to a quiet stream every 15 s. */
const SILENCE_MS = 40_000;
/**
 * Properties that the language, frameworks and test tools look up on any object, and call if they exist. This client does not
 * know the names of the service, so the list must not contain likely names of commands, such as `next` or `size`.
 */
const HOOKS =
  /^([$_@]{2}|(then|toJSON|[gs]etter|asymmetricMatch|nodeType|ngOn(Init|Destroy)|onModule(Init|Destroy)|(on|before)Application(Bootstrap|Shutdown))$)/;

/**
 * Creates a client of the gateway at an address, such as '/api'. Each call gets an idempotency key, and is repeated with it until
 * it is answered. Unlike with `connect`, calls that are under way at the same time have no order.
 *
 * @throws AeronError INVALID_DURATION
 */
export function httpClient<Defined>(url: string, options: HttpClientOptions = {}): HttpClient<Defined> {
  const giveUpAfterMs = durationMs(options.giveUpAfter ?? '1m');
  const send: Send = (path, init) => (options.fetch ?? fetch)(`${url.replace(/\/$/, '')}/${path}`, init);
  const members = { follow: (topic: string, how: FollowOptions = {}) => follow(send, topic, how) };
  return new Proxy(members, {
    get: (target, name) =>
      typeof name === 'symbol' || name in target || HOOKS.test(name)
        ? Reflect.get(target, name)
        : (input: unknown, how: CallOptions = {}) => call(send, name, input, how, giveUpAfterMs),
  }) as unknown as HttpClient<Defined>;
}

async function call(
  send: Send,
  name: string,
  input: unknown,
  options: CallOptions,
  giveUpAfterMs: number,
): Promise<unknown> {
  // `randomUUID` is missing in pages that were not loaded by HTTPS.
  const { signal, idempotencyKey = crypto.getRandomValues(new Uint32Array(4)).join('-') } = options;
  if (!/^[!#-~]{1,255}$/.test(idempotencyKey)) {
    throw notApplied(
      'INVALID_IDEMPOTENCY_KEY',
      'an idempotency key has 1 to 255 ASCII characters, without spaces and quotes',
    );
  }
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
      failure = new CallError('GATEWAY_UNREACHABLE', `the gateway does not answer, or refuses this origin: ${cause}`, {
        outcome: 'unknown',
        cause,
      });
    }
    watch.end();
    if (response?.status === 204) {
      return undefined;
    }
    if (response !== undefined) {
      const answer = read(text);
      if (response.ok && answer !== undefined) {
        return answer;
      }
      const error = errorOf(response, answer);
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
    ? new CallError('CANCELLED', 'the signal of the call was aborted', { outcome, cause: signal.reason })
    : new CallError(failure!.code, failure!.message, { outcome, cause: failure!.cause });
}

function follow(send: Send, topic: string, options: FollowOptions): Following<unknown> {
  const { after, signal, onGap, onReset, onStart } = options;
  const following = {
    lastNumber: parseCursor(after ?? '')?.number,
    cursor: after?.toString(),
    async *[Symbol.asyncIterator]() {
      for await (const { event, id, data } of events(send, topic, after, signal)) {
        const number = Number.parseInt(id!, 10);
        const value = fromJson(data!);
        checkExpected(event, value, options, following.lastNumber);
        following.cursor = id;
        if (event === undefined) {
          following.lastNumber = number;
          yield value;
        } else if (event === 'start') {
          onStart?.(number);
        } else if (event === 'gap') {
          onGap?.(value as TopicGap);
        } else if (event === 'reset') {
          following.lastNumber = number;
          onReset!(value as TopicReset);
        }
      }
    },
  };
  return following;
}

/** @throws AeronError TOPIC_GAP, TOPIC_RESET if the program has no callback for such an event */
function checkExpected(
  event: string | undefined,
  value: unknown,
  { after, onGap, onReset }: FollowOptions,
  lastNumber: number | undefined,
): void {
  if (event === 'reset' && onReset === undefined) {
    throw resetError(value as TopicReset);
  }
  // A reader that asks for the whole history does not miss what was dropped before it came.
  if (event === 'gap' && onGap === undefined && (Number(after) !== 0 || lastNumber !== 0)) {
    const { from, to, topic } = value as TopicGap;
    throw new AeronError(
      'TOPIC_GAP',
      `messages ${from} to ${to} of topic '${topic}' are no longer in the history of the service. Query the state and follow ` +
        'again, or set onGap to continue',
    );
  }
}

/** The events of a topic that have an id, over one connection after the other. `EventSource` would give up at a 503. */
async function* events(
  send: Send,
  topic: string,
  after: number | string | undefined,
  signal: AbortSignal | undefined,
): AsyncGenerator<Record<string, string | undefined>> {
  let last = after;
  for (let attempt = 0; ; attempt++) {
    signal?.throwIfAborted();
    const watch = watchdog(signal, SILENCE_MS);
    const path = `topics/${encodeURIComponent(topic)}${last === undefined ? '' : `?after=${encodeURIComponent(last)}`}`;
    let response: Response | undefined;
    try {
      const headers = { Accept: 'text/event-stream; json=tagged' };
      response = await send(path, { headers, signal: watch.signal }).catch(() => undefined);
      if (response?.headers.get('Content-Type')?.startsWith('text/event-stream')) {
        const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
        watch.signal.addEventListener('abort', () => reader.cancel().catch(() => {}));
        let rest = '';
        for (let chunk: string | undefined; (chunk = (await reader.read().catch(() => undefined))?.value); ) {
          watch.reset();
          const blocks = (rest + chunk).split('\n\n');
          rest = blocks.pop()!;
          for (const block of blocks) {
            const fields = Object.fromEntries(block.split('\n').map((line) => line.split(/: ?(.*)/s)));
            if (fields.id !== undefined) {
              signal?.throwIfAborted();
              attempt = 0;
              last = fields.id;
              yield fields;
            }
          }
        }
      } else if (response !== undefined && !isTemporary(response)) {
        throw errorOf(response, read(await response.text()));
      }
    } finally {
      watch.end();
    }
    await pause(attempt, response, signal);
  }
}

/** Returns undefined for text that is not from a gateway, such as the error page of a proxy. */
function read(text: string): unknown {
  try {
    return fromJson(text);
  } catch {
    return undefined;
  }
}

function errorOf({ ok, status }: Response, body: unknown): Rejection | CallError {
  const { code, details, message, outcome } = Object(body);
  if (outcome === 'unknown' || outcome === 'not applied') {
    return new CallError(code, message, { outcome });
  }
  return typeof code === 'string' && (status === 409 || status === 422)
    ? new Rejection(code, details)
    : new CallError(
        'HTTP_STATUS',
        `the answer has status ${status}, and is not from a gateway; check address and credentials`,
        {
          outcome: ok || status >= 500 ? 'unknown' : 'not applied',
          cause: status,
        },
      );
}

function isTemporary({ status }: Response): boolean {
  return [408, 429, 502, 503, 504].includes(status);
}

/** A signal that is aborted with another one, after a silence, and at `end`. */
function watchdog(outer: AbortSignal | undefined, ms: number): { signal: AbortSignal; reset(): void; end(): void } {
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const end = () => {
    clearTimeout(timer);
    outer?.removeEventListener('abort', end);
    controller.abort();
  };
  const reset = () => {
    clearTimeout(timer);
    timer = setTimeout(end, ms);
  };
  outer?.addEventListener('abort', end);
  reset();
  return { signal: controller.signal, reset, end };
}

/** Waits before the next attempt, partly at random, so that the clients of a failed gateway do not all return at once. */
async function pause(
  attempt: number,
  response: Response | undefined,
  signal: AbortSignal | undefined,
  endMs = Infinity,
): Promise<void> {
  const ms = 1000 * Number(response?.headers.get('Retry-After')) || Math.min(50 * 2 ** attempt, 2000);
  if (!signal?.aborted) {
    // A timer may run a millisecond early.
    const watch = watchdog(signal, Math.min(ms * (1 + Math.random()), endMs - Date.now() + 2));
    await new Promise((resolve) => watch.signal.addEventListener('abort', resolve));
  }
}
