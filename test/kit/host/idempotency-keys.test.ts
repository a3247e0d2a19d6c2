import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decode, hashOf } from '../../../src/kit/encoding/mod.ts';
import { defineService, Rejection } from '../../../src/kit/mod.ts';
import { ledger } from '../ledger.ts';
import { SimulatedService } from '../simulated-service.ts';
import { ScriptedService } from './core-script.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: {
    add: (state, number: number) => (state.count += number),
    subtract(state, number: number) {
      if (state.count < number) throw new Rejection('TOO_FEW', state.count);
      state.count -= number;
    },
    divide(state, number: number) {
      if (state.count === 0) throw new Error('nothing to divide');
      state.count /= number;
    },
    addLast: (state, numbers: number[]) => (state.count += numbers.pop()!),
  },
  queries: { count: ({ count }) => count },
  limits: { keyTimeoutMs: 1000, maxKeysLength: 170 },
});

/** Makes a call with a new client, as a program does that has started again. Returns the result, or the code of the error. */
function call(service: ScriptedService, name: string, input: unknown, key?: unknown): unknown {
  const [answer] = service.call(service.open(), 1, [[key === undefined ? name : [name, key], input]]);
  const [, kind, value] = answer as [number, number, unknown[]];
  return kind === 0 ? value : value[0];
}

describe('an idempotency key', () => {
  it('gets the result of its first call, also after a restart from a snapshot', () => {
    const service = new ScriptedService(counter);
    assert.deepEqual([call(service, 'add', 5, 'a'), call(service, 'add', 5, 'b')], [5, 10]);
    assert.equal(call(service, 'add', 5, 'a'), 5);
    const snapshot = service.snapshot();
    service.restart();
    assert.deepEqual(service.snapshot(), snapshot);
    assert.deepEqual([call(service, 'add', 5, 'a'), call(service, 'count', undefined, 'a')], [5, 10]);
  });

  it('keeps a rejection, but not a failure', () => {
    const service = new ScriptedService(counter);
    const both = () => [call(service, 'subtract', 1, 'a'), call(service, 'divide', 2, 'b')];
    assert.deepEqual(both(), ['TOO_FEW', 'HANDLER_FAILED']);
    call(service, 'add', 6);
    assert.deepEqual(both(), ['TOO_FEW', undefined]);
    assert.equal(call(service, 'count', undefined), 3);
  });

  it('is refused with another command or input, whatever the handler did to its input', () => {
    const service = new ScriptedService(counter);
    assert.equal(call(service, 'addLast', [1, 2], 'a'), 2);
    assert.equal(call(service, 'addLast', [1], 'a'), 'IDEMPOTENCY_KEY_REUSED');
    assert.equal(call(service, 'add', [1, 2], 'a'), 'IDEMPOTENCY_KEY_REUSED');
    assert.equal(call(service, 'addLast', [1, 2], 'a'), 2);
  });

  it('belongs to the principal of its client', () => {
    const service = new ScriptedService(counter);
    call(service, 'add', 1, 'a');
    service.principal = Uint8Array.of(7);
    assert.equal(call(service, 'add', 1, 'a'), 2);
  });

  it('is kept for its whole time, even if new keys have to be refused', () => {
    const service = new ScriptedService(counter);
    call(service, 'add', 1, 'a');
    service.advance(999);
    assert.deepEqual(
      ['b', 'c', 'd', 'a', undefined].map((key) => call(service, 'add', 1, key)),
      [2, 3, 'TOO_MANY_KEYS', 1, 4],
    );
    service.restart();
    assert.equal(call(service, 'add', 1, 'd'), 'TOO_MANY_KEYS');
    service.advance(1);
    assert.deepEqual([call(service, 'add', 1, 'a'), call(service, 'add', 1, 'b')], [5, 2]);
    service.advance(1000);
    call(service, 'add', 1);
    assert.equal('packedKeys' in (decode(service.snapshot()) as object), false);
  });

  it('makes a call malformed if it is invalid, and in a log of an earlier format', () => {
    const service = new ScriptedService(counter);
    for (const key of ['', 'x'.repeat(256), 7, null]) {
      assert.equal(call(service, 'add', 1, key), 'MALFORMED_MESSAGE');
    }
    service.core.useFormat(2);
    // Members of earlier releases keep these very bytes for the client.
    assert.deepEqual(service.call(service.open(), 1, [[['add', 'a'], 1]]), [
      [1, 2, ['MALFORMED_MESSAGE', 'the call is not encoded as [name, input]; use the client of aeron-ts/kit']],
    ]);
    assert.equal(call(service, 'count', undefined), 0);
  });
});

