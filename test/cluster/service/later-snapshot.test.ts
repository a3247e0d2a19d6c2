import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { LaterSnapshot } from '../../../src/cluster/service/snapshots/later-snapshot.ts';
import type { CopiedState } from '../../../src/cluster/service/state/copied-state.ts';

/** Returns the number of steps that a snapshot takes after a duty cycle of some length. */
function stepsAfter(cycleMs: number, workCount: number | undefined): number {
  let steps = 0;
  function* record(): Generator<number | undefined, void> {
    for (;;) {
      steps++;
      yield workCount;
    }
  }
  function* copied(): CopiedState {
    yield;
    return record;
  }
  const snapshot = new LaterSnapshot({ record } as never, { marks: { logPosition: 0 } } as never, copied());
  snapshot.poll(0);
  steps = 0;
  snapshot.poll(cycleMs * 1e6);
  return steps;
}

describe('a snapshot in the background', () => {
  it('takes more steps after a long duty cycle, up to a limit, unless it has to wait', () => {
    assert.deepEqual(
      [stepsAfter(0, 1), stepsAfter(10, 1), stepsAfter(1000, 1), stepsAfter(10, undefined)],
      [1, 20, 64, 1],
    );
  });
});
