import { once } from 'node:events';
import type { Agent, RequestOptions } from 'node:https';
import { BlockList, isIP } from 'node:net';
import { unescape as decode } from 'node:querystring';
import type { Duplex } from 'node:stream';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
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
  const connect = (agent as Agent & { createConnection(options: object): TLSSocket }).createConnection.bind(agent);
  return Object.assign(agent, {
    createConnection(
      options: ConnectionOptions,
      done: (error: Error | null, socket?: Duplex) => void,
    ): Duplex | undefined {
      const { host = '', port = 443 } = options;
      if (isExempt(exceptions, host, port)) {
        return connect(options);
      }
      openTunnel(address, `${isIP(host) === 6 ? `[${host}]` : host}:${port}`, { timeout: timeoutMs, signal })
        .then((socket) => handshake(connect({ ...options, socket }), timeoutMs))
        .then((socket) => done(null, socket), done);
      return undefined;
    },
  });
}

/** Node.js 26 refuses to send a request on a socket that has unread data, such as the store's part of the handshake. */
async function handshake(socket: TLSSocket, timeoutMs: number): Promise<TLSSocket> {
  const stalled = Object.assign(new Error(`no answer for ${timeoutMs / 1000} s`), { code: 'ETIMEDOUT' });
  const timer = setTimeout(() => socket.destroy(stalled), timeoutMs);
  try {
    await once(socket, 'secureConnect');
    return socket;
  } finally {
    clearTimeout(timer);
  }
}

async function openTunnel(address: string, target: string, options: RequestOptions): Promise<Duplex> {
  const { origin, protocol, hostname, username, password } = parseProxy(address);
  const http = protocol === 'https:' ? await import('node:https') : await import('node:http');
  const login = Buffer.from(decode(`${username}:${password}`)).toString('base64');
  const headers = { host: target, ...(username && { 'proxy-authorization': `Basic ${login}` }) };
  // By default, the certificate of the proxy would be checked against the Host header.
  const servername = isIP(hostname.replace(/[[\]]/g, '')) ? '' : hostname;
  const all: RequestOptions = { ...options, method: 'CONNECT', path: target, headers, servername, agent: false };
  return new Promise((resolve, reject) => {
    const fail = (code: string, problem: string): void =>
      reject(Object.assign(new Error(`the proxy ${origin} ${problem}`), { code }));
    const request = http.request(origin, all);
    request.on('timeout', () => request.destroy(new Error(`no answer for ${options.timeout! / 1000} s`)));
    request.on('error', (error: NodeJS.ErrnoException) =>
      fail('PROXY_FAILED', `has failed (${error.message || error.code})`),
    );
    request.on('connect', ({ statusCode = 0 }, socket) => {
      if (statusCode === 200) {
        resolve(socket.setTimeout(0));
      } else {
        socket.destroy();
        fail([403, 407].includes(statusCode) ? 'PROXY_REFUSED' : 'PROXY_FAILED', `answers HTTP ${statusCode}`);
      }
    });
    request.end();
  });
}

function parseProxy(address: string): URL {
  const url = address.includes('://') ? address : `http://${address}`;
  if (!(/^https?:\/\/[^/?#]+\/?$/i.test(url) && URL.canParse(url))) {
    throw new AeronError(
      'CONFIGURATION',
      'HTTPS_PROXY must have the form http://host:port or https://user:password@host:port, with a percent-encoded password. To bypass the proxy, list the store in NO_PROXY',
    );
  }
  return new URL(url);
}
