import type { Footprint } from './footprint.ts';

/** How much a resource may grow from the middle third of a run to the last. The first third is warm-up. */
const TOLERANCE: Footprint = {
  rss: 40,
  anonymous: 20,
  shared: 10,
  files: 5,
  threads: 2,
  mappings: 25,
  // A leader has about this many more than a follower.
  descriptors: 10,
};

export const RESOURCES = Object.keys(TOLERANCE) as (keyof Footprint)[];

/** @param share from 0 for the minimum to 1 for the maximum */
export function quantile(samples: readonly Footprint[], resource: keyof Footprint, share: number): number {
  return samples.map((sample) => sample[resource]).sort((a, b) => a - b)[Math.round(share * (samples.length - 1))]!;
}

/** Describes each resource that stays above its earlier median, by more than its tolerance, for three quarters of the last third. */
export function findGrowth(samples: readonly Footprint[]): string[] {
  const third = Math.floor(samples.length / 3);
  if (third < 10) {
    return [`${samples.length} samples are too few to tell; 30 are needed, so raise --minutes`];
  }
  return RESOURCES.flatMap((resource) => {
    const before = quantile(samples.slice(-2 * third, -third), resource, 0.5);
    const after = quantile(samples.slice(-third), resource, 0.25);
    return after - before > TOLERANCE[resource]
      ? [`${resource} grew from ${before.toFixed(0)} to ${after.toFixed(0)}, by more than ${TOLERANCE[resource]}`]
      : [];
  });
}
