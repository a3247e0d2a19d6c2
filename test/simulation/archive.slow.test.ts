import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findSuite, formatStoryLine, type SeedOutcome } from '../../src/simulation/internal.ts';

const suite = findSuite('archive');

function passes(seed: number): SeedOutcome {
  const outcome = suite.run(seed);
  if (outcome.failure !== undefined) {
    const story = outcome.story.slice(-30).map(formatStoryLine);
    assert.fail([`seed ${seed}: ${outcome.failure.message}`, ...outcome.scenario, ...story].join('\n'));
  }
  return outcome;
}

describe('simulated archives', () => {
  it('keep all acknowledged data (a few seeds), and behave identically in two runs with the same seed', () => {
    const outcomes = [1001, 1002, 1003, 1004].map(passes);
    const messages = outcomes.reduce((sum, { deliveredMessages }) => sum + deliveredMessages, 0);
    assert(messages > 100, `${messages} messages`);
    assert.deepEqual(passes(1003), outcomes[2]);
  });

  it('detect a flipped bit in the last block before the archive was killed', () => {
    for (const seed of [2039, 2104]) {
      const { story } = passes(seed);
      assert(
        story.some((line) => /with a flipped bit at \d+, recording \d is refused/.test(formatStoryLine(line))),
        `${seed}`,
      );
    }
  });

  it('end without an error when the machine loses power during an operation', () => {
    passes(10300008);
  });
});
