import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Measure } from '../measurement.ts';
import { Burst } from './burst.ts';

/** Offers 6 s of calls to a queue that serves 1,000 a second, and refuses those that would wait for over `maxWaitMs`. */
function measureQueue(rate: number, maxWaitMs: number, generatorStartMs = 0): Measure {
  const burst = new Burst(rate, 500, 4000);
  let freeMs = 0;
  let applied = 0;
  for (let nowMs = generatorStartMs; !burst.isOver(nowMs); nowMs = Math.max(nowMs, burst.nextDueMs)) {
    const call = burst.startCall(nowMs);
    if (freeMs - nowMs <= maxWaitMs) {
      freeMs = Math.max(freeMs, nowMs) + 1;
      call.answerMs = freeMs;
      applied++;
    }
  }
  return burst.measure(applied);
}

describe('the figures of an overload burst', () => {
  it('show that a bounded queue answers at its capacity', () => {
    assert.deepEqual(measureQueue(2000, 99), {
      rate: 1000,
      'vain-share': 0,
      'on-schedule-share': 1,
      p50: 100e6,
      recovery: 100e6,
    });
  });

  it('show that an unbounded queue works in vain until it has drained', () => {
    const measure = measureQueue(2000, Number.POSITIVE_INFINITY);
    assert.equal(measure['rate'], 0);
    assert.equal(measure['vain-share']!.toFixed(2), (15 / 17).toFixed(2));
    assert.equal(Math.round(measure['recovery']! / 1e9), 11);
  });

  it('have no recovery time beyond the limit', () => {
    assert.equal(measureQueue(5000, Number.POSITIVE_INFINITY)['recovery'], undefined);
  });

  it('show that the generator fell behind', () => {
    assert.equal(measureQueue(500, 99, 3100)['on-schedule-share'], 0.5);
  });
});
