import assert from 'node:assert/strict';
import { it } from 'node:test';
import { alignedIntervalNs } from '../../src/driver/streams/aligned-interval.ts';

it('periodic frames of any phase coincide from the second one on, and none is late', () => {
  for (let startNs = 0; startNs < 100; startNs++) {
    const firstNs = alignedIntervalNs(startNs, 100);
    const secondNs = alignedIntervalNs(startNs + firstNs, 100);
    assert(Math.min(firstNs, secondNs) >= 25 && Math.max(firstNs, secondNs) <= 100, `from ${startNs}`);
    assert.equal((startNs + firstNs + secondNs) % 100, 0);
  }
});
