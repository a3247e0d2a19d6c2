import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatStoryLine } from '../../src/simulation/internal.ts';
import { findSuite } from './suites/suites.ts';

/** The cluster has lossy links that are long enough for pacing. For others, set for example `ADAPTIVE_SEEDS='gray:1 standby:12'`. */
const SEEDS = process.env['ADAPTIVE_SEEDS'] ?? 'archive:3 cluster:6';
const ADAPTIVE = { variablesOf: () => ({ AERON_ADAPTIVE_CONGESTION_CONTROL: 'true' }) };

describe('With adaptive streams on every host', () => {
  for (const [name, seed] of SEEDS.split(' ').map((each) => each.split(':'))) {
    it(`seed ${seed} of the suite ${name} passes`, () => {
      let fractions = 0;
      const onTrace = ({ timeNs }: { readonly timeNs: number }): void => {
        fractions += Number.isInteger(timeNs) ? 0 : 1;
      };
      const { failure, scenario, story } = findSuite(name!).run(Number(seed), { ...ADAPTIVE, onTrace });
      assert(failure === undefined, [failure?.stack, ...scenario, ...story.slice(-40).map(formatStoryLine)].join('\n'));
      assert.equal(fractions, 0, 'events between two nanoseconds, where no round trip can be measured');
    });
  }

  it('a seed runs differently than with static ones', () => {
    const suite = findSuite('archive');
    assert.notEqual(suite.run(3, ADAPTIVE).traceHash, suite.run(3).traceHash);
  });
});
