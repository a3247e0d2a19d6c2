import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type ListenAddress, messageOf } from '../agrona/internal.ts';
import type { AnyService, ServiceClient } from '../kit/definition/mod.ts';
import { acceptSockets, type GatewayHandler, type GatewayOptions, handler, nodeListener } from '../kit/http/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { WebPage } from './web-page.ts';

const DEFAULT_ADDRESS = { host: 'localhost', port: 8080 };
const API_PATH = '/api';

export interface HttpOptions {
  readonly listen: ListenAddress | undefined;
  readonly origins: readonly string[] | undefined;
  /** Where the service listens for a debugger. Requests then wait while it is paused. */
  readonly inspect?: ListenAddress | undefined;
}

/** The exports of the project's gateway.ts. */
export interface GatewayModule extends Pick<GatewayOptions, 'authenticate'> {
  readonly routes?: (request: Request) => Response | undefined | Promise<Response | undefined>;
}

/** The HTTP server of `aeron dev`. Its connections stay open when `service`, `module` or the page change. */
export class DevHttp {
  readonly page = new WebPage();
  service: AnyService | undefined;
  module: GatewayModule | undefined;
  url = '';
  readonly #options: HttpOptions;
  readonly #server = createServer(nodeListener((request) => this.#answer(request)));
  /** By base path. */
  readonly #gateways = new Map<string, GatewayHandler>();
  #client: ServiceClient<AnyService> | undefined;

  constructor(options: HttpOptions) {
    this.#options = options;
  }

  /**
   * Resolves with the URL. Takes any free port if the default one is in use.
   * @throws AeronError CONFIGURATION
   */
  async listen(address = this.#options.listen ?? DEFAULT_ADDRESS): Promise<string> {
    const { host, port } = address;
    try {
      await once(this.#server.listen(port, host), 'listening');
    } catch (error) {
      if (address === DEFAULT_ADDRESS) {
        return this.listen({ host, port: 0 });
      }
      throw new AeronError('CONFIGURATION', `${messageOf(error)}; choose another address with --listen`);
    }
    this.url = `http://${host.includes(':') ? `[${host}]` : host}:${(this.#server.address() as AddressInfo).port}`;
    return this.url;
  }

  connect(client: ServiceClient<AnyService>): void {
    this.#client = client;
    for (const basePath of ['', API_PATH]) {
      const gateway = this.#newGateway(basePath);
      this.#gateways.set(basePath, gateway);
      acceptSockets(this.#server, gateway);
    }
  }

  async disconnect(): Promise<void> {
    await Promise.all([...this.#gateways.values()].map((gateway) => gateway.drain()));
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #newGateway(basePath: string): GatewayHandler {
    return handler(this.#client!, {
      basePath,
      origins: this.#options.origins,
      ...(this.#options.inspect && { deadline: '1h' }),
      service: new Proxy({ ...this.service! }, { get: (_, field) => Reflect.get(this.service!, field) }),
      authenticate: (request) => this.module?.authenticate?.(request),
    });
  }

  async #answer(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url);
    const own = (await this.module?.routes?.(request)) ?? (request.method === 'GET' && this.page.answer(pathname));
    if (own) {
      return own;
    }
    const basePath = pathname.startsWith(`${API_PATH}/`) ? API_PATH : '';
    const gateway = this.#gateways.get(basePath);
    if (gateway === undefined) {
      return new Response('aeron dev is starting; see its terminal\n', {
        status: 503,
        headers: { 'Retry-After': '1' },
      });
    }
    if (pathname === '/') {
      return new Response(`POST JSON to /<command or query>. ${this.url}/openapi.json lists them.\n`);
    }
    // A gateway caches its description.
    return (pathname.endsWith('/openapi.json') ? this.#newGateway(basePath) : gateway)(request);
  }
}
