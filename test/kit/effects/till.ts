import { defineService, type EffectOptions, effect, Rejection } from '../../../src/kit/mod.ts';

/** Charges orders, and records each outcome. */
export function tillWith(options: EffectOptions = {}, mailOptions: EffectOptions = {}) {
  return defineService({
    name: 'till',
    state: () => ({ placed: 0, ended: [] as [order: number, how: string][], isBroken: false }),
    commands: {
      buy(state, note: string | undefined, ctx) {
        ctx.effect('charge', { order: ++state.placed, note });
        if (note === 'reject') {
          throw new Rejection('SOLD_OUT');
        }
        return state.placed;
      },
      greet(_state, to: string, ctx) {
        ctx.effect('mail', to);
      },
      breakOutcomes(state, isBroken: boolean) {
        state.isBroken = isBroken;
      },
    },
    queries: { ended: (state) => state.ended },
    effects: {
      charge: effect<{ order: number; note: string | undefined }, string>(options),
      mail: effect<string>({ timeout: '1h', ...mailOptions }),
    },
    outcomes: {
      charge(state, outcome, ctx) {
        state.ended.push([outcome.input.order, outcome.ok ? outcome.result : outcome.code]);
        if (state.isBroken) {
          throw new Error('broken');
        }
        if (outcome.input.note === 'receipt') {
          ctx.effect('mail', 'buyer');
        }
        if (outcome.input.note === 'twice') {
          ctx.effect('charge', { order: ++state.placed, note: undefined });
        }
      },
    },
  });
}

export const till = tillWith({ timeout: '1s', backoff: '10ms', attempts: 2 });
