import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { ROOT } from '../../../scripts/run.ts';
import type { Child } from '../../interop/child.ts';
import { type Place, until } from '../../robustness/place.ts';
import { MemberProcesses } from '../member-processes.ts';

const PATIENCE_MS = 120_000;

/** A gateway of the bank in a process, which keeps its port when it starts again. */
export interface GatewayProcess {
  readonly origin: string;
  /** The address of its calls. */
  readonly url: string;
  process: Child;
  /** Kills the process, and starts another. */
  restart(): Promise<void>;
}

/** Three members of the bank of samples/http, and gateways in front of them. */
export class BankProcesses {
  readonly cluster: MemberProcesses;
  readonly #place: Place;

  constructor(place: Place) {
    this.#place = place;
    this.cluster = new MemberProcesses(place, 3);
  }

  async start(): Promise<void> {
    await Promise.all([0, 1, 2].map((member) => this.cluster.start(member, 'http/bank-member-main')));
  }

  async killLeader(): Promise<void> {
    await until('there is a leader', () => this.cluster.leader >= 0);
    await this.cluster.processes[this.cluster.leader]!.kill('SIGKILL');
  }

  /** Starts one of the samples, or `aeron gateway`. */
  async gateway(kind: 'node' | 'express' | 'fastify' | 'aeron'): Promise<GatewayProcess> {
    const port = String(await freeTcpPort());
    const members = this.cluster.members.join();
    const start = async () => {
      // A process that is killed leaves the directory of its media driver.
      const environment = { MEMBERS: members, AERON_DIR: this.#place.directory() };
      const service = join(ROOT, 'samples/http/bank.ts');
      const child =
        kind === 'aeron'
          ? this.#place.aeron(['gateway', members, '--listen', `127.0.0.1:${port}`, '--service', service], environment)
          : this.#place.node(`../samples/http/${kind}-main.ts`, [port], environment);
      await child.line(new RegExp(`http://\\S+:${port}`), PATIENCE_MS);
      return child;
    };
    const origin = `http://127.0.0.1:${port}`;
    const gateway: GatewayProcess = {
      origin,
      url: kind === 'aeron' ? origin : `${origin}/api`,
      process: await start(),
      async restart() {
        await gateway.process.kill('SIGKILL');
        gateway.process = await start();
      },
    };
    return gateway;
  }
}

export async function freeTcpPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
