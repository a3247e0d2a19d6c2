import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runWithin } from '../../src/threads/interruptible.ts';

describe('A task with a time limit', () => {
  it('is interrupted if it does not end', () => {
    const endless = () => {
      for (;;) {
        // It never ends.
      }
    };
    assert.equal(runWithin(20, endless), false);
  });

  it('passes on its error', () => {
    assert.throws(() => runWithin(60_000, () => assert.fail('a bug')), { message: 'a bug' });
  });

  it('counts as complete if it has ended before the interruption took effect', () => {
    // V8 does not interrupt this sort, which outlasts the limit.
    const sorts = () => {
      const numbers = new Float64Array(2_000_000).map((_, i) => Math.sin(i));
      return runWithin(20, numbers.sort.bind(numbers));
    };
    // On a busy machine, the limit can pass before an attempt begins.
    assert(Array.from({ length: 5 }).some(sorts));
  });
});
