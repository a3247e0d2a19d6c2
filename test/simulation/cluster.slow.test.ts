import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findSuite, formatStoryLine, type SeedOutcome } from '../../src/simulation/internal.ts';

const suite = findSuite('cluster');

function passes(seed: number): SeedOutcome {
  const outcome = suite.run(seed);
  if (outcome.failure !== undefined) {
    const story = outcome.story.slice(-40).map(formatStoryLine);
    assert.fail([`seed ${seed}: ${outcome.failure.message}`, ...outcome.scenario, ...story].join('\n'));
  }
  return outcome;
}

describe('simulated clusters', () => {
  it('lose no answered message, and behave identically in two runs with the same seed', () => {
    const first = passes(6);
    const second = passes(6);
    assert.equal(second.traceHash, first.traceHash);
    assert.deepEqual(second.story, first.story);
    assert(first.deliveredMessages > 50, `${first.deliveredMessages} messages`);
    assert(first.story.some(({ text }) => /answers are linearizable/.test(text)));
  });

  it('lose none when members are restored, and one falls behind the purged log', () => {
    const story = passes(39)
      .story.map(({ text }) => text)
      .join('\n');
    assert.match(story, /is restored from/);
    assert.match(story, /has copied the latest snapshot/);
  });

  it('can be resumed when they lose their leader while suspended (seed of an earlier fault)', () => {
    passes(1080);
  });
});
