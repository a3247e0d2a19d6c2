import { CallError, type CallOptions, type ClientMembers, isNameOfClient } from '../definition/mod.ts';
import type { Incoming, Reply } from './exchange.ts';
import { type GatewayOptions, type RequestedCall, settingsOf } from './gateway-options.ts';
import { notApplied } from './not-applied.ts';
import { openApi } from './open-api.ts';
import { Origins } from './origins.ts';
import type { JsonForm } from './plain-json.ts';
import { bodyOf, inputOf } from './request-input.ts';
import { errorReply, jsonReply, NO_CONTENT, resultReply } from './responses.ts';
import { EVENT_HEADERS, lastEventOf, topicEvents } from './topic-events.ts';
import { type Slot, WaitingCalls } from './waiting-calls.ts';

export type Client = Pick<ClientMembers<object>, 'follow' | 'closed'> & Partial<Pick<ClientMembers<object>, 'on'>>;
type Method = (input: unknown, options: CallOptions) => Promise<unknown>;

/** A request that counts toward the limits of calls. */
interface Pending {
  readonly slot: Slot;
  /** Aborted at the deadline, and when the client disconnects. */
  readonly signal: AbortSignal;
  isCalled: boolean;
}

/** A name of this length fits into the shortest message that a client can be limited to. */
const MAX_NAME_LENGTH = 200;
const READING = ['GET', 'HEAD'];
const CALLING = ['POST'];

/** Routes requests to a service, independently of the server that has received them. */
export class Gateway {
  readonly #client: Client;
  readonly #settings: ReturnType<typeof settingsOf>;
  readonly #origins: Origins;
  readonly #calls: WaitingCalls;
  readonly #streams = new Set<AbortController>();
  readonly #descriptions: Partial<Record<JsonForm, string>> = {};
  #isDraining = false;
  /** Undefined until the first probe. */
  #isClientClosed: boolean | undefined;

  constructor(client: Client, options: GatewayOptions) {
    this.#client = client;
    this.#settings = settingsOf(options);
    this.#origins = new Origins(options.origins ?? []);
    this.#calls = new WaitingCalls(this.#settings.maxCalls, this.#settings.maxWaitingLength);
  }

  get isDraining(): boolean {
    return this.#isDraining;
  }

  /** Rejects only with an error that `authorize` has thrown. */
  async answer(request: Incoming): Promise<Reply> {
    const asked = /;\s*json="?(plain|tagged)\b/.exec(request.header('accept') ?? '')?.[1] as JsonForm | undefined;
    const form = asked ?? this.#settings.json;
    let reply: Reply;
    try {
      reply = await this.#route(request, form);
    } catch (error) {
      reply = errorReply(error, form);
    }
    return this.#origins.share(request, request.method === 'HEAD' ? { ...reply, body: undefined } : reply);
  }

  async drain(): Promise<void> {
    this.#isDraining = true;
    for (const stream of this.#streams) {
      stream.abort();
    }
    await this.#calls.empty();
    // The server has to write the last response before the program closes its connections.
    await new Promise((resolve) => setTimeout(resolve, 0));
  }

  #route(request: Incoming, form: JsonForm): Reply | Promise<Reply> {
    const { service, basePath } = this.#settings;
    const [first = '', topic, ...rest] = this.#segmentsOf(request.url);
    // Load balancers probe under any host name. A POST still reaches a command of the same name.
    if ((first === 'healthz' || first === 'readyz') && topic === undefined && READING.includes(request.method)) {
      return this.#probe(first);
    }
    this.#origins.check(request);
    if (request.method === 'OPTIONS') {
      return NO_CONTENT;
    }
    if (first === 'topics' && topic !== undefined && rest.length === 0) {
      return wrongMethod(request, READING) ?? this.#follow(request, topic, form);
    }
    if (first === 'openapi.json' && topic === undefined && service !== undefined) {
      this.#descriptions[form] ??= JSON.stringify(openApi(service, basePath, { json: form }));
      return wrongMethod(request, READING) ?? jsonReply(200, this.#descriptions[form]);
    }
    const method = topic === undefined && !isNameOfClient(first) ? Reflect.get(this.#client, first) : undefined;
    if (typeof method !== 'function') {
      throw notApplied(
        'UNKNOWN_CALL',
        `there is nothing at ${request.url.pathname.slice(0, MAX_NAME_LENGTH)}; use POST ${basePath}/<command or query>, or ` +
          `GET ${basePath}/topics/<topic>`,
      );
    }
    return (
      wrongMethod(request, CALLING) ??
      this.#limited(request, (pending) => this.#call(request, first, method as Method, pending)).then((result) =>
        resultReply(result, form),
      )
    );
  }

