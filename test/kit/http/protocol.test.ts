import assert from 'node:assert/strict';
import { EventEmitter, getEventListeners } from 'node:events';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { z } from 'zod';
import {
  CallError,
  type CallOptions,
  defineService,
  type FollowOptions,
  Rejection,
  topic,
} from '../../../src/kit/definition/mod.ts';
import type { GatewayOptions } from '../../../src/kit/http/gateway-options.ts';
import { handler } from '../../../src/kit/http/handler.ts';
import { nodeListener } from '../../../src/kit/http/node-listener.ts';
import { openApi } from '../../../src/kit/http/open-api.ts';
import { type HttpClientOptions, httpClient } from '../../../src/kit/remote/mod.ts';
import { Contract } from './contract.ts';
import { VirtualTime } from './virtual-time.ts';

const shop = defineService({
  name: 'shop',
  version: 3,
  state: () => ({}),
  commands: { buy: (_state, input: unknown) => input },
  queries: {
    find: {
      input: z.object({
        $id: z.bigint(),
        at: z.date(),
        tags: z.set(z.string()),
        counts: z.map(z.string(), z.number()),
      }),
      handle: () => 1,
    },
  },
  topics: { sold: topic<string>() },
});

const COMMON = { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' };
const JSON_TYPE = { 'content-type': 'application/json' };
const whole = async (response: Response) => [
  response.status,
  Object.fromEntries(response.headers),
  await response.text(),
];
const aborted = (signal?: AbortSignal | null) =>
  new Promise<never>((_, reject) => signal!.addEventListener('abort', () => reject(signal!.reason)));

function streamOf(...chunks: string[]): ReadableStream<Uint8Array> {
  return new ReadableStream({
    pull: (stream) => (chunks.length === 0 ? stream.close() : stream.enqueue(new TextEncoder().encode(chunks.shift()))),
  });
}

/** A gateway whose client is played by the test. By default, `buy` returns its input, and topics are quiet. */
function gatewayOf(client: object = {}, options: GatewayOptions = {}) {
  async function* follow(_topic: string, { signal }: FollowOptions) {
    yield await aborted(signal);
  }
  const handle = handler({ follow, buy: (input: unknown) => input, ...client } as never, options);
  const get = (path: string, init: RequestInit = {}) => handle(new Request(new URL(path, 'http://localhost'), init));
  const post = (body?: RequestInit['body'], headers = {}) =>
    get('/buy', { method: 'POST', body, headers: { ...JSON_TYPE, ...headers }, duplex: 'half' });
  return { get, post };
}

describe('the answer of a gateway', () => {
  it('has a status, headers and a body for each outcome', async () => {
    const { get, post } = gatewayOf();
    assert.deepEqual(await whole(await post()), [204, COMMON, '']);
    assert.deepEqual(await whole(await post(streamOf('[', '1', ',22', ',', '333]'))), [
      200,
      { ...COMMON, ...JSON_TYPE },
      '[1,22,333]',
    ]);
    assert.deepEqual((await whole(await get('/buy'))).slice(0, 2), [405, { ...COMMON, ...JSON_TYPE, allow: 'POST' }]);
    const answerTo = async (error: Error) => whole(await gatewayOf({ buy: () => Promise.reject(error) }).post());
    assert.deepEqual(await answerTo(new Rejection('NO')), [409, { ...COMMON, ...JSON_TYPE }, '{"code":"NO"}']);
    const failures = [
      [503, 'ANY', 'unknown'],
      [503, 'MEMORY_FULL', 'not applied'],
      [500, 'NOT_PLAIN_DATA', 'not applied'],
      [400, 'NOT_PLAIN_DATA', 'not applied', 'a cause'],
      [500, 'ANY', 'not applied', 'a cause'],
      [422, 'IDEMPOTENCY_KEY_REUSED', 'not applied'],
    ] as const;
    for (const [status, code, outcome, cause] of failures) {
      assert.deepEqual(await answerTo(new CallError(code, 'why', { outcome, cause })), [
        status,
        { ...COMMON, ...JSON_TYPE, ...(status === 503 && { 'retry-after': '1' }) },
        JSON.stringify({ code, message: 'why', outcome }),
      ]);
    }
  });

  it('can be read by pages of a listed origin, and of its own', async () => {
    const origin = 'https://shop.example';
    const { get, post } = gatewayOf({}, { origins: [origin] });
    const shared = {
      ...COMMON,
      'access-control-allow-origin': origin,
      'access-control-allow-credentials': 'true',
      'access-control-expose-headers': 'Retry-After, Aeron-User',
      vary: 'Origin',
    };
    assert.deepEqual(await whole(await post(undefined, { origin })), [204, shared, '']);
    assert.deepEqual(
      await whole(await get('/buy', { method: 'OPTIONS', headers: { origin, 'access-control-request-headers': 'a' } })),
      [204, { ...shared, 'access-control-allow-headers': 'a', 'access-control-max-age': '600' }, ''],
    );
    for (const headers of [
      { origin: 'http://localhost' },
      { 'sec-fetch-site': 'none' },
      { 'sec-fetch-site': 'same-origin' },
    ]) {
      assert.deepEqual(await whole(await post(undefined, headers)), [204, COMMON, '']);
    }
  });

  it('refuses a body only beyond 256 KiB or 200 levels, or when one object has a key twice', async () => {
    const { post } = gatewayOf();
    const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth);
    const bodies: [RequestInit['body'], number][] = [
      [`"${'x'.repeat(262_142)}"`, 200],
      [streamOf('1'.padEnd(262_144), ' '), 413],
      [nested(200), 200],
      [nested(201), 400],
      ['{"a":{"a":1,"b":[]},"b":"\\":{","":"\\\\"}', 200],
      ['{"a":[{}],"\\u0061":1}', 400],
      [Uint8Array.of(34, 255, 34), 400],
    ];
    for (const [index, [body, status]] of bodies.entries()) {
      assert.equal((await post(body)).status, status, `body ${index}`);
    }
    assert.equal((await post('1', { 'content-length': '262145' })).status, 413);
  });

  it('comes after 10 s at the latest, says whether the call was made, and frees its place', async (test) => {
    const time = new VirtualTime(test);
    let cancelled = 0;
    const buy = (input: unknown, { signal }: CallOptions) => input ?? aborted(signal);
    const { post } = gatewayOf(
      { buy },
      { maxCalls: 3, authorize: ({ headers }) => !headers.has('slow') || new Promise(() => {}) },
    );
    const late = [post(), post(new ReadableStream({ cancel: () => void cancelled++ })), post('1', { slow: 'yes' })];
    await time.pass(9999);
    assert.match(await (await post('1')).text(), /GATEWAY_BUSY/);
    await time.pass(1);
    const [called, ...others] = await Promise.all(late.map(async (response) => (await response).text()));
    assert.match(called!, /CALL_TIMEOUT.*the cluster has not answered.*"unknown"/);
    for (const text of others) {
      assert.match(text, /CALL_TIMEOUT.*was not read and authorized.*"not applied"/);
    }
    assert.deepEqual([(await post('1')).status, cancelled, time.timers.size], [200, 1, 0]);
  });

  it('refuses a Map or a Set whose keys collide, which would harm the calls of other users', async () => {
    const keys = Array.from({ length: 64 }, (_, n) => ({ $bigint: `${BigInt(n) << 64n}` }));
    for (const input of [{ $set: keys }, { $map: keys.map((key) => [key, 1]) }]) {
      assert.match(await (await gatewayOf().post(JSON.stringify(input))).text(), /INVALID_JSON.*too many keys like/);
    }
  });

  it('exists for names of 1 to 200 characters, and for limits up to the longest delay of a timer', async () => {
    const { get } = gatewayOf({}, { basePath: '/api/', service: shop, deadline: 2 ** 31 - 1, maxCalls: 1 });
    const paths = [
      'topics/',
      'topics/x',
      `topics/${'x'.repeat(200)}`,
      `topics/${'x'.repeat(201)}`,
      'topics/sold/more',
      'openapi.json/more',
    ];
    const statuses = await Promise.all(
      paths.map(async (path) => (await get(`/api/${path}`, { method: 'PUT' })).status),
    );
    assert.deepEqual(statuses, [404, 405, 405, 404, 404, 404]);
    assert.deepEqual(await whole(await get('/api/openapi.json')), [
      200,
      { ...COMMON, ...JSON_TYPE },
      JSON.stringify(openApi(shop, '/api')),
    ]);
    for (const maxCalls of [0, 1.5, 2 ** 31]) {
      assert.throws(() => gatewayOf({}, { maxCalls }), { code: 'CONFIGURATION' });
    }
  });
});

