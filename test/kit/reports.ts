import { defineService } from '../../src/kit/mod.ts';
import { unguarded } from '../../src/platform/guard/mod.ts';

/** Uses the processor for so long. */
function work(ms: number): void {
  const now = () => unguarded(() => performance.now());
  for (const endMs = now() + ms; now() < endMs;) {
    // Nothing else runs in this thread.
  }
}

/** A service some of whose handlers take long. */
export const reports = defineService({
  name: 'reports',
  state: () => ({ count: 0, rows: new Map<number, number[]>() }),
  commands: {
    add: (state) => ++state.count,
    rebuild(state, ms: number) {
      work(ms);
      return ++state.count;
    },
    /** Stores that many numbers. */
    store({ rows }, length: number) {
      rows.set(
        rows.size,
        Array.from({ length }, (_, i) => i + 0.5),
      );
    },
    /** Stores that many rows. */
    fill({ rows }, count: number) {
      for (let row = 0; row < count; row++) {
        rows.set(rows.size, [row]);
      }
    },
    clear: ({ rows }) => rows.clear(),
    /** Looks through all rows. */
    scan({ rows }) {
      let sum = 0;
      for (const row of rows.values()) {
        sum += row[0]!;
      }
      return sum;
    },
    hang(state, count: number) {
      for (state.count = count; state.count > 0;) {
        // It never ends.
      }
    },
  },
  queries: {
    count: ({ count }) => count,
    report({ count }, ms: number) {
      work(ms);
      return count;
    },
    fail(_state, ms: number) {
      work(ms);
      throw new Error('no such report');
    },
  },
  limits: { queryTimeoutMs: 8000 },
});
