import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { ROOT } from '../../scripts/run.ts';
import { NARROW, WIDE } from './console-page.ts';

const FOLDER = join(ROOT, 'docs', 'pictures');
const REDRAWN_MS = 2_000;

/** Takes a light, a dark and a narrow picture. */
export async function takeEachLook(
  page: Page,
  name: string,
  height = WIDE.height,
  narrowHeight = height,
): Promise<void> {
  for (const [look, colorScheme, { width }] of [
    ['light', 'light', WIDE],
    ['dark', 'dark', WIDE],
    ['narrow', 'light', NARROW],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: look === 'narrow' ? narrowHeight : height });
    // Plots are drawn again in other colours.
    await sleep(REDRAWN_MS);
    await take(page, `${name}-${look}`);
  }
  await page.setViewportSize(WIDE);
}

/** WebP takes a third of the space of PNG. */
export async function take(page: Page, name: string): Promise<void> {
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 75 });
  writeFileSync(join(FOLDER, `console-${name}.webp`), data, 'base64');
}
