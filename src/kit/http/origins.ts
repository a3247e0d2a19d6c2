import { AeronError, parseIp } from '../../platform/mod.ts';
import { notApplied } from './not-applied.ts';

/**
 * Decides which pages may use a gateway. Any page that is open in a browser can send requests to it, with the cookies of
 * the user and from within the user's network.
 */
export class Origins {
  readonly #origins: ReadonlySet<string>;
  readonly #hostnames: ReadonlySet<string>;

  /** @throws AeronError CONFIGURATION */
  constructor(origins: readonly string[]) {
    for (const origin of origins) {
      if (!URL.canParse(origin) || new URL(origin).origin !== origin || origin.includes('*')) {
        throw new AeronError(
          'CONFIGURATION',
          `'${origin}' in the origins of the gateway is not an origin; write it as in https://shop.example, without a path or a wildcard`,
        );
      }
    }
    this.#origins = new Set(origins);
    this.#hostnames = new Set(origins.map((origin) => new URL(origin).hostname));
  }

  /** @throws CallError FORBIDDEN_ORIGIN */
  check({ headers }: Request, { host, hostname }: URL): void {
    // In a DNS rebinding attack, the name of another site resolves to the gateway, and its pages count as the same origin.
    const isLocal = !hostname.includes('.') || hostname.endsWith('.localhost') || parseIp(hostname) !== undefined;
    if (!isLocal && !this.#hostnames.has(hostname)) {
      throw notApplied(
        'FORBIDDEN_ORIGIN',
        `this gateway is not called '${hostname}'; if it is, add https://${host} to its origins`,
      );
    }
    const origin = headers.get('Origin');
    const site = headers.get('Sec-Fetch-Site');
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
  share({ method, headers }: Request, response: Response): Response {
    const origin = headers.get('Origin') ?? '';
    if (this.#origins.has(origin)) {
      response.headers.set('Access-Control-Allow-Origin', origin);
      response.headers.set('Access-Control-Allow-Credentials', 'true');
      response.headers.set('Access-Control-Expose-Headers', 'Retry-After');
      response.headers.set('Vary', 'Origin');
      if (method === 'OPTIONS') {
        response.headers.set('Access-Control-Allow-Headers', headers.get('Access-Control-Request-Headers') ?? '');
        response.headers.set('Access-Control-Max-Age', '600');
      }
    }
    return response;
  }
}
