import { defineService, effect } from 'aeron-ts/kit';

const RECEIPTS_KEPT = 1000;

/** A service with timers, topics, effects and a bounded state. Its releases differ in the fee. */
export function defineTill(fee: number) {
  return defineService({
    name: 'till',
    limits: { keyTimeoutMs: 300_000 },
    state: () => ({ count: 0, total: 0, reminded: 0, notified: 0, receipts: new Map<number, string>() }),
    effects: { notify: effect<number, number>({ timeout: '5s' }) },
    commands: {
      pay(state, note: string, ctx) {
        const number = ++state.count;
        state.total += fee;
        state.receipts.set(number % RECEIPTS_KEPT, note);
        ctx.after('1s', 'remind');
        ctx.effect('notify', number);
        ctx.publish('payments', number);
        return { number, fee };
      },
    },
    queries: { totals: ({ count, total, reminded, notified }) => ({ count, total, reminded, notified }) },
    timers: {
      remind(state) {
        state.reminded++;
      },
    },
    outcomes: {
      notify(state) {
        state.notified++;
      },
    },
  });
}

export type Till = ReturnType<typeof defineTill>;
