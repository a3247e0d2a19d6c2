import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Child } from '../../interop/child.ts';
import type { Stage } from '../../interop/stage.ts';
import { freePort } from '../../ports.ts';
import { DISK, startScript } from '../start-program.ts';
import { loadClient, type Servers, until } from './peer.ts';

interface Connection {
  request(subject: string, data: Uint8Array): Promise<unknown>;
  subscribe(
    subject: string,
    options: {
      callback: (error: Error | null, message: { data: Uint8Array; respond(data: Uint8Array): void }) => void;
    },
  ): unknown;
  close(): Promise<void>;
}

/** Connects to one of the servers, which may not be there yet. */
export function connectTo(servers: readonly string[]): Promise<Connection> {
  const { connect } = loadClient('nats', '2.29.3') as {
    connect(options: { servers: readonly string[] }): Promise<Connection>;
  };
  return until('the connection to NATS', () => connect({ servers }));
}

/** Starts servers that know each other. */
function startServers(stage: Stage, program: string, count: number): { members: Child[]; servers: string[] } {
  const ports = Array.from({ length: count }, () => [freePort(), freePort()] as const);
  const routes = ports.map(([, route]) => `nats://127.0.0.1:${route}`).join(', ');
  const members = ports.map(([client, route], id) => {
    const folder = dirname(stage.directory(DISK));
    const file = join(folder, 'nats.conf');
    writeFileSync(
      file,
      `server_name: m${id}\nlisten: 127.0.0.1:${client}\n` +
        `cluster { name: bench, listen: 127.0.0.1:${route}, routes: [${routes}] }\n`,
    );
    return stage.program(`nats-server ${id}`, program, ['-c', file]);
  });
  return { members, servers: ports.map(([port]) => `127.0.0.1:${port}`) };
}

/** Requests that another program answers, through the servers. Nothing is stored or replicated. */
export async function natsRequests(
  stage: Stage,
  program: string,
  count: number,
): Promise<Servers & { request(): Promise<unknown> }> {
  const { members, servers } = startServers(stage, program, count);
  const client = await connectTo(servers.slice(0, 1));
  // The client is installed now, if it was not.
  const responder = startScript(stage, 'typescript', 'peers/nats-responder-main', { server: servers.at(-1)! });
  const data = new Uint8Array(32);
  const request = () => client.request('bench', data);
  await until('the first answer through NATS', request);
  return { members: [...members, responder], request, close: () => client.close() };
}