describe('a stream of events of a gateway', () => {
  it('has a comment every 15 s, and frees its place when its reader leaves', async (test) => {
    const time = new VirtualTime(test);
    const { get } = gatewayOf({}, { maxStreams: 1 });
    for (const _ of [1, 2]) {
      const { headers, body } = await get('/topics/any');
      assert.deepEqual(Object.fromEntries(headers), {
        ...COMMON,
        'cache-control': 'no-store, no-transform',
        'content-type': 'text/event-stream',
        'x-accel-buffering': 'no',
      });
      assert.equal((await get('/topics/any')).status, 503);
      const reader = body!.getReader();
      const startMs = time.nowMs;
      const chunks = [1, 2].map(async () => [
        new TextDecoder().decode((await reader.read()).value),
        time.nowMs - startMs,
      ]);
      await time.pass(20_000);
      await reader.cancel();
      await time.pass();
      assert.deepEqual(
        [await Promise.all(chunks), time.timers.size],
        [
          [
            ['retry: 1000\n\n', 0],
            [':\n\n', 15_000],
          ],
          0,
        ],
      );
    }
  });

  it('buffers 16 KiB and 64 messages, and is cut after a minute in which its reader takes nothing', async (test) => {
    const time = new VirtualTime(test);
    let taken = 0;
    const follow = (_topic: string, { signal, maxQueued }: FollowOptions) => ({
      lastNumber: 1,
      async *[Symbol.asyncIterator]() {
        assert.equal(maxQueued, 64);
        while (!signal!.aborted && ++taken < 100) yield 'x'.repeat(1024 - 'id: 1\ndata: ""\n\n'.length);
      },
    });
    const reader = (await gatewayOf({ follow }).get('/topics/any')).body!.getReader();
    await reader.read();
    await time.pass(45_000);
    assert.equal(taken, 16);
    await reader.read();
    await time.pass(59_999);
    assert.deepEqual([taken, time.timers.size], [17, 1]);
    await time.pass(1);
    assert.equal(time.timers.size, 0);
    await assert.rejects(reader.read(), /has taken no events for 60000 ms/);
  });

  it('ends or fails as its topic does', async () => {
    assert.equal(await (await gatewayOf({ follow: () => [] }).get('/topics/any')).text(), 'retry: 1000\n\n');
    await assert.rejects(
      (await gatewayOf({ follow: () => assert.fail('closed') }).get('/topics/any')).text(),
      /closed/,
    );
  });
});

