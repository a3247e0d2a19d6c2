import { AeronError } from '../../platform/mod.ts';
import { type GatewayHandler, gatewayOf } from './handler.ts';
import { NodeIncoming } from './node-incoming.ts';
import { ifValid } from './node-listener.ts';
import { SocketServer, type Upgrade } from './socket-server.ts';

/** The parts of a server of node:http or node:https that a gateway uses. */
export interface NodeServer {
  // biome-ignore lint/suspicious/noExplicitAny: these declarations must not need the types of Node.js
  on(event: 'upgrade', listener: (...upgrade: any[]) => void): unknown;
  emit(event: string, socket: unknown): unknown;
  listenerCount(event: 'upgrade'): number;
}

/** The gateways of each server by their paths. */
const routes = new WeakMap<NodeServer, Map<string, SocketServer>>();

/**
 * Serves `socketClient` at `<basePath>/socket`, with the options of the handler. Middleware does not see these connections, so
 * check users in `authenticate` and `authorize`. `handle.drain()` closes them. Other WebSocket servers keep all other paths.
 *
 *     const server = createServer(nodeListener(handle));
 *     acceptSockets(server, handle);
 *
 * @param onError gets what `authenticate` and `authorize` throw; by default it is printed
 * @throws AeronError CONFIGURATION
 */
export function acceptSockets(
  server: NodeServer,
  handle: GatewayHandler,
  onError: (error: unknown) => void = console.error,
): void {
  const service = gatewayOf(handle)?.service;
  // An Express application is a function with the methods of an event emitter.
  if (service === undefined || typeof server !== 'object' || typeof server.on !== 'function') {
    throw new AeronError(
      'CONFIGURATION',
      'acceptSockets() needs a server of node:http, such as the result of app.listen(), and the unwrapped result of handler()',
    );
  }
  if (!routes.has(server)) {
    routes.set(server, new Map());
    intercept(server);
    declineEarly(server);
  }
  routes.get(server)!.set(`${service.settings.basePath}/socket`, new SocketServer(service, onError));
}

function isWebSocket({ headers }: Upgrade[0]): boolean {
  return /^websocket$/i.test(headers.upgrade ?? '');
}

/**
 * Takes the gateways' requests before any listener gets them. A listener cannot stop the others, and those of `ws` and
 * `@fastify/websocket` answer or close every request, even for a path that is not theirs.
 */
function intercept(server: NodeServer): void {
  const emit = server.emit.bind(server) as (event: string, ...args: unknown[]) => unknown;
  server.emit = (event: string, ...args: unknown[]) =>
    (event === 'upgrade' && route(server, args as Upgrade)) || emit(event, ...args);
  // Node.js emits the event only if it has a listener.
  server.on('upgrade', () => {});
}

/** Whether another listener may want this request. An offer of HTTP/2 in a call to a gateway is not meant for it. */
function isForOthers(server: NodeServer, { headers, url = '' }: Upgrade[0]): boolean {
  const isCall =
    headers.upgrade === 'h2c' &&
    [...routes.get(server)!.keys()].some((path) => url.startsWith(path.replace(/socket$/, '')));
  return server.listenerCount('upgrade') > 1 && !isCall;
}

/** On Node.js 26, `decline` cannot hand back a request with a body. It has a hook that keeps such requests from being diverted. */
function declineEarly(server: NodeServer & { shouldUpgradeCallback?: (request: Upgrade[0]) => boolean }): void {
  const shouldUpgrade = server.shouldUpgradeCallback?.bind(server);
  if (shouldUpgrade !== undefined) {
    server.shouldUpgradeCallback = (request) =>
      (isWebSocket(request) || isForOthers(server, request)) && shouldUpgrade(request);
  }
}

/** Returns false if the request is left to other listeners. */
function route(server: NodeServer, upgrade: Upgrade): boolean {
  const [request, stream] = upgrade;
  const incoming = isWebSocket(request) ? ifValid(() => new NodeIncoming(request)) : undefined;
  const sockets = incoming && routes.get(server)!.get(incoming.url.pathname);
  if (sockets !== undefined) {
    stream.on('error', () => stream.destroy());
    sockets.accept(incoming!, ...upgrade).catch((error) => {
      stream.destroy();
      sockets.onError(error);
    });
  } else if (isForOthers(server, request)) {
    return false;
  } else {
    decline(server, upgrade);
  }
  return true;
}

/**
 * Hands a request back to the server as an ordinary one. Once it has an 'upgrade' listener, Node.js diverts all requests with
 * that header, and Java's HTTP client sends `Upgrade: h2c` with its calls.
 */
function decline(server: NodeServer, [{ method, url, httpVersion, rawHeaders }, stream, head]: Upgrade): void {
  const lines = rawHeaders.flatMap((name, i) =>
    i % 2 === 1 || /^upgrade$/i.test(name) ? [] : `${name}: ${rawHeaders[i + 1]}\r\n`,
  );
  stream.unshift(head);
  // Closing keeps a connection from collecting the server's listeners again with each such request.
  stream.unshift(`${method} ${url} HTTP/${httpVersion}\r\n${lines.join('')}Connection: close\r\n\r\n`, 'latin1');
  server.emit('encrypted' in stream ? 'secureConnection' : 'connection', stream);
}
