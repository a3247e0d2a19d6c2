import assert from 'node:assert/strict';
import { it } from 'node:test';
import { UnsentOutcomes } from '../../../src/kit/host/leader/unsent-outcomes.ts';

it('Unsent outcomes are returned once, to their client, and the oldest are dropped at the limit', () => {
  const unsent = new UnsentOutcomes();
  const outcome = new Uint8Array(1024 * 1024);
  for (let sequence = 1; sequence <= 32; sequence++) {
    unsent.keep(7, sequence, outcome);
  }
  assert.equal(unsent.take(7, 1), undefined);
  assert.equal(unsent.take(8, 32), undefined);
  assert.equal(unsent.take(7, 32), outcome);
  assert.equal(unsent.take(7, 32), undefined);
});
