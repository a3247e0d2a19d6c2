import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkEncoded, encodeInSteps, encodeState } from '../../../src/kit/encoding/mod.ts';

describe('encodeInSteps', () => {
  for (const count of [0, 1, 23, 24, 500, 501, 70_000]) {
    it(`gives the bytes that a state with ${count} elements had at its call`, () => {
      const list = Array.from({ length: count }, (_, id) => ({ id }));
      const state = { before: { sum: 1 }, list, after: new Map([[1, 'a']]), last: 2n };
      const expected = encodeState(state);
      const steps = encodeInSteps(state, 'list', checkEncoded);
      state.before.sum++;
      state.after.clear();
      let [step, stepCount] = [steps.next(), 0];
      for (; !step.done; step = steps.next()) {
        stepCount++;
      }
      assert.equal(Buffer.compare(step.value, expected), 0);
      assert.equal(stepCount, Math.ceil(count / 500));
    });
  }
});
