import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { socketClient } from 'aeron-ts/kit/browser';
import { nodeListener } from 'aeron-ts/kit/http';
import { Provider } from '../../../samples/shop/src/provider.ts';
import type { Order, shop } from '../../../samples/shop/src/shop.ts';
import { until } from '../../robustness/place.ts';
import type { Scenario } from './deployment.ts';
import { eventually } from './https.ts';
import { DOMAIN } from './project.ts';
import { openSite, type Site } from './site.ts';
import type { World } from './world.ts';

const MAX_LOSS_MS = 15_000;
/** Longer than that, and not a multiple of the time between uploads. */
const LOAD_MS = 24_000;
const CUSTOMERS = 10;
/** The latency of the provider's answers, with which every backup has charges whose outcome it lacks. */
const ANSWER_MS = 500;

type Customer = ReturnType<typeof socketClient<typeof shop>>;

export const DISASTER: Scenario = {
  title: 'loses every machine under load, keeps each order older than 15 s, and charges none twice',
  async run(deployment, test) {
    const { world, runtime } = deployment;
    const { charges } = await startProvider(world);
    const isCharged = (id: number) => [...charges.values()].some(({ order }) => order === id);
    // A step of its own, because a test that reports nothing for ten minutes counts as hung.
    await test.test('starts', () => deployment.up());
    const site = await openSite(world);
    assert.match((await site.request('/')).body, /main\.js/);
    await eventually(async () => assert.equal((await site.request('/api/seats', '{"$undefined":true}')).status, 200));
    assert.equal(
      (await site.request('/api/seats', '{"$undefined":true}', { Origin: 'https://other.example' })).status,
      403,
    );
    const { MEMBERS } = world.service('member').sandbox.variables!;
    await deployment.onLaptop(
      `aeron call addRow '{"row":"X","seats":1400,"price":100}' --members ${MEMBERS} --credentials credentials/operator.key`,
    );
    const cookies = await Promise.all(Array.from({ length: CUSTOMERS }, (_, index) => logIn(site, `user${index}`)));

    const confirmed: { order: Order; atMs: number }[] = [];
    let [seat, lostAtMs] = [0, 0];
    const buy = async (customer: Customer) => {
      await customer.hold({ seat: `X${++seat}` });
      return customer.buy({ card: 'visa' });
    };
    const keepBuying = async (customer: Customer) => {
      while (lostAtMs === 0) {
        const order = await buy(customer);
        confirmed.push({ order, atMs: Date.now() });
        await until('the card is charged', () => lostAtMs > 0 || isCharged(order.id));
      }
    };
    const before = cookies.map((cookie) => connect(world, site, cookie));
    for (const customer of before) {
      keepBuying(customer).catch((error) => lostAtMs > 0 || world.fail(error));
    }
    await until(
      'orders span several uploads',
      () => confirmed[0] && confirmed.at(-1)!.atMs - confirmed[0].atMs > LOAD_MS,
    );
    lostAtMs = Date.now();
    await runtime.destroy();
    await Promise.all(before.map((customer) => customer.close()));

    const [, resume] = /then run: (.*)/.exec(await deployment.restore())!;
    const newSite = await openSite(world);
    const customers = cookies.map((cookie) => connect(world, newSite, cookie));
    const allOrders = async () => (await Promise.all(customers.map(ordersOf))).flat();
    const restored = await allOrders();
    const lost = confirmed.filter(
      ({ order }) => !restored.some((it) => it.id === order.id && it.seats[0] === order.seats[0]),
    );
    const lossMs = lostAtMs - (lost[0]?.atMs ?? lostAtMs);
    assert(lossMs < MAX_LOSS_MS, `an order of ${lossMs} ms before the loss is missing`);
    const repeated = restored.filter(({ id, status }) => status === 'paying' && isCharged(id));
    assert(repeated.length > 0, 'no payment is repeated, so its key is not tested');

    const added = await Promise.all(customers.map(buy));
    assert.match(
      await deployment.onLaptop(resume!.replace('resume', 'status')),
      /paused because the cluster was restored/,
    );
    await deployment.onLaptop(resume!);
    await eventually(async () => assert((await allOrders()).every(({ status }) => status === 'paid')));
    const orders = await allOrders();
    assert.equal(orders.length, restored.length + added.length);
    for (const { id, amount, chargeId } of orders) {
      assert.deepEqual(
        [...charges.values()].filter(({ order }) => order === id),
        [{ chargeId, order: id, amount }],
      );
    }
    assert.equal(new Set([...charges.values()].map(({ order }) => order)).size, charges.size);
    test.diagnostic(
      `${confirmed.length} orders; lost ${lost.length}, of the last ${lossMs} ms; repeated ${repeated.length} payments; ` +
        `${charges.size} charges, of which ${charges.size - orders.length} are for lost orders`,
    );
  },
};

/** The provider outlives the machines. */
async function startProvider(world: World): Promise<Provider> {
  const provider = new Provider();
  const server = createServer(
    nodeListener(async (request) => {
      const response = await provider.handle(request);
      await setTimeout(ANSWER_MS);
      return response;
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  world.place.onClear(() => server.close().closeAllConnections());
  const url = await world.expose(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  world.project.write('credentials/env/production/worker.env', `PROVIDER_URL=${url}\n`);
  return provider;
}

async function logIn(site: Site, name: string): Promise<string> {
  const [cookie] = (await site.request('/login', JSON.stringify({ name }))).headers['set-cookie']!;
  assert.match(cookie!, /; Secure/);
  return cookie!.split(';')[0]!;
}

function connect(world: World, site: Site, Cookie: string): Customer {
  const customer = socketClient<typeof shop>(`https://${DOMAIN}/api`, {
    webSocket: (url, protocol) => site.openSocket(url, protocol, { Cookie }),
  });
  world.place.onClear(() => customer.close());
  return customer;
}

async function ordersOf(customer: Customer): Promise<Order[]> {
  const pages = [await customer.myOrders({})];
  while (pages.at(-1)!.next !== null) {
    pages.push(await customer.myOrders({ after: pages.at(-1)!.next }));
  }
  return pages.flatMap(({ rows }) => rows);
}
