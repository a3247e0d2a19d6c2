import { z } from 'zod';
import { defineService, Rejection } from '../../src/kit/mod.ts';

/** Allocates 400 MB: too much for the members in tests, while a standby without a heap limit survives and counts it. */
function exhaustHeap(state: { count: number }): void {
  state.count += 100;
  for (const rows = []; rows.length < 500;) {
    rows.push(new Array(100_000).fill(0.5));
  }
}

/** A service whose callers decide how much it stores, returns and computes. `LIMITS` has its limits as JSON. */
export const greedy = defineService({
  name: 'greedy',
  state: () => ({ count: 0, values: [] as unknown[] }),
  commands: {
    add: (state) => ++state.count,
    keep: (state, value: unknown) => state.values.push(value),
    keepBytes: (state, length: number) => state.values.push(new Uint8Array(length).fill(1)),
    shift: (state) => state.values.shift(),
    write: (_state, length: number) => 'x'.repeat(length),
    clear(state) {
      state.values = [];
    },
    reject(_state, length: number) {
      throw new Rejection('REFUSED', 'x'.repeat(length));
    },
    upload: { input: z.array(z.number()), handle: () => true },
    remind(_state, count: number, context) {
      for (let i = 0; i < count; i++) {
        context.after('1h', 'ring');
      }
    },
    announce(_state, [topics, messages]: [number, number], context) {
      for (let i = 0; i < topics * messages; i++) {
        context.publish(`topic ${i % topics}`, i);
      }
    },
    exhaustHeap,
    loop(state) {
      state.count += 100;
      for (;;);
    },
    sleep(state, seconds: number) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000 * seconds);
      return ++state.count;
    },
    exhaustHeapLater: (_state, _input: undefined, context) => context.after('1s', 'exhaust'),
  },
  queries: {
    count: (state) => state.count,
    text: (_state, length: number) => 'x'.repeat(length),
    slowCount(state, { steps }: { steps: number; padding?: number[] }) {
      let sum = 0;
      for (let i = 0; i < steps; i++) {
        sum += Math.sqrt(i);
      }
      return sum < 0 ? sum : state.count;
    },
  },
  timers: { ring() {}, exhaust: exhaustHeap },
  limits: JSON.parse(process.env.LIMITS ?? '{}'),
});
