import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findSuite, formatStoryLine } from '../../src/simulation/internal.ts';

describe('A simulated cluster keeps answering and loses nothing', () => {
  for (const [seed, kind] of [
    [3, 'hung syncs'],
    [175, 'lossy links'], // A service begins a snapshot while its archive syncs.
    [18, 'stuck service'],
    [32, 'starved'],
    [1, 'blocked ports'],
  ] as const) {
    it(`with a leader that is never repaired: ${kind}`, () => {
      const { failure, story, visits } = findSuite('gray').run(seed);
      assert.equal(failure, undefined, story.slice(-40).map(formatStoryLine).join('\n'));
      assert(visits.has(`fault: ${kind}`));
    });
  }

  for (const [seed, what] of [
    [6102, 'a starved follower would be the first choice'],
    [6185, 'a new leader is blocked by its first syncs, and all disks are slow'],
  ] as const) {
    it(`when ${what}`, () => assert.equal(findSuite('gray').run(seed).failure, undefined));
  }
});
