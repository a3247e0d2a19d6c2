import { defineService, type EffectsOf, effect, Rejection } from 'aeron-ts/kit';

// shop.ts
export const shop = defineService({
  name: 'shop',
  state: () => ({ orders: new Map<number, string>() }),
  effects: { charge: effect<{ order: number; cents: number }, string>({ timeout: '10s' }) },
  commands: {
    buy(state, cents: number, ctx) {
      const order = state.orders.size + 1;
      state.orders.set(order, 'paying');
      ctx.effect('charge', { order, cents });
      return order;
    },
  },
  outcomes: {
    charge(state, outcome) {
      state.orders.set(outcome.input.order, outcome.ok ? `paid: ${outcome.result}` : outcome.code);
    },
  },
});

// effects.ts: a separate module, because a release cannot do I/O
export const effects: EffectsOf<typeof shop> = {
  async charge(input, { key, signal }) {
    const request = { method: 'POST', headers: { 'Idempotency-Key': key }, body: JSON.stringify(input), signal };
    const response = await fetch('http://localhost:4000/charges', request);
    if (response.status === 402) throw new Rejection('DECLINED');
    if (!response.ok) throw new Error('the charge failed', { cause: response });
    return response.text();
  },
};
