import type { Page } from 'playwright-core';
import { playgroundFiles } from '../../scripts/site/playground-files.ts';
import { servePlayground } from '../../scripts/site/playground-server.ts';
import { type OpenPage, openPage } from './console-page.ts';

export const DESKTOP = { width: 1360, height: 940 };

export interface OpenPlayground extends OpenPage {
  /** Loads the page again, with what follows the `/` of its address. */
  visit(address: string): Promise<void>;
}

/** Builds and serves the playground, and opens it in a browser of its own. */
export async function openPlayground(): Promise<OpenPlayground> {
  const server = await servePlayground(await playgroundFiles(), 0);
  try {
    const opened = await openPage(`${server.url}#at=0`);
    await opened.page.setViewportSize(DESKTOP);
    return {
      ...opened,
      visit: async (address) => {
        await opened.page.goto('about:blank');
        await opened.page.goto(server.url + address);
      },
      close: () => opened.close().finally(() => server.close()),
    };
  } catch (error) {
    server.close();
    throw error;
  }
}

/** Waits until the page says that a member leads, and returns its id. */
export async function leaderOn(page: Page, other?: number): Promise<number> {
  const name = new RegExp(`^Member (?!${other})\\d leads$`);
  return Number(/\d/.exec((await page.getByRole('heading', { name }).textContent())!)![0]);
}

/** Waits until time stands still and the worker has come there, and returns the trace hash. */
export async function hashOn(page: Page): Promise<string> {
  return (await page.getByLabel('Trace hash').textContent())!;
}

export function press(page: Page, name: string): Promise<void> {
  return page.getByRole('button', { name, exact: true }).click();
}
