import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import { ClusterTimeUnit, MemberClockDecoder, MessageHeaderDecoder } from '../../../../src/cluster/codecs/mod.ts';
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

/** Member 3, for which the test says how the clocks differ. */
function memberWith(differenceMs: number, aheadMs: number) {
  const seen = { heard: [] as number[][], sent: [] as number[][], shown: [] as number[], reports: [] as string[] };
  const clock = {
    ownMs: 500.7,
    aheadMs,
    differenceMs: () => differenceMs,
    hear: (...time: number[]) => seen.heard.push(time),
  };
  const offer = (to: number, buffer: AtomicBuffer, length: number) => {
    const message = new MemberClockDecoder();
    message.wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    seen.sent.push([to, message.memberId(), message.epochMs(), length]);
  };
  const clocks = new MemberClocks({
    clock,
    memberId: 3,
    roster: { peers: [{ id: 1 }, { id: 2 }] },
    links: { offer },
    difference: { setRelease: (value: number) => seen.shown.push(value) },
    report: ({ message }: Error) => seen.reports.push(message),
  } as unknown as MemberClocksParts);
  /** Checks the clocks at these times. Returns those at which something was reported. */
  const checkAt = (...seconds: number[]) =>
    seconds.filter((second) => {
      const before = seen.reports.length;
      clocks.poll(second * 1e9);
      return seen.reports.length > before;
    });
  return { clock, seen, checkAt };
}

describe('the check of the clocks', () => {
  it('sends the time to all peers once per second, and shows a small difference at once', () => {
    const { seen, checkAt } = memberWith(12.6, 0);
    checkAt(0, 0.999);
    assert.deepEqual(seen, {
      heard: [[3, 500.7]],
      sent: [1, 2].map((to) => [to, 3, 500, 28]),
      shown: [13],
      reports: [],
    });
    checkAt(1);
    assert.equal(seen.sent.length, 4);
  });

  it('shows and reports a large difference when it has lasted for five checks, and again when it comes back', () => {
    const { clock, seen, checkAt } = memberWith(3000, 0);
    assert.deepEqual([checkAt(1, 2, 3, 4, 5, 6), seen.shown], [[5], [3000, 3000]]);
    assert.match(seen.reports[0]!, /member 3 is 3 seconds fast.*chrony/);
    clock.differenceMs = () => 0;
    checkAt(7);
    clock.differenceMs = () => 3000;
    assert.deepEqual(checkAt(8, 9, 10, 11, 12, 13), [12]);
  });

  it('begins to count again after a check that is more than a second late', () => {
    for (const [differenceMs, aheadMs] of [
      [3000, 0],
      [0, 3000],
    ] as const) {
      assert.deepEqual(memberWith(differenceMs, aheadMs).checkAt(1, 2, 4, 5, 6, 7, 8), [6]);
      assert.deepEqual(memberWith(differenceMs, aheadMs).checkAt(1, 2, 5, 6, 7, 8, 9), [9]);
    }
  });
});
