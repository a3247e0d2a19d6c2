import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { build } from 'esbuild';
import { chromium } from 'playwright-core';
import { ROOT } from '../../scripts/run.ts';
import { findChromium } from './chromium.ts';

/** Shows the state of a query whose values and errors the test supplies. */
const PAGE = `
import { act, createElement, StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { useQuery } from 'aeron-ts/kit/react';

const open = new Set();
const client = {
  async *[Symbol.for('aeron-ts.watch')](name, input, { signal }) {
    const watch = { input };
    open.add(watch);
    signal.onabort = () => open.delete(watch);
    for (;;) yield await new Promise((resolve, reject) => Object.assign(watch, { resolve, reject }));
  },
};
let query;
function Row({ id, enabled }) {
  query = useQuery(client, 'row', { id }, { enabled });
  return query.isLoading ? 'loading' : String(query.error?.message ?? query.data);
}
const root = createRoot(document.querySelector('p'));
const actions = {
  render: (id, enabled) => root.render(createElement(StrictMode, {}, createElement(Row, { id, enabled }))),
  rows: (...keys) => root.render(keys.map((key) => createElement(Row, { key, id: 9 }))),
  send: (value) => [...open][0].resolve(value),
  fail: (text) => [...open][0].reject(new Error(text)),
  restart: () => query.restart(),
  unmount: () => root.unmount(),
};
globalThis.IS_REACT_ACT_ENVIRONMENT = true;
globalThis.step = async (action) => {
  await act(async () => action(actions));
  return [document.querySelector('p').textContent, [...open].map(({ input }) => input.id)];
};`;

/** Two components show one counter, whose watch is slower than its command. Each commit is recorded. */
const FORM = `
import { createElement as h, useLayoutEffect } from 'react';
import { createRoot } from 'react-dom/client';
import { useCommand, useQuery } from 'aeron-ts/kit/react';

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const server = (globalThis.server = { count: 0, watches: 0, latencyMs: 300, bug: undefined, commits: [] });
const client = {
  add: () => sleep(100).then(() => ++server.count),
  async *[Symbol.for('aeron-ts.watch')](name, input, { signal }) {
    server.watches++;
    signal.onabort = () => server.watches--;
    for (let last; !signal.aborted; ) {
      const { count, bug } = server;
      await sleep(server.latencyMs);
      if (bug) throw new Error(bug);
      if (count !== last) yield (last = count);
    }
  },
};
const Badge = () => useQuery(client, 'count', { of: 'all' }).data;
function Form() {
  const [count, add] = [useQuery(client, 'count', { of: 'all' }), useCommand(client, 'add')];
  const text = (count.error?.message ?? count.data ?? 'loading') + (add.isPending ? ' pending' : '');
  useLayoutEffect(() => void server.commits.push(text), [text]);
  return h('form', { action: () => add.run() }, h(Badge));
}
createRoot(document.querySelector('p')).render(h(Form));`;

/** Pages through the letters of a word, two at a time. Each commit is recorded. */
const LIST = `
import { createElement as h, StrictMode, useLayoutEffect } from 'react';
import { createRoot } from 'react-dom/client';
import { useCommand, usePages } from 'aeron-ts/kit/react';

const server = (globalThis.server = { words: ['bcdefgh', 'xyz'], watches: 0, commits: [] });
const client = {
  prepend: async (letter) => void (server.words[0] = letter + server.words[0]),
  async *[Symbol.for('aeron-ts.watch')](name, { word, after = '' }, { signal }) {
    server.watches++;
    signal.onabort = () => server.watches--;
    await new Promise((resolve) => setTimeout(resolve));
    const rest = [...server.words[word]].filter((letter) => letter > after);
    yield { rows: rest.slice(0, 2), next: rest.length > 2 ? rest[1] : null };
  },
};
function List({ word }) {
  const list = (globalThis.list = usePages(client, 'letters', { word }, { enabled: word !== undefined }));
  const { isPending } = (globalThis.prepend = useCommand(client, 'prepend'));
  const rows = list.isLoading ? 'loading' : (list.data?.join('') ?? 'off');
  const text = rows + (list.isLoadingMore ? '…' : list.hasMore ? '+' : '') + (isPending ? ' pending' : '');
  useLayoutEffect(() => void server.commits.push(text), [text]);
}
const root = createRoot(document.querySelector('p'));
globalThis.show = (word) => root.render(h(StrictMode, {}, h(List, { word })));`;

