import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { LaterSnapshot } from '../../../src/cluster/service/snapshots/later-snapshot.ts';
import type { CopiedState } from '../../../src/cluster/service/state/copied-state.ts';

const MS = 1e6;

/** Returns a function that lets time pass, polls a snapshot that never ends, and returns the number of its steps. */
function snapshotWith(stepMs: number, workCount: number | undefined): (restMs: number) => number {
  let [nowNs, steps] = [0, 0];
  function* record(): Generator<number | undefined, void> {
    for (;;) {
      steps++;
      nowNs += stepMs * MS;
      yield workCount;
    }
  }
  function* copied(): CopiedState {
    yield;
    return record;
  }
  const snapshot = new LaterSnapshot(
    { record } as never,
    { marks: { logPosition: 0 } } as never,
    copied(),
    () => nowNs,
  );
  snapshot.poll(0);
  return (restMs) => {
    steps = 0;
    nowNs += restMs * MS;
    snapshot.poll(nowNs);
    return steps;
  };
}

describe('a snapshot in the background', () => {
  it('takes more steps after a long duty cycle, up to a limit, unless it has to wait', () => {
    const stepsAfter = snapshotWith(0, 1);
    assert.deepEqual([stepsAfter(0), stepsAfter(10), stepsAfter(1000), snapshotWith(0, undefined)(10)], [1, 20, 64, 1]);
  });

  it('leaves calls two thirds of the thread where writing and recording are slow', () => {
    const callsMs = 20;
    for (const stepMs of [0.1, 0.2, 0.5, 1]) {
      const recordingMs = 2 * stepMs;
      const stepsAfter = snapshotWith(stepMs, 1);
      let steps = 0;
      for (let cycle = 0; cycle < 50; cycle++) {
        steps = stepsAfter(callsMs + steps * recordingMs);
      }
      assert.ok(steps > 1 && steps * (stepMs + recordingMs) <= callsMs / 2, `${steps} steps of ${stepMs} ms`);
    }
  });
});
