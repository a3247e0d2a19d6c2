import { EventEmitter } from 'node:events';
import { type GatewayHandler, gatewayOf } from '../../../src/kit/http/handler.ts';
import { SocketConnection } from '../../../src/kit/http/socket-connection.ts';
import type { WebSocketLike } from '../../../src/kit/remote/mod.ts';

const LATENCY_MS = 10;
const later = (action: () => void) => void setTimeout(action, LATENCY_MS);
const travel = () => new Promise<void>(later);

/** The network and the proxy between a device and its gateways, in memory. Requests go to each gateway in turn. */
export class Web {
  /** A number is the status of the proxy's error page. */
  fault: 'offline' | 'lost replies' | number | undefined;
  cookie: string | undefined;
  /** Counts requests and WebSockets. */
  opened = 0;
  readonly #gateways: readonly GatewayHandler[];
  readonly #connections = new Set<() => void>();

  constructor(gateways: readonly GatewayHandler[]) {
    this.#gateways = gateways;
  }

  cut(): void {
    for (const cut of [...this.#connections]) cut();
    this.#connections.clear();
  }

  readonly fetch = async (url: string, init: RequestInit): Promise<Response> => {
    const { gateway, cookie } = this.#open();
    const connection = new AbortController();
    const { signal } = connection;
    this.#connections.add(() => connection.abort());
    init.signal!.addEventListener('abort', () => connection.abort());
    await travel();
    if (typeof this.fault === 'number') return new Response('<html>', { status: this.fault });
    if (this.fault === 'offline') throw new TypeError('fetch failed');
    const request = new Request(url, { ...init, headers: { ...init.headers, ...cookie }, signal });
    const response = await gateway(request).catch(() => new Response('', { status: 500 }));
    await travel();
    if (this.fault !== undefined) connection.abort();
    signal.throwIfAborted();
    return response;
  };

  readonly webSocket = (): WebSocketLike => {
    const { gateway, cookie } = this.#open();
    const page = new EventEmitter();
    const close = () => {
      page.emit('close');
      page.removeAllListeners();
      later(() => server.emit('close'));
    };
    const server = Object.assign(new EventEmitter(), {
      bufferedAmount: 0,
      // Calls still arrive for a while after the replies have stopped.
      send: (data: string, onWritten: () => void) =>
        later(() => {
          this.fault === undefined
            ? page.emit('message', { data })
            : page.removeAllListeners('message') && setTimeout(close, 100);
          onWritten();
        }),
      close: () => later(close),
      terminate: close,
      ping: () => later(() => server.emit('pong')),
      pause() {},
      resume() {},
    });
    this.#connections.add(close);
    later(() => {
      if (this.fault !== undefined) return close();
      const { service } = gatewayOf(gateway)!;
      const owner = { service, subscriptionCount: 0, onError() {}, onHeld() {}, onClosed: () => clearInterval(timer) };
      const stream = { prependListener() {}, cork() {}, uncork() {} };
      const connection = new SocketConnection(
        owner,
        server,
        stream,
        () => new Request('http://localhost', { headers: cookie }),
      );
      const timer = setInterval(() => connection.heartbeat(), 15_000);
      page.emit('open');
    });
    return {
      addEventListener: (type: string, listener: (event: { data: unknown }) => void) => page.on(type, listener),
      send: (text) => later(() => server.emit('message', text)),
      close,
    };
  };

  #open(): { gateway: GatewayHandler; cookie: Record<string, string> } {
    const { cookie } = this;
    return { gateway: this.#gateways[this.opened++ % this.#gateways.length]!, cookie: cookie ? { cookie } : {} };
  }
}
