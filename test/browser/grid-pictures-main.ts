/** `node build/test/browser/grid-pictures-main.js`: takes the picture of a table for docs/operate/history.md. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';
import { Place } from '../robustness/place.ts';
import { openArena } from './arena-console.ts';
import { openPage, WIDE } from './console-page.ts';

const place = new Place();
try {
  const { url } = await openArena(place);
  const { page, close } = await openPage(url);
  place.onClear(close);
  await page.getByRole('heading', { level: 1 }).waitFor();
  await page.goto(`${new URL(url).origin}/#state?path=tickets&by=byOwner&find1=ada&find2=2026-01-31`);
  await page.getByRole('table').waitFor();
  await page.setViewportSize({ ...WIDE, height: 700 });
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 75 });
  writeFileSync(join(ROOT, 'docs', 'pictures', 'console-table.webp'), data, 'base64');
} finally {
  await place.clear();
}
process.exit(0);
