import assert from 'node:assert/strict';
import { it } from 'node:test';
import { formatStoryLine } from '../../src/simulation/internal.ts';
import type { SeedOutcome } from './suites/suite.ts';

interface Suite {
  readonly name: string;
  run(seed: number): SeedOutcome | Promise<SeedOutcome>;
}

/**
 * Runs a seed, which must pass.
 * @param visits what the seed was chosen for, such as 'fault: starved'. Any change of the suite can make it draw something else.
 */
export async function passes(suite: Suite, seed: number, ...visits: string[]): Promise<SeedOutcome> {
  const outcome = await suite.run(seed);
  const command = `npm run simulate -- --suite ${suite.name} --seed ${seed}`;
  if (outcome.failure !== undefined) {
    const story = outcome.story.slice(-40).map(formatStoryLine);
    assert.fail([command, outcome.failure.stack, ...outcome.scenario, ...story].join('\n'));
  }
  const missing = visits.filter((what) => !outcome.visits.has(what));
  assert.deepEqual(missing, [], `${command} does not reach ${missing}, only ${[...outcome.visits.keys()]}`);
  return outcome;
}

/**
 * Adds a test for each of the seeds 1 to `count`. `npm run check` looks for this call to find the test of a suite.
 * @param visits what they must reach together
 * @returns the outcomes by seed, for the tests that follow
 */
export function itPassesSeeds(
  suite: Suite,
  count = 3,
  visits: readonly string[] = [],
): (seed: number) => Promise<SeedOutcome> {
  const outcomes = new Map<number, Promise<SeedOutcome>>();
  const outcomeOf = (seed: number) => outcomes.get(seed) ?? outcomes.set(seed, passes(suite, seed)).get(seed)!;
  const seeds = Array.from({ length: count }, (_, i) => i + 1);
  for (const seed of seeds) {
    it(`seed ${seed} of the suite ${suite.name} passes`, async () => void (await outcomeOf(seed)));
  }
  it(`those seeds of ${suite.name} check messages under faults`, async () => {
    const all = await Promise.all(seeds.map(outcomeOf));
    const reached = new Set(all.flatMap((outcome) => [...outcome.visits.keys()]));
    assert.ok(all.some(({ deliveredMessages }) => deliveredMessages > 0) && reached.size > 0);
    assert.deepEqual(
      visits.filter((what) => !reached.has(what)),
      [],
    );
  });
  return outcomeOf;
}
