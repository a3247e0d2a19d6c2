import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { chromium } from 'playwright-core';
import { ROOT } from '../../scripts/run.ts';
import { SimulatedService } from '../kit/simulated-service.ts';
import { board } from '../kit/sockets/board.ts';
import { keepRunning, listen } from '../kit/sockets/gateways.ts';
import { findChromium } from './chromium.ts';

const PATIENCE_MS = 90_000;

describe('A page with more subscriptions than the browser has connections', { timeout: 400_000 }, () => {
  it('still makes calls with either client, while another origin is refused', async (test) => {
    const browser = await chromium.launch({ executablePath: findChromium(), timeout: PATIENCE_MS });
    test.after(() => browser.close());
    const service = new SimulatedService(board, { seed: 1, memberCount: 1 });
    const client = await service.connect<typeof board>();
    const authenticate = ({ headers }: Request) => ({ id: `${headers.get('cookie')}` });
    const [own, foreign] = [await listen(test, client, { authenticate }), await listen(test, client)];
    test.after(keepRunning(service));
    const bundle = readFileSync(join(ROOT, 'build/dist/kit-browser.js'), 'base64');
    const page = await browser.newPage();
    const run = async (origin: string, code: string) => {
      await page.goto(`${origin}/healthz`, { timeout: PATIENCE_MS });
      return page.evaluate(`import('data:text/javascript;base64,${bundle}').then(async (kit) => { ${code} })`);
    };

    for (const create of ['socketClient', 'httpClient']) {
      const code = `
        document.cookie = 'user=ada';
        const client = kit.${create}('/');
        const messages = [];
        for (let i = 0; i < 20; i++) {
          await new Promise((onStart) => messages.push(client.follow('said', { onStart })[Symbol.asyncIterator]().next()));
        }
        const me = await kit.watch(client).me().next();
        await client.say({ text: me.value });
        return (await Promise.all(messages)).map(({ value }) => value);`;
      assert.deepEqual(await run(own.url, code), Array(20).fill('user=ada'));
    }
    const refusal = await run(foreign.url, `return kit.socketClient('${own.url}').me().catch(({ code }) => code);`);
    assert.equal(refusal, 'FORBIDDEN_ORIGIN');
  });
});
