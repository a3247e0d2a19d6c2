import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { type Browser, chromium, type Page } from 'playwright-core';
import { ROOT } from '../../scripts/run.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { findChromium } from './chromium.ts';

const PATIENCE_MS = 90_000;
const NAMES = ['Ada', '<b>Bob</b>'];

const seat = (tab: Page, id: string) => tab.getByRole('button', { name: `Seat ${id}`, exact: true });
const pay = (tab: Page) => tab.getByRole('button', { name: /^Pay/ }).click();
const untilAllShow = (tabs: readonly Page[], selector: string, count: number) =>
  Promise.all(
    tabs.map((tab) =>
      tab.waitForFunction(`document.querySelectorAll('${selector}').length === ${count}`, undefined, { polling: 50 }),
    ),
  );

describe('The shop of `aeron new`', { timeout: 400_000 }, () => {
  const place = new Place();
  after(() => place.clear());

  let project: SourceProject;
  let dev: Child;
  let url: string;
  let browser: Browser;
  const errors: string[] = [];

  before(async () => {
    project = new SourceProject({});
    place.undoWhateverHappens(() => project[Symbol.dispose]());
    for (const name of ['react', 'react-dom', 'esbuild']) {
      symlinkSync(join(ROOT, 'node_modules', name), project.pathOf(`node_modules/${name}`));
    }
    const aeron = (folder: string, words: string) =>
      new Child(
        'aeron',
        process.execPath,
        [join(ROOT, 'build/dist/aeron.js'), ...words.split(' ')],
        {},
        project.pathOf(folder),
      );
    const created = aeron('.', 'new tickets --template shop');
    assert.equal(await created.exit(PATIENCE_MS), 0, created.output);
    dev = aeron('tickets', `dev --members 3 --port ${ownPorts()} --listen 0 --console 0`);
    place.onClear(() => dev.ended || dev.kill('SIGTERM', PATIENCE_MS));
    await dev.line(/shop is ready/, PATIENCE_MS);
    url = new URL(/http:\S+/.exec(await dev.line(/Gateway/))![0]).origin;

    browser = await chromium.launch({ executablePath: findChromium(), timeout: PATIENCE_MS });
    place.onClear(() => browser.close());
  });

  const logIn = async (name: string, tabCount: number) => {
    const context = await browser.newContext();
    context.setDefaultTimeout(PATIENCE_MS);
    context.on('weberror', (event) => errors.push(event.error().message));
    const tabs: Page[] = [];
    while (tabs.length < tabCount) {
      const tab = await context.newPage();
      await tab.goto(url);
      if (tabs.push(tab) === 1) {
        await seat(tab, 'H1').waitFor();
        await untilAllShow(tabs, '.seat:enabled', 0);
        await tab.getByLabel('Name').fill(name);
        await tab.getByRole('button', { name: 'Log in' }).click();
      }
      await tab.getByText(name, { exact: true }).waitFor();
    }
    return tabs;
  };

  it('sells each seat once and keeps ten tabs current while the leader is killed', async () => {
    // Ada has more tabs than Chromium has HTTP connections to one host.
    const [ada, bob] = [await logIn(NAMES[0]!, 8), await logIn(NAMES[1]!, 2)];
    const tabs = [...ada, ...bob];
    await untilAllShow(tabs, '.seat.free:enabled', 96);

    await seat(ada[0]!, 'B6').click();
    await seat(ada[1]!, 'B7').click();
    await untilAllShow(ada, '.seat.mine', 2);
    await untilAllShow(bob, '.seat.held', 2);

    const terms = dev.output.match(/Member \d leads/g)!.length;
    dev.type('k\n');
    await dev.line(/Member \d is down/, PATIENCE_MS);
    await Promise.all([pay(ada[2]!), ...bob.map((tab, index) => seat(tab, `E${index + 3}`).click())]);
    await dev.nthLine(/Member \d leads/, terms, PATIENCE_MS);
    await untilAllShow(tabs, '.seat.sold', 2);
    await untilAllShow(ada, '.order .paid', 1);
    await untilAllShow(bob, '.seat.mine', 2);

    await bob[0]!.getByLabel('Test card').selectOption('declined');
    await pay(bob[0]!);
    await untilAllShow(bob, '.order .declined', 1);
    await untilAllShow(tabs, '.seat.free', 94);
    await untilAllShow(tabs, '.order', 1);
    await untilAllShow(tabs, '[role=alert]', 0);

    // Both clicks happen before the page has an answer, so the second one asks for a seat that is taken.
    await ada[0]!.evaluate(
      `for (const id of ['C5', 'C6', 'C6']) document.querySelector('[aria-label="Seat ' + id + '"]').click()`,
    );
    await ada[0]!.getByText('That seat has just been taken.').waitFor();
    await untilAllShow(bob, '.seat.held', 2);

    // A deploy changes the result without any command.
    project.edit('tickets/src/shop.ts', { '[...state.seats.values()]': '[...state.seats.values()].slice(12)' });
    await untilAllShow(tabs, '.seat', 84);
    assert.deepEqual(errors, []);
    await Promise.all(tabs.map((tab) => tab.close()));
  });

  it('keeps older orders live, and reloads them when a deploy changes their index', async () => {
    const [tab] = (await logIn('Eve', 1)) as [Page];
    const untilListed = (seats: string) =>
      tab.waitForFunction(
        `[...document.querySelectorAll('.order b')].map((b) => b.textContent).join(' ') === '${seats}'`,
      );
    const buy = async (id: string) => {
      await seat(tab, id).click();
      await pay(tab);
      await tab.locator('.order', { hasText: id }).waitFor();
    };
    const showOlder = () => tab.getByRole('button', { name: 'Show older orders' }).click();
    for (const id of ['C1', 'F2', 'F3', 'F4', 'F5', 'F6']) {
      await buy(id);
    }
    await untilListed('F6 F5 F4 F3 F2');
    await showOlder();
    await buy('F7');
    await untilListed('F7 F6 F5 F4 F3 F2 C1');

    project.edit('tickets/src/shop.ts', { "byUser: 'user'": "byUser: ['user', 'amount']" });
    await untilListed('C1 F7 F6 F5 F4 F3 F2');
    assert.deepEqual([await tab.getByRole('alert').count(), errors], [0, []]);
    await tab.close();
  });

  it('does not hold a seat for the next user if the login changes while a tab is offline with a call pending', async () => {
    const [other] = (await logIn('Cleo', 1)) as [Page];
    const tab = await other.context().newPage();
    let isOffline = false;
    let cut = async () => {};
    await tab.routeWebSocket(/api\/socket$/, (socket) => {
      cut = () => socket.close();
      isOffline ? void cut() : socket.connectToServer();
    });
    await tab.goto(url);
    await seat(tab, 'G1').click();
    await untilAllShow([tab, other], '.seat.mine', 1);

    isOffline = true;
    await cut();
    await seat(tab, 'G2').click();
    await untilAllShow([tab], '[aria-busy=true]', 1);
    await other.getByRole('button', { name: 'Log out' }).click();
    await other.getByLabel('Name').fill('Dan');
    await other.getByRole('button', { name: 'Log in' }).click();
    await other.getByText('Dan', { exact: true }).waitFor();
    isOffline = false;

    await tab.getByText('The login changed before the last action was confirmed.').waitFor();
    await tab.getByText('Dan', { exact: true }).waitFor();
    await seat(tab, 'G3').click();
    await untilAllShow([tab, other], '.seat.mine[aria-label="Seat G3"]', 1);
    const classes = await Promise.all(['G1', 'G2'].map((id) => seat(tab, id).getAttribute('class')));
    assert.deepEqual([classes, errors], [['seat held', 'seat free'], []]);
  });
});
