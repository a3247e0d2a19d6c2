import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { maxGrowth, monitorGrowth } from '../../src/threads/runaway-memory.ts';

describe('The memory monitor of a query', () => {
  // The sizes of the process are in multiples of the allowed growth, and begin at 10.
  for (const [name, sizes, expected] of [
    ['allows growth within the limit', [10.5, 10.9], 0],
    ['counts the growth before its first check', [10.9, 11.1], 1],
    ['does not add freed memory to the limit', [10, 9, 10.1], 1],
  ] as const) {
    it(name, (t) => {
      t.mock.method(process, 'constrainedMemory', () => 2 ** 30);
      const unit = maxGrowth();
      const started = t.mock.method(globalThis, 'setInterval');
      const rss = t.mock.method(process.memoryUsage, 'rss');
      let runaways = 0;
      t.after(monitorGrowth(10 * unit, () => runaways++));
      for (const size of sizes) {
        rss.mock.mockImplementation(() => size * unit);
        started.mock.calls[0]!.arguments[0]();
      }
      assert.equal(runaways, expected);
    });
  }
});