describe('usePages', { timeout: 200_000 }, () => {
  it('pages in strict mode, includes a command when it ends, and starts again for another input', async () => {
    const { outputFiles } = await build({ stdin: { contents: LIST, resolveDir: ROOT }, bundle: true, write: false });
    await using browser = await chromium.launch({ executablePath: findChromium() });
    const page = await browser.newPage();
    await page.setContent('<p></p>');
    await page.addScriptTag({ content: outputFiles[0]!.text });
    for (const [action, watches, ...expected] of [
      ['show(0)', 1, 'loading', 'loading', 'bc+'],
      ['list.loadMore()', 2, 'bc…', 'bcde+'],
      ['prepend.run("a")', 2, 'bcde+ pending', 'abcd+ pending', 'abcd+'],
      ['show(1)', 1, 'loading', 'xy+'],
      ['list.loadMore()', 2, 'xy…', 'xyz'],
      ['list.restart()', 1, 'loading', 'xy+'],
      ['show()', 0, 'off'],
    ] as const) {
      await page.evaluate(action);
      await page.waitForFunction(`server.commits.at(-1) === '${expected.at(-1)}' && server.watches === ${watches}`);
      assert.deepEqual(await page.evaluate('server.commits.splice(0)'), expected, action);
    }
  });
});

describe('useQuery with useCommand', { timeout: 200_000 }, () => {
  it('shares equal queries, is pending in a form action until the data is current, and recovers from an error', async () => {
    const { outputFiles } = await build({ stdin: { contents: FORM, resolveDir: ROOT }, bundle: true, write: false });
    await using browser = await chromium.launch({ executablePath: findChromium() });
    const page = await browser.newPage();
    await page.clock.pauseAt(Date.now() + 3_600_000);
    await page.setContent('<p></p>');
    await page.addScriptTag({ content: outputFiles[0]!.text });
    const submit = 'document.forms[0].requestSubmit()';
    for (const [action, ...expected] of [
      ['', 'loading', '0'],
      [submit, '0 pending', '1 pending', '1'],
      ['server.bug = "a bug"', 'a bug'],
      ['server.bug = undefined', '1'],
      [`server.latencyMs = 8000; ${submit}`, '1 pending', 'loading pending', 'loading', '2'],
    ]) {
      await page.evaluate(action!);
      while ((await page.evaluate('server.commits.at(-1)')) !== expected.at(-1)) {
        await page.clock.runFor(200);
      }
      assert.deepEqual(await page.evaluate('[server.commits.splice(0), server.watches]'), [expected, 1], action);
    }
  });
});

describe('useQuery', { timeout: 200_000 }, () => {
  it('keeps one watch for the current input, and never shows the result of another', async () => {
    const { outputFiles } = await build({ stdin: { contents: PAGE, resolveDir: ROOT }, bundle: true, write: false });
    await using browser = await chromium.launch({ executablePath: findChromium() });
    const page = await browser.newPage();
    await page.clock.pauseAt(Date.now() + 3_600_000);
    await page.setContent('<p></p>');
    await page.addScriptTag({ content: outputFiles[0]!.text });
    for (const [action, ...expected] of [
      ['render(1n, false)', 'undefined', []],
      ['render(1n)', 'loading', [1n]],
      ['send("one")', 'one', [1n]],
      ['render(1n)', 'one', [1n]],
      ['render(2n)', 'loading', [2n]],
      ['fail("denied")', 'denied', [2n]],
      ['restart()', 'loading', [2n]],
      ['send("two")', 'two', [2n]],
      ['rows("a", "b")', 'loadingloading', [9]],
      ['send("ada ")', 'ada ada ', [9]],
      ['rows("a", "c")', 'ada loading', [9]],
      ['send("bob ")', 'bob bob ', [9]],
      ['unmount()', '', []],
    ] as const) {
      assert.deepEqual(await page.evaluate(`step((actions) => actions.${action})`), expected, action);
    }
  });
});
