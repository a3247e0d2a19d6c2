import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findSuite, formatStoryLine, type SeedOutcome } from '../../src/simulation/internal.ts';

const suite = findSuite('transport');

const outcomes = new Map<number, SeedOutcome>();

/** Runs a seed, unless an earlier test has. */
function passes(seed: number): SeedOutcome {
  const outcome = outcomes.get(seed) ?? suite.run(seed);
  outcomes.set(seed, outcome);
  if (outcome.failure !== undefined) {
    const story = outcome.story.slice(-30).map(formatStoryLine);
    assert.fail([`seed ${seed}: ${outcome.failure.message}`, ...outcome.scenario, ...story].join('\n'));
  }
  return outcome;
}

describe('simulated publications and subscriptions', () => {
  it('deliver all messages (a few seeds)', () => {
    let messages = 0;
    for (let seed = 1001; seed <= 1012; seed++) {
      messages += passes(seed).deliveredMessages;
    }
    assert(messages > 1_000, `${messages} messages`);
  });

  it('report destinations that are refused (seeds of an earlier fault)', () => {
    for (const seed of [129, 164]) {
      passes(seed);
    }
  });

  it('keep images when padding extends beyond the window (seeds of an earlier fault)', () => {
    for (const seed of [100_214, 300_336]) {
      passes(seed);
    }
  });

  it('let a receiver that fell too far behind time out and join again (seed of an earlier fault)', () => {
    passes(472);
  });

  it('behave identically in two runs with the same seed, and differently with another', () => {
    const first = passes(1003);
    const second = suite.run(1003);
    assert.equal(second.traceHash, first.traceHash);
    assert.deepEqual(second.story, first.story);
    assert.notEqual(passes(1004).traceHash, first.traceHash);
  });

  it('print their scenario and their events', () => {
    const { scenario, story, durationNs } = passes(1001);
    assert(scenario.some((line) => /^host a 10\.0\.0\.1 /.test(line)));
    assert(scenario.some((line) => /^stream 1001 /.test(line)));
    assert(story.some(({ text }) => text === 'everything was released'));
    assert(durationNs > 0);
  });
});
