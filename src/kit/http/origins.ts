import { AeronError, parseIp } from '../../platform/mod.ts';
import { notApplied, USER_HEADER } from '../wire/mod.ts';
import type { Incoming, Reply } from './exchange.ts';

/**
 * Decides which pages may use a gateway. Any page that is open in a browser can send requests to it, with the cookies of
 * the user and from within the user's network.
 */
export class Origins {
  readonly #origins: ReadonlySet<string>;
  readonly #hostnames: ReadonlySet<string>;
  /** Saves parsing the same IP address for each request. */
  #lastAccepted: string | undefined;

  /** @throws AeronError CONFIGURATION */
  constructor(origins: readonly string[]) {
    for (const origin of origins) {
      if (!isOrigin(origin)) {
        throw new AeronError(
          'CONFIGURATION',
          `'${origin}' in the origins of the gateway is not an origin; write it as in https://shop.example or capacitor://localhost, without a path or a wildcard`,
        );
      }
    }
    this.#origins = new Set(origins);
    this.#hostnames = new Set(
      origins.filter((origin) => /^https?:/.test(origin)).map((origin) => new URL(origin).hostname),
    );
  }

  /** @throws CallError FORBIDDEN_ORIGIN */
  check(request: Incoming): void {
    const { host, hostname } = request.url;
    // In a DNS rebinding attack, the name of another site resolves to the gateway, and its pages count as the same origin.
    if (hostname !== this.#lastAccepted && !this.#hostnames.has(hostname) && !isLocal(hostname)) {
      throw notApplied(
        'FORBIDDEN_ORIGIN',
        `this gateway is not called '${hostname}'; if it is, add https://${host} to its origins`,
      );
    }
    this.#lastAccepted = hostname;
    const origin = request.header('origin');
    const site = request.header('sec-fetch-site');
    // Browsers send Sec-Fetch-Site only by HTTPS and to localhost. Programs send neither header.
    const isOwn =
      site === null
        ? origin === null || (URL.canParse(origin) && new URL(origin).host === host)
        : site === 'same-origin' || site === 'none';
    if (!isOwn && !this.#origins.has(origin ?? '')) {
      throw notApplied(
        'FORBIDDEN_ORIGIN',
        `pages of ${origin?.slice(0, 200) ?? 'other sites'} may not use this gateway; to allow it, add them to its origins`,
      );
    }
  }

  /** Lets a page of a listed origin read the response (CORS). */
  share(request: Incoming, reply: Reply): Reply {
    const origin = request.header('origin') ?? '';
    if (!this.#origins.has(origin)) {
      return reply;
    }
    const headers = {
      ...reply.headers,
      'Access-Control-Allow-Origin': origin,
      'Access-Control-Allow-Credentials': 'true',
      'Access-Control-Expose-Headers': `Retry-After, ${USER_HEADER}`,
      Vary: 'Origin',
      ...(request.method === 'OPTIONS' && {
        'Access-Control-Allow-Headers': request.header('access-control-request-headers') ?? '',
        'Access-Control-Max-Age': '600',
      }),
    };
    return { ...reply, headers };
  }
}

function isLocal(hostname: string): boolean {
  return !hostname.includes('.') || hostname.endsWith('.localhost') || parseIp(hostname) !== undefined;
}

function isOrigin(text: string): boolean {
  if (!URL.canParse(text) || text.includes('*')) {
    return false;
  }
  // The `origin` of a URL is 'null' for the schemes of apps and browser extensions.
  const { protocol, host } = new URL(text);
  return host !== '' && text === `${protocol}//${host}`;
}
