/** `node build/test/browser/site-pictures-main.js <folder>`: takes pictures of build/site, light, dark and on a phone. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openPage } from './console-page.ts';
import { serveSite } from './serve-site.ts';

const LOOKS = [
  ['light', 'light', { width: 1440, height: 900 }],
  ['dark', 'dark', { width: 1440, height: 900 }],
  ['phone', 'light', { width: 375, height: 740 }],
] as const;
/** Until fonts have loaded and animations have ended. */
const SETTLED_MS = 1_000;

const folder = process.argv[2];
if (folder === undefined) {
  throw new Error('name the folder for the pictures');
}
const site = await serveSite();
const { page, close } = await openPage(site.url);
try {
  for (const [look, colorScheme, viewport] of LOOKS) {
    const take = async (name: string, fullPage = false) => {
      await sleep(SETTLED_MS);
      await page.screenshot({ path: join(folder, `${name}-${look}.png`), fullPage });
    };
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    await page.goto(site.url);
    await page.locator('iframe').scrollIntoViewIfNeeded();
    await page
      .frameLocator('iframe')
      .getByText(/^[1-9]\d* done$/)
      .waitFor();
    await page.evaluate('scrollTo(0, 0)');
    await take('first-page', true);
    await page.goto(`${site.url}docs/build/services.html`, { waitUntil: 'networkidle' });
    await page
      .locator('[data-type]', { hasText: /^taken/ })
      .first()
      .hover();
    await take('guide');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill('docker');
    await page.locator('a.result').first().waitFor();
    await take('search');
  }
} finally {
  await close();
  site.close();
}
