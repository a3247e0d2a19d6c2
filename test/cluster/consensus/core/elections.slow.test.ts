import { describe, it } from 'node:test';
import { itPassesSeeds, passes } from '../../../simulation/suite-seeds.ts';
import { electionSuite } from './election-suite.ts';

// The safety rules have their own tests in election-scripts.test.ts. `npm run simulate` plays more seeds.
describe('Simulated elections with crashes, partitions and lost messages', () => {
  itPassesSeeds(electionSuite);

  it('keep logs equal, lose no committed entry, and end with a leader', async () => {
    for (let seed = 11; seed <= 32; seed++) {
      // Odd seeds also change the members, and take three times as long.
      if (seed % 4 !== 3) {
        await passes(electionSuite, seed);
      }
    }
  });
});
