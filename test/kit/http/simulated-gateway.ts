import { type GatewayHandler, type GatewayOptions, handler } from '../../../src/kit/http/mod.ts';
import type { ServiceClient } from '../../../src/kit/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { notes } from './notes.ts';

/** A gateway whose client calls a simulated cluster. The cluster runs only during `settled`. */
export class SimulatedGateway {
  readonly service: SimulatedService;
  client!: ServiceClient<typeof notes>;
  handle!: GatewayHandler;

  constructor(seed: number) {
    this.service = new SimulatedService(notes, { seed, memberCount: 1 });
  }

  static async start(options: GatewayOptions = {}, seed = 5): Promise<SimulatedGateway> {
    const gateway = new SimulatedGateway(seed);
    gateway.client = await gateway.service.connect<typeof notes>();
    return gateway.with(options);
  }

  /** Replaces the handler. */
  with(options: GatewayOptions): this {
    this.handle = handler(this.client, { service: notes, deadline: '1h', ...options });
    return this;
  }

  settled<T>(promise: Promise<T>): Promise<T> {
    return this.service.settled(promise);
  }

  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return this.handle(new Request(new URL(path, 'http://localhost:8080'), init));
  }

  /** Sends a call, without letting the cluster run. */
  post(path: string, body?: RequestInit['body'], headers: Record<string, string> = {}): Promise<Response> {
    const all = { 'Content-Type': 'application/json', ...headers };
    return this.fetch(path, { method: 'POST', body, headers: all, duplex: 'half' });
  }

  /** Returns the status and the body of the answer to a call. */
  async call(...request: Parameters<SimulatedGateway['post']>): Promise<string> {
    return shown(await this.settled(this.post(...request)));
  }
}

export async function shown(response: Response | Promise<Response>): Promise<string> {
  return `${(await response).status} ${await (await response).text()}`;
}
