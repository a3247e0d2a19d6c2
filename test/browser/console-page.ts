import assert from 'node:assert/strict';
import { chromium, type Locator, type Page } from 'playwright-core';
import { findChromium } from './chromium.ts';

export const WIDE = { width: 1000, height: 640 };
export const NARROW = { width: 375, height: 640 };
/** What takes a second here may take a minute on a machine that is busy with something else. */
const PATIENCE_MS = 90_000;

export interface OpenPage {
  readonly page: Page;
  /** Its errors, and the addresses of what it has loaded from elsewhere. */
  readonly complaints: readonly string[];
  close(): Promise<void>;
}

/** Opens the page of a console in a browser of its own. */
export async function openPage(url: string): Promise<OpenPage> {
  const browser = await chromium.launch({ executablePath: findChromium(), timeout: PATIENCE_MS });
  const page = await browser.newPage({ viewport: WIDE, reducedMotion: 'reduce' });
  page.setDefaultTimeout(PATIENCE_MS);
  const complaints: string[] = [];
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (message) => message.type() === 'error' && complaints.push(message.text()));
  page.on(
    'request',
    (request) => new URL(request.url()).origin === new URL(url).origin || complaints.push(request.url()),
  );
  await page.goto(url);
  return { page, complaints, close: () => browser.close() };
}

export const PAGES = ['Cluster', 'Streams', 'Archive', 'Errors', 'Counters'] as const;

/** Follows the link to one of the pages, and waits for it. */
export async function showPage(
  page: Page,
  name: (typeof PAGES)[number] | 'Service' | 'State' | 'History' | 'SQL',
): Promise<void> {
  if (name === 'Streams' || name === 'Counters') {
    await page.getByRole('link', { name: 'Aeron details' }).click();
  }
  await page.getByRole('navigation').getByRole('link', { name }).click();
  await page.getByRole('main', { name }).waitFor();
}

/** Presses the tab key until an element has the focus. */
export async function tabTo(page: Page, target: Locator): Promise<void> {
  await target.waitFor();
  for (let presses = 0; (await target.and(page.locator(':focus')).count()) === 0; presses++) {
    assert.ok(presses < 200, `${target} cannot be reached by keyboard`);
    await page.keyboard.press('Tab');
  }
}

/** Waits until the page says who leads. */
export async function leaderOn(page: Page): Promise<number> {
  const headline = await page.getByRole('heading', { level: 1, name: /^Member \d leads$/ }).textContent();
  return Number(/\d/.exec(headline!)![0]);
}

/** Gives the page another size. What is on it has to fit then, because a phone should not have to scroll sideways. */
export async function checkThatFits(page: Page, viewport: typeof NARROW): Promise<void> {
  const widthOf = () =>
    page.locator('body').evaluate((body) => (body as unknown as { scrollWidth: number }).scrollWidth);
  await page.setViewportSize(viewport);
  // Plots take their new size some frames later.
  for (let checks = 0; checks < 100 && (await widthOf()) > viewport.width; checks++) {
    await page.waitForTimeout(50);
  }
  const width = await widthOf();
  assert.ok(width <= viewport.width, `${page.url()}: ${width} pixels on a screen of ${viewport.width}`);
}
