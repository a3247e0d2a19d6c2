import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { LocalMembers } from '../cluster/local-members.ts';
import { startSteadyLoad } from '../cluster/steady-load.ts';
import { startConsole } from '../console/start-console.ts';
import { Stage } from '../interop/stage.ts';
import { checkThatFits, leaderOn, NARROW, type OpenPage, openPage, PAGES, showPage, WIDE } from './console-page.ts';

interface Titled {
  readonly title: string;
}

/*
 * A real browser, a real console and a real cluster of three members, under load. The members have upstream's timeouts, so that
 * a busy machine does not make them elect another leader, and no budget, so that it does not count as a slow handler.
 */
describe('The console in a browser', { timeout: 540_000 }, () => {
  const stage = new Stage();
  const members = new LocalMembers(stage, ['aeron.cluster.service.handler.budget=0']);
  let opened: OpenPage | undefined;
  let page: Page;
  let endLoad: (() => Promise<void>) | undefined;

  before(async () => {
    members.startAll();
    opened = await openPage((await startConsole(stage, members.homes)).url);
    page = opened.page;
    endLoad = await startSteadyLoad(members.ingressEndpoints);
  });
  after(async () => {
    await endLoad?.();
    await opened?.close();
    await stage.clear();
  });

  it('shows the leader, and that nothing is wrong', async () => {
    await leaderOn(page);
    await page.waitForFunction(() => / leads /.test((globalThis as unknown as { document: Titled }).document.title));
    await page.getByText('No problems found.').waitFor();
    await page.locator('.members > li:nth-child(3)').waitFor();
  });

  it('can be used by keyboard', async () => {
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await page.locator('main:focus').waitFor();
    await page.getByRole('link', { name: 'Aeron details' }).press('Enter');
    await page.getByRole('link', { name: 'Counters' }).focus();
    await page.keyboard.press('Enter');
    await page.getByRole('searchbox').fill('heartbeat');
    await page.getByRole('table', { name: /^Counters/ }).waitFor();
    await page.getByRole('link', { name: /^Cluster/ }).press('Enter');
  });

  it('takes a snapshot only with the token, and after a confirmation', async () => {
    await page.getByRole('button', { name: 'Take a snapshot' }).click();
    const dialog = page.getByRole('dialog', { name: 'Take a snapshot?' });
    await dialog.getByText(/store the state of their services/).waitFor();
    const token = await dialog.getByLabel(/^Token/).inputValue();
    await dialog.getByLabel(/^Token/).fill('wrong');
    await dialog.getByRole('button', { name: 'Take a snapshot' }).click();
    await dialog.getByText(/The token is wrong/).waitFor();
    await dialog.getByLabel(/^Token/).fill(token);
    await dialog.getByRole('button', { name: 'Take a snapshot' }).click();
    await dialog.getByText(/SNAPSHOT applied successfully/).waitFor();
    await dialog.getByRole('button', { name: 'Close' }).click();
    await page.locator('.events .snapshot').first().waitFor();
  });

  it('fits each page on a phone, in light and dark mode', async () => {
    for (const name of PAGES) {
      await showPage(page, name);
      for (const colorScheme of ['light', 'dark'] as const) {
        for (const viewport of [WIDE, NARROW]) {
          await page.emulateMedia({ colorScheme });
          await checkThatFits(page, viewport);
        }
      }
    }
    await page.setViewportSize(WIDE);
    await showPage(page, 'Cluster');
  });

  it('shows that a leader was killed, who leads now, and why', async () => {
    const old = await leaderOn(page);
    await members.nodes[old]!.kill('SIGKILL');
    const alarm = page.getByRole('link', { name: `Member ${old} is not running` });
    await alarm.waitFor();
    await page.getByRole('heading', { level: 1, name: new RegExp(`^Member [^${old}] leads$`) }).waitFor();
    await page
      .locator('.events .term', { hasText: new RegExp(`member [^${old}] leads, because: leader`) })
      .first()
      .waitFor();
    await members.restart(old);
    await alarm.waitFor({ state: 'detached' });
  });

  it('loads nothing from other hosts, and logs no error', () => {
    const isExpected = (complaint: string) => complaint.includes('401 (Unauthorized)');
    assert.deepEqual(
      opened!.complaints.filter((each) => !isExpected(each)),
      [],
    );
  });
});
