import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { describeLog } from '../kit/history/served.ts';
import { QUESTION } from '../kit/sql/conduit.ts';
import { type Conduit, startConduit } from '../kit/sql/conduit-cluster.ts';
import { freePort } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { checkThatFits, NARROW, type OpenPage, openPage, showPage, tabTo, WIDE } from './console-page.ts';

/* A real browser, a real console and a real member. */
describe('The SQL page of the console', () => {
  const place = new Place();
  let conduit: Conduit;
  let opened: OpenPage;
  let page: Page;
  let token: string;

  const editor = (): Locator => page.getByRole('textbox', { name: /^Statement/ });
  const cell = (name: string): Locator => page.getByRole('cell', { name, exact: true });
  const status = (text: string | RegExp): Promise<void> =>
    page.getByRole('main').getByRole('status').getByText(text, { exact: true }).waitFor();
  const run = async (statement: string): Promise<void> => {
    await editor().fill(statement);
    await page.keyboard.press('Control+Enter');
  };

  before(async () => {
    conduit = await startConduit(place, 1);
    await conduit.grow(2000);
    const child = place.aeron(['console', '--listen', `127.0.0.1:${freePort()}`, conduit.cluster.dir]);
    const url = new URL(/ (http:\S+)/.exec(await child.line(/^For readers/))![1]!);
    token = url.hash.replace('#token=', '');
    opened = await openPage(url.origin);
    place.onClear(opened.close);
    page = opened.page;
  });
  after(() => place.clear());

  it("needs a reader's token, and then lists the tables with links to their rows", async () => {
    await showPage(page, 'SQL');
    await page.getByLabel(/^Token/).fill(token);
    await page.keyboard.press('Enter');
    await page.getByText('id, username, bio, isActive, points, wei', { exact: true }).waitFor();
    await tabTo(page, page.getByRole('link', { name: 'users' }));
    await page.keyboard.press('Enter');
    await status('20 rows');
    assert.equal(await editor().inputValue(), 'select * from "users" limit 25');
    await cell('line\\x0abreak \\x1b[31m').first().waitFor();
    assert.doesNotMatch(await page.content(), /secret|passwordHash/);
    await checkThatFits(page, NARROW);
    await page.setViewportSize(WIDE);
  });

  it('runs a statement by keyboard, at an address that can be shared', async () => {
    await run(QUESTION);
    await status('10 rows');
    assert.deepEqual(await page.getByRole('columnheader').allTextContents(), ['username', 'favorites']);
    assert.equal(await page.locator('textarea:focus').count(), 1);
    await page.reload();
    await status('10 rows');
    assert.equal(await editor().inputValue(), QUESTION);
    await page.goBack();
    await status('20 rows');
    assert.equal(await editor().inputValue(), 'select * from "users" limit 25');
  });

  it('runs it again on the present state, or on a past one', async () => {
    await run('select count(*) from articles');
    await cell('2000').waitFor();
    const { position } = describeLog(conduit).last;
    await conduit.grow(1000);
    await page.getByRole('button', { name: 'Run' }).click();
    await cell('3000').waitFor();
    await page.goto(`${page.url()}&position=${position}`);
    await cell('2000').waitFor();
  });

  it('shows markup as text, explains a mistake, and cuts a long result', async () => {
    const markup = '<img src=x onerror=alert(1)>';
    await run(`select '${markup}' as "${markup}"`);
    await cell(markup).waitFor();
    await run(`select * from "${markup}"`);
    await page
      .getByRole('alert')
      .getByText(`no table '${markup}'. The tables are: users, articles, favorites.`)
      .waitFor();
    assert.equal(await page.getByRole('img').count(), 0);
    await run('select id from articles');
    await status(/^The first 500 rows\./);
    assert.deepEqual(opened.complaints, []);
  });
});
