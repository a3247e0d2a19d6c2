import assert from 'node:assert/strict';
import { chownSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { newLogReader } from '../../src/cli/console-logs.ts';
import { sourcesOf } from '../../src/console/log-sources.ts';
import { ConsoleServer, Watcher } from '../../src/console/mod.ts';
import { StateCopies } from '../../src/console/state-copies.ts';
import { Place, until } from '../robustness/place.ts';
import { MadeUpLog, madeUpCall } from './made-up-log.ts';
import { member, observation } from './observations.ts';

const directory = '/node0';
const STATE = { kind: 'state', directory, looks: [{ path: '' }] };
const HISTORY = { kind: 'history', directory };

describe('Questions about the state and the history', () => {
  let log: MadeUpLog;
  let server: ConsoleServer;
  beforeEach(async () => {
    log = new MadeUpLog();
    const watcher = new Watcher(() => observation({ members: [member(0)] }));
    const tokens = { token: 'operator', readerToken: 'reader' };
    server = await ConsoleServer.start({ watcher, host: '127.0.0.1', port: 0, ...tokens, logReader: log });
  });
  afterEach(() => server.close());

  const post = (
    body: unknown,
    { token = 'reader', path = 'inspect', headers = {}, signal = null as AbortSignal | null } = {},
  ) =>
    fetch(server.url + path, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, ...headers },
      body: typeof body === 'string' ? body : JSON.stringify(body),
      signal,
    });
  const repliesTo = async (body: unknown) =>
    (await (await post(body)).text())
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));

  it('are answered for readers and operators, and readers cannot tell a cluster what to do', async () => {
    const statusOf = async (...given: Parameters<typeof post>) => (await post(...given)).status;
    assert.equal(await statusOf(STATE, { token: 'guess' }), 401);
    assert.equal(await statusOf(STATE, { headers: { origin: 'http://other.example' } }), 403);
    assert.deepEqual(log.open, []);
    assert.equal(await statusOf(STATE), 200);
    assert.equal(await statusOf(STATE, { token: 'operator' }), 200);
    assert.equal(await statusOf({ directory: '/node0/cluster', action: 'abort' }, { path: 'action' }), 403);
  });

  it('are refused with the reason when they are malformed, or about another directory', async () => {
    for (const [body, status, reason] of [
      [{ ...STATE, directory: '/elsewhere' }, 404, /knows no log in '\/elsewhere'/],
      [{ ...STATE, kind: 'hold' }, 400, /kind of a question/],
      [{ ...STATE, at: { position: -1 } }, 400, /position has to be a whole number/],
      [{ ...STATE, at: null }, 400, /timeMs has to be a whole number/],
      [{ ...STATE, looks: new Array(51).fill({ path: '' }) }, 400, /at most 50/],
      [{ ...STATE, looks: [null] }, 400, /path has to be a text/],
      [{ ...HISTORY, path: 'x'.repeat(300_000) }, 400, /262144 bytes at most/],
      ['{', 400, /JSON/],
    ] as const) {
      const response = await post(body);
      assert.equal(response.status, status);
      assert.match(await response.text(), reason);
    }
  });

  it('share the present state, which follows the log, also when one of the paths does not exist', async () => {
    await repliesTo(STATE);
    const [{ answer }] = await repliesTo({ ...STATE, looks: [{ path: 'nobody' }, { path: '' }] });
    assert.deepEqual([answer.levels[0], answer.levels[1].children[0].key], ['nobody does not exist', 'a']);
    assert.deepEqual([log.open, log.follows], [['live'], 2]);
  });

  it('include SQL, for the same tokens and on the same state, which a wrong statement leaves open', async () => {
    const question = { kind: 'sql', directory, statement: 'selec' };
    assert.equal((await post(question, { token: 'guess' })).status, 401);
    assert.equal((await post({ ...question, statement: 7 })).status, 400);
    await repliesTo(STATE);
    const [{ answer }] = await repliesTo(question);
    assert.deepEqual([answer.result, log.open, log.follows], ['near "selec": syntax error', ['live'], 2]);
  });

  it('hold two states at most, of which the present one stays, and none after the console has ended', async () => {
    for (const at of [undefined, { position: 1 }, { position: 2 }, { position: 3 }]) {
      await repliesTo({ ...STATE, at });
    }
    assert.deepEqual(log.open, ['live', 3]);
    await server.close();
    assert.deepEqual(log.open, []);
  });

  it('say why a state cannot be opened, and try again the next time', async () => {
    log.failure = new Error('the log was purged');
    assert.deepEqual(await repliesTo(STATE), [{ failure: 'the log was purged' }]);
    log.failure = undefined;
    assert('answer' in (await repliesTo(STATE))[0]);
  });

  it('report the progress of a search with all calls that it has found so far', async () => {
    const replies = repliesTo(HISTORY);
    const search = await until('a search', () => log.searches[0]);
    const [newest, older, oldest] = [3, 2, 1].map((position) => madeUpCall('hold', position));
    search.onProgress({ done: 1, total: 4, calls: [newest!], preview: [] });
    search.onProgress({ done: 2, total: 4, calls: [older!], preview: [oldest!] });
    search.end([newest!]);
    const [, { progress }, { answer }] = await replies;
    assert.deepEqual(progress, { done: 2, total: 4, calls: [newest, older, oldest] });
    assert.deepEqual(answer.calls, [newest]);
  });

  it('run two searches at a time, and end one for which nobody waits any more', async () => {
    const leaving = new AbortController();
    const ask = (path: string, signal?: AbortSignal) => void post({ ...HISTORY, path }, { signal }).catch(() => {});
    ask('first', leaving.signal);
    await until('a search', () => log.searches[0]);
    ask('second');
    ask('third');
    await until('two searches', () => log.searches[1]);
    await repliesTo(STATE);
    assert.equal(log.searches.length, 2);
    leaving.abort();
    await until('the third search', () => log.searches[2]);
    assert(log.searches[0]!.signal.aborted);
  });
});

