import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { connect } from 'aeron-ts/kit';
import { httpClient } from 'aeron-ts/kit/browser';
import { nodeListener } from 'aeron-ts/kit/http';
import { Provider } from '../../samples/shop/src/provider.ts';
import type { Order, shop } from '../../samples/shop/src/shop.ts';
import { ROOT } from '../../scripts/run.ts';
import { CredentialFolder } from '../../src/operations/internal.ts';
import { nativePlatform } from '../../src/platform/native/internal.ts';
import { CommonContext } from '../../src/protocol/internal.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { startPostgres, WITHOUT_POSTGRES } from '../postgres.ts';
import { Place, until } from '../robustness/place.ts';

const ORDERS = 1000;
const PATIENCE_MS = 120_000;

/** Creates and builds a project as a user does, and returns its directory. */
async function builtProject(place: Place): Promise<string> {
  const parent = new SourceProject({});
  place.undoWhateverHappens(() => parent[Symbol.dispose]());
  mkdirSync(parent.pathOf('node_modules/.bin'));
  symlinkSync(join(ROOT, 'build/dist/aeron.js'), parent.pathOf('node_modules/.bin/aeron'));
  for (const name of ['@types', 'esbuild', 'pg', 'react', 'react-dom', '.bin/esbuild', '.bin/tsc']) {
    symlinkSync(join(ROOT, 'node_modules', name), parent.pathOf(`node_modules/${name}`));
  }
  const script = 'node_modules/.bin/aeron new tickets --template shop && cd tickets && npm run build';
  const build = new Child('build', 'sh', ['-c', script], {}, parent.directory);
  assert.equal(await build.exit(PATIENCE_MS), 0, build.output);
  return parent.pathOf('tickets');
}

