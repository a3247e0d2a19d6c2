import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { Server } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { sourcesOf } from '../../src/console/log-sources.ts';
import { ConsoleServer, JoinedConsole, type LogReader, type StateCopy, Watcher } from '../../src/console/mod.ts';
import { questionIn } from '../../src/console/questions.ts';
import { StateCopies } from '../../src/console/state-copies.ts';
import { driver } from '../observe/views.ts';
import { MadeUpLog, madeUpCall } from './made-up-log.ts';
import { archive, member, NOW_MS, observation } from './observations.ts';

const directory = '/node0';
const SEEN = observation({ drivers: [driver(0)], archives: [archive()], members: [member(0)] });
const settled = () => new Promise(setImmediate);

async function start(context: TestContext, observe = () => SEEN, logReader: LogReader = new MadeUpLog()) {
  const server = await ConsoleServer.start({
    watcher: new Watcher(observe),
    host: '127.0.0.1',
    port: 0,
    token: 'operator',
    readerToken: 'reader',
    logReader,
  });
  context.after(() => server.close());
  const { url } = server;
  const open = async (path: string, body?: string, headers = {}) => {
    const options = {
      method: body === undefined ? 'GET' : 'POST',
      headers: { authorization: 'Bearer operator', ...headers },
    };
    const [response] = await once(request(url + path, options).end(body), 'response');
    return response as IncomingMessage;
  };
  const ask = async (...given: Parameters<typeof open>) => {
    const response = await open(...given);
    return [response.statusCode, response.headers['content-type'], String(await buffer(response)).trim()] as const;
  };
  return { server, open, ask };
}

describe('The responses of the console', () => {
  const TEXT = 'text/plain; charset=utf-8';

  it('are kept from caches and other sites, and compressed on request', async (context) => {
    const { open } = await start(context);
    const response = await open('observation?x', undefined, { 'accept-encoding': 'br, gzip' });
    assert.deepEqual(JSON.parse(String(gunzipSync(await buffer(response)))), SEEN);
    assert.deepEqual(
      { ...response.headers },
      {
        ...response.headers,
        'content-type': 'application/json',
        'content-encoding': 'gzip',
        'cache-control': 'no-store',
        'cross-origin-opener-policy': 'same-origin',
        'cross-origin-resource-policy': 'same-origin',
        'referrer-policy': 'no-referrer',
        'x-content-type-options': 'nosniff',
      },
    );
  });

  it('say why a request is refused', async (context) => {
    const { ask } = await start(context, () => assert.fail('too many open files'));
    assert.deepEqual(await ask('metrics'), [503, TEXT, 'This machine cannot be observed.']);
    assert.deepEqual(await ask('other'), [404, TEXT, 'There is no GET /other here.']);
    assert.deepEqual(await ask('action', '{}', { authorization: 'Bearer reader' }), [
      403,
      TEXT,
      'This is the token of readers. Use that of operators.',
    ]);
    assert.match((await ask('action', '{}'.padEnd(4_096))).join(), /name a member of this machine/);
    assert.match((await ask('action', '{}'.padEnd(4_097))).join(), /4096 bytes at most/);
  });

  it('bring up to 32 browsers the view, and each second its changes, until the console is closed', async (context) => {
    context.mock.timers.enable({ apis: ['setInterval'] });
    let looks = 0;
    const { ask, open, server } = await start(context, () => ({ ...SEEN, timeMs: ++looks }));
    const [live] = await Promise.all(Array.from({ length: 32 }, () => open('live')));
    assert.deepEqual([live!.statusCode, live!.headers['content-type']], [200, 'text/event-stream']);
    assert.deepEqual(await ask('live'), [503, TEXT, '32 browsers watch already. Close a tab.']);
    const next = async () => JSON.parse(String(await once(live!, 'data')).replace(/^data: /, ''));
    assert.deepEqual((await next())[0].sources, [{ directory, service: 'shop', owner: 'member 0, follower' }]);
    context.mock.timers.tick(1_000);
    assert.equal(looks, 2);
    assert.deepEqual((await next()).machines, { 0: { observation: { timeMs: 2 } } });
    await server.close();
    context.mock.timers.tick(1_000);
    assert.equal(looks, 2);
  });

  it('have pages of 20 children and of 25 calls, from where the question says', async (context) => {
    const log = new MadeUpLog();
    const at = { position: 64, timeMs: 5 };
    const look = async (path: string, options: object) =>
      path === 'a' ? options : assert.fail('the replay has ended');
    log.openState = async () => ({ at, warnings: ['w'], look, close() {} }) as unknown as StateCopy;
    log.historyOf = async (_, { path, before, limit }) => ({
      calls: [],
      hasMore: false,
      warnings: [`${path} ${before} ${limit}`],
    });
    const { ask } = await start(context, undefined, log);
    const replyTo = async (question: object) => {
      const [status, type, text] = await ask('inspect', JSON.stringify({ directory, ...question }));
      assert.deepEqual([status, type], [200, 'application/x-ndjson']);
      return JSON.parse(text);
    };
    assert.deepEqual(await replyTo({ kind: 'state', at, looks: [{ path: 'a', search: 'b', offset: 40 }] }), {
      answer: { at, warnings: ['w'], levels: [{ search: 'b', offset: 40, limit: 20 }] },
    });
    assert.deepEqual(await replyTo({ kind: 'state', at, looks: [{ path: 'b' }] }), { failure: 'the replay has ended' });
    assert.deepEqual((await replyTo({ kind: 'history', path: 'a', before: '64.0' })).answer.warnings, ['a 64.0 25']);
    assert.deepEqual(await replyTo({ kind: 'call', id: '64.0' }), { answer: madeUpCall('64.0') });
  });

  it('never begin if it cannot listen, and the error says what to change', async (context) => {
    for (const [code, message] of [
      ['EACCES', /this user may not listen on 127.0.0.1:0; choose/],
      ['ENOTFOUND', /this machine has no address 127.0.0.1; choose/],
    ] as const) {
      const listen = context.mock.method(Server.prototype, 'listen', function (this: Server) {
        this.emit('error', { code });
      });
      await assert.rejects(start(context), message);
      listen.mock.restore();
    }
  });
});

