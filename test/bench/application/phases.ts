import { deepEqual, equal, ok } from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { CUSTOMERS, type Input, nthOrder, type Order, totalOf } from './orders.ts';

/** The application on one system. A write resolves when two machines have synced it. */
export interface Shop {
  add(): Promise<unknown>;
  /** Resolves with the total. */
  place(input: Input): Promise<number>;
  /** The last 20 orders, newest first. */
  latest(customer: string): Promise<readonly Order[]>;
  /** Resolves with the length. */
  store(bytes: Uint8Array): Promise<number>;
  totals(): Promise<{ count: number; orders: number; sold: number }>;
}

export const BLOCK_LENGTH = 8192;
/** The numbers of calls in flight. Each load is warmed up with the last one. */
export const WINDOWS = { add: [16, 1000], place: [16, 64, 1000], latest: [16, 64, 1000], store: [16, 200] } as const;
export type Load = keyof typeof WINDOWS | 'cold' | 'warm';
const PAUSE_MS = 10;
/** V8 optimizes a function after some thousand calls, and a busy cluster runs much of the path of a call only once per batch. */
const WARM_UP_CALLS = 10_000;

/** Runs loads one after another, and checks all results. Returns `<load>-<window>-rate`, `-p50` and `-p99`. 'cold' must be first. */
export async function measureShop(shop: Shop, loads: readonly Load[], seconds: number) {
  const block = new Uint8Array(randomBytes(BLOCK_LENGTH));
  let [count, orders, reads] = [0, 0, 0];
  const place = async () => {
    const input = nthOrder(orders++);
    equal(await shop.place(input), totalOf(input));
  };
  const calls = {
    add: () => {
      count++;
      return shop.add();
    },
    place,
    cold: place,
    warm: place,
    latest: async () => {
      const customer = `customer-${reads++ % CUSTOMERS}`;
      const rows = await shop.latest(customer);
      const [first, last] = [rows[0]!, rows[19]!];
      ok(rows.length === 20 && last.customer === customer && first.at >= last.at && last.total === totalOf(last));
    },
    store: async () => equal(await shop.store(block), BLOCK_LENGTH),
  };
  const measure: Record<string, number> = {};
  for (const load of loads) {
    while (load === 'latest' && orders < 20 * CUSTOMERS) {
      await runCalls(place, 64, 1, 0);
    }
    const isPaced = load === 'cold' || load === 'warm';
    const [windows, pauseMs] = isPaced ? [[1], PAUSE_MS] : [WINDOWS[load], 0];
    for (let done = 0; load === 'warm' && done < WARM_UP_CALLS; done++) {
      await place();
    }
    if (!isPaced) {
      await runCalls(calls[load], windows.at(-1)!, seconds, 0);
    }
    for (const window of windows) {
      for (const [name, value] of Object.entries(await runCalls(calls[load], window, seconds, pauseMs))) {
        measure[`${load}-${window}-${name}`] = value;
      }
    }
  }
  deepEqual(await shop.totals(), { count, orders, sold: 6 * orders });
  return measure;
}

/** Keeps `window` calls in flight. Returns their rate per second, and their times in nanoseconds. */
export async function runCalls(call: () => Promise<unknown>, window: number, seconds: number, pauseMs: number) {
  const timesMs: number[] = [];
  const startMs = performance.now();
  const lane = async () => {
    for (let sentMs = startMs; sentMs < startMs + 1000 * seconds; sentMs = performance.now()) {
      await call();
      timesMs.push(performance.now() - sentMs);
      if (pauseMs > 0) {
        await sleep(pauseMs);
      }
    }
  };
  await Promise.all(Array.from({ length: window }, lane));
  const rate = (1000 * timesMs.length) / (performance.now() - startMs);
  const sorted = Float64Array.from(timesMs).sort();
  const at = (share: number) => 1e6 * sorted[Math.floor(sorted.length * share)]!;
  return { rate, p50: at(0.5), p99: at(0.99) };
}