describe('a client whose gateway fails', () => {
  type Answer = (init: RequestInit) => Response | Promise<Response>;
  const status =
    (code: number, body = '', headers = {}): Answer =>
    () =>
      new Response(body, { status: code, headers });
  const events =
    (body: ReadableStream): Answer =>
    () =>
      new Response(body, { headers: { 'content-type': 'text/event-stream' } });
  const silence: Answer = ({ signal }) => aborted(signal);

  /** Creates a client that gets these answers, the last one for ever. Each of its pauses is one and a half times the minimum. */
  function clientOf(test: TestContext, answers: Answer[], options: HttpClientOptions = {}) {
    const time = new VirtualTime(test);
    test.mock.method(Math, 'random', () => 0.5);
    const requests: string[] = [];
    const fetch = async (url: string, init: RequestInit) =>
      (answers[requests.push(`${time.nowMs} ${url}`) - 1] ?? answers.at(-1)!)(init);
    return { time, requests, client: httpClient<typeof shop>('/api/', { fetch, ...options }) };
  }

  it('doubles its pause from 50 ms up to 2 s, obeys Retry-After, and leaves no timer or listener', async (test) => {
    const answers = [408, 429, 502, 503, 504, 503, 503].map((code) => status(code));
    const { time, requests, client } = clientOf(test, [
      ...answers,
      status(503, '', { 'retry-after': '4' }),
      status(200, '7'),
    ]);
    const { signal } = new AbortController();
    const result = client.buy(1, { signal });
    await time.pass(20_000);
    assert.deepEqual(
      requests,
      [0, 75, 225, 525, 1125, 2325, 4725, 7725, 13_725].map((ms) => `${ms} /api/buy`),
    );
    assert.deepEqual([await result, time.timers.size, getEventListeners(signal, 'abort')], [7, 0, []]);
  });

  it('repeats a call after 40 s of silence, and gives up after a minute', async (test) => {
    const { time, requests, client } = clientOf(test, [silence]);
    let failure: CallError | undefined;
    client.buy(1).catch((error) => (failure = error));
    await time.pass(60_002);
    assert.deepEqual(
      [requests, failure?.code, failure?.outcome, (failure!.cause as Error).name],
      [['0 /api/buy', '40075 /api/buy'], 'GATEWAY_UNREACHABLE', 'unknown', 'AbortError'],
    );
  });

  it('makes one attempt without any patience, and knows what the status of a proxy means for a call', async (test) => {
    const outcomes = [
      [200, 'unknown'],
      [409, 'not applied'],
      [499, 'not applied'],
      [500, 'unknown'],
    ] as const;
    const { client } = clientOf(
      test,
      [
        ...outcomes.map(([code]) => status(code, '<html>')),
        status(401, '{"code":"WHO"}'),
        status(422, '{"code":"NO","details":1}'),
      ],
      { giveUpAfter: 0 },
    );
    for (const [cause, outcome] of [...outcomes, [401, 'not applied']]) {
      await assert.rejects(client.buy(1), { code: 'HTTP_STATUS', cause, outcome });
    }
    await assert.rejects(client.buy(1), { code: 'NO', details: 1 });
  });

  it('ends a call at its signal, and says whether it was sent', async (test) => {
    const { client, requests } = clientOf(test, [silence]);
    const ending = new AbortController();
    const { signal } = ending;
    const call = client.buy(1, { signal });
    ending.abort('enough');
    await assert.rejects(call, { code: 'CANCELLED', outcome: 'unknown', cause: 'enough' });
    await assert.rejects(client.buy(1, { signal }), { code: 'CANCELLED', outcome: 'not applied' });
    await assert.rejects(client.follow('sold', { signal })[Symbol.asyncIterator]().next(), /enough/);
    assert.equal(requests.length, 1);
  });

  it('follows a topic again after 40 s without a byte, and ends at a refusal', async (test) => {
    const { readable, writable } = new TextEncoderStream();
    const writer = writable.getWriter();
    const { time, requests, client } = clientOf(test, [status(503), silence, events(readable), status(403)]);
    const starts: number[] = [];
    const end = assert.rejects(
      client
        .follow('sold', { onStart: (id) => starts.push(id) })
        [Symbol.asyncIterator]()
        .next(),
      { code: 'HTTP_STATUS' },
    );
    await time.pass(50_000);
    void writer.write('event: start\nid: 4\ndata: 4\n\n');
    await time.pass(50_000);
    assert.deepEqual(requests, [
      '0 /api/topics/sold',
      '75 /api/topics/sold',
      '40225 /api/topics/sold',
      '90075 /api/topics/sold?after=4',
    ]);
    assert.deepEqual([starts, time.timers.size], [[4], 0]);
    await end;
  });

  it('fails at a gap, unless that is before the first message of the history, or the program expects it', async (test) => {
    const gap = (to: number) => `event: gap\nid: ${to}\ndata: {"to":${to}}\n\n`;
    const text = `${gap(2)}id: 3\ndata: "a"\n\n${gap(4)}id: 5\ndata: "b"\n\nid: 6\ndata: "c"\n\n`;
    const { client } = clientOf(test, [(init) => events(streamOf(text))(init)]);
    const read = async (after: number, expectsGaps = false) => {
      const seen: unknown[] = [];
      const ending = new AbortController();
      const following = client.follow('sold', {
        after,
        signal: ending.signal,
        onGap: expectsGaps ? ({ to }) => seen.push(to) : undefined,
      });
      try {
        for await (const message of following) {
          seen.push(message);
          if (message === 'b') ending.abort({ code: 'ended' });
        }
      } catch (error) {
        seen.push((error as CallError).code, following.lastNumber);
      }
      return seen.join(' ');
    };
    assert.deepEqual(
      [await read(0), await read(1), await read(1, true)],
      ['a TOPIC_GAP 3', 'TOPIC_GAP 1', '2 a 4 b ended 5'],
    );
  });
});

