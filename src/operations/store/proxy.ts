import { addAbortListener } from 'node:events';
import type { Agent, RequestOptions } from 'node:https';
import { BlockList, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { AeronError } from '../../agrona/internal.ts';

/** As with the default agent of Node.js. Proxies drop idle tunnels without notice. */
const IDLE_TIMEOUT_MS = 5000;

export interface ProxySettings {
  /** HTTPS_PROXY */
  readonly address: string;
  /** NO_PROXY */
  readonly exceptions: string;
}

/** Whether NO_PROXY lists a host: by its name, a parent domain, its address or its subnet, optionally with the port. */
export function isExempt(exceptions: string, host: string, port: number): boolean {
  return exceptions
    .toLowerCase()
    .split(/[\s,]+/)
    .some((entry) => {
      const name = (isIP(entry) ? entry : entry.replace(new RegExp(`:${port}$`), '')).replace(/^\*?\.|[[\]]/g, '');
      return entry === '*' || (isIP(host) ? isInSubnet(host, name) : name !== '' && `.${host}`.endsWith(`.${name}`));
    });
}

function isInSubnet(address: string, subnet: string): boolean {
  const [family, maxBits] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, network = '', bits = maxBits] = /^([^/]+)(?:\/(\d+))?$/.exec(subnet) ?? [];
  if (isIP(network) !== isIP(address) || Number(bits) > maxBits) {
    return false;
  }
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}

/** Returns an agent that tunnels TLS through the proxy, except to exempt hosts. */
export async function createProxyAgent(
  { address, exceptions }: ProxySettings,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<Agent> {
  const https = await import('node:https');
  const agent = new https.Agent({ keepAlive: true, timeout: IDLE_TIMEOUT_MS });
  const connectDirectly = agent.createConnection.bind(agent);
  return Object.assign(agent, {
    createConnection(request: RequestOptions, done: (error: Error | null, socket?: Duplex) => void) {
      if (isExempt(exceptions, request.host ?? '', Number(request.port ?? 443))) {
        return connectDirectly(request);
      }
      const { href, origin } = parseProxy(address);
      const tunnels = new https.Agent({ proxyEnv: { HTTPS_PROXY: href } });
      const toProxy = tunnels.createConnection({ ...request, timeout: undefined }, (error, socket) => {
        clearTimeout(timer);
        listener?.[Symbol.dispose]();
        if (error) {
          toProxy.destroy();
        }
        done(error && socket === toProxy ? proxyError(origin, error) : error, socket);
      })!;
      // Node.js neither limits the time of the handshake within a tunnel, nor aborts it.
      const timer = setTimeout(() => toProxy.destroy(new Error(`no answer for ${timeoutMs / 1000} s`)), timeoutMs);
      const listener = signal && addAbortListener(signal, () => toProxy.destroy(new Error('aborted')));
      return undefined;
    },
  });
}

function proxyError(
  origin: string,
  { statusCode, message, code }: NodeJS.ErrnoException & { statusCode?: number },
): Error {
  const problem = statusCode ? `answers HTTP ${statusCode}` : `has failed (${message || code})`;
  const isRefusal = statusCode === 403 || statusCode === 407;
  return Object.assign(new Error(`the proxy ${origin} ${problem}`), {
    code: isRefusal ? 'PROXY_REFUSED' : 'PROXY_FAILED',
  });
}

function parseProxy(address: string): URL {
  const url = address.includes('://') ? address : `http://${address}`;
  if (!(/^https?:\/\/(?:[^/?#%]|%[\da-f]{2})+\/?$/i.test(url) && URL.canParse(url))) {
    throw new AeronError(
      'CONFIGURATION',
      'HTTPS_PROXY must have the form http://host:port or https://user:password@host:port, with a percent-encoded password. To bypass the proxy, list the store in NO_PROXY',
    );
  }
  return new URL(url);
}
