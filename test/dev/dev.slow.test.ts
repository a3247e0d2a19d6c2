import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import type { Service } from '../../src/kit/definition/mod.ts';
import { type SocketClient, socketClient } from '../../src/kit/remote/mod.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { Child } from '../interop/child.ts';
import { untilStatus } from '../kit/http/until-status.ts';
import { ownPorts } from '../ports.ts';
import { until } from '../robustness/place.ts';
import { SourceProject } from './source-project.ts';

const SHOP = `import { defineService, effect, topic } from 'aeron-ts/kit';
import * as z from 'zod';
import { withFee } from './fee.js';

export const shop = defineService({
  name: 'shop',
  state: () => ({ orders: [] as { total: number }[] }),
  topics: { mailed: topic<string>() },
  effects: { mail: effect<string, string>() },
  outcomes: { mail: (_state, outcome, ctx) => ctx.publish('mailed', outcome.ok && outcome.result) },
  timers: { expire() {} },
  commands: {
    order: {
      input: z.number().min(1),
      handle(state, price, ctx) {
        state.orders.push({ total: withFee(price) });
        ctx.after('1h', 'expire');
        return withFee(price);
      },
    },
    invite: (_state, _input, ctx) => ctx.effect('mail', ctx.user.id),
  },
  queries: { list: (state) => state.orders },
});
`;
type Name = 'order' | 'buy' | 'invite' | 'list';
type Shop = Service<unknown, Record<Name, (state: unknown, input: unknown) => unknown>>;

const ADVICE = /The previous code is still running/;