describe('the adapter for node:http', () => {
  /** Passes a request on, over a connection that is full after each chunk. */
  async function exchange(handle: (request: Request) => Promise<Response>, method = 'GET', destroyed = false) {
    const seen: unknown[] = [];
    const incoming = Object.assign(new Readable({ read() {} }), {
      method,
      url: '/buy',
      originalUrl: '/api/buy',
      headers: { a: 'b' },
    });
    const outgoing = Object.assign(new EventEmitter(), {
      statusCode: 0,
      destroyed,
      setHeader: (...header: unknown[]) => seen.push(header),
      write: (chunk: Uint8Array) => !seen.push(new TextDecoder().decode(chunk)),
      end: () => seen.push('end'),
      destroy: () => seen.push('destroy'),
    });
    nodeListener(handle, (error) => seen.push(error))(incoming, outgoing);
    const next = () => setImmediate().then(() => seen.splice(0));
    return { incoming, outgoing, next, first: await next() };
  }

  it('writes the status, all cookies, and each chunk when the connection has taken the one before', async () => {
    const { outgoing, first, next } = await exchange(
      async ({ url, method, headers }) =>
        new Response(streamOf(url, method + headers.get('a'), 'rest'), {
          status: 201,
          headers: { a: '1', 'set-cookie': 'b' },
        }),
      'HEAD',
    );
    assert.deepEqual(
      [outgoing.statusCode, first],
      [201, [['a', '1'], ['set-cookie', ['b']], 'http://localhost/api/buy']],
    );
    outgoing.emit('drain');
    assert.deepEqual(await next(), ['HEADb']);
    outgoing.emit('close');
    assert.deepEqual(await next(), ['end']);
  });

  it('writes nothing to a connection that has ended, and answers an error with 500', async () => {
    assert.deepEqual((await exchange(async () => new Response(streamOf('a')), 'GET', true)).first, ['end']);
    const { outgoing, first } = await exchange(() => Promise.reject('a fault'));
    assert.deepEqual([outgoing.statusCode, first], [500, ['a fault', 'end']]);
  });

  it('reads a body only as far as it is asked to, and discards the rest of a cancelled one', async () => {
    let reader!: ReadableStreamDefaultReader;
    const { incoming, next } = await exchange(async ({ body }) => {
      reader = body!.getReader();
      return new Response();
    }, 'POST');
    assert.equal(incoming.readableFlowing, null);
    for (const text of ['a', 'b', 'c']) {
      incoming.push(text);
      assert.deepEqual([`${(await reader.read()).value}`, incoming.isPaused()], [text, true]);
    }
    await reader.cancel();
    incoming.push('rest');
    incoming.push(null);
    await next();
    assert(incoming.readableEnded);
  });
});