describe('The shop', { skip: WITHOUT_POSTGRES }, () => {
  const place = new Place();
  afterEach(() => place.clear());

  it('agrees with its provider and Postgres on 1,000 orders, while 30% of answers fail and processes are killed, and after an import and a migration', async () => {
    await using postgres = await startPostgres();
    const provider = new Provider(0.3);
    let requests = 0;
    const server = createServer(
      nodeListener((request) => {
        requests++;
        return provider.handle(request);
      }),
    );
    await once(server.listen(ownPorts() + 20, '127.0.0.1'), 'listening');
    place.onClear(() => server.close().closeAllConnections());

    const project = await builtProject(place);
    const keys = new CredentialFolder(join(project, 'credentials'));
    keys.create('gateway', 'gateway');
    keys.create('worker', 'worker');
    const ports = [0, 1, 2].map((id) => ownPorts() + 5 * id);
    const members = ports.map((port) => `127.0.0.1:${port}`);
    for (const [id, port] of ports.entries()) {
      const directory = `${CommonContext.defaultAeronDirectoryName(nativePlatform().environment)}-shop-${id}-${port}`;
      place.undoWhateverHappens(() => rmSync(directory, { recursive: true, force: true }));
    }
    const variables = {
      MEMBERS: members.join(),
      PROVIDER_URL: `http://127.0.0.1:${ownPorts() + 20}`,
      PORT: `${ownPorts() + 21}`,
      DATABASE_URL: postgres.url,
    };
    const start = async (program: string, id = 0) => {
      const child = new Child(program, process.execPath, [`src/${program}.ts`, `${id}`], variables, project);
      place.onClear(() => child.ended || child.kill());
      await child.line(/has started: process|^open http/, PATIENCE_MS);
      return child;
    };
    const servers = await Promise.all(ports.map((_, id) => start('server', id)));
    let [worker, projection] = await Promise.all([start('worker'), start('projection')]);
    await using tickets = await connect<typeof shop>({ members, credentials: keys.pathOf('operator') });
    let leader = 0;
    tickets.on('connected', ({ leaderMemberId }) => {
      leader = leaderMemberId;
    });

    const published: Order[] = [];
    const following = (async () => {
      for await (const { row: order } of tickets.follow('orders', { after: 0 })) {
        if (order.status !== 'paying' && published.push(order) === ORDERS) {
          return;
        }
      }
    })();
    for (const row of ['X', 'Y']) {
      await tickets.addRow({ row, seats: ORDERS / 2, price: row.charCodeAt(0) });
      const before = requests;
      const buying = Array.from({ length: ORDERS / 2 }, async (_, index) => {
        const seat = `${row}${index + 1}`;
        await tickets.hold({ seat }, { user: { id: seat } });
        await tickets.buy({ card: index % 10 === 0 ? 'declined' : 'visa' }, { user: { id: seat } });
      });
      await until('payments are in progress', () => requests > before + 250);
      const killed = leader;
      await Promise.all([servers[killed]!.kill(), worker.kill(), projection.kill()]);
      [servers[killed], worker, projection] = await Promise.all([
        start('server', killed),
        start('worker'),
        start('projection'),
        ...buying,
      ]);
    }
    await following;

    const aeron = async (...words: string[]) => {
      const command = [join(ROOT, 'build/dist/aeron.js'), ...words, '--credentials', keys.pathOf('operator')];
      const child = new Child(words[0]!, process.execPath, command, {}, project);
      assert.equal(await child.exit(PATIENCE_MS), 0, child.output);
    };
    const exported = async (): Promise<Order[]> => {
      await aeron('export', 'orders', 'orders.jsonl', '--members', members.join());
      const lines = readFileSync(join(project, 'orders.jsonl'), 'utf8').trim().split('\n');
      return lines.map((line) => JSON.parse(line));
    };
    const orders = await exported();
    const paid = orders.filter(({ status }) => status === 'paid');
    assert.deepEqual(
      published.sort((a, b) => a.id - b.id),
      orders,
    );
    assert.equal(paid.length, 0.9 * ORDERS);
    assert.ok(requests > 1.2 * ORDERS, `${requests} requests`);
    assert.deepEqual(
      [...provider.charges.values()].sort((a, b) => a.order - b.order),
      paid.map(({ id, amount, chargeId }) => ({ chargeId, order: id, amount })),
    );
    assert.equal((await tickets.seats()).filter(({ status }) => status === 'sold').length, paid.length);

    const web = await start('web-server');
    const site = `http://127.0.0.1:${variables.PORT}`;
    assert.match(await (await fetch(site)).text(), /main\.js/);
    const login = await fetch(`${site}/login`, { method: 'POST', body: '{"name":"X2"}' });
    const cookie = login.headers.get('Set-Cookie')!.split(';')[0]!;
    const withCookie: typeof fetch = (url, init) => fetch(url, { ...init, headers: { ...init?.headers, cookie } });
    assert.deepEqual(await httpClient<typeof shop>(`${site}/api`, { fetch: withCookie }).myOrders(), {
      rows: orders.filter(({ user }) => user === 'X2'),
      next: null,
    });

    const sql = `SELECT id::float8, customer AS "user", seats, amount, status, charge_id AS "chargeId" FROM orders ORDER BY id`;
    const hasTable = async () =>
      (await postgres.pool.query("SELECT to_regclass('orders') AS name")).rows[0].name !== null;
    const untilProjected = async (expected: Order[]) => {
      while (!((await hasTable()) && isDeepStrictEqual((await postgres.pool.query(sql)).rows, expected))) {
        assert.ok(!projection.ended, projection.output);
        await setTimeout(100);
      }
    };
    await untilProjected(orders);

    const imported = [1, 2].map((id) => ({ ...orders[0]!, id, user: 'earlier shop' }));
    writeFileSync(join(project, 'earlier.jsonl'), imported.map((order) => `${JSON.stringify(order)}\n`).join(''));
    await aeron('import', 'orders', 'earlier.jsonl', '--members', members.join());
    await untilProjected([...imported, ...orders]);

    const source = join(project, 'src/shop.ts');
    const migration = `version: 2, migrate: { 1(old: State) {
      old.orders.delete(1);
      for (const { id, amount } of old.orders) old.orders.update(id, { amount: amount * 2 });
    } },`;
    assert.doesNotMatch(readFileSync(source, 'utf8'), /publish/);
    writeFileSync(source, readFileSync(source, 'utf8').replace("name: 'shop',", `$& ${migration}`));
    await aeron('deploy', members[0]!, 'src/shop.ts', '--yes');
    const migrated = [imported[1]!, ...orders].map((order) => ({ ...order, amount: order.amount * 2 }));
    assert.deepEqual(await exported(), migrated);
    await untilProjected(migrated);
    assert.deepEqual(
      await Promise.all([worker, projection, web].map((each) => each.kill('SIGTERM', PATIENCE_MS))),
      [0, 0, 0],
    );
  });
});
