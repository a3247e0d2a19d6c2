import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { ConsoleOptions } from '../../src/console/console-server.ts';
import { ConsoleServer, JoinedConsole, Watcher } from '../../src/console/mod.ts';
import { observation } from '../console/observations.ts';

async function start(t: TestContext, options: Partial<ConsoleOptions>) {
  const watcher = new Watcher(() => observation(), []);
  const server = await ConsoleServer.start({
    watcher,
    host: '0.0.0.0',
    port: 0,
    token: 'operator',
    readerToken: 'reader',
    ...options,
  });
  t.after(() => server.close());
  const url = `http://127.0.0.1:${new URL(server.url).port}/`;
  const statuses = (headers = {}) =>
    Promise.all(
      ['live', 'history', 'observation', 'metrics'].map(
        async (path) => (await fetch(url + path, { method: 'HEAD', headers })).status,
      ),
    );
  const post = (path: string, headers = {}) => fetch(url + path, { method: 'POST', headers, body: '{}' });
  return { url, statuses, post };
}

describe('the login of the console', () => {
  it('asks for a login beyond loopback', async (t) => {
    const { url, statuses, post } = await start(t, {});
    assert.match(await (await fetch(url)).text(), /Log in/);
    assert.deepEqual(await statuses(), [401, 401, 401, 401]);
    assert.equal((await post('login', { authorization: 'Bearer wrong' })).status, 401);
    const login = await post('login', { authorization: 'Bearer reader' });
    const cookie = login.headers.get('set-cookie')!.split(';')[0]!;
    assert.deepEqual(await statuses({ cookie: `other=1; ${cookie}` }), [200, 200, 200, 200]);
    assert.deepEqual(await statuses({ cookie: cookie.slice(0, -1) }), [401, 401, 401, 401]);
    for (const path of ['action', 'inspect']) {
      assert.equal((await post(path, { cookie })).status, 401);
    }
  });

  it('gives statistics, and nothing else, to consoles with the shared token', async (t) => {
    const { url, post } = await start(t, { host: '127.0.0.1', monitorToken: 'shared' });
    const [known, unknown] = [new JoinedConsole(url, 'shared'), new JoinedConsole(url)];
    await Promise.all([known.ask(), unknown.ask()]);
    assert.equal(known.machine.problem, undefined);
    assert.match(unknown.machine.problem!, /AERON_CONSOLE_TOKEN/);
    assert.equal((await post('inspect', { authorization: 'Bearer shared' })).status, 401);
  });

  it('can keep serving scrapers that have no token', async (t) => {
    const { statuses } = await start(t, { allowsScrapers: true });
    assert.deepEqual(await statuses(), [401, 401, 200, 200]);
  });
});
