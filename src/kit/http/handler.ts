import { AeronError } from '../../platform/mod.ts';
import {
  type AnyService,
  CallError,
  type CallOptions,
  type ClientMembers,
  checkNames,
  type Duration,
  durationMs,
  isNameOfClient,
  type Service,
} from '../definition/mod.ts';
import { notApplied } from './not-applied.ts';
import { openApi } from './open-api.ts';
import { Origins } from './origins.ts';
import { inputOf } from './request-input.ts';
import { COMMON_HEADERS, errorResponse, jsonResponse, resultResponse } from './responses.ts';
import { topicEvents } from './topic-events.ts';

export interface GatewayOptions {
  /** The definition of the service. With it, the gateway serves `/openapi.json`, and refuses topics that are not declared. */
  readonly service?: Service;
  /** What the paths of all requests begin with, such as '/api'. Nothing by default. */
  readonly basePath?: string;
  /**
   * The origins that you trust, such as 'https://shop.example': that of the gateway itself, if it has a domain name, and those of
   * other sites whose pages may use it. None by default.
   */
  readonly origins?: readonly string[];
  /** Decides whether a request may make a call, or follow a topic. Without it, everybody who reaches the gateway may. */
  readonly authorize?: (request: Request, call: RequestedCall) => boolean | Promise<boolean>;
  /** How long a call may take, including its body and `authorize`, before it is answered with 503. '10s' by default. */
  readonly deadline?: Duration;
  /** The maximum length of the body of a request, in bytes. 256 KiB by default. */
  readonly maxBodyLength?: number;
  /** The maximum number of calls that are under way. Further ones are answered with 503. 1024 by default. */
  readonly maxCalls?: number;
  /** The maximum number of open streams of events. Further ones are answered with 503. 1000 by default. */
  readonly maxStreams?: number;
}

/** What a request asks for: a command or query with its input, which no validator has seen yet, or a topic. */
export type RequestedCall =
  | { readonly kind: 'call'; readonly name: string; readonly input: unknown }
  | { readonly kind: 'topic'; readonly name: string };

type Client = Pick<ClientMembers<object>, 'follow'>;
type Method = (input: unknown, options: CallOptions) => Promise<unknown>;

const OPTIONS: Readonly<Record<keyof GatewayOptions, true>> = {
  service: true,
  basePath: true,
  origins: true,
  authorize: true,
  deadline: true,
  maxBodyLength: true,
  maxCalls: true,
  maxStreams: true,
};
/** A name of this length fits into the shortest message that a client can be limited to. */
const MAX_NAME_LENGTH = 200;
/** The longest delay of a timer. */
const MAX_NUMBER = 2 ** 31 - 1;

/**
 * Creates the function that answers HTTP requests by calling a service: see docs/build/http-gateway.md. It rejects only with an error that
 * `authorize` has thrown.
 *
 * @param client a client of `connect`, which all requests share
 * @throws AeronError CONFIGURATION, INVALID_DURATION
 */
export function handler(
  client: Pick<ClientMembers<unknown>, 'closed'>,
  options: GatewayOptions = {},
): (request: Request) => Promise<Response> {
  const gateway = new Gateway(client as unknown as Client, options);
  return (request) => gateway.answer(request);
}

class Gateway {
  readonly #client: Client;
  readonly #service: AnyService | undefined;
  readonly #basePath: string;
  readonly #origins: Origins;
  readonly #authorize: GatewayOptions['authorize'];
  readonly #limits: Readonly<Record<'deadline' | 'maxBodyLength' | 'maxCalls' | 'maxStreams', number>>;
  #description: string | undefined;
  #calls = 0;
  #streams = 0;

