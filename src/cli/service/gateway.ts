import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { AnyService } from '../../kit/definition/mod.ts';
import { type GatewayHandler, type GatewayOptions, handler, nodeListener } from '../../kit/http/mod.ts';
import { connect } from '../../kit/mod.ts';
import { kitServiceIn } from '../../operations/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';

const DEFAULT_ADDRESS = { host: 'localhost', port: 8080 };
/**
 * Longer than the idle timeouts of common load balancers, which are 60 to 600 s. The balancer must close an idle connection
 * first; otherwise it may send a request just as the gateway closes it, and answer 502.
 */
const KEEP_ALIVE_MS = 620_000;
/** How long slow clients may take to read their last responses at a shutdown. */
const LINGER_MS = 2000;

type Line = AdminLine<{
  listen: typeof DEFAULT_ADDRESS;
  service: string;
  origins: string[];
  responses: string;
  deadline: number;
}>;

/** `aeron gateway <members>`: answers HTTP requests by calling a service, until it receives a signal. */
export async function gateway(line: Line): Promise<number> {
  const { flags, words, trapSignals } = line;
  if (words.length !== 1) {
    throw new UsageError('needs the members of the cluster, as in: aeron gateway a:9000,b:9000,c:9000');
  }
  const { host, port } = flags.listen ?? DEFAULT_ADDRESS;
  const { origins, deadline, responses } = flags;
  const barrier = await trapSignals();
  const { credentials, credentialsSupplier } = await adminOptionsOf(line);
  const service = await serviceIn(flags.service);
  const options = { service, origins, deadline, json: responses as GatewayOptions['json'] };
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
    const server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS }, nodeListener(handle));
    await once(server.listen(port, host), 'listening');
    console.log(
      `The gateway is at http://${host.includes(':') ? `[${host}]` : host}:${(server.address() as AddressInfo).port}`,
    );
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
  const unchecked = Object.entries(service.commands).filter(([, each]) => typeof each === 'function');
  if (unchecked.length > 0) {
    const names = unchecked.map(([name]) => name).join(', ');
    console.error(
      `These commands have no validator, and get whatever a request contains: ${names}. See docs/build/http-gateway.md.`,
    );
  }
  return service;
}
