import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SnapshotSchedule } from '../../../../src/cluster/consensus/core/snapshot-schedule.ts';

const MINUTE_NS = 60_000_000_000;
const DAY_NS = 24 * 60 * MINUTE_NS;
const FAILED = -1;

/** A leader with a snapshot at position 1000, after which it has logged 500 bytes. */
function leader(config: { snapshotLogLength?: number; snapshotIntervalNs?: number }, ageNs = 0) {
  const state = {
    config: { snapshotLogLength: 0, snapshotIntervalNs: 0, ...config },
    nowNs: 7 * DAY_NS,
    earlySnapshotLength: 0,
    deferredSnapshotLength: 0,
    publicationPosition: 1500,
  };
  const schedule = new SnapshotSchedule(state, 1000);
  schedule.onStarted(ageNs);
  return { state, schedule };
}

describe('the schedule of snapshots', () => {
  it('has none by default', () => {
    const { state, schedule } = leader({}, 1000 * DAY_NS);
    state.publicationPosition = 1e12;
    assert.equal(schedule.isDue, false);
  });

  it('counts the log since the last snapshot', () => {
    const { state, schedule } = leader({ snapshotLogLength: 600 });
    assert.equal(schedule.isDue, false);
    state.publicationPosition = 1600;
    assert.equal(schedule.isDue, true);
    schedule.onSnapshotEnded(1600);
    assert.equal(schedule.isDue, false);
  });

  it('has one early while the disk is short of space', () => {
    const { state, schedule } = leader({ snapshotLogLength: 1e9 });
    state.earlySnapshotLength = 501;
    assert.equal(schedule.isDue, false);
    state.earlySnapshotLength = 500;
    assert.equal(schedule.isDue, true);
  });

  it('counts the time before a restart, and ignores a clock that was set back', () => {
    assert.equal(leader({ snapshotIntervalNs: DAY_NS }, 2 * DAY_NS).schedule.isDue, true);
    const { state, schedule } = leader({ snapshotIntervalNs: DAY_NS }, -1000 * DAY_NS);
    assert.equal(schedule.isDue, false);
    state.nowNs += DAY_NS;
    assert.equal(schedule.isDue, true);
  });

  it('never has one when nothing was logged since the last', () => {
    const { state, schedule } = leader({ snapshotIntervalNs: DAY_NS });
    schedule.onSnapshotEnded(1500);
    state.nowNs += 10 * DAY_NS;
    assert.equal(schedule.isDue, false);
  });

  it('waits twice as long after each failure, up to an hour', () => {
    const { state, schedule } = leader({ snapshotLogLength: 100 });
    for (const minutes of [1, 2, 4, 8, 16, 32, 60, 60]) {
      schedule.onSnapshotEnded(FAILED);
      state.nowNs += minutes * MINUTE_NS - 1;
      assert.equal(schedule.isDue, false);
      state.nowNs += 1;
      assert.equal(schedule.isDue, true);
    }
    schedule.onSnapshotEnded(1500);
    state.publicationPosition = 1600;
    assert.equal(schedule.isDue, true);
  });

  it('forgets failures, and counts the interval again, when a snapshot has succeeded', () => {
    const { state, schedule } = leader({ snapshotIntervalNs: DAY_NS, snapshotLogLength: 100 }, DAY_NS);
    const minutesUntilDue = () => {
      const startNs = state.nowNs;
      while (!schedule.isDue) {
        state.nowNs += MINUTE_NS;
      }
      return (state.nowNs - startNs) / MINUTE_NS;
    };
    const minutesAfter = (...ends: number[]) => {
      ends.forEach((position) => void schedule.onSnapshotEnded(position));
      return minutesUntilDue();
    };
    const first = minutesAfter(FAILED);
    assert.deepEqual([minutesAfter(FAILED, 1400), minutesAfter(FAILED), minutesAfter(1499)], [0, first, 24 * 60]);
  });
});

describe('the smallest limit for snapshots', () => {
  it('is 1, because 0 means none', () => {
    const early = leader({});
    early.state.earlySnapshotLength = 1;
    const leaders = [
      early,
      leader({ snapshotLogLength: 1 }),
      leader({ snapshotIntervalNs: 1 }, 1),
      leader({ snapshotIntervalNs: 1 }, -5),
    ];
    assert.deepEqual(
      leaders.map(({ schedule }) => schedule.isDue),
      [true, true, true, false],
    );
  });
});