describe('A question to the console', () => {
  it('keeps its known fields, and gets defaults for those of its 50 looks', () => {
    for (const question of [
      { kind: 'call', directory, id: '1.0' },
      { kind: 'history', directory, path: 'a', before: '1.0' },
      { kind: 'state', directory, at: { timeMs: 0 }, looks: [] },
    ]) {
      assert.deepEqual(questionIn({ ...question, module: 'other.js' }), question);
    }
    const state = (look: object) => ({ kind: 'state', directory, at: undefined, looks: new Array(50).fill(look) });
    assert.deepEqual(questionIn(state({ path: 'a' })), state({ path: 'a', search: '', offset: 0 }));
  });

  it('may be about a backup, which comes after the members of its service', () => {
    const services: Record<string, string> = { '/backup': 'shop', '/node0': 'shop', '/other': 'bank' };
    const reader = Object.assign(new MadeUpLog(), {
      directories: ['/backup', '/empty', '/other'],
      serviceIn: (path: string) => services[path],
    });
    assert.deepEqual(sourcesOf(observation({ members: [member(0, { electionState: 'CANVASS' })] }), reader), [
      { directory: '/other', service: 'bank', owner: 'a copy' },
      { directory, service: 'shop', owner: 'member 0, running' },
      { directory: '/backup', service: 'shop', owner: 'a copy' },
    ]);
  });
});

