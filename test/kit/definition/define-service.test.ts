import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError } from '../../../src/agrona/mod.ts';
import { durationMs, isHidden } from '../../../src/kit/definition/mod.ts';
import { defineService, Rejection, topic } from '../../../src/kit/mod.ts';
import { ledger } from '../ledger.ts';

const counter = { name: 'counter', state: () => ({ count: 0 }), commands: {} };

function refuses(definition: object, message: RegExp): void {
  assert.throws(
    () => defineService({ ...counter, ...definition } as typeof counter),
    (error) => AeronError.is(error) && error.code === 'INVALID_DEFINITION' && message.test(error.message),
  );
}

describe('defineService', () => {
  it('returns the handlers, so that a unit test can call them', () => {
    const state = ledger.state();
    assert.deepEqual(ledger.commands.deposit(state, { account: 'ada', amount: 5n }), { balance: 5n });
    assert.equal(ledger.queries.balance(state, 'ada'), 5n);
    assert.equal(ledger.version, 1);
    assert.equal(ledger.limits.maxInFlight, 4096);
  });

  it('refuses names that clients reserve', () => {
    refuses({ commands: { follow() {} } }, /commands\.follow of service 'counter' has a name that is reserved/);
    refuses({ queries: { ['then']() {} } }, /queries\.then/);
    refuses({ queries: { toString() {} } }, /queries\.toString/);
    defineService({ ...counter, timers: { close() {} } });
  });

  it('refuses the same name for a command and a query', () => {
    refuses(
      { commands: { size() {} }, queries: { size() {} } },
      /'size' of service 'counter' is a command and a query/,
    );
  });

  it('refuses handlers that are async or not functions', () => {
    refuses({ commands: { async add() {} } }, /commands\.add of service 'counter' is an AsyncFunction/);
    refuses({ commands: { add: 5 } }, /commands\.add of service 'counter' is not a handler/);
    refuses({ commands: { add: { input: {}, handle() {} } } }, /input of commands\.add .* is not a validator/);
  });

  it('refuses unknown properties', () => {
    refuses({ timer: {} }, /^a definition has no 'timer', but: name, version, .*, timers, /);
    refuses({ limits: { maxClient: 5 } }, /^limits of service 'counter' has no 'maxClient', but: maxClients, /);
  });

  it('refuses invalid versions, migration steps, limits and histories', () => {
    refuses({ version: 0 }, /version of service 'counter' is 0/);
    refuses({ version: 2, migrate: { 2: () => 0 } }, /migrate\[2\] .* is not a step to version 2/);
    refuses({ limits: { maxClients: 0 } }, /limits\.maxClients of service 'counter' is 0/);
    refuses({ topics: { a: { history: -1 } } }, /history of topic 'a'/);
    refuses({ name: '' }, /name is ''/);
  });

  it('hides the fields that it lists, and no others', () => {
    const service = defineService({ ...counter, hidden: ['password'] });
    assert.deepEqual(
      ['password', 'Password', 'pass', 0].map((key) => isHidden(service, key)),
      [true, false, false, false],
    );
    assert.equal(isHidden(defineService(counter), 'password'), false);
    refuses({ hidden: 'password' }, /^hidden of service 'counter' is 'password'; list the names of fields/);
  });
});

describe('a duration in the kit', () => {
  it('is a number of milliseconds, or text with a unit', () => {
    assert.deepEqual(
      ['500ms', '1.5s', '5m', '12h', '1d', 7, 0.2].map((it) => durationMs(it as '1s')),
      [500, 1500, 300_000, 43_200_000, 86_400_000, 7, 1],
    );
  });

  it('is refused when it is anything else', () => {
    for (const wrong of ['', '5', '5 s', '1w', -1, Number.NaN, Infinity, undefined, '99999999999999999d']) {
      assert.throws(() => durationMs(wrong as '1s'), /is not a duration/);
    }
  });
});

describe('the class Rejection', () => {
  it('recognises rejections of another copy of the package', () => {
    assert.ok(Rejection.is(new Rejection('FULL', { size: 3 })));
    assert.ok(!Rejection.is(new Error('FULL')));
  });

  it('distinguishes rejections by their code', () => {
    assert.ok(Rejection.is(new Rejection('FULL'), 'FULL'));
    assert.ok(!Rejection.is(new Rejection('FULL'), 'EMPTY'));
  });
});

describe('a definition with only a name, a state and commands', () => {
  it('has the documented limits, and nothing else', () => {
    const limits = {
      maxClients: 10_000,
      clientTimeoutMs: durationMs('1d'),
      maxInFlight: 4096,
      keyTimeoutMs: durationMs('1h'),
      maxKeysLength: 268_435_456,
      maxResultLength: 122_880,
      maxTimers: 1_000_000,
      maxTopics: 1000,
      maxStateLength: 1_073_741_824,
      queryTimeoutMs: durationMs('1m'),
    };
    assert.deepEqual(defineService(counter), {
      ...counter,
      version: 1,
      queries: {},
      timers: {},
      topics: {},
      migrate: {},
      hidden: [],
      effects: {},
      outcomes: {},
      limits,
    });
    assert.deepEqual([topic(), durationMs(0)], [{ history: 1000 }, 0]);
  });

  it('needs a text for its name, and functions for its state and its steps', () => {
    refuses({ name: 5 }, /name is 5/);
    refuses({ state: {} }, /state of service 'counter' is not a function/);
    refuses({ timers: { ring: 1 } }, /timers\.ring/);
    refuses({ version: 2, migrate: { 1: 'step' } }, /migrate\[1\]/);
    refuses({ version: 2, migrate: { 1: { rows: 'step' } } }, /migrate\[1\]\.rows .* not a synchronous function/);
    refuses({ version: 2, migrate: { 1: { rows: (_row: 0, state: 0) => state } } }, /gets only the row/);
    refuses({ version: 2, migrate: { 0() {} } }, /migrate\[0\]/);
    refuses({ version: 2, previous: { ...counter, version: 1 } }, /is not a service/);
    refuses({ hidden: [1] }, /^hidden of/);
  });
});
