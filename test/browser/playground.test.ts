import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { ROOT } from '../../scripts/run.ts';
import { counterSource } from '../playground/counter-source.ts';
import { checkThatFits, NARROW, tabTo } from './console-page.ts';
import { DESKTOP, hashOn, leaderOn, type OpenPlayground, openPlayground, press } from './playground-page.ts';

describe('The playground', { timeout: 600_000 }, () => {
  let playground: OpenPlayground;
  let page: Page;
  before(async () => {
    playground = await openPlayground();
    page = playground.page;
  });
  afterEach(() => assert.deepEqual(playground.complaints, []));
  after(() => playground?.close());

  const edit = (source: string) => page.getByRole('textbox', { name: /^The code/ }).fill(source);
  const answer = (text: string | RegExp) =>
    page.getByRole('region', { name: 'Calls' }).getByText(text).first().waitFor();
  /** Stops time, and waits until the address says when. */
  const stop = async () => {
    await press(page, 'Stop time');
    await page.waitForURL(/&at=/);
    return { address: page.url(), hash: await hashOn(page) };
  };

  it('plays what the reader did to five members the same again, in the page and in npm run simulate', async () => {
    await playground.visit('#seed=7&members=5');
    await press(page, 'real time');
    const first = await leaderOn(page);
    await press(page, 'Cut the link between member 0 and member 1');
    await press(page, 'slow it');
    await tabTo(page, page.getByRole('button', { name: 'Slow the link between member 0 and member 2' }));
    await page.keyboard.press('Enter');
    await press(page, `Kill member ${first}`);
    await leaderOn(page, first);
    const { address, hash } = await stop();
    assert.match(address, new RegExp(`#seed=7&members=5&do=cut.0-1@\\d+,slow.0-2@\\d+,kill.${first}@\\d+&at=\\d+$`));
    await page
      .getByRole('region', { name: `Member ${first}` })
      .getByText('dead')
      .waitFor();

    const program = join(ROOT, 'build', 'scripts', 'simulate.js');
    const printed = promisify(execFile)(process.execPath, [program, '--story', address]);
    await playground.visit(new URL(address).hash);
    assert.equal(await hashOn(page), hash);
    assert.match((await printed).stdout, new RegExp(`the leader, is killed[\\s\\S]*--- trace hash ${hash}\n$`));
  });

  it('goes back in time, and tells another story from there', async () => {
    await playground.visit('#seed=3&do=kill.0@1500,kill.1@1500&at=2500');
    const hash = await hashOn(page);
    await page.getByRole('heading', { name: 'No majority: calls wait' }).waitFor();
    const slider = page.getByRole('slider', { name: 'Time' });
    await slider.fill('1200');
    const leader = await leaderOn(page);
    assert.notEqual(await hashOn(page), hash);
    await slider.fill('2490');
    await press(page, 'Step forward');
    await page.getByLabel('Trace hash').getByText(hash).waitFor();

    await slider.fill('1200');
    await leaderOn(page);
    await press(page, 'Cut it off');
    await page.getByRole('heading', { name: `Member ${leader} is cut off` }).waitFor();
    await page.waitForURL(/&do=cut\.\d-\d@1200,cut\.\d-\d@1200&/);
    await press(page, 'real time');
    await leaderOn(page, leader);
  });

  it('runs the edited service, says what is wrong with it, and survives an endless loop', async () => {
    await playground.visit('');
    await press(page, 'real time');
    const leader = await leaderOn(page);
    const loaded = await page.workers()[0]!.evaluate('typeof stripper');
    assert.equal(loaded, 'undefined', 'the parser is loaded only for edited code');
    await edit(counterSource("'number ' + ++state.count"));
    await answer(/'number \d+'/);
    await press(page, 'Kill the leader');
    await leaderOn(page, leader);
    await answer(/'number ([7-9]|\d\d+)'/);

    await edit(counterSource('1 +* 2'));
    await page.getByRole('alert').getByText('Line 6: Unexpected token').waitFor();
    await edit(counterSource('{ for (;;); }'));
    await page.getByRole('alert').getByText('Is there an endless loop?').waitFor();
    // The page's thread draws, although the simulation does not return.
    await page.evaluate('new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))');
    await edit(counterSource("'<b>again</b>'"));
    await answer('<b>again</b>');
    assert.equal(await page.getByRole('alert').count(), 0);
  });

  it('runs the code of an address only after a click, and then without the network', async () => {
    const source = `${counterSource('isOffline')}
      let isOffline = 'not known';
      try {
        const request = new XMLHttpRequest();
        request.open('GET', origin + '/logo.svg', false);
        request.send();
        isOffline = 'online';
      } catch {
        isOffline = 'offline';
      }`;
    await playground.visit(`#code=${Buffer.from(source).toString('base64url')}&at=1500`);
    await page.getByRole('heading', { name: 'Nothing runs' }).waitFor();
    await press(page, 'Play');
    await press(page, 'Step forward');
    assert.deepEqual(page.workers(), []);
    await press(page, 'Run this code');
    await answer("'offline'");
    const refusals = (playground.complaints as string[]).splice(0);
    assert.deepEqual(
      refusals.filter((text) => !/Content Security Policy/.test(text)),
      [],
    );
  });

  it('fits a phone, also in its compact view, and explains an address that is wrong', async () => {
    await playground.visit('#members=4');
    await page.getByRole('alert').getByText("members must be 3 or 5, not '4'").waitFor();
    await press(page, '5 members');
    await checkThatFits(page, NARROW);
    await playground.visit('?embed#at=1500');
    await leaderOn(page);
    await checkThatFits(page, NARROW);
    await page.getByRole('link', { name: 'Open the playground' }).click();
    await page.getByRole('region', { name: 'Code' }).waitFor();
    await page.setViewportSize(DESKTOP);
  });
});
