import { isTracing, traceRequest } from '../tracing/mod.ts';
import { notApplied } from '../wire/mod.ts';
import { EventRoutes } from './event-routes.ts';
import type { Incoming, Reply } from './exchange.ts';
import { ExpectedUser } from './expected-user.ts';
import type { GatewayOptions } from './gateway-options.ts';
import { type Client, callFor, GuardedService, MAX_NAME_LENGTH, type Method, type Pending } from './guarded-service.ts';
import { documentOf } from './open-api.ts';
import type { JsonForm, ReplyForm } from './plain-json.ts';
import { bodyOf, deadlineOf, inputOf } from './request-input.ts';
import { errorReply, jsonReply, NO_CONTENT, resultReply, withOpenApiType } from './responses.ts';

const READING = ['GET', 'HEAD'];
const CALLING = ['POST'];

/** Routes requests to a service, independently of the server that has received them. */
export class Gateway {
  readonly service: GuardedService;
  readonly #events: EventRoutes;
  readonly #descriptions: Partial<Record<JsonForm, string>> = {};
  /** Undefined until the first probe. */
  #isClientClosed: boolean | undefined;

  constructor(client: Client, options: GatewayOptions) {
    this.service = new GuardedService(client, options);
    this.#events = new EventRoutes(this.service);
  }

  /** Rejects only with an error that `authenticate` or `authorize` has thrown. */
  async answer(request: Incoming): Promise<Reply> {
    const accept = request.header('accept') ?? '';
    const expected = ExpectedUser.of(accept);
    const asked = /;\s*json="?(plain|tagged|openapi)\b/.exec(accept)?.[1] as ReplyForm | undefined;
    const form = asked ?? this.service.settings.json;
    let reply: Reply;
    try {
      reply = await this.#route(request, form, expected);
    } catch (error) {
      reply = errorReply(error, form);
    }
    reply = form === 'openapi' ? withOpenApiType(reply) : reply;
    reply = expected?.label(reply) ?? reply;
    return this.service.origins.share(request, request.method === 'HEAD' ? { ...reply, body: undefined } : reply);
  }

  #route(request: Incoming, form: ReplyForm, expected: ExpectedUser | undefined): Reply | Promise<Reply> {
    const { service, basePath, json } = this.service.settings;
    const [first = '', topic, ...rest] = this.#segmentsOf(request.url);
    // Load balancers probe under any host name. A POST still reaches a command of the same name.
    if ((first === 'healthz' || first === 'readyz') && topic === undefined && READING.includes(request.method)) {
      return this.#probe(first);
    }
    this.service.origins.check(request);
    if (request.method === 'OPTIONS') {
      return NO_CONTENT;
    }
    if (first === 'topics' && topic !== undefined && rest.length === 0) {
      return topic === '*' && request.method === 'POST'
        ? this.#events.share(request, expected)
        : (wrongMethod(request, READING) ?? this.#events.follow(request, topic, form, expected));
    }
    if (first === 'openapi.json' && topic === undefined && service !== undefined) {
      const described = form === 'plain' ? form : 'tagged';
      this.#descriptions[described] ??= JSON.stringify(documentOf(service, basePath, described, json));
      return wrongMethod(request, READING) ?? jsonReply(200, this.#descriptions[described]);
    }
    const method = topic === undefined ? this.service.methodOf(first) : undefined;
    if (method === undefined) {
      throw notApplied(
        'UNKNOWN_CALL',
        `there is nothing at ${request.url.pathname.slice(0, MAX_NAME_LENGTH)}; use POST ${basePath}/<command or query>, or ` +
          `GET ${basePath}/topics/<topic>`,
      );
    }
    const statedMs = deadlineOf(/;\s*deadline="?([^\s",;]*)/.exec(request.header('accept') ?? '')?.[1]);
    const call = (): Promise<unknown> =>
      this.service.limited(
        request,
        (pending) => this.#call(request, first, method, pending, expected, statedMs !== undefined),
        statedMs,
      );
    const answer = (): Promise<Reply> =>
      call().then((result) => (result instanceof ExpectedUser ? result.refusal : resultReply(result, form)));
    return (
      wrongMethod(request, CALLING) ??
      (isTracing() ? traceRequest(`${basePath}/${first}`, request, answer, errorReply) : answer())
    );
  }

  /** The decoded parts of the path after the base path; none if they cannot be names. */
  #segmentsOf({ pathname }: URL): string[] {
    const { basePath } = this.service.settings;
    if (!pathname.startsWith(`${basePath}/`)) {
      return [];
    }
    try {
      const path = pathname.slice(basePath.length + 1);
      const segments = /[/%]/.test(path) ? path.split('/').map(decodeURIComponent) : [path];
      return segments.every(({ length }) => length > 0 && length <= MAX_NAME_LENGTH) ? segments : [];
    } catch {
      return []; // The escapes are not UTF-8.
    }
  }

  async #probe(route: 'healthz' | 'readyz'): Promise<Reply> {
    if (this.#isClientClosed === undefined) {
      // Not in the constructor: the promise would retain every gateway of a program that creates one per request.
      this.#isClientClosed = false;
      await Promise.race([this.service.client.closed.then(() => (this.#isClientClosed = true)), Promise.resolve()]);
    }
    const status = this.#isClientClosed ? 'closed' : route === 'healthz' ? 'ok' : this.#readiness();
    return jsonReply(status === 'ok' ? 200 : 503, JSON.stringify({ status }));
  }

  #readiness(): string {
    let isConnected = this.service.client.on === undefined;
    // A connected client calls a new listener at once.
    const remove = this.service.client.on?.('connected', () => {
      isConnected = true;
    });
    remove?.();
    return this.service.isDraining ? 'draining' : isConnected ? 'ok' : 'no leader';
  }

  /** Resolves with the result, or with `expected` if another user is logged in. */
  async #call(
    request: Incoming,
    name: string,
    method: Method,
    pending: Pending,
    expected: ExpectedUser | undefined,
    isPatient: boolean,
  ): Promise<unknown> {
    const { slot, signal } = pending;
    const { user } = this.service.settings.authenticate ? await this.service.logIn(request, signal) : { user: null };
    if (expected?.meet(user) === false && this.service.settings.authenticate) {
      return expected;
    }
    const body = await bodyOf(request, this.service.settings.maxBodyLength, slot, signal);
    const input = inputOf(request, body, this.service.settings.authorize && slot);
    if (this.service.settings.authorize !== undefined) {
      await this.service.admit(request, { kind: 'call', name, input }, signal);
      slot.hold(body.length);
    }
    // The draft of the IETF puts the key in quotes, and most clients do not.
    const idempotencyKey = request.header('idempotency-key')?.replace(/^"(.*)"$/, '$1');
    // An `await` here would retain the parsed input, which is many times larger than the bytes that the client keeps.
    return callFor(pending, method, input, idempotencyKey, user, {
      timeLeftMs: pending.endMs - performance.now(),
      isPatient,
      isIndependent: true,
    });
  }
}

/** Returns the refusal of a request whose method is not among the allowed ones. */
function wrongMethod({ method }: Incoming, allowed: readonly string[]): Reply | undefined {
  if (allowed.includes(method)) {
    return undefined;
  }
  const reply = errorReply(notApplied('WRONG_METHOD', `the method is ${method}; use ${allowed[0]}`));
  return { ...reply, headers: { ...reply.headers, Allow: allowed.join(', ') } };
}
