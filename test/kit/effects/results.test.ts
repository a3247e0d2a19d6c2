import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService, effect, Rejection } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';

const shop = defineService({
  name: 'shop',
  state: () => ({ outcomes: [] as unknown[] }),
  effects: { charge: effect<number, unknown>() },
  commands: { buy: (_state, cents: number, ctx) => void ctx.effect('charge', cents) },
  queries: { outcomes: (state) => state.outcomes },
  outcomes: { charge: (state, outcome) => void state.outcomes.push(outcome.ok ? outcome.result : outcome.details) },
});

class Charge {
  id = 'ch_1';
  created = new Date(5);
  receipts = new Map([['pdf', new URL('https://shop.example/1')]]);
}

async function buy(charge: () => unknown) {
  const cluster = mockCluster(shop, { effects: { charge } });
  cluster.buy(1);
  await cluster.runEffects();
  return { outcomes: cluster.outcomes(), errors: cluster.effects.map(({ error }) => error) };
}

describe('the result of an effect', () => {
  it('may contain class instances', async () => {
    const data = { id: 'ch_1', created: new Date(5), receipts: new Map([['pdf', 'https://shop.example/1']]) };
    assert.deepEqual(await buy(() => [new Charge()]), { outcomes: [[data]], errors: [] });
  });

  it('may be a rejection with an error, whose other fields stay out of the log', async () => {
    const cause = Object.assign(new TypeError('no funds'), { apiKey: 'secret' });
    const { outcomes } = await buy(() => Promise.reject(new Rejection('DECLINED', cause)));
    assert.deepEqual(outcomes, [{ name: 'TypeError', message: 'no funds' }]);
  });

  it('is reported as a success if it cannot be stored', async () => {
    const cycle = new Charge();
    for (const result of [new Response('paid'), Object.assign(cycle, { left: cycle, right: cycle }), { cancel() {} }]) {
      const { outcomes, errors } = await buy(() => result);
      assert.deepEqual(outcomes, []);
      assert.match(errors[0]!, /^the function has succeeded, but its outcome cannot be stored: result/);
    }
  });
});
