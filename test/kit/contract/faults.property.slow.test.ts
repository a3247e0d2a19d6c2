import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CallError } from '../../../src/kit/mod.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { type Device, LOGINS, play, type Scene } from './scene.ts';

const FIRST_SEED = Number(process.env['PROPERTY_SEED'] ?? 1);
const SEEDS = Number(process.env['PROPERTY_RUNS'] ?? 1);
const STEPS = 80;
const FAULTS = ['offline', 'lost replies', 'lost replies', 500, 502, 521] as const;

interface Order {
  readonly item: string;
  readonly user: string;
  /** The order's number, or the outcome of the error. */
  readonly end: Promise<number | string>;
}

/** Uses a device under faults, and returns its orders once all its calls have settled. */
async function use(name: string, device: Device, draw: Draw, { sleep }: Scene): Promise<Order[]> {
  const orders: Order[] = [];
  const queries: Array<Promise<unknown>> = [];
  const outcomeOf = (error: unknown) => (error instanceof CallError ? error.outcome : assert.fail(error as Error));
  let user = 'ada';
  for (let step = 0; step < STEPS; step++) {
    if (draw.chance(0.25)) device.setFault(draw.chance(0.6) ? undefined : draw.pick(FAULTS));
    if (draw.chance(0.08)) {
      // A client cannot notice a cookie that changes and changes back while it is offline.
      user = name.includes('cookie') ? `user ${step}` : draw.pick(['ada', 'bob', 'eve']);
      device.logIn(user);
    }
    if (!name.startsWith('httpClient') && draw.chance(0.3)) {
      const isLater = (order: string) => Number(order.split(`: ${name} #`)[1]) >= step;
      queries.push(device.orders().then((seen) => assert.deepEqual(seen.filter(isLater), []), outcomeOf));
    }
    const item = `${name} #${step}`;
    orders.push({ item, user, end: device.buy(item).catch(outcomeOf) });
    if (draw.chance(0.7)) await sleep(draw.magnitude(1, 2000));
  }
  device.setFault(undefined);
  await Promise.all([...queries, ...orders.map(({ end }) => end)]);
  // A device may have been offline throughout. Once it has learned its user, its calls must succeed again.
  await device.orders().catch(outcomeOf);
  const item = `${name} #${STEPS}`;
  return [...orders, { item, user, end: Promise.resolve(await device.buy(item)) }];
}

describe('clients under lost replies, proxy errors, token expiry, user changes, failovers and deploys', () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    it(`apply each command at most once and for its user, settle each call, and keep watches current: seed ${seed}`, () =>
      play(seed, 3, async (scene) => {
        const draw = Draw.seeded(seed, 'clients');
        scene.issuer.lifetimeMs = draw.between(3000, 10_000);
        const devices = new Map([['connect', await scene.device('connect', { giveUpAfter: '15s' })]]);
        for (const kind of ['httpClient', 'socketClient'] as const) {
          for (const login of LOGINS) {
            devices.set(`${kind} with ${login}`, await scene.device(kind, { login, giveUpAfter: '15s' }));
          }
        }
        const watches = [...devices.values()].map((device) => ({
          fee: device.watch('fee'),
          orders: device.watch('orders'),
        }));
        await Promise.all(watches.map(({ fee }) => scene.shows(fee, 1)));

        const used = Promise.all([...devices].map(([name, device]) => use(name, device, draw.fork(name), scene)));
        for (const fee of [2, 3]) {
          await scene.sleep(draw.between(0, 3000));
          await scene.failOver();
          await scene.sleep(draw.between(0, 3000));
          await scene.deploy(fee);
        }
        const made = await used;

        const applied = await scene.direct.orders();
        for (const orders of made) {
          const ends = await Promise.all(orders.map(({ end }) => end));
          for (const [index, { item, user }] of orders.entries()) {
            const end = ends[index]!;
            const found = applied.filter((order) => order.endsWith(`: ${item}`));
            const isApplied = typeof end === 'number' || (end === 'unknown' && found.length > 0);
            assert.deepEqual(found, isApplied ? [`${user}: ${item}`] : []);
            if (typeof end === 'number') assert.equal(applied[end - 1], found[0]);
          }
        }
        for (const { fee, orders } of watches) {
          await scene.shows(fee, 3);
          await scene.shows(orders, applied);
          const lengths = orders.values.map((value) => (value as string[]).length);
          assert.deepEqual(
            lengths,
            [...new Set(lengths)].sort((a, b) => a - b),
          );
        }
      }));
  }
});
