import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { Story } from '../../src/simulation/story.ts';
import { newSuite, withoutOne } from './suites/suite.ts';

/** A suite whose runs fail when two of their faults come together. */
const suite = newSuite<readonly string[]>({
  name: 'faults',
  description: 'two faults that do harm only together',
  visitable: [],
  draw: () => ['kill', 'crash', 'pause', 'partition', 'weather'],
  describe: (faults) => faults,
  newRun: (faults) => {
    const world = new SimulatedWorld({ seed: 1 });
    return {
      world,
      story: new Story(() => world.now),
      deliveredMessages: 0,
      play: () => assert(!(faults.includes('crash') && faults.includes('partition')), 'data was lost'),
    };
  },
  simpler: withoutOne,
});

describe('a suite of simulations', () => {
  it('returns the error of a failed run', () => {
    assert.match(suite.run(1).failure!.message, /data was lost/);
  });

  it('finds the simplest scenario that fails with a seed', () => {
    const { failure, scenario } = suite.simplify(1);
    assert.match(failure!.message, /data was lost/);
    assert.deepEqual(scenario, ['crash', 'partition']);
  });
});
