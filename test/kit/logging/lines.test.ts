import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as z from 'zod';
import { ServiceLines } from '../../../src/cluster/service/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type LogFormat, NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { initialStateOf, ServiceCore } from '../../../src/kit/host/mod.ts';
import { type CallError, type Context, defineService, type LogLine, table } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { logTargetOf } from '../../../src/launch/log.ts';
import { newServiceLogSink } from '../../../src/launch/service-lines.ts';
import { SimulatedService } from '../simulated-service.ts';

let given: () => unknown[];

const shop = defineService({
  name: 'shop',
  hidden: ['card'],
  state: () => ({
    sold: 0,
    opened: new Date(0),
    seats: new Map([['A1', { price: 5n, code: Uint8Array.of(1, 255), tags: new Set(['aisle']) }]]),
  }),
  timers: { remind: (_state, _payload, ctx) => ctx.log.warn('reminder') },
  commands: {
    buy(state, seat: string, ctx) {
      state.sold++;
      state.seats.set(seat, { price: 7n, code: new Uint8Array(0), tags: new Set() });
      ctx.log.info('sold', { state, card: '4242' });
      ctx.after('1h', 'remind');
      return state.sold;
    },
    fail(_state, _input, ctx) {
      ctx.log.debug('about to fail');
      throw new Error('a bug');
    },
    say: (_state, _input, ctx) => Reflect.apply(ctx.log.info, undefined, given()),
    flood(_state, count: number, ctx) {
      for (let i = 0; i < count; i++) {
        ctx.log.info('again');
      }
      ctx.log.error('done');
    },
  },
  queries: {
    sold(state, _input, ctx) {
      ctx.log.debug('asked');
      return state.sold;
    },
  },
});

function quietly(test: TestContext): string[] {
  const printed: string[] = [];
  test.mock.method(console, 'log', (text: string) => printed.push(text));
  return printed;
}

function lineOf(test: TestContext, ...values: unknown[]): LogLine {
  quietly(test);
  const mock = mockCluster(shop);
  given = () => values;
  mock.say();
  return mock.logs[0]!;
}

describe('ctx.log', () => {
  it('has the level, the handler, the id of the call and the state at that moment', (test) => {
    const printed = quietly(test);
    const mock = mockCluster(shop);
    mock.buy('B2');
    mock.sold();
    mock.advance('1h');
    assert.deepEqual(
      mock.logs.map(({ level, message, handler, call }) => [level, message, handler, call]),
      [
        ['info', 'sold', "command 'buy'", '1.0'],
        ['debug', 'asked', "query 'sold'", undefined],
        ['warn', 'reminder', "timer 'remind'", '3.0'],
      ],
    );
    const seats = [
      ['A1', { price: '5', code: '0x01ff', tags: ['aisle'] }],
      ['B2', { price: '7', code: '0x', tags: [] }],
    ];
    assert.deepEqual(mock.logs[0]!.fields, {
      state: { sold: 1, opened: '1970-01-01T00:00:00.000Z', seats },
      card: '[hidden]',
    });
    assert.equal(printed.length, 2);
    assert.equal(printed[1], "WARN timer 'remind' 3.0: reminder");
  });

  it('keeps the lines of a handler that fails', () => {
    const mock = mockCluster(shop);
    assert.throws(() => mock.fail(), /a bug/);
    assert.equal(mock.logs[0]!.message, 'about to fail');
  });

  it('takes the fields first, an error, or any other value', (test) => {
    assert.deepEqual(lineOf(test, { a: 1 }, 'text').message, 'text');
    assert.deepEqual(lineOf(test, 'text', 5).fields, { value: 5 });
    const { err } = lineOf(test, 'failed', new RangeError('far', { cause: 'deep' })).fields;
    assert.deepEqual(
      { ...(err as object), stack: '' },
      { type: 'RangeError', message: 'far', cause: 'deep', stack: '' },
    );
  });

  it('runs no code of the service, and bounds what it copies', (test) => {
    const ran = (): never => assert.fail('it ran');
    const circle: Record<string, unknown> = {};
    circle['self'] = circle;
    const lazy = Object.defineProperty({ toJSON: ran }, 'value', { get: ran, enumerable: true });
    const { fields } = lineOf(test, 'x', { lazy, circle, many: new Array(1e6).fill(1), long: 'x'.repeat(1e6) });
    assert.deepEqual(fields['lazy'], { toJSON: '[function]', value: '[getter]' });
    assert.ok(JSON.stringify(fields).length < 9000);
  });

  it('shows a table by its size', (test) => {
    quietly(test);
    const mock = mockCluster(
      defineService({
        name: 'rows',
        state: () => ({ rows: table(z.object({ id: z.number() }), { key: 'id' }) }),
        commands: { add: (state, id: number, ctx) => ctx.log.info('added', { row: state.rows.insert({ id }), state }) },
      }),
    );
    mock.add(7);
    assert.deepEqual(mock.logs[0]!.fields, { row: { id: 7 }, state: { rows: { rows: 1 } } });
  });

  for (let format = 1; format <= NEWEST_FORMAT; format++) {
    it(`leaves the hash of the state as it is on a member that does not log, in format ${format}`, () => {
      const hashes = [true, false].map((isLeader) => {
        const service = shop as unknown as AnyService;
        const core = new ServiceCore(service, initialStateOf(service), assert.ifError, format as LogFormat);
        let count = 0;
        core.callLog.lines = new ServiceLines({ level: 'debug', write: () => ++count > 0 }, { nanoTime: () => 0 });
        const [sender, entry] = [
          { id: 1, encodedPrincipal: new Uint8Array(0) },
          { position: 64, nowMs: 1, isLeader },
        ];
        const calls = ['B2', 'A1', 'C3'].map((seat) => ['buy', seat]);
        const batch = { clientId: core.openClient(sender, entry), firstSequence: 1, acknowledged: 0, calls };
        core.call(batch, sender, entry, { sendResults() {}, sendResumeFrom() {}, sendClientUnknown() {} });
        assert.equal(count, isLeader ? 3 : 0);
        return core.state.hash;
      });
      assert.equal(hashes[0], hashes[1]);
    });
  }

  it('is not needed in the handwritten context of a unit test', () => {
    const service = defineService({
      name: 'a',
      state: () => ({}),
      commands: { now: (_state, _input, ctx) => ctx.now },
    });
    assert.equal(service.commands.now({}, undefined, { now: 5 } as Context), 5);
  });
});

