import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { ConsoleServer, Watcher } from '../../src/console/mod.ts';
import type { CounterView, DriverView, Observation } from '../../src/observe/mod.ts';
import { MadeUpLog, madeUpCall } from '../console/made-up-log.ts';
import { archive, member, observation, reporting } from '../console/observations.ts';
import { until } from '../robustness/place.ts';
import { checkThatFits, NARROW, type OpenPage, openPage, PAGES, showPage, WIDE } from './console-page.ts';

/** What a program may write where others read it. */
const HOSTILE = [
  '<img src="https://evil.example/x" onerror="alert(1)">',
  '</script><script>alert(1)</script>',
  'x'.repeat(380),
  '\\x1b[31m \\u202e',
  '__proto__',
  "' OR 1=1 --",
  '=HYPERLINK("x")',
  '𒐫'.repeat(90),
];
const nameOf = (i: number) => `${i} ${HOSTILE[i % HOSTILE.length]}`;

function hostileObservation(timeMs: number): Observation {
  const counters = Array.from({ length: 200 }, (_, id): CounterView => {
    return { id, typeId: 1_000, label: nameOf(id), value: id * 1e15, registrationId: `${id}`, explanation: 'Yours.' };
  });
  const streams = counters.slice(0, 14).map(({ id, registrationId }) => {
    return { registrationId, sessionId: id, streamId: id, channel: nameOf(id), position: 1, subscribers: [] };
  });
  const errors = counters.slice(0, 14).map(({ label }) => {
    return { count: 1, firstMs: timeMs, lastMs: timeMs, text: `${label}\n\tat ${label}`, isWarning: false };
  });
  const running = { pid: 1, startMs: timeMs, heartbeatMs: timeMs, isAlive: true };
  const driver: DriverView = {
    ...running,
    directory: `/${HOSTILE[2]}`,
    counters,
    publications: streams.map((each) => ({ ...each, heldBackBy: nameOf(2) })),
    images: streams,
    losses: streams.map((each) => ({
      ...each,
      count: 1,
      bytes: 1,
      firstMs: timeMs,
      lastMs: timeMs,
      source: nameOf(0),
    })),
    errors,
  };
  const sessions = streams.map(({ registrationId, channel }) => ({ sessionId: registrationId, label: channel }));
  const counted = HOSTILE.map((name) => ({ name, count: 1, perSecond: 1, followers: 1, connections: 2 }));
  const rejections = counted.map((each) => ({ ...each, code: each.name }));
  const handlers = counted.map((each) => ({ ...each, kind: 'command', p99Ns: 1, rejections }));
  const services = reporting({ name: nameOf(0), handlers, topics: counted, clients: counted });
  const standby = member(-1, { ...running, standby: { isFollowing: true, sourceMemberId: 1 } });
  return observation({
    host: HOSTILE[0]!,
    timeMs,
    drivers: [driver],
    archives: [archive({ ...running, directory: `/${HOSTILE[1]}`, errors })],
    members: [member(0, { ...running, role: 'LEADER', sessions, errors, services }), member(1, running), standby],
    problems: [{ directory: `/${HOSTILE[2]}`, reason: HOSTILE[0]! }],
  });
}

/* A real browser, with a console that only says what is made up here. */
describe('The page of the console', { timeout: 540_000 }, () => {
  const log = new MadeUpLog(HOSTILE);
  let server: ConsoleServer;
  let opened: OpenPage;
  let page: Page;

  const start = (port: number, token: string) =>
    ConsoleServer.start({
      watcher: new Watcher(() => hostileObservation(Date.now())),
      host: '127.0.0.1',
      port,
      token,
      logReader: log,
    });

  before(async () => {
    server = await start(0, 'first');
    opened = await openPage(`${server.url}#token=first`);
    page = opened.page;
  });
  after(async () => {
    await opened?.close();
    await server?.close();
  });

  it('shows HTML in a service, its state and its history as text, and the calls of a search as they are found', async () => {
    await page.getByRole('table', { name: /^Rejections/ }).waitFor();
    await checkThatFits(page, NARROW);
    await showPage(page, 'State');
    await page.getByText(HOSTILE[1]!).first().waitFor();
    await checkThatFits(page, NARROW);
    assert.equal(await page.getByRole('img').count(), 0);
    await showPage(page, 'History');
    const search = await until('a search', () => log.searches[0]);
    const calls = HOSTILE.map(madeUpCall);
    search.onProgress({ done: 1_000_000, total: 4_000_000, calls: [], preview: calls });
    await page.getByRole('progressbar', { name: 'Replaying the log: 1.0 MB of 4.0 MB' }).waitFor();
    await page.getByRole('link', { name: HOSTILE[0]! }).first().waitFor();
    await checkThatFits(page, NARROW);
    assert.equal(await page.getByRole('img').count(), 0);
    search.end(calls);
    await page.getByRole('progressbar').waitFor({ state: 'detached' });
  });

  it('has the logo in its header and its tab', async () => {
    assert.match((await page.locator('.logo').getAttribute('style')) ?? '', /url\("data:image\/svg/);
    assert.match((await page.locator('link[rel=icon]').getAttribute('href')) ?? '', /^data:image\/svg/);
  });

  it('shows a standby as such', async () => {
    await showPage(page, 'Cluster');
    await page
      .getByRole('table', { name: /^Standbys/ })
      .getByRole('cell', { name: 'member 1' })
      .waitFor();
    assert.equal(await page.getByText(/member -1/i).count(), 0);
  });

  it('shows HTML in names as text, and fits long names on a phone', async () => {
    for (const name of PAGES) {
      await showPage(page, name);
      for (const viewport of [NARROW, WIDE]) {
        await checkThatFits(page, viewport);
      }
    }
    await page.getByRole('searchbox').fill('198');
    await page.getByRole('rowheader', { name: nameOf(198) }).waitFor();
    assert.equal(await page.getByRole('img').count(), 0);
    assert.deepEqual(opened.complaints, []);
  });

  it('reconnects after a restart of the console, with the new token from the address', async () => {
    const { port } = new URL(server.url);
    await server.close();
    await page.getByRole('heading', { name: 'The console is not responding' }).waitFor();
    server = await start(Number(port), 'second');
    await page.getByRole('heading', { name: 'Member 0 leads' }).waitFor();
    await showPage(page, 'State');
    await page.getByRole('alert').getByText('The token is wrong.').waitFor();
    await page.getByLabel(/^Token/).fill('second');
    await page.keyboard.press('Enter');
    await page.locator('.tree').waitFor();
    await page.goto(`${server.url}#token=third`);
    await showPage(page, 'Cluster');
    await page.getByRole('button', { name: 'Suspend' }).click();
    assert.equal(await page.getByLabel(/^Token/).inputValue(), 'third');
  });
});
