import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatStoryLine } from '../../../src/simulation/internal.ts';
import { kitSuite } from './kit-suite.ts';

/** Short runs, with upgrades, lost answers, fail-overs, and limits that are reached. */
const SEEDS = [11, 39, 55];

describe('a service of the kit under faults does what its model does', () => {
  for (const seed of SEEDS) {
    it(`with seed ${seed}`, async () => {
      const { failure, story } = await kitSuite.run(seed);
      const lines = [
        `npm run simulate -- --suite kit --seed ${seed}`,
        failure?.message,
        ...story.slice(-40).map(formatStoryLine),
      ];
      assert.equal(failure, undefined, lines.join('\n'));
    });
  }
});
