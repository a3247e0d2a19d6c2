import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { Place } from '../robustness/place.ts';
import { openArena } from './arena-console.ts';
import { checkThatFits, NARROW, type OpenPage, openPage, tabTo, WIDE } from './console-page.ts';

const MARKUP = '<img src=x onerror="alert(1)">\x1b[31m\u202e';

/* A real browser, a real console and a real member. test/kit/history/look-up.test.ts counts the rows that a page reads. */
describe('A table with a million rows in the console', () => {
  const place = new Place();
  let arena: Awaited<ReturnType<typeof openArena>>;
  let opened: OpenPage;
  let page: Page;
  const questions = new Set<string>();

  const status = (text: string | RegExp): Promise<void> =>
    page.getByRole('main').getByRole('status').getByText(text, { exact: true }).waitFor();
  const keys = (): Promise<string[]> => page.getByRole('rowheader').allInnerTexts();
  const visit = (query: string): Promise<unknown> => page.goto(`${new URL(arena.url).origin}/#state?${query}`);
  const press = async (target: Locator): Promise<void> => {
    await tabTo(page, target);
    await page.keyboard.press('Enter');
  };
  const named = (role: 'link' | 'button' | 'searchbox', name: string): Locator =>
    page.getByRole(role, { name, exact: true });

  before(async () => {
    arena = await openArena(place);
    opened = await openPage(arena.url);
    place.onClear(opened.close);
    page = opened.page;
    page.on('request', (request) => {
      if (request.postData()?.includes('"kind":"state"')) {
        questions.add(request.postData()!);
      }
    });
  });
  after(() => place.clear());

  it('has a column for each field, and pages in both directions by keyboard', async () => {
    await press(named('link', 'State'));
    await page.getByText('Table, 1,000,000 rows').waitFor();
    await press(named('link', 'tickets'));
    await status('1–25 of 1,000,000 rows');
    const columns = await page.getByRole('columnheader').allTextContents();
    assert.deepEqual(columns, ['id', 'owner', 'boughtAt', 'seat', 'cents', 'isPaid', 'note', 'History']);
    await page.getByRole('row', { name: /^1 alan 2026-01-01T00:00:15.000Z B1 7000n true null / }).waitFor();
    await press(named('button', 'Next'));
    await status('26–50 of 1,000,000 rows');
    await page.keyboard.press('Enter');
    await status('51–75 of 1,000,000 rows');
    await press(named('button', 'Last'));
    await status('999,976–1,000,000 of 1,000,000 rows');
    assert.equal((await keys()).at(-1), '1000000');
    await named('button', 'Previous').click();
    await status('999,951–999,975 of 1,000,000 rows');
    await page.goBack();
    await status('999,976–1,000,000 of 1,000,000 rows');
  });

  it('finds rows by the key and by a compound index, at an address that can be shared', async () => {
    await named('searchbox', 'id').fill('765432');
    await page.keyboard.press('Enter');
    await status('1 matching row');
    assert.deepEqual(await keys(), ['765432']);
    await page.keyboard.press('Shift+Tab');
    await page.keyboard.press('ArrowDown');
    await tabTo(page, named('searchbox', 'owner'));
    await status('1–25 of 1,000,000 rows');
    await page.keyboard.type('ada\n');
    await status('1–25 of 125,000 matching rows');
    await page.keyboard.press('Tab');
    await page.keyboard.type('2026-01-31\n');
    await status('1–25 of 720 matching rows');
    await press(named('button', 'Next'));
    await status('26–50 of 720 matching rows');
    const shown = await keys();
    assert.equal(shown[0], '173000');
    await page.reload();
    await status('26–50 of 720 matching rows');
    assert.deepEqual(await keys(), shown);
    assert.equal(await named('searchbox', 'boughtAt').inputValue(), '2026-01-31');
    await named('searchbox', 'owner').fill('Ada');
    await page.keyboard.press('Enter');
    await status(/^No matching rows/);
  });

  it('shows a change as text when it happens, and leads from the row to its history and its fields', async () => {
    await visit('path=tickets.byOwner.get("ada")');
    await status('1–25 of 125,000 matching rows');
    await named('searchbox', 'boughtAt').fill('unfinished');
    await arena.client.annotate({ id: 16, note: MARKUP });
    await page.getByRole('cell', { name: '"<img src=x onerror=\\"alert(1)\\">\\u001b[31m\\u202e"' }).waitFor();
    assert.equal(await page.locator('img').count(), 0);
    assert.equal(await named('searchbox', 'boughtAt').inputValue(), 'unfinished');
    await press(named('link', 'History of tickets.get(16)'));
    await page.getByText('newest first').waitFor();
    assert.match(await page.locator('.calls').innerText(), /annotate .*tickets.get\(16\).note null → "<img/s);
    await page.goBack();
    await press(named('link', '16'));
    await page.locator('.entry', { hasText: 'owner' }).getByText('"ada"').waitFor();
  });

  it('offers no index on a hidden field, and refuses an address that names one', async () => {
    for (const query of ['path=tickets&by=byPin&find1=s', 'path=tickets.byPin']) {
      await visit(query);
      await page.getByText(/^tickets.byPin is hidden/).waitFor();
      await visit('path=tickets');
      await page.getByText('Hidden by the service: pin').waitFor();
    }
    assert.deepEqual(await page.getByLabel('Index').locator('option').allTextContents(), [
      'Key (id)',
      'byOwner (owner, boughtAt)',
    ]);
  });

  it('fits on a phone, with the link to the history in view', async () => {
    await checkThatFits(page, NARROW);
    const { x, width } = (await named('link', 'History of tickets.get(1)').boundingBox())!;
    assert.ok(x + width <= NARROW.width, `${x + width}`);
    await checkThatFits(page, WIDE);
    assert.deepEqual(opened.complaints, []);
  });

  it('answers each of these questions with one page, and no hidden value', async () => {
    const headers = { authorization: `Bearer ${new URL(arena.url).hash.replace('#token=', '')}` };
    const ask = async (body: string): Promise<string> =>
      (await fetch(new URL('inspect', arena.url), { method: 'POST', headers, body })).text();
    const texts = await Promise.all(Array.from(questions, ask));
    assert.ok(texts.some((text) => text.includes('765432')));
    assert.deepEqual(
      texts.filter((text) => text.includes('secret') || text.length > 20_000),
      [],
    );
  });
});
