import { AeronError } from '../../platform/mod.ts';
import { type AnyService, checkNames, type Duration, durationMs, type Service } from '../definition/mod.ts';
import type { Authenticate } from './authentication.ts';
import type { JsonForm } from './plain-json.ts';

export interface GatewayOptions {
  /** The definition of the service. With it, the gateway serves `/openapi.json`, and refuses topics that are not declared. */
  readonly service?: Service;
  /** What the paths of all requests begin with, such as '/api'. Nothing by default. */
  readonly basePath?: string;
  /**
   * The origins that you trust, such as 'https://shop.example': that of the gateway itself, if it has a domain name, and those of
   * other sites and apps ('capacitor://localhost') that may use it. None by default.
   */
  readonly origins?: readonly string[];
  /**
   * The form of JSON in results, rejections and events. 'tagged' (the default) keeps all types: `{"$bigint":"5"}`. 'plain' suits
   * other languages: it omits undefined properties, and writes bigints, dates and bytes as strings, a Set as an array and a Map as
   * an object. A request overrides it with `Accept: application/json; json=plain` or `json=tagged`. Inputs can always use tags.
   */
  readonly json?: JsonForm;
  /** Returns the user of a request or a WebSocket, who reaches handlers as `ctx.user`. Without it, everybody is anonymous. */
  readonly authenticate?: Authenticate;
  /** Decides whether a request may make a call, or follow a topic. Without it, everybody who reaches the gateway may. */
  readonly authorize?: (request: Request, call: RequestedCall) => boolean | Promise<boolean>;
  /** How long a call may take, including its body and `authorize`, before it is answered with 503. '10s' by default. */
  readonly deadline?: Duration;
  /** The maximum length of the body of a request, in bytes. 256 KiB by default. */
  readonly maxBodyLength?: number;
  /** The maximum number of calls that are under way. Further ones are answered with 503. 1024 by default. */
  readonly maxCalls?: number;
  /**
   * The memory for the inputs of the calls that are under way, in bytes. The first 8 KiB of each call are exempt; a call that
   * needs more than is left is answered with 503. 32 MiB by default.
   */
  readonly maxWaitingLength?: number;
  /** The maximum number of topics and watches in open event streams. Further ones are answered with 503. 1000 by default. */
  readonly maxStreams?: number;
  /** The maximum number of WebSockets. Further clients are told to retry. 20,000 by default. */
  readonly maxSockets?: number;
  /** The maximum number of topics and watches on all WebSockets together. 100,000 by default. */
  readonly maxSubscriptions?: number;
  /** The maximum number of topics and watches on one WebSocket, and of watches in one event stream. 256 by default. */
  readonly maxSubscriptionsPerConnection?: number;
}

/** What a request asks for: a command or query with its input, which no validator has seen yet, or a topic. */
export type RequestedCall =
  | { readonly kind: 'call'; readonly name: string; readonly input: unknown }
  | { readonly kind: 'topic'; readonly name: string };

const OPTIONS: Readonly<Record<keyof GatewayOptions, true>> = {
  service: true,
  basePath: true,
  origins: true,
  json: true,
  authenticate: true,
  authorize: true,
  deadline: true,
  maxBodyLength: true,
  maxCalls: true,
  maxWaitingLength: true,
  maxStreams: true,
  maxSockets: true,
  maxSubscriptions: true,
  maxSubscriptionsPerConnection: true,
};
/** The longest delay of a timer. */
const MAX_NUMBER = 2 ** 31 - 1;

/**
 * Validates the options and adds the defaults.
 * @throws AeronError CONFIGURATION, INVALID_DURATION
 */
export function settingsOf(options: GatewayOptions) {
  checkNames('the options of the gateway', options, OPTIONS);
  const { basePath = '', json = 'tagged', authenticate, authorize } = options;
  if (!/^(\/[^/?#]+)*\/?$/.test(basePath)) {
    throw new AeronError('CONFIGURATION', `option basePath = '${basePath}' must be a path, such as '/api'`);
  }
  if (json !== 'tagged' && json !== 'plain') {
    throw new AeronError('CONFIGURATION', `option json = '${json}' must be 'tagged' or 'plain'`);
  }
  const limits = {
    deadline: durationMs(options.deadline ?? '10s'),
    maxBodyLength: options.maxBodyLength ?? 256 * 1024,
    maxCalls: options.maxCalls ?? 1024,
    maxWaitingLength: options.maxWaitingLength ?? 32 * 1024 ** 2,
    maxStreams: options.maxStreams ?? 1000,
    maxSockets: options.maxSockets ?? 20_000,
    maxSubscriptions: options.maxSubscriptions ?? 100_000,
    maxSubscriptionsPerConnection: options.maxSubscriptionsPerConnection ?? 256,
  };
  for (const [name, limit] of Object.entries(limits)) {
    if (!Number.isInteger(limit) || limit < 1 || limit > MAX_NUMBER) {
      throw new AeronError('CONFIGURATION', `option ${name} = ${limit} must be a whole number from 1 to ${MAX_NUMBER}`);
    }
  }
  const service = options.service as AnyService | undefined;
  return { ...limits, service, basePath: basePath.replace(/\/$/, ''), json, authenticate, authorize };
}
