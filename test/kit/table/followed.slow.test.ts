import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { callerOf } from '../../../src/kit/client/mod.ts';
import { handler } from '../../../src/kit/http/mod.ts';
import { defineService, project, type RowChange, type Topic, table, tableTopic } from '../../../src/kit/mod.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { type OrdersEdit, ordersRelease } from '../releases/orders.ts';
import { releaseSite } from '../releases/release-site.ts';
import { SimulatedService } from '../simulated-service.ts';

type Order = { id: number; qty: number };
const followed = (options = 'history: 50') =>
  `topics: { orders: require('aeron-ts/kit').tableTopic({ ${options} }) }, limits: { maxResultLength: 8000 },`;

/** A projection of the orders into a Map, with transactions. */
function startProjection(client: object, cursor?: string) {
  const db = { rows: new Map<number, Order>(), cursor, rebuilds: 0, writes: 0 };
  const ending = new AbortController();
  const start = () =>
    project<{ orders: Topic<RowChange<Order>> }, Map<number, Order>, 'orders'>(client as never, {
      table: 'orders',
      signal: ending.signal,
      store: {
        read: async () => db.cursor,
        async advance(from, write) {
          assert.equal(from, db.cursor);
          const rows = new Map(db.rows);
          return Object.assign(db, { cursor: await write(rows), rows }).cursor;
        },
      },
      clear: async (rows) => [db.rebuilds++, rows.clear()],
      write: async (rows, row) => [db.writes++, rows.set(row.id, row)],
      remove: async (rows, { id }) => [db.writes++, assert.ok(rows.delete(id))],
    });
  return { db, ended: start(), stop: () => ending.abort() };
}

async function operate(cluster: ReturnType<typeof releaseSite>, { mock }: TestContext) {
  // `project` waits by timers, and no real time passes in a simulation.
  mock.timers.enable({ apis: ['setTimeout'] });
  const { client, deploy } = await cluster.open();
  const call = (name: string, ...input: unknown[]) => callerOf(client).call(name, input);
  const untilEqual = async (db: { rows: Map<number, Order> }) => {
    const size = await call('run', 'orders.count');
    const rows: Order[] = [];
    while (rows.length < (size as number)) {
      rows.push(...((await call('run', 'orders.range', { gt: rows.at(-1)?.id, limit: 40 })) as Order[]));
    }
    const copy = () => [...db.rows.values()].sort((a, b) => a.id - b.id);
    for (let attempt = 0; attempt < 2000 && !isDeepStrictEqual(copy(), rows); attempt++) {
      mock.timers.tick(5);
      await cluster.site.sleep(5);
    }
    assert.deepEqual(copy(), rows);
  };
  return { client, call, untilEqual, change: (edit: OrdersEdit) => deploy(ordersRelease(edit)) };
}

