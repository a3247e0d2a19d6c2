/**
 * `node build/test/browser/service-pictures-main.js`: takes the pictures of docs/console.md that show the shop of
 * docs/replicated-service.md.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Place } from '../robustness/place.ts';
import { openPage, showPage } from './console-page.ts';
import { openShop, type ShopScene } from './shop-scene.ts';
import { takeEachLook } from './take-picture.ts';

const CUSTOMERS = ['ada', 'grace', 'alan', 'edsger', 'barbara', 'donald', 'leslie', 'frances'];
/** Until the plot shows something. */
const HISTORY_MS = 25_000;

const place = new Place();
try {
  const scene = await openShop(place);
  const { page, close } = await openPage(scene.url);
  place.onClear(close);
  await startSelling(scene);
  await sleep(HISTORY_MS);
  await showPage(page, 'Service');
  await takeEachLook(page, 'service', 760);
} finally {
  await place.clear();
}
process.exit(0);

async function startSelling(scene: ShopScene): Promise<void> {
  const [web, boxOffice, map] = await Promise.all(['web shop', 'box office', 'seat map'].map(scene.client));
  const pick = (count: number) => Math.floor(Math.random() * count);
  const anySeat = () => `${String.fromCharCode(66 + pick(25))}${1 + pick(200)}`;
  const buy = async (tickets: typeof web & {}) => {
    const order = { seat: anySeat(), customer: CUSTOMERS[pick(CUSTOMERS.length)]! };
    await tickets.hold(order);
    if (pick(4) > 0) {
      await tickets.pay(order);
    }
  };
  const repeat = (intervalMs: number, call: () => Promise<unknown>) => {
    const timer = setInterval(() => call().catch(() => {}), intervalMs);
    place.onClear(() => clearInterval(timer));
  };
  repeat(20, () => buy(web!));
  repeat(250, () => buy(boxOffice!));
  repeat(8, () => map!.isFree(anySeat()));
  void (async () => {
    for await (const _ of map!.follow('changes')) {
      // The page shows that somebody follows.
    }
  })().catch(() => {});
}
