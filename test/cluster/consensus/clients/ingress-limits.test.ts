import assert from 'node:assert/strict';
import { it } from 'node:test';
import { IngressLimits } from '../../../../src/cluster/consensus/clients/ingress-limits.ts';

const MS = 1_000_000;

/** Returns the announced durations of a limit whose queue is gone at once. */
function durationsOfLimit({ isHandingOver = false } = {}): number[] {
  let waitedNs = 50 * MS;
  const durationsMs: number[] = [];
  const limits = new IngressLimits({ isOverloaded: true, waitedNs: () => waitedNs } as never, {
    limit: (_session, _termId, _sessionId, _position, durationNs) => durationsMs.push(durationNs / MS) > 0,
  });
  limits.onHeld({ isOpen: true } as never, { position: 64, termBufferLength: 65_536 } as never);
  waitedNs = 0;
  for (let nowMs = 500; nowMs <= 2500; nowMs += 500) {
    limits.poll(nowMs * MS, 0, isHandingOver);
  }
  return durationsMs;
}

it('A limit lasts a second, even if the queue has gone before its first announcement', () => {
  assert.deepEqual(durationsOfLimit(), [1000, 500, 0]);
});

it('A limit outlasts a transfer, which empties the queue', () => {
  assert.deepEqual(durationsOfLimit({ isHandingOver: true }), [1000, 1000, 1000, 1000, 1000]);
});
