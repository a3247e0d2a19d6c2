import type { CallError, Rejection } from '../definition/mod.ts';
import type { GatewayFrame } from '../wire/mod.ts';
import { ANY_USER, errorOf, tryFromJson, USER_HEADER } from '../wire/mod.ts';
import type { Carrier, Subscription } from './client-subscriptions.ts';
import type { Login, Token } from './login.ts';
import { canResume, Retries } from './retries.ts';
import { SILENCE_MS, watchdog, within } from './watchdog.ts';

export type Send = (path: string, init: RequestInit, token: Token) => Promise<Response>;

/** A topic with more unread JSON than this leaves the stream until its reader has caught up. */
const MAX_QUEUED_LENGTH = 1024 * 1024;

interface Member {
  /** For a watch: the latest value that its reader has not asked for yet. */
  latest?: GatewayFrame | undefined;
  /** For a watch whose reader waits: the number of calls that its next value has to include. */
  neededCalls?: number | undefined;
}

/**
 * Carries any number of subscriptions over one stream of server-sent events, because a browser has only six connections to a
 * host. Gateways have no sessions, so when the subscriptions change, it opens a new stream that resumes each at its cursor.
 */
export class EventStreamClient implements Carrier {
  readonly #send: Send;
  readonly #login: Login;
  readonly #onIdle: () => void;
  readonly #members = new Map<Subscription, Member>();
  /** Subscriptions with a stream of their own, because the gateway is older or has refused the shared one. */
  readonly #separate = new Map<Subscription, EventStreamClient>();
  /** The watches that have had no value from the current stream. */
  #starting = new Set<Subscription>();
  #answeredCalls = 0;
  /** The number of calls that were answered when the current stream was requested. */
  #includedCalls = 0;
  /** The tag of the current stream's user. */
  #user: string | undefined;
  #current = new AbortController();

  constructor(send: Send, login: Login, onIdle = () => {}) {
    this.#login = login;
    this.#send = send;
    this.#onIdle = onIdle;
  }

  /** The call may have gone to another gateway, so only a new stream is sure to show its changes. */
  onCallAnswered(user: string | undefined): void {
    this.#answeredCalls++;
    for (const stream of this.#separate.values()) {
      stream.onCallAnswered(user);
    }
    if (user !== undefined && user !== this.#user && this.#user !== undefined) {
      this.#reopen();
    }
  }

  pull(subscription: Subscription): void {
    if (this.#separate.has(subscription)) {
      this.#separate.get(subscription)!.pull(subscription);
      return;
    }
    if (!this.#members.has(subscription)) {
      this.#members.set(subscription, {});
      this.#reopen();
    }
    if (subscription.type === 'watch') {
      this.#members.get(subscription)!.neededCalls = this.#answeredCalls;
      this.#deliverValues();
    }
  }

  stop(subscription: Subscription): void {
    this.#separate.get(subscription)?.stop(subscription);
    this.#separate.delete(subscription);
    if (this.#members.delete(subscription)) {
      this.#reopen();
    }
    if (this.#members.size + this.#separate.size === 0) {
      this.#onIdle();
    }
  }