describe('The copies of the state', () => {
  const watch = (signal = new AbortController().signal) => ({ signal, onProgress() {} });

  it('make room by closing the one that was used least recently', async ({ mock }) => {
    mock.timers.enable({ apis: ['setTimeout'] });
    const log = new MadeUpLog();
    const copies = new StateCopies(log);
    for (const position of [1, 2, 1, 3]) {
      await copies.use(directory, { position }, watch(), async () => {});
    }
    assert.deepEqual([log.open, log.follows], [[1, 3], 0]);
    await copies.close();
    assert.deepEqual(log.open, []);
    mock.timers.tick(120_000);
  });

  it('report their progress while they open, and stop two minutes after the last browser has left', async ({
    mock,
  }) => {
    mock.timers.enable({ apis: ['setTimeout'] });
    const log = new MadeUpLog();
    const events: unknown[] = [];
    log.openState = async (_, { onProgress, signal }) => {
      onProgress({ done: 1, total: 2 });
      await once(signal, 'abort');
      throw new Error('killed');
    };
    const copies = new StateCopies(log);
    const browsers = [new AbortController(), new AbortController()];
    for (const { signal } of browsers) {
      copies
        .use(directory, undefined, { signal, onProgress: ({ done }) => events.push(done) }, async () => {})
        .catch(({ message }) => events.push(message));
    }
    await settled();
    for (const browser of browsers) {
      assert.deepEqual(events, [1, 1]);
      browser.abort();
      mock.timers.tick(120_000);
      await settled();
    }
    assert.deepEqual(
      events.slice(2),
      new Array(2).fill('the console holds 2 states at a time, and has closed this one; ask again'),
    );
  });
});

describe('A joined console', () => {
  const url = 'http://b.invalid:7420';

  /** Replaces the network by a function that returns the parts of each response. */
  function answering({ mock }: TestContext, parts: () => readonly Uint8Array[], ok = true) {
    // Node.js 20 defines `fetch` when it is first read.
    assert.equal(typeof fetch, 'function');
    return mock.method(globalThis, 'fetch', async () => ({ ok, body: parts() })).mock;
  }

  it('is asked once at a time, without redirects, and its answer is in the next view', async (context) => {
    const seen = { ...SEEN, host: 'bär' };
    const fetched = answering(context, () => [...Buffer.from(JSON.stringify(seen))].map((byte) => Uint8Array.of(byte)));
    context.mock.method(Date, 'now', () => NOW_MS);
    const watcher = new Watcher(() => SEEN, [new JoinedConsole(url)]);
    watcher.look();
    assert.deepEqual(watcher.look(), {
      timeMs: NOW_MS,
      findings: [
        { severity: 'alarm', page: 'cluster', text: `${url} cannot be observed: it has not answered yet`, advice: '' },
      ],
      machines: [{ observation: SEEN }, { url, problem: 'it has not answered yet' }],
    });
    assert.deepEqual(
      fetched.calls.map(({ arguments: [to, options] }) => [
        String(to),
        options?.headers,
        options?.redirect,
        options?.signal?.aborted,
      ]),
      [[`${url}/observation`, { 'sec-aeron-console': '1' }, 'error', false]],
    );
    await settled();
    assert.deepEqual(watcher.look().machines[1], { url, observation: seen });
    assert.deepEqual(watcher.history.timesMs, [NOW_MS]);
  });

  const failing = (cause: string) => () => assert.fail(new Error('fetch failed', { cause: new Error(cause) }));
  const sending = (value: unknown) => () => [Buffer.from(JSON.stringify(value))];
  const OTHER = 'it is not a console of this version';
  for (const [what, parts, ok, reason] of [
    ['a refused connection', failing('ECONNREFUSED'), true, 'ECONNREFUSED'],
    ['a failure without a cause', failing(''), true, 'fetch failed'],
    ['a page with an error', () => [Buffer.alloc(300, 'x')], false, 'x'.repeat(200)],
    [
      'an endless answer',
      () => new Array(33).fill(Buffer.alloc(1024 * 1024)),
      true,
      'its answer is longer than 33554432 bytes',
    ],
    ['null', sending(null), true, OTHER],
    ...['host', 'drivers', 'archives', 'members', 'problems'].map(
      (name) => [`an invalid field ${name}`, sending({ ...SEEN, [name]: [5] }), true, OTHER] as const,
    ),
    ['a member without lists', sending({ ...SEEN, members: [{}] }), true, OTHER],
  ] as const) {
    it(`has a problem after ${what}`, async (context) => {
      answering(context, parts, ok);
      const joined = new JoinedConsole(url);
      await joined.ask();
      assert.deepEqual(joined.machine, { url, problem: `the console at ${url} does not answer: ${reason}` });
    });
  }
});
