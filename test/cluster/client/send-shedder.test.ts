import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SendShedder } from '../../../src/cluster/client/send-shedder.ts';

const MS = 1e6;

/** Messages wait for 900 ms, and their signals are aborted right after the send. */
function afterLateSends(): SendShedder {
  const shedder = new SendShedder();
  for (let ms = 900; ms <= 1000; ms += 10) {
    shedder.onSent({ aborted: true }, (ms - 900) * MS, ms * MS);
    shedder.poll(ms * MS);
  }
  return shedder;
}

describe('plain messages with signals', () => {
  it('are not shed while every send succeeds', () => {
    assert.equal(afterLateSends().sheds(100 * MS, 1000 * MS), false);
  });

  it('are not shed for having waited through a failover', () => {
    const shedder = afterLateSends();
    shedder.onAborted(1000 * MS);
    shedder.onInterruption(3000 * MS);
    assert.equal(shedder.sheds(900 * MS, 3000 * MS), false);
  });

  it('are shed for 20 s after the last timeouts', () => {
    const shedder = afterLateSends();
    shedder.onAborted(1000 * MS);
    let ms = 1000;
    while (shedder.sheds((ms - 500) * MS, ms * MS)) {
      ms += 100;
    }
    assert.equal(ms, 21_000);
  });
});