  #deliverValues(): void {
    let isOutdated = false;
    for (const [subscription, member] of this.#members) {
      const { latest, neededCalls } = member;
      if (neededCalls !== undefined && neededCalls > this.#includedCalls) {
        isOutdated = true;
      } else if (neededCalls !== undefined && latest !== undefined) {
        this.#members.set(subscription, {});
        subscription.receive(latest, 0);
      }
    }
    // Otherwise continuous calls could keep a slow watch from ever getting a value.
    if (isOutdated && this.#starting.size === 0) {
      this.#reopen();
    }
  }

  #reopen(): void {
    this.#current.abort();
    this.#user = undefined;
    this.#current = new AbortController();
    const { signal } = this.#current;
    // Changes of the same turn share a request.
    queueMicrotask(() => void this.#run(signal));
  }

  /** Connects again and again. `EventSource` would give up at a 503. */
  async #run(signal: AbortSignal): Promise<void> {
    const retries = new Retries(this.#login);
    while (!signal.aborted && this.#members.size > 0) {
      const response = await this.#stream(retries, signal).catch(() => undefined);
      await retries.pause(signal, retries.nextMs(response));
    }
  }

  /** Reads one response to its end. Rejects if there is no token or no response. */
  async #stream(retries: Retries, signal: AbortSignal): Promise<Response> {
    const token = this.#login.fixedToken ?? (await this.#login.latestToken(signal, retries.refused));
    signal.throwIfAborted();
    const all = [...this.#members.keys()];
    const only = all.length === 1 && all[0]!.type === 'follow' ? all[0] : undefined;
    const watch = watchdog(signal, SILENCE_MS);
    try {
      const response = await within(watch.signal, this.#request(all, only, token, watch.signal));
      if (!response.headers.get('Content-Type')?.startsWith('text/event-stream')) {
        const error = errorOf(tryFromJson(await within(watch.signal, response.text())), response);
        signal.throwIfAborted();
        if (!retries.canRenew(token, error)) {
          this.#onRefused(all, error);
        }
        return response;
      }
      this.#user = response.headers.get(USER_HEADER) ?? undefined;
      retries.onLogin(token, this.#user);
      const byId = new Map(all.map((each) => [each.id, each]));
      for await (const { event = 'message', id, data } of eventsOf(response, watch)) {
        const value = tryFromJson(data!);
        const type = event === 'failure' ? 'error' : event;
        const frame: GatewayFrame = only ? { type, id: only.id, cursor: id, value } : Object(value);
        if (!signal.aborted && byId.has(frame.id!)) {
          retries.reset();
          this.#receive(byId.get(frame.id!)!, frame, data!.length);
        }
      }
      return response;
    } finally {
      watch.end();
    }
  }

  #onRefused(all: Subscription[], error: Rejection | CallError): void {
    // A list that is too long for the gateway stays so, but its parts may fit.
    const hasStarted = all.some((each) => each.hasStarted) && error.code !== 'TOO_MANY_SUBSCRIPTIONS';
    if (!canResume(error, hasStarted)) {
      all.length === 1 ? all[0]!.end(error) : this.#split();
    }
  }

  #request(all: Subscription[], only: Subscription | undefined, token: Token, signal: AbortSignal): Promise<Response> {
    this.#includedCalls = this.#answeredCalls;
    this.#starting = new Set(all.filter(({ type }) => type === 'watch'));
    for (const member of this.#members.values()) {
      member.latest = undefined;
    }
    const headers = { Accept: `text/event-stream; json=tagged; user=${ANY_USER}` };
    if (only !== undefined) {
      const query = only.after === undefined ? '' : `?after=${encodeURIComponent(only.after)}`;
      return this.#send(`topics/${encodeURIComponent(only.name)}${query}`, { headers, signal }, token);
    }
    return this.#send(
      'topics/*',
      {
        method: 'POST',
        headers: { ...headers, 'Content-Type': 'application/json' },
        body: `[${all.map(({ request }) => request)}]`,
        signal,
      },
      token,
    );
  }

  #receive(subscription: Subscription, frame: GatewayFrame, length: number): void {
    if (frame.type === 'value') {
      this.#starting.delete(subscription);
      this.#members.get(subscription)!.latest = frame;
      this.#deliverValues();
    } else if (subscription.length > MAX_QUEUED_LENGTH) {
      this.stop(subscription);
    } else {
      subscription.receive(frame, length);
    }
  }

  #split(): void {
    for (const [subscription, { neededCalls }] of this.#members) {
      const stream = new EventStreamClient(this.#send, this.#login);
      this.#separate.set(subscription, stream);
      if (subscription.type === 'follow' || neededCalls !== undefined) {
        stream.pull(subscription);
      }
    }
    this.#members.clear();
    this.#current.abort();
  }
}

/** The fields of each complete event that has data, until the connection ends or the watchdog fires. */
async function* eventsOf(
  { body }: Response,
  watch: ReturnType<typeof watchdog>,
): AsyncGenerator<Record<string, string | undefined>> {
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  const cancel = () => reader?.cancel().catch(() => {});
  watch.signal.aborted ? void cancel() : watch.signal.addEventListener('abort', cancel);
  let rest = '';
  for (let chunk: string | undefined; (chunk = (await reader?.read().catch(() => undefined))?.value);) {
    watch.reset();
    // Searching a long event again for each of its chunks would take quadratic time.
    const blocks = chunk.includes('\n') ? (rest + chunk).split('\n\n') : [rest + chunk];
    rest = blocks.pop()!;
    for (const block of blocks) {
      const fields = Object.fromEntries(block.split('\n').map((line) => line.split(/: ?(.*)/s)));
      if (fields.data !== undefined) {
        yield fields;
      }
    }
  }
}