  /** The decoded parts of the path after the base path; none if they cannot be names. */
  #segmentsOf({ pathname }: URL): string[] {
    const { basePath } = this.#settings;
    if (!pathname.startsWith(`${basePath}/`)) {
      return [];
    }
    try {
      const segments = pathname
        .slice(basePath.length + 1)
        .split('/')
        .map(decodeURIComponent);
      return segments.every(({ length }) => length > 0 && length <= MAX_NAME_LENGTH) ? segments : [];
    } catch {
      return []; // The escapes are not UTF-8.
    }
  }

  async #probe(route: 'healthz' | 'readyz'): Promise<Reply> {
    if (this.#isClientClosed === undefined) {
      // Not in the constructor: the promise would retain every gateway of a program that creates one per request.
      this.#isClientClosed = false;
      await Promise.race([this.#client.closed.then(() => (this.#isClientClosed = true)), Promise.resolve()]);
    }
    const status = this.#isClientClosed ? 'closed' : route === 'healthz' ? 'ok' : this.#readiness();
    return jsonReply(status === 'ok' ? 200 : 503, JSON.stringify({ status }));
  }

  #readiness(): string {
    let isConnected = this.#client.on === undefined;
    // A connected client calls a new listener at once.
    const remove = this.#client.on?.('connected', () => {
      isConnected = true;
    });
    remove?.();
    return this.#isDraining ? 'draining' : isConnected ? 'ok' : 'no leader';
  }

  /** Does the work of a request within the deadline and the limits of calls. */
  async #limited<T>(request: Incoming, work: (pending: Pending) => Promise<T>): Promise<T> {
    this.#checkOpen();
    const { deadline } = this.#settings;
    const ending = new AbortController();
    const pending = { slot: this.#calls.enter(), signal: ending.signal, isCalled: false };
    const timer = setTimeout(() => ending.abort('deadline'), deadline);
    const unwatch = request.onAbort(() => ending.abort());
    try {
      pending.signal.throwIfAborted();
      return await work(pending);
    } catch (error) {
      throw pending.signal.aborted ? interruption(error, pending, deadline) : error;
    } finally {
      unwatch();
      clearTimeout(timer);
      pending.slot.release();
    }
  }

  async #call(request: Incoming, name: string, method: Method, pending: Pending): Promise<unknown> {
    const { slot, signal } = pending;
    const body = await bodyOf(request, this.#settings.maxBodyLength, slot, signal);
    const input = inputOf(request, body, this.#settings.authorize && slot);
    if (this.#settings.authorize !== undefined) {
      await this.#admit(request, { kind: 'call', name, input }, signal);
      slot.hold(body.length);
    }
    // The draft of the IETF puts the key in quotes, and most clients do not.
    const idempotencyKey = request.header('idempotency-key')?.replace(/^"(.*)"$/, '$1');
    pending.isCalled = true;
    // An `await` here would retain the parsed input, which is many times larger than the bytes that the client keeps.
    return method(input, { signal, idempotencyKey });
  }

  async #follow(request: Incoming, name: string, form: JsonForm): Promise<Reply> {
    const { service, authorize, maxStreams } = this.#settings;
    const declared = Object.keys(service?.topics ?? {});
    if (declared.length > 0 && !declared.includes(name)) {
      throw notApplied('UNKNOWN_TOPIC', `the service has no topic '${name}', but: ${declared.join(', ')}`);
    }
    const after = lastEventOf(request);
    if (authorize !== undefined) {
      await this.#limited(request, ({ signal }) => this.#admit(request, { kind: 'topic', name }, signal));
    }
    this.#checkOpen();
    if (this.#streams.size >= maxStreams) {
      throw notApplied('GATEWAY_BUSY', `the gateway has ${maxStreams} open streams (maxStreams); connect again later`);
    }
    if (request.method === 'HEAD') {
      return { status: 200, headers: EVENT_HEADERS };
    }
    const ending = new AbortController();
    this.#streams.add(ending);
    const unwatch = request.onAbort(() => ending.abort());
    const onEnd = () => {
      unwatch();
      this.#streams.delete(ending);
    };
    const body = topicEvents((options) => this.#client.follow(name, options), { after, form, ending, onEnd });
    return { status: 200, headers: EVENT_HEADERS, body };
  }

  #checkOpen(): void {
    if (this.#isDraining) {
      throw notApplied('CLOSED', 'the gateway is shutting down; send the request again');
    }
  }

  /** @throws CallError FORBIDDEN_CALL; the reason of the signal */
  async #admit(request: Incoming, call: RequestedCall, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const decision = this.#settings.authorize!(request.toRequest(), call);
    if ((await Promise.race([decision, aborted(signal)])) !== true) {
      throw notApplied('FORBIDDEN_CALL', `the gateway does not allow this request to use '${call.name}' (authorize)`);
    }
  }
}

function aborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
}

/** Returns the error for a request whose signal was aborted. */
function interruption(error: unknown, { signal, isCalled }: Pending, deadlineMs: number): CallError {
  const outcome = error instanceof CallError ? error.outcome : isCalled ? 'unknown' : 'not applied';
  if (signal.reason !== 'deadline') {
    return new CallError('CANCELLED', 'the client has disconnected', { outcome });
  }
  const cause = isCalled
    ? 'the cluster has not answered, and may have no leader'
    : 'the request was not read and authorized';
  const message = `${cause} after ${deadlineMs} ms (deadline); call again, with the same Idempotency-Key`;
  return new CallError('CALL_TIMEOUT', message, { outcome });
}

/** Returns the refusal of a request whose method is not among the allowed ones. */
function wrongMethod({ method }: Incoming, allowed: readonly string[]): Reply | undefined {
  if (allowed.includes(method)) {
    return undefined;
  }
  const reply = errorReply(notApplied('WRONG_METHOD', `the method is ${method}; use ${allowed[0]}`));
  return { ...reply, headers: { ...reply.headers, Allow: allowed.join(', ') } };
}
