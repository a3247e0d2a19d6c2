import { timingSafeEqual } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { type AddressInfo, isIP, type Server } from 'node:net';
import { hostname } from 'node:os';

/**
 * The header in requests from other consoles. Browsers do not allow pages to set headers that begin with `Sec-`. A
 * request with it therefore comes from a program, which has access to this machine anyway.
 */
export const CONSOLE_HEADER = 'sec-aeron-console';

/** The names under which this machine can be accessed. */
export interface OwnNames {
  /** The host name or address on which the console listens. */
  readonly listen: string;
  /** The search domains for short host names. They belong to the local network, such as `default.svc.cluster.local`. */
  readonly domains: readonly string[];
}

/**
 * Returns the reason why a request is refused; undefined if it is allowed.
 *
 * Any web page that is open in a browser can send requests to this server. The `Origin` header reveals requests from
 * other sites. In a DNS rebinding attack, the domain of another site resolves to this machine's address, and the `Host`
 * header contains that domain. An attacker cannot use a name without a dot, or a domain of the local network.
 */
export function complaintAbout(headers: IncomingHttpHeaders, { listen, domains }: OwnNames): string | undefined {
  const { host = '', origin } = headers;
  const name = host.replace(/\.?(:\d+)?$/, '').toLowerCase();
  const isOwn =
    isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0 ||
    /^[^.]+$/.test(name) ||
    [listen.toLowerCase(), hostname().toLowerCase()].includes(name) ||
    domains.some((domain) => name.endsWith(`.${domain}`)) ||
    headers[CONSOLE_HEADER] !== undefined;
  if (!isOwn) {
    return `This console is not called '${name}'. Use its address, or start it with --listen ${name || 'name'}:port.`;
  }
  const isFromHere = origin === undefined || (URL.canParse(origin) && new URL(origin).host === host.toLowerCase());
  return isFromHere ? undefined : `Pages of ${origin} may not use this console.`;
}

/** Returns the search domains in a file like `/etc/resolv.conf`; none if there is no such file. */
export function searchDomains(path = '/etc/resolv.conf'): readonly string[] {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  return [...text.matchAll(/^\s*(?:search|domain)\s+(.+)$/gm)]
    .flatMap(([, names]) => names!.toLowerCase().split(/\s+/))
    .map((name) => name.replace(/^\.|\.$/g, ''))
    .filter((name) => name !== '');
}

/** Whether the request contains the token. The comparison takes constant time for tokens of the same length. */
export function hasToken({ authorization = '' }: IncomingHttpHeaders, token: string): boolean {
  return isSecret(authorization, `Bearer ${token}`);
}

export function isSecret(text: string, secret: string): boolean {
  const given = Buffer.from(text);
  const expected = Buffer.from(secret);
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** Whether a server can be reached only from this machine. */
export function listensOnLoopback(server: Server): boolean {
  return /^(?:(?:::ffff:)?127\.|::1$)/.test((server.address() as AddressInfo).address);
}
