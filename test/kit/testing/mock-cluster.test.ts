import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { ledger } from '../ledger.ts';

const DAY_MS = 86_400_000;

describe('mockCluster()', () => {
  it('calls commands and queries at once, and returns published messages', () => {
    const bank = mockCluster(ledger);
    assert.deepEqual(bank.deposit({ account: 'ada', amount: 5n }), { balance: 5n });
    bank.transfer({ from: 'ada', to: 'bob', amount: 2n });
    assert.equal(bank.balance('ada'), 3n);
    assert.deepEqual(bank.published('transfers'), [{ from: 'ada', to: 'bob', amount: 2n }]);
    assert.deepEqual(bank.state.accounts.get('bob'), 2n);
  });

  it('runs timers when the test advances the time', () => {
    const bank = mockCluster(ledger);
    const dueMs = bank.now + DAY_MS;
    bank.deposit({ account: 'ada', amount: 5n });
    bank.transfer({ from: 'ada', to: 'bob', amount: 2n });
    const timer = { timer: 'remind', payload: { from: 'ada' }, key: undefined, at: dueMs, every: undefined };
    assert.deepEqual(bank.timers, [timer]);
    bank.advance(DAY_MS - 1);
    assert.deepEqual(bank.state.reminded, []);
    bank.advance('3d');
    assert.deepEqual(bank.state.reminded, [`ada at ${dueMs}`]);
    assert.equal(bank.now, dueMs - 1 + 3 * DAY_MS);
    assert.deepEqual(bank.timers, []);
    assert.equal(bank.balance('ada'), 3n);
  });

  it('throws rejections and errors of handlers, and changes nothing', () => {
    const bank = mockCluster(ledger);
    assert.throws(() => bank.transfer({ from: 'ada', to: 'bob', amount: 2n }), {
      name: 'Rejection',
      code: 'INSUFFICIENT_FUNDS',
      details: { balance: 0n },
    });
    const broken = mockCluster(
      defineService({
        name: 'broken',
        state: () => ({ count: 0 }),
        commands: {
          state(state) {
            state.count++;
            throw new TypeError('of the handler');
          },
        },
      }),
    );
    assert.throws(() => broken.call('state'), new TypeError('of the handler'));
    assert.deepEqual(broken.state, { count: 0 });
    assert.throws(() => broken.call('missing'), { code: 'UNKNOWN_CALL' });
  });

  it('restores the global functions and process.env while the test awaits', async () => {
    const originals = [Date, setTimeout, process.env];
    mockCluster(ledger).deposit({ account: 'ada', amount: 5n });
    await undefined;
    assert.deepEqual(
      [Date, setTimeout, process.env].map((each, i) => each === originals[i]),
      [true, true, true],
    );
  });

  it('says what a service of the kit can use instead', () => {
    for (const [refused, advice] of [
      [() => new Date(), 'Use `new Date(ctx.now)`'],
      [() => Date.now(), 'Use `ctx.now`'],
      [() => Math.random(), 'Use `ctx.random()`'],
      [() => setTimeout(() => {}), 'Use `ctx.after`'],
      [() => void Promise.resolve(), 'with `ctx.after`'],
      [() => readFileSync(''), 'pass the result to a command'],
      [() => process.env.TZ, 'pass it to a command'],
    ] as const) {
      const isAdvised = ({ message }: Error) =>
        message.includes(advice) && !/timestamp|cluster\.\w/.test(message.split('diverge')[1]!);
      const service = defineService({ name: 'wrong', state: () => ({}), commands: { run: () => void refused() } });
      assert.throws(() => mockCluster(service).run(), isAdvised);
      assert.throws(() => mockCluster({ ...service, state: () => ({ first: refused() }) }), isAdvised);
    }
  });

  it('refuses values that would make members differ, names the handler, and changes nothing', () => {
    const clock = mockCluster(
      defineService({
        name: 'clock',
        state: () => ({ ticks: 0 }),
        commands: {
          read: (state) => ++state.ticks + Date.now(),
          stray(state) {
            state.ticks++;
            void Promise.resolve().then(() => state.ticks++);
          },
          later: (state) => Promise.resolve(++state.ticks),
          start: (_state, _input, ctx) => ctx.after('1s', 'tick'),
        },
        queries: { now: () => new Date() },
        timers: { tick: () => Math.random() },
      }),
    );
    const refuses = (call: () => unknown, message: RegExp) =>
      assert.throws(call, { code: 'NOT_DETERMINISTIC', message });
    refuses(() => clock.read(), /^Date\.now\(\) was called in command read, by read .*mock-cluster\.test\.js:\d+/);
    refuses(() => clock.call('now'), /^new Date\(\) was called in query now/);
    refuses(() => clock.stray(), /^a promise was made in command stray/);
    assert.throws(() => clock.later(), { code: 'ASYNC_CALLBACK', message: /^it returned a promise/ });
    clock.start();
    refuses(() => clock.advance('1s'), /^Math\.random\(\) was called in timer tick/);
    assert.deepEqual(clock.state, { ticks: 0 });
    assert(Date.now() > 0, 'and nothing to the test itself');
  });
});
