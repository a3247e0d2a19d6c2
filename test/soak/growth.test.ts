import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Footprint } from './footprint.ts';
import { findGrowth } from './growth.ts';

const STEADY: Footprint = {
  rss: 200,
  anonymous: 145,
  shared: 5,
  files: 50,
  threads: 15,
  mappings: 300,
  descriptors: 55,
};

function judge(atMinute: (minute: number) => Partial<Footprint>): string {
  return findGrowth(Array.from({ length: 450 }, (_, i) => ({ ...STEADY, ...atMinute(i / 10) }))).join();
}

describe('The verdict of the soak test', () => {
  it('accepts warm-up, garbage collection cycles and short peaks', () => {
    assert.equal(
      judge((minute) => ({
        anonymous: Math.min(5 * minute, 60) + 60 + 3 * (minute % 11),
        threads: minute > 42 ? 20 : 15,
      })),
      '',
    );
  });

  it('reports a leak of 1 MiB, 3 mappings or 1 descriptor per minute', () => {
    assert.match(
      judge((minute) => ({ anonymous: 2 * minute, mappings: 3 * minute, descriptors: minute })),
      /^anonymous grew.*mappings grew.*descriptors grew/,
    );
  });

  it('does not pass a run that is too short', () => {
    assert.match(findGrowth([STEADY, STEADY, STEADY]).join(), /too few/);
  });
});
