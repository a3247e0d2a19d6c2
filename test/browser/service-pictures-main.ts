/**
 * `node build/test/browser/service-pictures-main.js`: takes the pictures of docs/operate/monitoring.md that show the shop of
 * docs/build/services.md.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Place } from '../robustness/place.ts';
import { openPage, showPage } from './console-page.ts';
import { openShop, type ShopScene } from './shop-scene.ts';
import { takeEachLook } from './take-picture.ts';

const CUSTOMERS = ['ada', 'grace', 'alan', 'edsger', 'barbara', 'donald', 'leslie', 'frances'];
const PAUSE_MS = 4_000;

type Tickets = Awaited<ReturnType<ShopScene['client']>>;

const place = new Place();
try {
  const scene = await openShop(place);
  const { page, close } = await openPage(scene.url);
  place.onClear(close);
  const [web, boxOffice, map] = await Promise.all(['web shop', 'box office', 'seat map'].map(scene.client));
  // Grace does not pay, so that the seat is free again after two minutes, and Ada gets it.
  await web!.hold({ seat: 'A12', customer: 'grace' });
  startSelling(web!, boxOffice!, map!);
  for (const [seat, customer] of Object.entries({ A1: 'alan', A10: 'barbara', A11: 'barbara', A14: 'leslie' })) {
    await web!.hold({ seat, customer });
    await web!.pay({ seat, customer });
  }
  while (!(await boxOffice!.isFree('A12'))) {
    await sleep(PAUSE_MS);
  }
  await boxOffice!.hold({ seat: 'A12', customer: 'ada' });
  await sleep(PAUSE_MS);
  await boxOffice!.pay({ seat: 'A12', customer: 'ada' });
  await showPage(page, 'Service');
  await takeEachLook(page, 'service', 760);

  await showPage(page, 'State');
  await page.getByRole('searchbox').fill('A1');
  await page.getByRole('button', { name: '"A12"' }).click();
  await page.getByRole('heading', { name: /^The state/ }).click();
  await takeEachLook(page, 'state', 570, 860);

  await page.getByRole('link', { name: 'History of seats.get("A12")', exact: true }).click();
  await page.getByText('newest first').waitFor();
  await takeEachLook(page, 'history', 570, 860);

  await page.getByRole('link', { name: 'hold' }).first().click();
  await page.getByRole('heading', { name: /^Call/ }).waitFor();
  await takeEachLook(page, 'call', 340, 560);
} finally {
  await place.clear();
}
process.exit(0);

function startSelling(web: Tickets, boxOffice: Tickets, map: Tickets): void {
  const pick = (count: number) => Math.floor(Math.random() * count);
  const anySeat = () => `${String.fromCharCode(66 + pick(25))}${1 + pick(800)}`;
  const buy = async (tickets: Tickets) => {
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
  repeat(20, () => buy(web));
  repeat(250, () => buy(boxOffice));
  repeat(8, () => map.isFree(anySeat()));
  void (async () => {
    for await (const _ of map.follow('changes')) {
      // The page shows that somebody follows.
    }
  })().catch(() => {});
}
