import type { TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';

interface Timer {
  dueMs: number;
  readonly intervalMs: number | undefined;
  readonly run: () => void;
}

/** Replaces the global timers and `Date.now` during a test. Unlike with `mock.timers`, promises settle between two timers. */
export class VirtualTime {
  nowMs = 0;
  readonly timers = new Set<Timer>();

  constructor({ mock }: TestContext) {
    for (const kind of ['Timeout', 'Interval'] as const) {
      mock.method(globalThis, `set${kind}`, (run: () => void, ms: number) => {
        const timer = { run, dueMs: this.nowMs + Math.max(ms, 1), intervalMs: kind === 'Interval' ? ms : undefined };
        this.timers.add(timer);
        return timer;
      });
      mock.method(globalThis, `clear${kind}`, (timer: Timer) => this.timers.delete(timer));
    }
    mock.method(Date, 'now', () => 1_000_000 + this.nowMs);
  }

  async pass(ms = 0): Promise<void> {
    const endMs = this.nowMs + ms;
    for (;;) {
      await setImmediate();
      const [next] = [...this.timers].sort((a, b) => a.dueMs - b.dueMs);
      if (next === undefined || !(next.dueMs <= endMs)) {
        this.nowMs = endMs;
        return;
      }
      this.nowMs = next.dueMs;
      if (next.intervalMs === undefined) {
        this.timers.delete(next);
      } else {
        next.dueMs += next.intervalMs;
      }
      next.run();
    }
  }
}
