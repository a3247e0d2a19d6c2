import assert from 'node:assert/strict';
import { it } from 'node:test';
import { AgentInputs, WorkHint } from '../../src/agrona/internal.ts';

/** Returns whether an agent runs again after a duty cycle that has finished its other work. */
function runsAgain({ workCount = 0, advance = 0, hasFrame = true }): boolean {
  const inputs = new AgentInputs();
  const input = { position: 0, hasFrame };
  inputs.add(input, new WorkHint());
  inputs.beginCycle();
  input.position += advance;
  inputs.isFinished = true;
  inputs.endCycle(workCount);
  return inputs.isRaised;
}

it('An agent runs again if its poll has stopped at its limit', () => {
  assert.equal(runsAgain({ workCount: 10, advance: 640 }), true);
});

it('An agent runs again if its poll has only passed the padding at the end of a term', () => {
  assert.equal(runsAgain({ advance: 64 }), true);
});

it('An agent rests if it has read everything, or makes no progress', () => {
  assert.equal(runsAgain({ workCount: 10, advance: 640, hasFrame: false }), false);
  assert.equal(runsAgain({}), false);
});
