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

describe('useQuery', { timeout: 200_000 }, () => {
  it('keeps one watch for the current input, and never shows the result of another', async () => {
    const { outputFiles } = await build({ stdin: { contents: PAGE, resolveDir: ROOT }, bundle: true, write: false });
    await using browser = await chromium.launch({ executablePath: findChromium() });
    const page = await browser.newPage();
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
      ['unmount()', '', []],
    ] as const) {
      assert.deepEqual(await page.evaluate(`step((actions) => actions.${action})`), expected, action);
    }
  });
});
