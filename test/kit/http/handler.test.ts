import assert from 'node:assert/strict';
import { before, beforeEach, describe, it } from 'node:test';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { type GatewayOptions, handler, type RequestedCall, toJson } from '../../../src/kit/http/mod.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import type { notes } from './notes.ts';
import { SimulatedGateway, shown } from './simulated-gateway.ts';

describe('a gateway', () => {
  let gateway: SimulatedGateway;
  before(async () => {
    gateway = await SimulatedGateway.start();
  });
  beforeEach(() => void gateway.with({}));

  it('answers with the result, a rejection or a failure', async () => {
    const value = toJson({
      at: new Date(5),
      by: new Map([[1n, new Set([Uint8Array.of(255)])]]),
      $a: undefined,
      ':': '\\"',
    });
    assert.equal(await gateway.call('/echo', value), `200 ${value}`);
    assert.equal(await gateway.call('/echo', '{"__proto__":{"admin":true}}'), '200 {"__proto__":{"admin":true}}');
    assert.equal(await gateway.call('/echo', 'null'), '200 null');
    assert.equal(await gateway.call('/echo'), '204 ');
    assert.equal(await gateway.call('/refuse', '{"$bigint":"1"}'), '409 {"code":"NO","details":{"$bigint":"1"}}');
    assert.match(await gateway.call('/add', '5'), /^422 \{"code":"INVALID_INPUT","details":\[\{"message":".*bigint/);
    assert.match(await gateway.call('/fail'), /^500 \{"code":"HANDLER_FAILED",(?!.*secret).*"outcome":"not applied"/);
  });

  it('applies a command once for each Idempotency-Key, and refuses the key with another body', async () => {
    const add = (amount: bigint, key: string) => gateway.call('/add', toJson(amount), { 'Idempotency-Key': key });
    const first = await add(5n, 'k');
    assert.equal(await add(5n, '"k"'), first);
    assert.equal(await gateway.call('/total'), first);
    assert.match(await add(6n, 'k'), /^422 .*IDEMPOTENCY_KEY_REUSED/);
    assert.match(await add(6n, ''), /^400 .*INVALID_IDEMPOTENCY_KEY/);
  });

  it("gives the decoded result to a program's wrapper, and to its own calls beside a request", async () => {
    const { client } = gateway;
    const own = client.echo({ a: [1] });
    assert.equal(await gateway.call('/echo', '{"a":[1]}'), '200 {"a":[1]}');
    assert.deepEqual(await own, { a: [1] });
    const echo = async (input: unknown, options: object) => Object.keys((await client.echo(input, options)) as object);
    const wrapper = { ...client, echo };
    gateway.handle = handler(wrapper);
    assert.equal(await gateway.call('/echo', '{"a":[1]}'), '200 ["a"]');
  });

  it('refuses bad bodies', async () => {
    const colliding = new Set(Array.from({ length: 100 }, (_, i) => BigInt(i) << 64n));
    const endless = new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(50_000)) });
    for (const [body, expected] of [
      ['{"a":', /^400 .*not JSON/],
      [Uint8Array.of(0x22, 0xff, 0x22), /^400 .*not JSON in UTF-8/],
      ['['.repeat(10_000) + ']'.repeat(10_000), /^400 .*more than 200 levels/],
      ['{"a":{"b":1},"c":[{"b":"\\\\"}],"\\u0061" :2}', /^400 .*the key \\"a\\" twice/],
      ['{"amount":9007199254740993}', /^400 .*input.amount is beyond 2\^53/],
      [toJson(1n << 70_000n), /^400 .*bigint of more than 8192 bytes/],
      [toJson(colliding), /^400 .*too many keys/],
      [endless, /^413 .*maxBodyLength of the gateway is 262144/],
      [toJson('x'.repeat(10_000)), /^413 .*for a message to the cluster/],
    ] as const) {
      assert.match(await gateway.call('/echo', body), expected);
    }
    assert.match(await gateway.call('/echo', '1', { 'Content-Length': '300000' }), /^413 /);
    assert.match(await gateway.call('/echo', '1', { 'Content-Type': 'text/plain' }), /^415 /);
    assert.match(await gateway.call('/echo', '['.repeat(200) + ']'.repeat(200)), /^200 /);
    assert.match(await gateway.call('/echo', '[{"a":{"a":"a"}},{"a":"{:"}]'), /^200 /);
  });

  it('has nothing but the calls and topics of the service below its base path', async () => {
    gateway.with({ basePath: '/api/' });
    for (const name of [
      'close',
      'follow',
      'on',
      'constructor',
      '__proto__',
      'nothing',
      'echo/1',
      '%ff',
      '',
      '../echo',
      '../apiecho',
    ]) {
      assert.match(await gateway.call(`/api/${name}`), /^404 .*UNKNOWN_CALL/, name);
    }
    assert.equal(await gateway.call('/api/echo', '1'), '200 1');
    assert.match(await shown(gateway.fetch('/api/topics/other')), /^404 .*no topic 'other', but: said/);
    const { status, headers } = await gateway.fetch('/api/add');
    assert.deepEqual([status, headers.get('Allow')], [405, 'POST']);
    assert.match(
      await shown(gateway.fetch('/api/openapi.json')),
      /^200 \{"openapi":"3.1.0".*"servers":\[\{"url":"\/api"/,
    );
  });

  it('refuses requests from other sites, unless they are listed', async () => {
    const status = async (url: string, headers: Record<string, string>) =>
      (await gateway.call(url, '1', headers)).slice(0, 3);
    const other = { Origin: 'https://other.example' };
    const rebound = ['http://other.example/echo', { Origin: 'http://other.example' }] as const;
    for (const headers of [
      ...[other, { Origin: 'null' }, { Origin: 'http://localhost:3000' }],
      ...[{ 'Sec-Fetch-Site': 'cross-site' }, { 'Sec-Fetch-Site': 'same-site' }],
    ]) {
      assert.equal(await status('/echo', headers), '403', JSON.stringify(headers));
      assert.equal((await gateway.fetch('/topics/said', { headers })).status, 403);
    }
    assert.equal(await status(...rebound), '403');
    assert.equal(await status('/echo', { Origin: 'http://localhost:8080' }), '200');
    assert.equal(await status('http://192.0.2.1/echo', { ...other, 'Sec-Fetch-Site': 'same-origin' }), '200');
    const preflight = { method: 'OPTIONS', headers: { ...other, 'Access-Control-Request-Headers': 'idempotency-key' } };
    assert.equal((await gateway.fetch('/echo', preflight)).headers.get('Access-Control-Allow-Origin'), null);

    gateway.with({ origins: [other.Origin] });
    assert.equal(await status('/echo', { ...other, 'Sec-Fetch-Site': 'cross-site' }), '200');
    assert.equal(await status('https://other.example/echo', {}), '200');
    const { headers } = await gateway.fetch('/echo', preflight);
    assert.equal(headers.get('Access-Control-Allow-Origin'), other.Origin);
    assert.equal(headers.get('Access-Control-Allow-Headers'), 'idempotency-key');
  });

  it('accepts the listed origins of apps and extensions', async () => {
    const origins = ['capacitor://localhost', 'chrome-extension://abcdef', 'app://shop.example'];
    gateway.with({ origins });
    for (const Origin of origins) {
      const { status, headers } = await gateway.settled(gateway.post('/echo', '1', { Origin }));
      assert.deepEqual([status, headers.get('Access-Control-Allow-Origin')], [200, Origin]);
    }
    assert.match(await gateway.call('/echo', '1', { Origin: 'tauri://localhost' }), /^403 /);
    assert.match(await gateway.call('http://shop.example/echo', '1'), /^403 /);
  });

  it('writes plain JSON when the option or the request asks for it', async () => {
    const maps = [new Map([[1n, new Set([undefined])]]), new Map([['__proto__', 1]]), new Map().set(1, 2).set('1', 3)];
    const tagged = toJson({ no: undefined, $n: 5n, at: new Date(5), bytes: Uint8Array.of(1, 2), maps });
    const plain =
      '{"$n":"5","at":"1970-01-01T00:00:00.005Z","bytes":"AQI=","maps":[{"1":[null]},{"__proto__":1},[[1,2],["1",3]]]}';
    assert.equal(await gateway.call('/echo', tagged, { Accept: 'application/json; json=plain' }), `200 ${plain}`);
    gateway.with({ json: 'plain' });
    assert.equal(await gateway.call('/refuse', tagged), `409 {"code":"NO","details":${plain}}`);
    const client = httpClient<typeof notes>('', { fetch: (url, init) => gateway.fetch(url, init) });
    assert.equal(await gateway.settled(client.echo(5n)), 5n);
  });

  it('answers HEAD like GET, without a body and without opening a stream', async () => {
    gateway.with({ maxStreams: 1 });
    for (const path of ['/openapi.json', '/healthz', '/readyz', '/topics/said', '/topics/said']) {
      assert.equal(await shown(gateway.fetch(path, { method: 'HEAD' })), '200 ');
    }
    assert.equal(await shown(gateway.fetch('/add', { method: 'HEAD' })), '405 ');
  });

  it('frees the slot of a request that is aborted, even if nobody reads the response', async () => {
    gateway.with({
      maxCalls: 1,
      maxStreams: 1,
      authorize: ({ url }) => !url.endsWith('slow') || new Promise(() => {}),
    });
    for (const [method, path] of [
      ['GET', '/topics/said?slow'],
      ['GET', '/topics/said'],
      ['POST', '/total?slow'],
      ['POST', '/total'],
    ] as const) {
      const leaving = new AbortController();
      const abandoned = gateway.fetch(path, { method, signal: leaving.signal });
      await setImmediate();
      leaving.abort();
      await abandoned;
      await gateway.fetch(path, { method, signal: leaving.signal });
      assert.match(await gateway.call('/total'), /^200 /);
      assert.equal((await gateway.fetch('/topics/said', { method: 'HEAD' })).status, 200);
    }
  });

  it('drains: answers the calls in progress, closes streams, and refuses new requests', async () => {
    const [call, stream] = [gateway.post('/echo', '1'), await gateway.fetch('/topics/said')];
    const drained = gateway.handle.drain().then(() => 'drained');
    assert.equal(await stream.text(), 'retry: 1000\n\n');
    assert.equal(await shown(gateway.fetch('/readyz')), '503 {"status":"draining"}');
    assert.equal(await shown(gateway.fetch('/healthz')), '200 {"status":"ok"}');
    for (const refused of [gateway.post('/total'), gateway.fetch('/topics/said')]) {
      assert.match(await shown(refused), /^503 .*shutting down.*"not applied"/);
    }
    assert.equal(await Promise.race([drained, setTimeout(5, 'waiting')]), 'waiting');
    assert.equal(await shown(gateway.settled(call)), '200 1');
    await drained;
  });

  it('is ready while it has a leader, and healthy until its client is closed, under any host name', async () => {
    const own = await SimulatedGateway.start();
    const probes = () =>
      Promise.all(['healthz', 'readyz'].map((path) => shown(own.fetch(`http://pod.example/${path}`))));
    assert.deepEqual(await probes(), ['200 {"status":"ok"}', '200 {"status":"ok"}']);
    const disconnected = new Promise((resolve) => own.client.on('disconnected', resolve));
    own.service.cluster.members[0]!.kill();
    await own.settled(disconnected);
    assert.deepEqual(await probes(), ['200 {"status":"ok"}', '503 {"status":"no leader"}']);
    await own.settled(own.client.close());
    assert.equal(await shown(own.with({}).fetch('/healthz')), '503 {"status":"closed"}');
  });

  it('asks authorize about each call and topic', async () => {
    const asked: RequestedCall[] = [];
    gateway.with({ authorize: async ({ headers }, call) => asked.push(call) > 0 && headers.has('Authorization') });
    assert.match(await gateway.call('/echo', '1'), /^403 .*FORBIDDEN_CALL/);
    assert.equal(await gateway.call('/%65cho', '2', { Authorization: 'yes' }), '200 2');
    assert.match(await shown(gateway.fetch('/topics/said')), /^403 /);
    assert.deepEqual(asked, [
      { kind: 'call', name: 'echo', input: 1 },
      { kind: 'call', name: 'echo', input: 2 },
      { kind: 'topic', name: 'said' },
    ]);
  });

  it('answers 503 at the deadline and beyond maxCalls, and says whether the call may be applied', async () => {
    gateway.with({ deadline: 20, maxCalls: 1 });
    const request = ['/add', toJson(1n), { 'Idempotency-Key': 'late' }] as const;
    const total = await gateway.settled(gateway.client.total());
    const late = gateway.post(...request);
    assert.match(await shown(gateway.post('/total')), /^503 .*GATEWAY_BUSY.*"not applied"/);
    assert.match(await shown(late), /^503 .*CALL_TIMEOUT.*"outcome":"unknown"/);
    assert.equal((await late).headers.get('Retry-After'), '1');
    assert.match(await shown(gateway.post('/add', new ReadableStream())), /^503 .*not read.*"not applied"/);
    gateway.with({ deadline: 20, authorize: () => new Promise(() => {}) });
    assert.match(await shown(gateway.post('/total')), /^503 .*"not applied"/);
    assert.equal(await gateway.with({}).call(...request), `200 ${toJson(total + 1n)}`);
  });

  it('refuses options that it cannot follow', () => {
    for (const options of [
      { origin: [] },
      { origins: ['*'] },
      { origins: ['https://a.example/'] },
      { origins: ['null'] },
      { origins: ['file://'] },
      { origins: ['tauri://localhost/'] },
      { json: 'simple' },
      { basePath: 'api' },
      { deadline: 0 },
    ]) {
      assert.throws(() => handler(gateway.client, options as GatewayOptions), { code: 'CONFIGURATION' });
    }
    assert.throws(() => handler(Promise.resolve() as never), /await connect/);
  });
});

describe('a topic as server-sent events', () => {
  async function open(gateway: SimulatedGateway, query = '', headers = {}) {
    const response = await gateway.fetch(`/topics/said${query}`, { headers });
    assert.equal(response.headers.get('Content-Type'), 'text/event-stream');
    const reader = response.body!.getReader();
    const until = async (end: string) => {
      let text = '';
      while (!text.endsWith(end)) {
        text += new TextDecoder().decode((await gateway.settled(reader.read())).value ?? assert.fail(text));
      }
      // The timeline is random.
      return text.replace(/^(id: \d+)~\w+\.\w+$/gm, '$1');
    };
    return { reader, until };
  }

  it('says where it starts, and continues after Last-Event-ID', async (test) => {
    test.mock.timers.enable({ apis: ['setInterval'] });
    const gateway = await SimulatedGateway.start();
    await gateway.settled(gateway.client.say(['a']));
    const first = await open(gateway);
    await gateway.settled(gateway.client.say(['b\n\nid: 9', 'c']));
    assert.equal(
      await first.until('"c"\n\n'),
      'retry: 1000\n\nevent: start\nid: 1\ndata: 1\n\nid: 2\ndata: "b\\n\\nid: 9"\n\nid: 3\ndata: "c"\n\n',
    );
    const second = await open(gateway, '?after=0', { 'Last-Event-ID': '2' });
    assert.equal(await second.until('"c"\n\n'), 'retry: 1000\n\nid: 3\ndata: "c"\n\n');
    test.mock.timers.tick(15_000);
    assert.equal(await second.until('\n\n'), ':\n\n');
    assert.match(await shown(gateway.fetch('/topics/said?after=-1')), /^400 /);
    await gateway.settled(gateway.client.close());
    assert.equal((await second.reader.read()).done, true);
  });

  it('keeps little for a slow reader, tells it what it has missed, and cuts one that has stopped', async (test) => {
    test.mock.timers.enable({ apis: ['setInterval'] });
    const gateway = await SimulatedGateway.start({ maxStreams: 2 });
    const [slow, stopped] = [await open(gateway), await open(gateway)];
    assert.match(await shown(gateway.fetch('/topics/said')), /^503 .*maxStreams/);
    for (let i = 0; i < 20; i++) {
      await gateway.settled(gateway.client.say(Array.from({ length: 20 }, () => 'x'.repeat(300))));
    }
    await gateway.settled(gateway.client.say(['last']));
    const text = await slow.until('"last"\n\n');
    const kept = Number(/event: gap\nid: 301\ndata: \{"topic":"said","from":(\d+),"to":301\}/.exec(text)![1]) - 1;
    assert.ok(kept < 120, `${kept} messages were kept`);
    const ids = [...text.matchAll(/\n\nid: (\d+)/g)].map(([, id]) => Number(id));
    assert.deepEqual(
      ids,
      Array.from({ length: 401 }, (_, i) => i + 1).filter((id) => id <= kept || id > 301),
    );

    test.mock.timers.tick(60_000);
    await assert.rejects(stopped.reader.closed, /has taken no events/);
    await slow.reader.cancel();
    await gateway.settled(gateway.client.total());
    await open(gateway);
    await open(gateway);
  });
});
