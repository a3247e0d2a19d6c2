/**
 * `node build/test/browser/service-pictures-main.js`: takes the pictures of docs/operate/monitoring.md that show the shop of
 * docs/build/services.md.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { ROOT } from '../../scripts/run.ts';
import { Place } from '../robustness/place.ts';
import { leaderOn, openPage, showPage, WIDE } from './console-page.ts';
import { openShop, type ShopScene } from './shop-scene.ts';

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
  await take(page, 'service', 760);

  await showPage(page, 'State');
  await page.getByRole('searchbox').fill('A1');
  await page.getByRole('button', { name: '"A12"' }).click();
  await page.getByRole('heading', { name: /^The state/ }).click();
  await take(page, 'state', 570);

  await page.getByRole('link', { name: 'History of seats.get("A12")', exact: true }).click();
  await page.getByText('newest first').waitFor();
  await take(page, 'history', 570);

  await showPage(page, 'Cluster');
  const leader = await leaderOn(page);
  await scene.members.processes[leader]!.kill('SIGKILL');
  await page.getByRole('link', { name: `Member ${leader} is not running` }).waitFor();
  await page.getByRole('heading', { level: 1, name: new RegExp(`^Member [^${leader}] leads$`) }).waitFor();
  await take(page, 'failover', 860);
} finally {
  await place.clear();
}
process.exit(0);

async function take(page: Page, name: string, height: number): Promise<void> {
  await page.setViewportSize({ ...WIDE, height });
  // Plots are redrawn after a resize.
  await sleep(PAUSE_MS);
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 75 });
  writeFileSync(join(ROOT, 'docs', 'pictures', `console-${name}.webp`), data, 'base64');
}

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