  constructor(client: Client, options: GatewayOptions) {
    checkNames('the options of the gateway', options, OPTIONS);
    const { basePath = '', deadline = '10s', maxBodyLength = 256 * 1024, maxCalls = 1024, maxStreams = 1000 } = options;
    if (typeof client.follow !== 'function') {
      throw new AeronError('CONFIGURATION', 'handler() needs a client of a service; pass it `await connect(...)`');
    }
    if (!/^(\/[^/?#]+)*\/?$/.test(basePath)) {
      throw new AeronError('CONFIGURATION', `option basePath = '${basePath}' must be a path, such as '/api'`);
    }
    this.#limits = { deadline: durationMs(deadline), maxBodyLength, maxCalls, maxStreams };
    for (const [name, limit] of Object.entries(this.#limits)) {
      if (!Number.isInteger(limit) || limit < 1 || limit > MAX_NUMBER) {
        throw new AeronError(
          'CONFIGURATION',
          `option ${name} = ${limit} must be a whole number from 1 to ${MAX_NUMBER}`,
        );
      }
    }
    this.#client = client;
    this.#service = options.service as AnyService | undefined;
    this.#basePath = basePath.replace(/\/$/, '');
    this.#origins = new Origins(options.origins ?? []);
    this.#authorize = options.authorize;
  }

  async answer(request: Request): Promise<Response> {
    return this.#origins.share(request, await this.#route(request).catch(errorResponse));
  }

  async #route(request: Request): Promise<Response> {
    const url = new URL(request.url);
    this.#origins.check(request, url);
    if (request.method === 'OPTIONS') {
      return resultResponse(undefined);
    }
    const [first = '', topic, ...rest] = this.#segmentsOf(url);
    if (first === 'topics' && topic !== undefined && rest.length === 0) {
      return wrongMethod(request, 'GET') ?? this.#follow(request, topic, url);
    }
    if (first === 'openapi.json' && topic === undefined && this.#service !== undefined) {
      this.#description ??= JSON.stringify(openApi(this.#service, this.#basePath));
      return wrongMethod(request, 'GET') ?? jsonResponse(200, this.#description);
    }
    const method = topic === undefined && !isNameOfClient(first) ? Reflect.get(this.#client, first) : undefined;
    if (typeof method !== 'function') {
      throw notApplied(
        'UNKNOWN_CALL',
        `there is nothing at ${url.pathname.slice(0, MAX_NAME_LENGTH)}; use POST ${this.#basePath}/<command or query>, or ` +
          `GET ${this.#basePath}/topics/<topic>`,
      );
    }
    return wrongMethod(request, 'POST') ?? this.#call(request, first, method as Method);
  }

  /** The decoded parts of the path after the base path; none if they cannot be names. */
  #segmentsOf({ pathname }: URL): string[] {
    if (!pathname.startsWith(`${this.#basePath}/`)) {
      return [];
    }
    try {
      const segments = pathname
        .slice(this.#basePath.length + 1)
        .split('/')
        .map(decodeURIComponent);
      return segments.every(({ length }) => length > 0 && length <= MAX_NAME_LENGTH) ? segments : [];
    } catch {
      return []; // The escapes are not UTF-8.
    }
  }

  async #call(request: Request, name: string, method: Method): Promise<Response> {
    const { deadline, maxBodyLength, maxCalls } = this.#limits;
    if (this.#calls >= maxCalls) {
      throw notApplied('GATEWAY_BUSY', `the gateway has ${maxCalls} calls under way (maxCalls); call again later`);
    }
    const late = new AbortController();
    const { signal } = late;
    const timer = setTimeout(() => late.abort(), deadline);
    let isCalled = false;
    this.#calls++;
    try {
      const input = await inputOf(request, maxBodyLength, signal);
      await this.#admit(request, { kind: 'call', name, input }, signal);
      // The draft of the IETF puts the key in quotes, and most clients do not.
      const idempotencyKey = request.headers.get('Idempotency-Key')?.replace(/^"(.*)"$/, '$1');
      isCalled = true;
      return resultResponse(await method(input, { signal, idempotencyKey }));
    } catch (error) {
      if (!signal.aborted) {
        throw error;
      }
      const cause = isCalled
        ? 'the cluster has not answered, and may have no leader'
        : 'the request was not read and authorized';
      throw new CallError(
        'CALL_TIMEOUT',
        `${cause} after ${deadline} ms (deadline); call again, with the same Idempotency-Key`,
        {
          outcome: error instanceof CallError ? error.outcome : isCalled ? 'unknown' : 'not applied',
        },
      );
    } finally {
      this.#calls--;
      clearTimeout(timer);
    }
  }

  async #follow(request: Request, name: string, { searchParams }: URL): Promise<Response> {
    const declared = Object.keys(this.#service?.topics ?? {});
    if (declared.length > 0 && !declared.includes(name)) {
      throw notApplied('UNKNOWN_TOPIC', `the service has no topic '${name}', but: ${declared.join(', ')}`);
    }
    // A browser repeats the address when it connects again, and adds the header.
    const last = request.headers.get('Last-Event-ID') ?? searchParams.get('after');
    if (last !== null && !/^\d{1,15}$/.test(last)) {
      throw notApplied(
        'INVALID_REQUEST',
        `Last-Event-ID or after is '${last.slice(0, 100)}'; use the id of the last event that you have, or 0 for all`,
      );
    }
    await this.#admit(request, { kind: 'topic', name });
    const { maxStreams } = this.#limits;
    if (this.#streams >= maxStreams) {
      throw notApplied('GATEWAY_BUSY', `the gateway has ${maxStreams} open streams (maxStreams); connect again later`);
    }
    this.#streams++;
    const events = topicEvents(
      (options) => this.#client.follow(name, options),
      last === null ? undefined : Number(last),
      () => this.#streams--,
    );
    // Without the last header, nginx would hold events back until its buffer is full.
    return new Response(events, {
      headers: { ...COMMON_HEADERS, 'Content-Type': 'text/event-stream', 'X-Accel-Buffering': 'no' },
    });
  }

  /** @throws CallError FORBIDDEN_CALL; the reason of the signal */
  async #admit(request: Request, call: RequestedCall, signal?: AbortSignal): Promise<void> {
    if (this.#authorize === undefined) {
      return;
    }
    const late = new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)));
    if ((await Promise.race([this.#authorize(request, call), late])) !== true) {
      throw notApplied('FORBIDDEN_CALL', `the gateway does not allow this request to use '${call.name}' (authorize)`);
    }
  }
}

/** Returns the refusal of a request that has another method than the allowed one. */
function wrongMethod({ method }: Request, allowed: string): Response | undefined {
  return method === allowed
    ? undefined
    : errorResponse(notApplied('WRONG_METHOD', `the method is ${method}; use ${allowed}`), { Allow: allowed });
}