describe('`aeron dev`', () => {
  let project: SourceProject;
  let dev: Child;
  let url: string;
  let client: SocketClient<Shop>;
  let disconnections = 0;
  const orders: Array<{ total: number }> = [];

  const aeron = (...words: string[]) =>
    new Child(
      `aeron ${words[0]}`,
      process.execPath,
      [join(ROOT, 'build/dist/aeron.js'), ...words],
      {},
      project.directory,
    );
  const expect = async (words: readonly string[], exitCode: number, output: RegExp) => {
    const command = aeron(...words);
    assert.equal(await command.exit(), exitCode, command.output);
    assert.match(command.output, output);
  };
  const start = () => {
    dev = aeron('dev', '--port', String(ownPorts()), '--listen', '0', '--console', '0');
  };
  const connect = async () => {
    await dev.line(/shop is ready/);
    url = /http:\S+/.exec(await dev.line(/Gateway/))![0];
    await client?.close();
    client = socketClient<Shop>(`${url}/api`);
    client.on('disconnected', () => disconnections++);
  };
  const call = (name: Name, input?: unknown) => client[name](input);
  /** Resolves with the next line that matches. */
  const next = (pattern: RegExp) =>
    dev.nthLine(pattern, dev.output.split('\n').filter((line) => pattern.test(line)).length);
  const order = async (command: Name, price: number, total: number) => {
    assert.equal(await call(command, price), total);
    orders.push({ total });
  };
  const assertOrders = async () => assert.deepEqual(await call('list'), orders);
  const accepted = async (file: string, replacements: Record<string, string>) => {
    project.edit(`src/${file}`, replacements);
    await next(/Deployed release/);
    await assertOrders();
  };
  /** Also undoes the edit. */
  const refused = async (file: string, from: string, to: string, reason: RegExp) => {
    project.edit(`src/${file}`, { [from]: to });
    await Promise.all([next(reason), next(ADVICE)]);
    await assertOrders();
    project.edit(`src/${file}`, { [to]: from });
    await next(/Still running/);
  };

  before(() => {
    project = new SourceProject({ 'src/shop.ts': SHOP });
  });
  after(async () => {
    await client?.close();
    await dev.kill('SIGTERM');
    project[Symbol.dispose]();
  });

  it('starts as soon as the source builds', async () => {
    start();
    await dev.line(/src\/shop\.ts:3:25: Could not resolve/);
    project.write('src/fee.ts', 'export const withFee = (price: number): number => price + 1;\n');
    await connect();
    await order('order', 5, 6);
  });

  it('keeps old orders and its clients through ten edits', async () => {
    await accepted('fee.ts', { '+ 1': '+ 2' });
    await order('order', 5, 7);

    await accepted('shop.ts', { 'min(1)': 'min(10)' });
    await assert.rejects(call('order', 5), { code: 'INVALID_INPUT' });

    await accepted('shop.ts', { 'order: {': 'buy: {' });
    await assert.rejects(call('order', 10), { code: 'UNKNOWN_CALL' });
    await order('buy', 10, 12);

    await refused('fee.ts', '+ 2', '+ )', /src\/fee\.ts:1:59: Unexpected "\)"/);
    await refused('fee.ts', 'export', "throw new Error('oops'); export", /src\/fee\.ts:1:7: oops/);
    await refused('shop.ts', 'orders', 'sales', /state\.orders is stored, but/);
    await refused('shop.ts', 'expire', 'lapse', /timers\.expire was removed/);
    const schema = 'stateSchema: z.object({ orders: z.array(z.object({ tax: z.number() })) }), timers:';
    await refused('shop.ts', 'timers:', schema, /state\.orders\[0\]\.tax does not match/);
    await refused(
      'shop.ts',
      'timers:',
      "version: 2, migrate: { 1() { throw new Error('no way'); } }, timers:",
      /no way/,
    );

    await accepted('shop.ts', {
      orders: 'sales',
      'timers:': 'version: 2, migrate: { 1: (old) => ({ sales: old.orders }) }, timers:',
    });
    await order('buy', 20, 22);
    assert.equal(disconnections, 0);
  });

  it('has the same orders after the leader is killed', async () => {
    dev.type('k\n');
    await Promise.all([next(/Member 0 has restarted/), next(/Member 0 leads/)]);
    await assertOrders();
  });

  it('has the same orders after kill -9, and deploys what was edited meanwhile', async () => {
    await dev.kill('SIGKILL');
    await until('the member has exited', arePortsFree);
    project.edit('src/fee.ts', { '+ 2': '+ 3' });
    start();
    await connect();
    await order('buy', 10, 13);
    await assertOrders();
  });

  it('shows the line at which a handler has thrown', async () => {
    await assert.rejects(call('invite'), { code: 'HANDLER_FAILED' });
    await dev.line(/at .*invite \(src\/shop\.ts:21:/);
  });

  it('is found by `aeron call`, and refuses a second instance', async () => {
    await expect(['call', 'list', '--json'], 0, /^\[{"total":6},/);
    await expect(['call', 'buy', '1'], 2, /^Rejected: INVALID_INPUT/);
    await expect(['call', 'lisst'], 1, /did you mean 'list'/);
    await expect(['dev'], 1, new RegExp(`process ${dev.pid} `));
  });

  it('runs a cluster that `aeron rollback` and `aeron releases` can operate', async () => {
    const cluster = [`localhost:${ownPorts()}`, '--credentials', 'credentials/operator.key'];
    await expect(['rollback', ...cluster], 0, /^Switched to release \w{12} \(version 2\)/m);
    await order('buy', 10, 12);
    await expect(['releases', '--json', ...cluster], 0, /^{"releases":\[{.*"active":true/);
    await expect(['releases', ...cluster], 0, /^(\w{12}) .* active\n.*\n\1 /m);
  });

  it('runs and reloads effects, login, routes and a page', async () => {
    const text = async (path: string) => (await fetch(url + path)).text();
    project.write('src/effects.ts', "export const effects = { mail: async (to: string) => 'Hi ' + to };");
    project.write(
      'src/gateway.ts',
      `export const authenticate = () => ({ id: 'ada' });
       export const routes = ({ url }: Request) => (url.endsWith('/hello') ? new Response('hello') : undefined);`,
    );
    await Promise.all([next(/Reloaded effects/), next(/Reloaded gateway/)]);
    assert.equal(await text('/hello'), 'hello');
    const mails = client.follow('mailed', { after: 0 })[Symbol.asyncIterator]();
    const invite = async () => {
      assert((await fetch(`${url}/invite`, { method: 'POST' })).ok);
      return (await mails.next()).value;
    };
    assert.equal(await invite(), 'Hi ada');
    project.edit('src/effects.ts', { Hi: 'Dear' });
    await next(/Reloaded effects/);
    assert.equal(await invite(), 'Dear ada');

    await refused('effects.ts', 'mail', 'post', /declares the effect 'mail', but .* no function/);
    await refused('shop.ts', '{ mail:', '{ post:', /declares the effect 'post', but .* no function/);
    await refused('effects.ts', '{ mail', '{ retries: 3, mail', /effects.retries is not a function/);
    await refused('effects.ts', 'export', "throw new Error('no key'); export", /effects failed to load: Error: no key/);
    project.edit('src/shop.ts', { expire: 'lapse' });
    await next(ADVICE);
    project.edit('src/effects.ts', { Dear: 'Hello' });
    await next(ADVICE);
    assert.equal(await invite(), 'Dear ada');
    project.edit('src/shop.ts', { lapse: 'expire' });
    await next(/Reloaded effects/);
    assert.equal(await invite(), 'Hello ada');
    await mails.return?.();

    project.write('src/web/main.ts', 'document.title = "Shop" as string;');
    project.write('src/web/index.html', '<h1>Shop</h1>');
    await untilStatus(200, () => fetch(`${url}/main.js`));
    assert.match(await text('/'), /^<h1>Shop<\/h1><script>/);
    assert.match(await text('/main.js'), /document.title = "Shop";/);
    assert.equal((await fetch(`${url}/main.ts`)).status, 404);
  });

  it('resets the data only when that is confirmed, and then runs code that was refused', async () => {
    project.edit('src/shop.ts', { 'sales: []': 'purchases: []', 'state.sales': 'state.purchases' });
    await next(/press r to reset/);
    dev.type('r\nn\n');
    await next(/Kept the data/);
    await assertOrders();
    dev.type('r\ny\n');
    await next(/shop is ready/);
    assert.deepEqual(await (await fetch(`${url}/list`, { method: 'POST' })).json(), []);
  });

  it('accepts saves after a restart if another worker runs an effect', async () => {
    project.edit('src/shop.ts', { '{ mail:': '{ post:' });
    await next(/restart `aeron dev` if another worker runs it/);
    dev.type('q\n');
    await dev.exit();
    start();
    await connect();
    project.edit('src/fee.ts', { '+ 3': '+ 4' });
    assert.match(await next(/Deployed release|Not deployed/), /Deployed release/);
  });

  it('quits with its members', async () => {
    dev.type('q\n');
    assert.equal(await dev.exit(), 0);
    assert(arePortsFree());
    await expect(['call', 'list'], 1, /`aeron dev` is not running/);
  });
});

function arePortsFree(): boolean {
  try {
    for (let offset = 0; offset < 5; offset++) {
      nativePlatform()
        .network.openUdp({ bind: SocketAddress.of('0.0.0.0', ownPorts() + offset) })
        .close();
    }
    return true;
  } catch {
    return false;
  }
}