describe('A projection of a table', () => {
  it('gets each write once through a failover, and is rebuilt only after a bulk write or a migration', async (test) => {
    const cluster = releaseSite();
    const { site, agree } = cluster;
    await site.play(async () => {
      const { client, call, change, untilEqual } = await operate(cluster, test);
      await change({ parts: followed() });
      await call('fill', 0, 200);
      const { db, ended, stop } = startProjection(client);
      await untilEqual(db);
      await call('run', 'orders.deleteRange', { lt: 10 });
      await assert.rejects(call('fill', 5, 15), { code: 'DUPLICATE_KEY' });
      site.restart(site.cluster.leader!);
      await call('run', 'orders.update', 10, { qty: 2 });
      await change({
        version: 2,
        parts: `${followed()} migrate: { 1: (old) => ({ ...old, count: 1 }) }, drops: { 1: ['count'] }`,
      });
      await call('fill', 200, 230);
      await untilEqual(db);
      assert.deepEqual([db.rebuilds, db.writes], [1, 200 + 10 + 1 + 30]);

      await call('run', 'orders.deleteRange', { gte: 100 });
      await untilEqual(db);
      const migrate =
        'migrate: { 2: (old) => ({ ...old, orders: orders.from(old.orders, (row) => ({ ...row, qty: 7 })) }) }';
      await change({ version: 3, parts: `${followed()} ${migrate}, drops: { 2: ['orders.qty'] }` });
      await untilEqual(db);
      assert.deepEqual([db.rebuilds, db.rows.get(10)!.qty], [3, 7]);
      stop();
      await ended;
      site.restart(site.cluster.members[0]!);
      await agree();
    });
  });

  it('gets rows that are too long for a message of a topic, without a rebuild', async (test) => {
    const cluster = releaseSite({ members: 1 });
    await cluster.site.play(async () => {
      const { client, call, change, untilEqual } = await operate(cluster, test);
      await change({ parts: followed().replace('maxResultLength: 8000', '') });
      await call('fill', 0, 3);
      const { db, ended, stop } = startProjection(client);
      await untilEqual(db);
      await call('lengthen', 1, 1_000_000);
      const lengths = () => Array.from(db.rows.values(), (row) => Reflect.get(row, 'note').length);
      for (let attempt = 0; attempt < 2000 && lengths()[1] !== 1_000_000; attempt++) {
        test.mock.timers.tick(5);
        await cluster.site.sleep(5);
      }
      assert.deepEqual([lengths(), db.rebuilds, db.writes], [[100, 1_000_000, 100], 1, 4]);
      stop();
      await ended;
    });
  });

  it('rebuilds from the cursor of an ordinary topic, refuses that of another table, and says why it ends', async (test) => {
    const cluster = releaseSite({ members: 1 });
    await cluster.site.play(async () => {
      const { client, call, change, untilEqual } = await operate(cluster, test);
      await change({ parts: followed() });
      await call('fill', 0, 3);
      await assert.rejects(startProjection(client, "3 of table 'holds'").ended, {
        code: 'CONFIGURATION',
        message: /table 'orders' has the cursor 3 of table 'holds'; give each projection a store with its own name/,
      });
      const { db, ended } = startProjection(client, '3');
      await untilEqual(db);
      const refused = assert.rejects(ended, { code: 'UNKNOWN_TOPIC', message: /cannot be followed/ });
      await change({ parts: "topics: { other: { history: 1, access: 'client' } }" });
      await refused;
    });
  });

  it('ends with advice while the table has no tableTopic, and misses nothing that was written meanwhile', async (test) => {
    const cluster = releaseSite({ members: 1 });
    await cluster.site.play(async () => {
      const { client, call, change } = await operate(cluster, test);
      await change({ parts: 'topics: { orders: { history: 10 } }' });
      await assert.rejects(startProjection(client).ended, {
        code: 'UNKNOWN_TOPIC',
        message: /add `topics: \{ orders: tableTopic\(\) \}`/,
      });
      await change({ parts: followed() });
      const ask = (question?: unknown) => callerOf(client).call('aeron:rows:orders', question);
      const place = await ask();
      await change({});
      await call('fill', 0, 1);
      await change({ parts: followed() });
      assert.equal(await ask(place), null);
    });
  });
});

it('A gateway neither lists nor forwards the query for the rows of a table, and a projection says so', async () => {
  const shop = defineService({
    name: 'shop',
    state: () => ({ orders: table((row: Order) => row, { key: 'id' }) }),
    topics: { orders: tableTopic<Order>() },
    commands: {},
  });
  const client = await new SimulatedService(shop, { seed: 1, memberCount: 1 }).connect<typeof shop>();
  const handle = handler(client, { service: shop });
  const remote = httpClient<typeof shop>('http://localhost', { fetch: (url, init) => handle(new Request(url, init)) });
  await assert.rejects(startProjection(remote).ended, { code: 'UNKNOWN_TOPIC', message: /not of a gateway/ });
  const description = await (await handle(new Request('http://localhost/openapi.json'))).text();
  assert.deepEqual([description.includes('topics/orders'), description.includes('aeron:rows')], [true, false]);
});
