import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { IngressLimit } from '../../../src/cluster/client/ingress-limit.ts';

describe('A client that its leader has limited', () => {
  /** Returns whether the last of the leaders gets a burst of 64 KiB. Each of the others leads for the given time. */
  function burstsAfter(...termsMs: number[]): boolean {
    let [nowNs, position] = [0, 0];
    const limit = new IngressLimit({ nanoTime: () => nowNs, epochTimeMs: () => 0, epochTimeNs: () => 0n });
    const offer = (): boolean => !limit.refuses({ isConnected: true, position, sessionId: 1 });
    limit.onAnnounced({ publicationSessionId: 1, position: 0, durationMs: 1000 });
    for (const termMs of termsMs) {
      limit.onNewLeader();
      offer();
      nowNs += termMs * 1e6;
      offer();
    }
    limit.onNewLeader();
    offer();
    position += 64 * 1024;
    return offer();
  }

  it('starts slowly under the next leader, also after leaders that have ended before they could announce a limit', () => {
    assert.deepEqual([burstsAfter(), burstsAfter(50), burstsAfter(50, 150)], [false, false, false]);
  });

  it('sends freely again after a leader that has needed no limit', () => {
    assert.equal(burstsAfter(1500), true);
  });
});
