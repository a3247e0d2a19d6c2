import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { chromium, type Page } from 'playwright-core';
import type { bank } from '../../samples/http/bank.ts';
import { httpClient } from '../../src/kit/remote/mod.ts';
import { BankProcesses } from '../kit/http/bank-processes.ts';
import { Place } from '../robustness/place.ts';
import { findChromium } from './chromium.ts';

const PATIENCE_MS = 90_000;
const CLICKS = 20;

describe('The page of samples/http', { timeout: 400_000 }, () => {
  const place = new Place();
  after(() => place.clear());

  it('deposits one coin for each click, while the page, the gateway and the leader die', async () => {
    const processes = new BankProcesses(place);
    await processes.start();
    const gateway = await processes.gateway('node');
    const client = httpClient<typeof bank>(gateway.url);
    const browser = await chromium.launch({ executablePath: findChromium(), timeout: PATIENCE_MS });
    place.onClear(() => browser.close());
    const context = await browser.newContext();
    context.setDefaultTimeout(PATIENCE_MS);
    const errors: string[] = [];
    const open = async () => {
      const page = await context.newPage();
      page.on('pageerror', (error) => errors.push(error.message));
      await page.goto(gateway.origin);
      return page;
    };
    let clicks = 0;
    const click = async (page: Page) => {
      clicks += CLICKS;
      await page.evaluate(`for (let i = 0; i < ${CLICKS}; i++) document.querySelector('button').click()`);
    };
    const checkSum = async (page: Page) => {
      await page.getByText(/^Deposits under way: 0$/).waitFor();
      assert.equal(await client.balance('ada'), BigInt(clicks));
      await page.getByRole('heading', { name: `ada has ${clicks} coins` }).waitFor();
    };

    // The first page gets none of its answers, and is closed when its deposits have been applied.
    const first = await open();
    await first.route('**/deposit', (route) =>
      route.fetch().then(
        () => {},
        () => {},
      ),
    );
    await click(first);
    await first.getByRole('heading', { name: `ada has ${CLICKS} coins` }).waitFor();
    await first.getByText(`Deposits under way: ${CLICKS}`).waitFor();
    await first.close();
    const second = await open();
    await checkSum(second);

    await click(second);
    await Promise.all([gateway.restart(), click(second)]);
    await checkSum(second);

    await click(second);
    await Promise.all([processes.killLeader(), click(second)]);
    await Promise.all([second.close(), gateway.restart()]);
    await checkSum(await open());
    assert.deepEqual(errors, []);

    // Another port of the same machine is another origin.
    const foreign = await context.newPage();
    await foreign.goto((await processes.gateway('node')).origin);
    const body = '{"account":"ada","amount":{"$bigint":"1"}}';
    const answer = foreign.waitForResponse(`${gateway.url}/deposit`);
    await foreign.evaluate(
      `fetch('${gateway.url}/deposit', { method: 'POST', mode: 'no-cors', body: '${body}' }).then(() => {})`,
    );
    assert.equal((await answer).status(), 403);
  });
});
