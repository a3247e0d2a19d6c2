/** `node build/test/browser/playground-pictures-main.js [directory]`: takes the pictures of the playground again. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';
import { DESKTOP, hashOn, leaderOn, openPlayground } from './playground-page.ts';

const folder = process.argv[2] ?? join(ROOT, 'docs', 'pictures');
const PHONE = { width: 375, height: 960 };

const { page, visit, close } = await openPlayground();
try {
  const [ofThree, ofFive] = [await firstLeader(3), await firstLeader(5)];
  const cuts = ['0-1', '0-2', '1-2'].filter((link) => link.includes(`${ofThree}`)).map((link) => `cut.${link}@3400`);
  const killed = `members=5&do=kill.${ofFive}@3400`;
  await take('cut-link', `do=${cuts}&at=6035`, 'light', DESKTOP);
  await take('killed-leader', `${killed}&at=3650`, 'light', DESKTOP);
  await take('dark', `${killed},slow.1-3@5000,cut.2-4@5000&at=6040`, 'dark', DESKTOP);
  await take('phone', `${killed}&at=6040`, 'light', PHONE);
} finally {
  await close();
}

async function firstLeader(members: number): Promise<number> {
  await visit(`#members=${members}&at=2000`);
  return leaderOn(page);
}

async function take(name: string, story: string, colorScheme: 'light' | 'dark', size: typeof PHONE): Promise<void> {
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize(size);
  await visit(`#${story}`);
  await hashOn(page);
  // The borders of the members change their colours slowly.
  await page.evaluate('Promise.all(document.getAnimations().map(({ finished }) => finished)).then(() => {})');
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 85 });
  writeFileSync(join(folder, `playground-${name}.webp`), data, 'base64');
}