describe('ctx.log in a cluster', () => {
  async function start(write?: () => boolean) {
    const lines: LogLine[] = [];
    const errors: string[] = [];
    const serviceLog = { level: 'debug' as const, write: write ?? ((line: LogLine) => lines.push(line) > 0) };
    const service = new SimulatedService(shop, {
      seed: 1,
      serviceLog,
      onError: (_, error) => errors.push(String(error)),
    });
    return { service, lines, errors, client: await service.connect<typeof shop>() };
  }

  it('writes each line once, also through a failover and the replay of a restart', async () => {
    const { service, lines, client } = await start();
    await service.settled(client.buy('B1'));
    const old = service.cluster.leader!;
    old.kill();
    await service.settled(client.sold());
    service.cluster.start(old.id);
    await service.settled(client.buy('B2'));
    await service.world.settleUntil(() => false, 5e9);
    const sales = lines.filter(({ message }) => message === 'sold');
    assert.deepEqual(
      sales.map(({ fields }) => (fields['state'] as { sold: number }).sold),
      [1, 2],
    );
    assert.deepEqual(service.differences, []);
  });

  it('drops and counts a flood, and keeps the other levels', async () => {
    const { service, lines, client } = await start();
    await service.settled(client.flood(12_000));
    await service.until('the report', () => lines.some(({ level }) => level === 'warn'));
    const count = (level: string) => lines.filter((line) => line.level === level).length;
    assert.deepEqual([count('info'), count('error'), lines.at(-1)!.fields], [5000, 1, { dropped: 7000 }]);
  });

  it('answers although the logger throws', async () => {
    const { service, client } = await start(() => assert.fail('the disk is full'));
    assert.equal(await service.settled(client.buy('B1')), 1);
  });

  it("gives a failure the id of its lines, in the member's log and in the CallError, which has the caller's line", async () => {
    const { service, lines, errors, client } = await start();
    const checkOut = async (): Promise<unknown> => await client.fail();
    const [, error] = await service.settled(
      Promise.all([client.buy('B1'), checkOut().catch((each: CallError) => each)]),
    );
    const { call } = lines.find(({ message }) => message === 'about to fail')!;
    assert.equal((error as CallError).callId, call);
    assert.match((error as CallError).stack!, /^CallError: command 'fail'[\s\S]*at async checkOut/);
    assert.ok(
      errors.some((text) => new RegExp(`a bug \\(call ${call} of \\d{4}-.*Z\\)`).test(text)),
      errors.join(),
    );
  });
});

describe("The lines of a service in the member's log", () => {
  const line: LogLine = {
    level: 'debug',
    message: 'a\n2026 ERROR forged \u001b[2J',
    fields: { level: 'fatal', 'a b': 'x"\n' },
    call: '64.0',
    handler: "command 'buy'",
    traceId: 'ab',
  };
  const targetOf = (options: object, level?: string) =>
    logTargetOf(
      { ...options, service: 'shop', member: 1 },
      { get: (name) => (name === 'AERON_LOG_LEVEL' ? level : undefined) },
    );
  const written = (options: object): string[] => {
    const texts: string[] = [];
    const target = targetOf(options);
    newServiceLogSink({ logger: (text) => texts.push(text), ...target }, { epochTimeMs: () => 0 }).write(line);
    return texts;
  };

  it('are one line of text, whatever a user has typed', () => {
    assert.deepEqual(written({}), [
      `1970-01-01T00:00:00.000Z DEBUG [shop member 1] command 'buy' 64.0: a\\x0a2026 ERROR forged \\x1b[2J level="fatal" "a b"="x\\"\\n" trace_id=ab`,
    ]);
  });

  it('reach a logger with their fields, which cannot replace its own', () => {
    const calls: unknown[] = [];
    const method = (...values: unknown[]) => calls.push(values);
    written({ logger: { info: method, warn: method, error: method } });
    const own = { service: 'shop', member: 1, call: '64.0', handler: "command 'buy'", trace_id: 'ab' };
    assert.deepEqual(calls, [[{ ...own, _level: 'fatal', 'a b': 'x"\n' }, line.message]]);
  });

  it('have the level of the option, the variable or the logger', () => {
    const logger = { level: 'trace', info() {}, warn() {}, error() {} };
    const levels = [
      targetOf({}),
      targetOf({ logger }),
      targetOf({ logger }, 'WARN'),
      targetOf({ logLevel: 'off' }, 'warn'),
    ];
    assert.deepEqual(
      levels.map(({ level }) => level),
      ['info', 'debug', 'warn', 'off'],
    );
    assert.throws(() => targetOf({}, 'verbose'), /'verbose' must be one of debug, info, warn, error, off/);
  });
});
