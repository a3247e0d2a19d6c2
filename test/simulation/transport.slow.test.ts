import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { itPassesSeeds, passes } from './suite-seeds.ts';
import { findSuite } from './suites/suites.ts';

const transportSuite = findSuite('transport');

describe('simulated publications and subscriptions', () => {
  const outcomeOf = itPassesSeeds(transportSuite);

  it('report destinations that are refused, and add them later', async () => {
    const { story } = await passes(transportSuite, 129);
    assert(story.filter(({ text }) => text.startsWith('subscriber 4 adds destination')).length > 1);
  });

  it('let a receiver that fell too far behind time out and join again', async () => {
    const { story } = await passes(transportSuite, 674, 'fault: partition');
    assert.match(
      story.map(({ text }) => text).join('\n'),
      /(subscriber \d+) loses (session -?\d+):.*waits for[\s\S]*\1 gets \2/,
    );
  });

  it('pass other seeds that have found bugs', async () => {
    for (const seed of [164, 472, 100_214, 300_336]) {
      await passes(transportSuite, seed);
    }
  });

  it('behave identically in two runs with the same seed, and differently with another', async () => {
    const first = await outcomeOf(3);
    const second = await passes(transportSuite, 3);
    assert.equal(second.traceHash, first.traceHash);
    assert.deepEqual(second.story, first.story);
    assert.notEqual((await outcomeOf(4)).traceHash, first.traceHash);
  });

  it('print their scenario and their events', async () => {
    const { scenario, story, durationNs } = await passes(transportSuite, 1001);
    assert(scenario.some((line) => /^host a 10\.0\.0\.1 /.test(line)));
    assert(scenario.some((line) => /^stream 1001 /.test(line)));
    assert(story.some(({ text }) => text === 'everything was released'));
    assert(durationNs > 0);
  });
});
