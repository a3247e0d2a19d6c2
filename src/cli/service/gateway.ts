import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { listensOnLoopback } from '../../console/mod.ts';
import { type AnyHandler, type AnyService, accessOf, hasAccessRules } from '../../kit/definition/mod.ts';
import { acceptSockets, type GatewayHandler, type GatewayOptions, handler, nodeListener } from '../../kit/http/mod.ts';
import { connect } from '../../kit/mod.ts';
import { kitServiceIn } from '../../operations/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { serverFactory, type TlsFlags } from '../tls.ts';
import { authenticateOf, type LoginFlags } from './login-flags.ts';

const DEFAULT_ADDRESS = { host: 'localhost', port: 8080 };
/**
 * Longer than the idle timeouts of common load balancers, which are 60 to 600 s. The balancer must close an idle connection
 * first; otherwise it may send a request just as the gateway closes it, and answer 502.
 */
const KEEP_ALIVE_MS = 620_000;
/** How long slow clients may take to read their last responses at a shutdown. */
const LINGER_MS = 2000;

type Line = AdminLine<
  {
    listen: typeof DEFAULT_ADDRESS;
    service: string;
    origins: string[];
    responses: string;
    deadline: number;
  } & TlsFlags &
    LoginFlags
>;

/** `aeron gateway <members>`: answers HTTP requests by calling a service, until it receives a signal. */
export async function gateway(line: Line): Promise<number> {
  const { flags, words, trapSignals } = line;
  if (words.length !== 1) {
    throw new UsageError('needs the members of the cluster, as in: aeron gateway a:9000,b:9000,c:9000');
  }
  const { host, port } = flags.listen ?? DEFAULT_ADDRESS;
  const { origins, deadline, responses } = flags;
  const newServer = serverFactory(flags, { keepAliveTimeout: KEEP_ALIVE_MS });
  const scheme = flags['tls-cert'] === undefined ? 'http' : 'https';
  const authenticate = await authenticateOf(flags);
  const barrier = await trapSignals();
  const { credentials, credentialsSupplier } = await adminOptionsOf(line);
  const service = await serviceIn(flags.service);
  const options = { service, origins, deadline, authenticate, json: responses as GatewayOptions['json'] };
  try {
    await using client = await connect<AnyService>({
      members: words[0]!.split(','),
      service: service?.name,
      version: service?.version,
      signal: barrier.abortSignal,
      credentials,
      ...(credentialsSupplier && { credentialsSupplier }),
    });
    const handle = handler(client, options);
    const server = newServer(nodeListener(handle));
    acceptSockets(server, handle);
    await once(server.listen(port, host), 'listening');
    console.log(
      `The gateway is at ${scheme}://${host.includes(':') ? `[${host}]` : host}:${(server.address() as AddressInfo).port}`,
    );
    if (scheme === 'http' && !listensOnLoopback(server)) {
      console.error(
        'The gateway listens beyond loopback without TLS. Use --tls-cert and --tls-key, unless a proxy terminates TLS.',
      );
    }
    try {
      await barrier.await({ ended: client.closed.then((reason) => (reason ? Promise.reject(reason) : undefined)) });
    } finally {
      await shutDown(server, handle);
    }
  } catch (error) {
    if (error !== barrier.abortSignal.reason) {
      throw error;
    }
  }
  return 0;
}

async function shutDown(server: Server, handle: GatewayHandler): Promise<void> {
  // The port stays open meanwhile, so that late requests learn that they were not applied.
  await handle.drain();
  const timer = setTimeout(() => server.closeAllConnections(), LINGER_MS);
  await once(server.close(), 'close');
  clearTimeout(timer);
}

async function serviceIn(module: string | undefined): Promise<AnyService | undefined> {
  if (module === undefined) {
    return undefined;
  }
  const service = (await kitServiceIn(module)) as AnyService;
  const unchecked = Object.entries(service.commands).filter(([, each]) => isUnchecked(service, each));
  if (unchecked.length > 0) {
    const names = unchecked.map(([name]) => name).join(', ');
    console.error(
      `These commands have no validator, and get whatever a request contains: ${names}. See docs/build/http-gateway.md.`,
    );
  }
  return service;
}

/** Whether requests can reach a handler that has no validator. */
function isUnchecked(service: AnyService, handler: AnyHandler): boolean {
  const isReachable = !hasAccessRules(service) || ['anyone', 'authenticated', 'user'].includes(accessOf(handler) ?? '');
  return isReachable && (typeof handler === 'function' || handler.input === undefined);
}
