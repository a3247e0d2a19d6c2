import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService, type EffectsOf, effect, Rejection } from '../../../src/kit/mod.ts';
import { mockCluster, simulate } from '../../../src/kit/testing/mod.ts';
import { till, tillWith } from './till.ts';

describe('Effects in a mock cluster', () => {
  it('are requested atomically with their command, and end with a result or a rejection', async () => {
    const charge = async ({ order }: { order: number }) =>
      order === 1 ? 'paid' : Promise.reject(new Rejection('DECLINED'));
    const shop = mockCluster(till, { effects: { charge } });
    assert.throws(() => shop.buy('reject'), { code: 'SOLD_OUT' });
    assert.equal(shop.effects.length, 0);
    shop.buy();
    shop.buy();
    shop.greet('ada');
    await shop.runEffects();
    assert.equal(shop.ended().join(' '), '1,paid 2,DECLINED');
    assert.deepEqual(
      shop.effects.map(({ input }) => input),
      ['ada'],
    );
    assert.throws(() => shop.call('charge', { ok: true }), { code: 'UNKNOWN_CALL' });
  });

  it('are retried with one key and growing delays, and then give up without an outcome', async () => {
    const keys: string[] = [];
    const shop = mockCluster(tillWith({ attempts: 4, maxBackoff: '3s' }), {
      effects: {
        charge(_input, { key, attempt }) {
          assert.equal(keys.push(key), attempt);
          throw new Error('fetch failed', { cause: new Error('ECONNREFUSED') });
        },
      },
    });
    const attemptsAfter = async (ms: number) => {
      shop.advance(ms);
      await shop.runEffects();
      return keys.length;
    };
    shop.buy();
    await attemptsAfter(0);
    for (const [index, delayMs] of [1000, 2000, 3000].entries()) {
      assert.equal(await attemptsAfter(0.75 * delayMs), index + 1);
      assert.equal(await attemptsAfter(0.25 * delayMs), index + 2);
    }
    assert.equal(await attemptsAfter(1e9), 4);
    const { key, status, error } = shop.effects[0]!;
    assert.deepEqual(
      [new Set(keys), status, error, shop.ended()],
      [new Set([key]), 'gave up', 'fetch failed: ECONNREFUSED', []],
    );
  });

  it('can be methods of a class, beside its fields and getters', async () => {
    class Payments {
      readonly provider = { answer: 'paid' };
      get connection(): never {
        throw new Error('not connected');
      }
      charge(): string {
        return this.provider.answer;
      }
    }
    class Effects extends Payments {
      readonly mail = (): void => {};
    }
    const shop = mockCluster(till, { effects: new Effects() });
    shop.buy('receipt');
    await shop.runEffects();
    assert.deepEqual([shop.ended(), shop.effects], [[[1, 'paid']], []]);
  });

  it('must not be misspelled', async () => {
    const effects = { chrage: () => 'paid', mail() {} };
    const shop = mockCluster(till, { effects });
    shop.buy();
    await assert.rejects(shop.runEffects(), /fake 'chrage'.* no such effect; did you mean 'charge'\?$/);
    assert.throws(() => mockCluster(till, { effect: effects } as never), /has no 'effect', but: effects/);
  });

  it('must not be misspelled in a simulation either', async () => {
    const effects = { charge: () => 'paid', mall() {} };
    const workload = (client: { buy(): Promise<unknown> }) => client.buy();
    await assert.rejects(simulate(till, { effects, seeds: 1, workload }), /fake 'mall'.* did you mean 'mail'\?/);
  });

  it('warn once of a fake that belongs to another service, and run the others', async (t) => {
    const warn = t.mock.method(console, 'log', () => {});
    const effects = { charge: () => 'paid', mailbox() {} };
    const shop = mockCluster(till, { effects });
    shop.buy();
    await shop.runEffects();
    await shop.runEffects();
    assert.deepEqual(shop.ended(), [[1, 'paid']]);
    assert.equal(warn.mock.callCount(), 1);
    assert.match(warn.mock.calls[0]!.arguments[0], /^WARN .*fake 'mailbox'.* it has charge, mail$/);
  });

  it('keep the message of whatever they throw, and no other values', async () => {
    const cyclic = new Error('again');
    cyclic.cause = cyclic;
    for (const [thrown, text] of [
      [{ statusCode: 403, message: 'not verified', apiKey: 'secret' }, '403 not verified'],
      [{ error: { message: 'no quota' } }, 'no quota'],
      [{ errors: [{ detail: 'a' }, 'b'] }, 'a: b'],
      [
        new Error('fetch failed', { cause: new AggregateError([new Error('v4'), new Error('v6')]) }),
        'fetch failed: AggregateError: v4: v6',
      ],
      [new Error('failed', { cause: new Response(null, { status: 503 }) }), 'failed: 503'],
      [{ apiKey: 'secret' }, 'an error without a message, with the fields [apiKey]'],
      [{ toString: () => 'custom' }, 'custom'],
      [cyclic, 'again'],
      [undefined, 'undefined'],
      [`${'x'.repeat(299)}😀`, `${'x'.repeat(299)}\ufffd`],
    ] as [unknown, string][]) {
      const shop = mockCluster(till, { effects: { charge: () => Promise.reject(thrown) } });
      shop.buy();
      await shop.runEffects();
      assert.equal(shop.effects[0]!.error, text);
    }
  });

  it('wait as long as the provider asks, up to a day', async () => {
    const now = Number(mockCluster(till).now);
    const headers = { 'retry-after': '600' };
    for (const [fields, delayMs] of [
      [{ cause: new Response(null, { status: 429, headers }) }, 600_000],
      [{ response: { headers } }, 600_000],
      [{ headers: { 'retry-after': new Date(now + 5000).toUTCString() } }, 5000],
      [{ retryAfter: new Date(now + 5000) }, 5000],
      [{ retryAfter: '90s' }, 90_000],
      [{ retryAfter: 1e12 }, 86_400_000],
      [{ retryAfter: 'soon' }, 1],
      [{ retryAfter: 0 }, 1],
    ] as const) {
      const charge = () => Promise.reject(Object.assign(new Error('busy'), fields));
      const shop = mockCluster(tillWith({ backoff: 1 }), { effects: { charge } });
      shop.buy();
      for (const [ms, attempts] of [
        [0, 1],
        [delayMs - 1, 1],
        [1, 2],
      ] as const) {
        shop.advance(ms);
        await shop.runEffects();
        assert.equal(shop.effects[0]!.attempts, attempts);
      }
    }
  });

  it('give up on a result of 100 MB, and the others continue', async () => {
    const shop = mockCluster(till, { effects: { charge: ({ order }) => 'x'.repeat(order === 1 ? 1e8 : 1) } });
    shop.buy();
    shop.buy();
    await shop.runEffects();
    assert.deepEqual([shop.ended(), shop.effects[0]!.status], [[[2, 'x']], 'gave up']);
    assert.match(shop.effects[0]!.error!, /the result has 1000000\d\d bytes, and the limit is 65536/);
  });

  it('are limited for each name, and an outcome handler can use the place of its effect', async () => {
    const shop = mockCluster(tillWith({ maxPending: 1 }), { effects: { charge: () => 'paid' } });
    assert.throws(() => shop.buy('x'.repeat(70_000)), { code: 'EFFECT_TOO_LONG' });
    shop.buy('twice');
    assert.throws(() => shop.buy(), { code: 'OUTBOX_FULL', message: /'charge'.*maxPending, 1/ });
    shop.greet('ada');
    await shop.runEffects();
    assert.equal(shop.ended().join(' '), '1,paid 2,paid');
  });

  it('are checked by the compiler and at run time, and leave their names to handlers', () => {
    const service = defineService({
      name: 'typed',
      state: () => ({}),
      commands: {
        // @ts-expect-error: no such effect
        misspelled: (_state, _input: undefined, ctx) => ctx.effect('mial', 'ada'),
        // @ts-expect-error: wrong input
        mistyped: (_state, _input: undefined, ctx) => ctx.effect('mail', 1),
        effects: () => 'a command',
      },
      // @ts-expect-error: queries have no effects
      queries: { peek: (_state, _input: undefined, ctx) => ctx.effect('mail', 'ada') },
      effects: { mail: effect<string, number>() },
    });
    // @ts-expect-error: wrong result
    const effects: EffectsOf<typeof service> = { mail: async (to) => to };
    const mock = mockCluster(service, { effects });
    assert.throws(() => mock.misspelled(), { code: 'UNKNOWN_EFFECT' });
    assert.throws(() => mock.peek(), { code: 'READ_ONLY_STATE' });
    assert.equal(mock.effects(), 'a command');
    assert.throws(() => effect({ attempts: 0 }), /attempts of an effect is 0/);
    const empty = { name: 'a', state: () => ({}), commands: {} };
    // @ts-expect-error: a function in place of a declaration
    assert.throws(() => defineService({ ...empty, effects: { async mail() {} } }), /pass the function to serve/);
    assert.throws(() => defineService({ ...empty, outcomes: { mail() {} } }), /has no effect of that name/);
  });
});
