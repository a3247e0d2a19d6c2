import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatStoryLine } from '../../src/simulation/internal.ts';
import { itPassesSeeds, passes } from './suite-seeds.ts';
import { findSuite } from './suites/suites.ts';

const archiveSuite = findSuite('archive');

describe('simulated archives', () => {
  const outcomeOf = itPassesSeeds(archiveSuite);

  it('behave identically in two runs with the same seed', async () => {
    assert.deepEqual(await passes(archiveSuite, 3), await outcomeOf(3));
  });

  it('detect a flipped bit in the last block before the archive was killed', async () => {
    for (const seed of [2039, 2104]) {
      const { story } = await passes(archiveSuite, seed);
      assert(
        story.some((line) => /with a flipped bit at \d+, recording \d is refused/.test(formatStoryLine(line))),
        `${seed}`,
      );
    }
  });

  it('end without an error when the machine loses power during an operation', async () => {
    await passes(archiveSuite, 10300008, 'fault: crash');
  });
});
