import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatStoryLine } from '../../../src/simulation/internal.ts';
import { operatorSuite } from './operator-suite.ts';

const SEEDS = {
  'a lost disk while one member lags and the other is cut off': 14,
  "another cluster's volume": 8,
  'edited code': 68,
  'a rebuild under running members': 1,
  'a restore with edited code': 10,
};

describe('every acknowledged call survives', () => {
  for (const [mistake, seed] of Object.entries(SEEDS)) {
    it(`${mistake} (seed ${seed} of the suite operator)`, async () => {
      const { failure, story } = await operatorSuite.run(seed);
      assert.equal(failure, undefined, [failure?.message, ...story.map(formatStoryLine)].join('\n'));
    });
  }
});
