import { describe, it } from 'node:test';
import { itPassesSeeds, passes } from './suite-seeds.ts';
import { findSuite } from './suites/suites.ts';

const graySuite = findSuite('gray');

describe('A simulated cluster keeps answering and loses nothing', () => {
  for (const [seed, kind] of [
    [175, 'lossy links'], // A service begins a snapshot while its archive syncs.
    [18, 'stuck service'],
    [32, 'starved'],
  ] as const) {
    it(`with a leader that is never repaired: ${kind}`, async () => {
      await passes(graySuite, seed, `fault: ${kind}`);
    });
  }

  it('when a starved follower would be the first choice', async () => {
    await passes(graySuite, 6102, 'fault: starved', 'fault: cannot receive');
  });

  it('when ports are blocked, and all disks are slow', async () => {
    await passes(graySuite, 6185, 'fault: slowness', 'fault: blocked ports');
  });

  it('when a starved leader is replaced, and all links and disks are slow', async () => {
    await passes(graySuite, 7198, 'fault: slowness', 'fault: starved');
  });

  for (const [seed, ...kinds] of [
    [280221, 'closed ports', 'cut path'], // No client reaches the leader.
    [280286, 'lost long packets', 'slow syncs'],
    [8810067, 'cut path', 'slow syncs'], // Each commit takes just under the limit of a standstill.
  ] as const) {
    it(`with a leader that has several faults: ${kinds.join(', ')}`, async () => {
      await passes(graySuite, seed, ...kinds.map((kind) => `fault: ${kind}`));
    });
  }

  itPassesSeeds(graySuite);
});
