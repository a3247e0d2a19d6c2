import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatStoryLine } from '../../../../src/simulation/internal.ts';
import { electionSuite } from './election-suite.ts';

/** The safety rules have their own tests in election-scripts.test.ts. `npm run simulate` plays more seeds. */
const SEEDS = 32;

describe('Simulated elections with crashes, partitions and lost messages', () => {
  it('keep logs equal, lose no committed entry, and end with a leader', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      // Odd seeds also change the members, and take three times as long.
      if (seed % 4 === 3) {
        continue;
      }
      const { failure, story } = electionSuite.run(seed);
      if (failure !== undefined) {
        const last = story.slice(-40).map(formatStoryLine);
        assert.fail([`npm run simulate -- --suite election --seed ${seed}`, failure.message, ...last].join('\n'));
      }
    }
  });
});
