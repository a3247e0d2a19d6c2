import assert from 'node:assert/strict';
import { it } from 'node:test';
import { chromium } from 'playwright-core';
import { ConsoleServer, Watcher } from '../../src/console/mod.ts';
import { observation } from '../console/observations.ts';
import { findChromium } from './chromium.ts';

const PATIENCE_MS = 90_000;

it('The console logs in with the printed URL, or with its form', async (t) => {
  const watcher = new Watcher(() => observation(), []);
  const server = await ConsoleServer.start({
    watcher,
    host: '127.0.0.1',
    port: 0,
    token: 'right',
    monitorToken: 'other',
  });
  t.after(() => server.close());
  const browser = await chromium.launch({ executablePath: findChromium(), timeout: PATIENCE_MS });
  t.after(() => browser.close());
  for (const hash of ['#token=right', '#token=wrong']) {
    const page = await browser.newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    const live = page.waitForResponse(`${server.url}live`);
    await page.goto(server.url + hash, { waitUntil: 'commit' });
    if (hash === '#token=wrong') {
      await page.getByText('The token is missing or wrong').waitFor();
      await page.getByLabel('Token').fill('right');
      await page.getByRole('button').click();
    }
    assert.equal((await live).status(), 200);
    assert.equal(await page.evaluate("sessionStorage.getItem('token')"), 'right');
    assert.doesNotMatch(page.url(), /token/);
  }
});
