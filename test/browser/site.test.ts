import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { codeBlocksOf } from '../../scripts/site/code-blocks.ts';
import { checkThatFits, NARROW, type OpenPage, openPage, WIDE } from './console-page.ts';
import { type ServedSite, serveSite } from './serve-site.ts';

/** Search terms, and the titles of the pages that they must find. */
const SEARCHES = {
  failover: 'Failover',
  'rolling upgrade': 'Change running code',
  rollback: 'Change running code',
  fsync: 'Guarantees',
  'point-in-time recovery': 'Backup and disaster recovery',
  'disaster recovery': 'Backup and disaster recovery',
  troubleshooting: 'Troubleshooting',
  linearizability: 'Guarantees',
  Kubernetes: 'Containers and Kubernetes',
  docker: 'Containers and Kubernetes',
  http: 'HTTP gateway',
};

describe('The site, below any path', () => {
  let site: ServedSite;
  let opened: OpenPage;
  let page: Page;
  before(async () => {
    site = await serveSite();
    opened = await openPage(site.url);
    page = opened.page;
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  });
  // No page has an error, misses a file or loads one from elsewhere.
  afterEach(() => assert.deepEqual(opened.complaints, []));
  after(async () => {
    await opened?.close();
    site?.close();
  });

  const untilAlive = () => page.waitForFunction('document.querySelector("#app").__vue_app__');
  const heading = (name: string) => page.getByRole('heading', { level: 1, name }).waitFor();
  const copy = async (text: string) => {
    const block = page.locator('div[class*="language-"]', { hasText: text }).first();
    await block.hover();
    await block.locator('button.copy').click();
    await block.locator('button.copied').waitFor();
    return page.evaluate<string>('navigator.clipboard.readText()');
  };

  it('begins with the program of the README, shows its types, and copies it without them', async () => {
    await untilAlive();
    await page
      .locator('[data-type]', { hasText: /^tickets/ })
      .last()
      .hover();
    await page.getByRole('tooltip', { name: 'tickets: number' }).waitFor();
    assert.equal(await copy('defineService'), codeBlocksOf('README.md')[0]!.code.trimEnd());
  });

  it('has a cluster on the first page, which elects a leader', async () => {
    await page.locator('iframe').scrollIntoViewIfNeeded();
    await page
      .frameLocator('iframe')
      .getByRole('heading', { name: /^Member \d leads$/ })
      .waitFor();
  });

  it('leads from guide to guide, and copies a command without its prompt and output', async () => {
    await page.getByRole('link', { name: 'Get started' }).click();
    await heading('Quick start');
    assert.equal(await copy('member 2 has started'), 'npm start');
    const next = page.locator('.pager-link.next');
    const title = await next.locator('.title').innerText();
    await next.click();
    await heading(title);
  });

  for (const [term, title] of Object.entries(SEARCHES)) {
    it(`leads from the first search result for "${term}" to "${title}"`, async () => {
      await page.goto(`${site.url}docs/index.html`);
      await page.evaluate('sessionStorage.clear()');
      await untilAlive();
      await page.getByRole('button', { name: 'Search' }).click();
      await page.getByRole('searchbox').fill(term);
      await page.locator('a.result').first().click();
      await heading(title);
    });
  }

  it('has the API reference beside the guides, with a way back', async () => {
    await page.setViewportSize({ ...WIDE, width: 1280 });
    await page.getByRole('link', { name: 'API', exact: true }).click();
    await page.getByRole('link', { name: 'aeron-ts/kit', exact: true }).first().click();
    await page.getByRole('link', { name: 'Guides' }).click();
    await heading('Documentation');
  });

  it('fits on a phone, and shows placeholders as text', async () => {
    await page.setViewportSize(NARROW);
    for (const path of [
      '',
      'docs/start/is-it-for-me.html',
      'docs/reference/configuration.html',
      'docs/reference/cluster-tool.html',
    ]) {
      await page.goto(site.url + path);
      await checkThatFits(page, NARROW);
    }
    assert.match(await page.locator('main').innerText(), /cluster-tool <cluster-dir> <command>/);
  });
});