describe('A copy of the state', () => {
  it('is closed when nobody has looked at it for two minutes', async ({ mock }) => {
    mock.timers.enable({ apis: ['setTimeout'] });
    const log = new MadeUpLog();
    const copies = new StateCopies(log);
    const openAfter = async (ms: number) => {
      await copies.use(directory, undefined, { signal: new AbortController().signal, onProgress() {} }, async () => {});
      mock.timers.tick(ms);
      await new Promise(setImmediate);
      return log.open.length;
    };
    assert.deepEqual([await openAfter(119_000), await openAfter(119_000), await openAfter(120_000)], [1, 1, 0]);
  });
});

describe('The logs that the console offers', () => {
  it("begin with that of a follower, and have the leader's before those that do not grow", () => {
    const members = [member(0, { isAlive: false }), member(1, { role: 'LEADER' }), member(2)];
    assert.deepEqual(
      sourcesOf(observation({ members }), new MadeUpLog()).map(({ directory, owner }) => `${directory}: ${owner}`),
      ['/node2: member 2, follower', '/node1: member 1, leader', '/node0: member 0, not running'],
    );
  });

  const skip = process.getuid?.() !== 0 && 'only root can give a directory to another user';
  it('are not replayed with the code of another user, unless their directory was named', { skip }, async (context) => {
    const place = new Place();
    context.after(() => place.clear());
    const found = place.makeDirectory(place.directory());
    mkdirSync(join(found, 'archive'));
    writeFileSync(join(found, 'service.json'), '{ "name": "shop" }');
    chownSync(found, 4711, 4711);
    const watch = { signal: new AbortController().signal, onProgress() {} };
    assert.equal(newLogReader([], undefined).serviceIn(found), 'shop');
    await assert.rejects(newLogReader([], undefined).callAt(found, '1.0', watch), /belongs to another user/);
    await assert.rejects(
      newLogReader([found], undefined).callAt(found, '1.0', watch),
      (error: Error) => !/another user/.test(error.message),
    );
  });
});
