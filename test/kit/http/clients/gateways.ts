import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { connect, type Service, serve } from 'aeron-ts/kit';
import { type GatewayHandler, handler, nodeListener } from 'aeron-ts/kit/http';
import { ledger } from '../../../../samples/ledger/src/ledger.ts';
import { authenticate, routes } from '../../../../samples/shop/src/gateway.ts';
import { type Charge, shop } from '../../../../samples/shop/src/shop.ts';
import { openApiGenerator } from '../../../../scripts/client-generators.ts';
import { ROOT } from '../../../../scripts/run.ts';
import { CredentialFolder } from '../../../../src/operations/internal.ts';
import { Child } from '../../../interop/child.ts';
import { ownPorts } from '../../../ports.ts';
import { till } from './till.ts';

/** The folder of the programs that use the generated clients. */
export const PROGRAMS = join(ROOT, 'test', 'kit', 'http', 'clients');
export const SERVICES = ['shop', 'ledger', 'till'] as const;

/** Three seats cost an amount that 32 bits of floating point cannot hold. */
const PRICE = 9_999_999;

/** What the program prints in each language. It repeats `buy` and `transfer` with the same idempotency key. */
const storyOf = (orderId: number): string => `seats 99
visitor 401 UNAUTHENTICATED
taken 409 SEAT_TAKEN
holds X1 X2 X3
bought ${orderId} 29999997
bought ${orderId} 29999997
paid ${orderId} 29999997 charge-1
deposited 9007199254740993
overdrawn 409 INSUFFICIENT_FUNDS
ada 9007199131284204
bob 123456789
till 123456789 1800000000001 0 without a note
refused 409 UNDECLARED
hello "ada"
stock tea 123456789 1099511627776 1800000000001 top 16777217 hot
`;

/** The two templates and the till, each on a member of its own, behind one HTTP server. */
export class Gateways {
  /** Has the documents, as `shop.json` and so on. Programs run there. */
  readonly directory: string = mkdtempSync(join(tmpdir(), 'aeron-clients-'));
  /** How the answers to the next calls get lost, after the calls were applied. */
  readonly losses: Array<'connection' | 'status' | 'login'> = [];
  origin: string = '';
  readonly #keys = new CredentialFolder(join(this.directory, 'credentials'));
  readonly #handlers = new Map<string, GatewayHandler>();
  readonly #charges: Charge[] = [];
  readonly #closers: Array<() => unknown> = [() => rmSync(this.directory, { recursive: true, force: true })];

  static async start(test: TestContext): Promise<Gateways> {
    const gateways = new Gateways();
    test.after(async () => {
      for (const close of gateways.#closers.reverse()) {
        await close();
      }
    });
    await gateways.#start();
    return gateways;
  }

  /** Runs a tool, and returns what it has printed. */
  async run(command: string, words: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<string> {
    const child = new Child(command, command, words, variables, this.directory);
    assert.equal(await child.exit(300_000), 0, child.output);
    return child.output;
  }

  /** Runs OpenAPI Generator on the document of a service, with the options that docs/build/http-gateway.md gives. */
  async generate(service: string, language: 'go' | 'java', ...words: readonly string[]): Promise<void> {
    const guide = readFileSync(join(ROOT, 'docs/build/http-gateway.md'), 'utf8');
    const [, options] = new RegExp(`openapi-generator-cli generate -i \\S+ (-g ${language} .*) -o `).exec(guide)!;
    const java = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-jar', openApiGenerator().jar];
    await this.run('java', [...java, 'generate', '-i', `${service}.json`, ...options!.split(' '), ...words]);
  }

  /** Runs a program with the address of the server and the token of a user, and checks what it has done. */
  async assertStory(command: string, words: readonly string[], variables?: NodeJS.ProcessEnv): Promise<void> {
    const login = await fetch(`${this.origin}/login`, { method: 'POST', body: '{"name":"ada"}' });
    const [, token] = /^session=([^;]+)/.exec(login.headers.get('Set-Cookie')!)!;
    const output = await this.run(command, [...words, this.origin, token!], variables);
    const order = this.#charges[0]?.order ?? 0;
    assert.equal(output, storyOf(order));
    assert.deepEqual(this.#charges, [{ order, amount: 3 * PRICE, card: 'visa' }]);
  }

  async #start(): Promise<void> {
    this.#keys.init();
    this.#keys.create('gateway', 'gateway');
    const effects = { charge: (charge: Charge) => ({ chargeId: `charge-${this.#charges.push(charge)}` }) };
    const [members] = await Promise.all([
      this.#serve(shop, 0, effects),
      this.#serve(ledger, 10),
      this.#serve(till, 20),
    ]);
    await using operator = await connect<typeof shop>({ members, credentials: this.#keys.pathOf('operator') });
    await operator.addRow({ row: 'X', seats: 3, price: PRICE });

    const answer = async (request: Request): Promise<Response> => {
      const gateway = this.#handlers.get(new URL(request.url).pathname.split('/')[1]!);
      const response = (await routes(request)) ?? (await gateway!(request));
      const loss = this.losses.shift();
      if (loss === 'connection') {
        server.closeAllConnections();
      }
      if (loss === 'login') {
        const expired = { code: 'UNAUTHENTICATED', message: 'log in again', outcome: 'not applied' };
        return Response.json(expired, { status: 401 });
      }
      return loss === undefined ? response : new Response('<h1>Bad Gateway</h1>', { status: 502 });
    };
    const server = createServer(nodeListener(answer));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#closers.push(() => server.close().closeAllConnections());
    this.origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    for (const name of SERVICES) {
      const document = await fetch(`${this.origin}/${name}/openapi.json`);
      writeFileSync(join(this.directory, `${name}.json`), await document.text());
    }
  }

  async #serve(service: Service, portOffset: number, effects?: object): Promise<string[]> {
    const members = [`localhost:${ownPorts() + portOffset}`];
    const options = { member: 0, members, dir: this.directory, credentials: this.#keys.pathOf('member') };
    const member = await serve(service, { ...options, effects, snapshotOnStop: false });
    this.#closers.push(() => member.close());
    const client = await connect<Service>({ members, credentials: this.#keys.pathOf('gateway') });
    this.#closers.push(() => client.close());
    const basePath = `/${service.name}`;
    this.#handlers.set(service.name, handler(client, { service, basePath, authenticate, deadline: '2m' }));
    return members;
  }
}
