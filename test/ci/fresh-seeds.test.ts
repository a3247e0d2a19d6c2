import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ALL_SUITES } from '../simulation/all-suites.ts';
import { passes } from '../simulation/suite-seeds.ts';

// The runner draws and prints the first seed. Keep one that fails as a regression test.
describe('A search with fresh seeds', () => {
  const first = process.env['FRESH_SEED'] ?? '';
  assert.match(first, /^\d{1,8}$/, `FRESH_SEED must be a whole number from 0 to 99999999, not '${first}'`);
  for (const suite of ALL_SUITES) {
    for (const seed of [0, 1, 2].map((offset) => Number(first) + offset)) {
      it(`finds nothing with seed ${seed} of the suite ${suite.name}`, async () => void (await passes(suite, seed)));
    }
  }
});