describe('the OpenAPI document of a gateway', () => {
  const documentOf = () =>
    JSON.parse(JSON.stringify(openApi(shop), (key, value) => (key === 'description' ? undefined : value)));
  const json = (schema: object, type = 'application/json; json=openapi') => ({ content: { [type]: { schema } } });
  const schema = (name: string) => ({ $ref: `#/components/schemas/${name}` });
  const answer = (name: string) => ({ $ref: `#/components/responses/${name}` });
  const object = (properties: object, required = Object.keys(properties)) => ({ type: 'object', properties, required });
  const string = { type: 'string' };

  it('gives a generated client the parameters and statuses of each operation', () => {
    const { info, servers, paths } = documentOf();
    const failures = { 503: answer('Unavailable'), default: answer('Failed') };
    const call = (name: string, tag: string, ...parameters: object[]) => ({
      post: {
        operationId: name,
        tags: [tag],
        parameters,
        requestBody: {
          ...json(schema(`${name}Input`), 'application/json'),
          ...(name === 'find' && { required: true }),
        },
        responses: {
          200: answer('Result'),
          204: answer('NoResult'),
          409: answer('Rejected'),
          422: answer('Invalid'),
          ...failures,
        },
      },
    });
    assert.deepEqual([info, servers], [{ title: 'shop', version: '3' }, [{ url: '/' }]]);
    assert.deepEqual(paths, {
      '/buy': call('buy', 'commands', {
        name: 'Idempotency-Key',
        in: 'header',
        schema: { ...string, minLength: 1, maxLength: 255 },
      }),
      '/find': call('find', 'queries'),
      '/topics/sold': {
        get: {
          operationId: 'follow.sold',
          tags: ['topics'],
          parameters: [
            { name: 'Last-Event-ID', in: 'header', schema: string },
            { name: 'after', in: 'query', schema: string },
          ],
          responses: { 200: { content: { 'text/event-stream': { schema: string } } }, ...failures },
        },
      },
    });
  });

  it('gives it the form of errors, and of the values that JSON does not have', () => {
    const double = { type: 'number', format: 'double' };
    const pair = { type: 'array', items: {}, minItems: 2, maxItems: 2 };
    const tagged = (properties: object) => ({ ...object(properties), additionalProperties: false });
    assert.deepEqual(documentOf().components, {
      schemas: {
        Rejection: object({ code: string, details: {} }, ['code']),
        CallError: object(
          {
            code: string,
            message: string,
            outcome: { ...string, enum: ['not applied', 'unknown'] },
            expiresAt: double,
          },
          ['code', 'message', 'outcome'],
        ),
        buyInput: {},
        findInput: object({
          $$id: schema('TaggedBigInt'),
          at: schema('TaggedDate'),
          tags: tagged({ $set: { type: 'array', items: schema('findInput.3') } }),
          counts: tagged({
            $map: { type: 'array', items: { ...pair, prefixItems: [schema('findInput.1'), schema('findInput.2')] } },
          }),
        }),
        'findInput.1': string,
        'findInput.2': double,
        'findInput.3': string,
        TaggedBigInt: tagged({ $bigint: { ...string, pattern: '^-?\\d+$' } }),
        TaggedDate: tagged({ $date: { ...string, format: 'date-time' } }),
      },
      responses: {
        Result: json({}),
        NoResult: {},
        Rejected: json(schema('Rejection')),
        Invalid: json({ anyOf: [schema('Rejection'), schema('CallError')] }),
        Unavailable: {
          ...json(schema('CallError')),
          headers: { 'Retry-After': { schema: { type: 'integer', format: 'int32' } } },
        },
        Failed: json(schema('CallError')),
      },
      securitySchemes: { bearer: { type: 'http', scheme: 'bearer' } },
    });
  });

  it('names a media type whose responses fit it, and leaves those of other clients alone', async () => {
    const result = { none: undefined, zero: -0, large: 1e300, list: [undefined, Number.NaN], big: 5n, $number: '1' };
    const answerTo = async (headers: object) => {
      const response = await gatewayOf({ buy: () => result }).post(undefined, headers);
      return [response.headers.get('content-type'), await response.text()];
    };
    assert.deepEqual(await answerTo({ accept: 'application/json; json=openapi' }), [
      'application/json; json=openapi',
      '{"zero":0,"large":1e+300,"list":[null,{"$number":"NaN"}],"big":{"$bigint":"5"},"$$number":"1"}',
    ]);
    for (const accept of ['*/*', 'application/json', 'application/json; json=tagged']) {
      assert.deepEqual(await answerTo({ accept }), [
        'application/json',
        '{"none":{"$undefined":true},"zero":{"$number":"-0"},"large":{"$number":"1e+300"},' +
          '"list":[{"$undefined":true},{"$number":"NaN"}],"big":{"$bigint":"5"},"$$number":"1"}',
      ]);
    }
  });

  it('asks for plain JSON if it describes that, and the gateway has another default', async () => {
    const acceptOf = async (json: 'plain' | 'tagged') => {
      const headers = { accept: 'application/json; json=plain' };
      const response = await gatewayOf({}, { service: shop, json }).get('/openapi.json', { headers });
      return new Contract(await response.json()).accept('/buy');
    };
    assert.deepEqual(
      [await acceptOf('plain'), await acceptOf('tagged')],
      ['application/json', 'application/json; json=plain'],
    );
  });
});
