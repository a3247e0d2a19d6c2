import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatStoryLine } from '../../../src/simulation/internal.ts';
import { changesSuite, kitSuite } from './kit-suite.ts';

/** Short runs, with upgrades, lost answers, fail-overs, and limits that are reached. */
const SEEDS = [
  [kitSuite, 11],
  [kitSuite, 39],
  [changesSuite, 821],
] as const;

describe('a service of the kit under faults does what its model does', () => {
  for (const [suite, seed] of SEEDS) {
    it(`with seed ${seed} of the suite ${suite.name}`, async () => {
      const { failure, story } = await suite.run(seed);
      const lines = [
        `npm run simulate -- --suite ${suite.name} --seed ${seed}`,
        failure?.message,
        ...story.slice(-40).map(formatStoryLine),
      ];
      assert.equal(failure, undefined, lines.join('\n'));
    });
  }
});
