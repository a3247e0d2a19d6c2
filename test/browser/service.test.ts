import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { ServiceClient } from '../../src/kit/mod.ts';
import type { shop } from '../kit/shop.ts';
import { Place } from '../robustness/place.ts';
import { checkThatFits, NARROW, type OpenPage, openPage, showPage, tabTo, WIDE } from './console-page.ts';
import { openShop, type ShopScene } from './shop-scene.ts';

const MARKUP = '<img src=x onerror="alert(1)">=1+1\x1b[31m\u202e';

/* A real browser, a real console and three real members of the shop. */
describe('A service in the console', { timeout: 540_000 }, () => {
  const place = new Place();
  let scene: ShopScene;
  let tickets: ServiceClient<typeof shop>;
  let opened: OpenPage;
  let page: Page;
  const entry = (key: string) => page.locator('.entry', { has: page.getByText(key, { exact: true }) });

  before(async () => {
    scene = await openShop(place);
    [opened, tickets] = await Promise.all([openPage(scene.readerUrl), scene.client('box office')]);
    place.onClear(opened.close);
    page = opened.page;
    await tickets.hold({ seat: 'A1', customer: 'ada' });
    await tickets.hold({ seat: 'A1', customer: 'grace' }).catch(() => {});
    await tickets.pay({ seat: 'A1', customer: 'ada' });
    await Promise.all(Array.from({ length: 50 }, (_, i) => tickets.hold({ seat: `B${i}`, customer: 'alan' })));
    await tickets.hold({ seat: 'Z1', customer: MARKUP });
  });
  after(() => place.clear());

  it('comes first, with its members, calls, rejections, topics and clients', async () => {
    await scene.client();
    await page.getByRole('heading', { level: 1, name: 'shop: 3 of 3 members' }).waitFor();
    await page.getByRole('row', { name: /^hold command [\d.]+ [\d.]+ .?s [\d.]+ .?s [\d.]+\s?%$/ }).waitFor();
    await page.getByRole('row', { name: /^TAKEN hold [\d.]+ 1$/ }).waitFor();
    for (const name of ['changes', 'box office', /^(service\.test|test-process-main) on ./]) {
      await page.getByRole('rowheader', { name }).waitFor();
    }
    const metrics = await (await fetch(new URL('metrics', scene.url))).text();
    assert.match(
      metrics,
      /^aeron_kit_rejections_total\{.*service_name="shop",kind="command",name="hold",code="TAKEN"\} 1$/m,
    );
  });

  it('leads from the state to the history of a value, to a call and to the state then, by keyboard alone', async () => {
    const follow = async (role: 'link' | 'button', name: string) => {
      await tabTo(page, page.getByRole(role, { name, exact: true }).last());
      await page.keyboard.press('Enter');
    };
    await follow('link', 'State');
    await follow('button', 'Next entries of seats');
    await entry('"B19"').waitFor();
    await tabTo(page, page.getByRole('searchbox', { name: 'Search the keys of seats' }));
    await page.keyboard.type('a1');
    await follow('button', '"A1"');
    await entry('isPaid').getByText('true').waitFor();
    await follow('link', 'History of seats.get("A1")');
    await page.getByText('newest first').waitFor();
    const calls = await page.locator('.calls > li').allInnerTexts();
    assert.equal(calls.length, 2);
    assert.match(calls[0]!, /pay .*"ada".* by box office.*isPaid false → true/s);
    assert.match(calls[1]!, /hold .* added .*isPaid: false/s);
    await follow('link', 'hold');
    await page.getByRole('heading', { name: /^Call \d+\.0/ }).waitFor();
    await follow('link', 'state after call');
    await page.getByRole('heading', { name: /as of/ }).waitFor();
    await entry('"A1"').getByText('isPaid: false').waitFor();
  });

  it('shows changes of the state as they happen, read from a follower', async () => {
    await page.goto(`${new URL(scene.url).origin}/#state?path=seats.get("C1")`);
    await page.getByText(/^seats.get\("C1"\) does not exist at /).waitFor();
    await tickets.hold({ seat: 'C1', customer: 'barbara' });
    await entry('customer').getByText('"barbara"').waitFor();
    assert.match((await page.locator('option:checked').textContent())!, /^member \d, follower$/);
  });

  it('runs no code of a path, and says when a moment is before the log', async () => {
    await page.getByLabel('Path').fill('seats.delete("A1")');
    await page.getByRole('button', { name: 'Show' }).click();
    await page.getByText(/it is not code/).waitFor();
    assert.equal(await tickets.isFree('A1'), false);
    await page.getByLabel('As of').fill('2001-02-03T04:05:06');
    await page.getByRole('button', { name: 'Show' }).click();
    await page
      .getByRole('alert')
      .getByText(/2001-02-03 04:05:06.* is before the beginning of the log/)
      .waitFor();
  });

  it('lists all calls in pages, with rejections, and shows markup and control characters as text', async () => {
    await showPage(page, 'History');
    await page.getByText('"<img src=x onerror=\\"alert(1)\\">=1+1\\u001b[31m\\u202e"').first().waitFor();
    assert.equal(await page.locator('img').count(), 0);
    for (const older of ['B26', 'B1"']) {
      await page.getByRole('link', { name: 'Earlier calls' }).click();
      await page.getByText(older).first().waitFor();
    }
    await page.getByText('rejected with TAKEN { isPaid: false }').waitFor();
  });

  it('fits on a phone, and logs no error', async () => {
    for (const [name, content] of [
      ['Service', 'table'],
      ['State', '.inside .entry'],
      ['History', '.calls li'],
    ] as const) {
      await showPage(page, name);
      await page.locator(content).first().waitFor();
      await checkThatFits(page, NARROW);
      await checkThatFits(page, WIDE);
    }
    assert.deepEqual(opened.complaints, []);
  });
});