describe('an idempotency key without limits.keyTimeoutMs', () => {
  const HOUR_MS = 3_600_000;
  const WEEK_MS = 168 * HOUR_MS;
  type Till = { count: number; text: string };
  const started = (limits = {}): ScriptedService =>
    new ScriptedService(
      defineService({
        name: 'till',
        state: () => ({ count: 0, text: '' }),
        commands: {
          add: (state: Till, number: number) => (state.count += number),
          write: (state: Till, length: number) => (state.text += 'x'.repeat(length)).length,
          refuse(): never {
            throw new Rejection('NO');
          },
        },
        limits,
      }),
    );
  const loseLeader = (service: ScriptedService, ms: number): void => {
    service.nowMs += ms;
    service.core.onTerm(service.nowMs);
    service.restart();
  };

  it('stays for a week, but for an hour if it is automatic, or before format 10', () => {
    for (const [format, key, lifetimeMs] of [
      [10, 'a', WEEK_MS],
      [10, 'aeron-slot:abcdefghijklmnop:1', HOUR_MS],
      [9, 'a', HOUR_MS],
    ] as const) {
      const service = started();
      service.core.useFormat(format);
      call(service, 'add', 1, key);
      service.advance(lifetimeMs - 1);
      service.restart();
      assert.equal(call(service, 'add', 1, key), 1);
      service.advance(1);
      assert.equal(call(service, 'add', 1, key), 2);
    }
  });

  it('stays for a week if a snapshot of format 9 has it', () => {
    const service = started();
    service.core.useFormat(9);
    call(service, 'add', 1, 'a');
    const snapshot = service.snapshot();
    loseLeader(service, 1000);
    assert.deepEqual(service.snapshot(), snapshot);
    service.core.useFormat(10);
    service.advance(WEEK_MS - 1001);
    assert.equal(call(service, 'add', 1, 'a'), 1);
  });

  it('leaves the hash of the limits as it was', () => {
    const hashes = [{}, { keyTimeoutMs: HOUR_MS }].map((limits) => hashOf(started(limits).core.service.limits, 0));
    assert.equal(hashes[0], hashes[1]);
  });

  it('does not age without a leader, however often that is', () => {
    const service = started();
    call(service, 'add', 1, 'a');
    for (let i = 0; i < 100; i++) {
      service.advance(HOUR_MS);
      call(service, 'add', 0);
      loseLeader(service, WEEK_MS);
    }
    service.advance(68 * HOUR_MS - 1);
    assert.equal(call(service, 'add', 1, 'a'), 1);
    service.advance(1);
    assert.equal(call(service, 'add', 1, 'a'), 2);
  });

  it('gives way to a new key after its first hour with a leader, oldest first', () => {
    const service = started({ maxKeysLength: 170 });
    const add = (keys: string): unknown[] => [...keys].map((key) => call(service, 'add', 1, key));
    add('abc');
    loseLeader(service, 2 * HOUR_MS);
    service.advance(HOUR_MS - 1);
    assert.deepEqual(add('da'), ['TOO_MANY_KEYS', 1]);
    service.advance(1);
    assert.deepEqual(add('adbcefg'), [1, 4, 2, 3, 5, 6, 'TOO_MANY_KEYS']);
  });

  it('gives way to new data after its first hour, before a call is refused for lack of memory', () => {
    const service = started();
    const keys = Array.from({ length: 3000 }, (_, i) => [['add', `key ${i}`], 0]);
    service.call(service.open(), 1, keys);
    service.advance(HOUR_MS - 1);
    call(service, 'add', 1, 'young');
    service.core.isGrowthLimited = true;
    assert.deepEqual([call(service, 'write', 100), service.core.keys.size], ['MEMORY_FULL', 3001]);
    service.advance(1);
    assert.deepEqual([call(service, 'write', 100), call(service, 'refuse', 0, 'b')], [100, 'NO']);
    assert(service.core.keys.size > 2900);
    let calls = 0;
    while (call(service, 'write', 1000, `long ${calls}`) !== 'MEMORY_FULL') {
      assert(++calls < 50);
    }
    assert(calls > 10);
    assert.deepEqual([service.core.keys.size, call(service, 'add', 1, 'young')], [calls + 2, 1]);
  });
});

describe('the option idempotencyKey of a call', () => {
  const deposit = { account: 'ada', amount: 5n };

  it('applies a command once when its client and the leader have gone', async () => {
    const service = new SimulatedService(ledger, { seed: 1 });
    const first = await service.connect<typeof ledger>();
    await service.settled(first.deposit(deposit, { idempotencyKey: 'a' }));
    await service.settled(first.close());
    service.cluster.leader!.kill();
    const second = await service.connect<typeof ledger>();
    assert.deepEqual(await service.settled(second.deposit(deposit, { idempotencyKey: 'a' })), { balance: 5n });
    assert.equal(await service.settled(second.balance('ada', { idempotencyKey: '' })), 5n);
    await assert.rejects(second.deposit(deposit, { idempotencyKey: 'x'.repeat(256) }), {
      code: 'INVALID_IDEMPOTENCY_KEY',
      message: /has 256 characters; use text of 1 to 255/,
    });
    assert.deepEqual(service.differences, []);
  });
});
