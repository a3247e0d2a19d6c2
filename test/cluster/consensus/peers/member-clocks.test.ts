import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterTimeUnit } from '../../../../src/cluster/codecs/mod.ts';
import { AgreedClock } from '../../../../src/cluster/consensus/member/agreed-clock.ts';
import { MemberClocks, type MemberClocksParts } from '../../../../src/cluster/consensus/peers/member-clocks.ts';

const START_MS = Date.UTC(2026, 0, 1);

/** Returns what a member reports in a minute in which its thread runs only so often, and the clocks of the others differ so much. */
function reports(pauseMs: number, errorMs: number): string[] {
  let nowMs = START_MS;
  const found: string[] = [];
  const own = { timeUnit: ClusterTimeUnit.MILLIS, time: () => BigInt(nowMs) };
  const clock = new AgreedClock(own, { nanoTime: () => (nowMs - START_MS) * 1e6 }, 3);
  const clocks = new MemberClocks({
    clock,
    memberId: 0,
    roster: { peers: [{ id: 1 }, { id: 2 }] } as unknown as MemberClocksParts['roster'],
    links: { offer: () => true } as unknown as MemberClocksParts['links'],
    difference: undefined,
    report: (error) => found.push(String(error)),
  });
  for (; nowMs < START_MS + 60_000; nowMs += pauseMs) {
    for (const id of [1, 2]) {
      // The first message that has waited since the last round: the others follow in the next rounds.
      clock.hear(id, Math.max(START_MS, nowMs - pauseMs) + errorMs);
    }
    clocks.poll((nowMs - START_MS) * 1e6);
  }
  return found;
}

describe('a member that compares clocks', () => {
  it('reports that its clock differs from the others', () => {
    assert.match(reports(1000, 60_000).join(), /the clock of member 0 is 5\d\.?\d* seconds slow/);
  });

  it('does not report slow clocks when messages have waited for its own busy thread', () => {
    assert.deepEqual(reports(3100, 0), []);
  });
});
