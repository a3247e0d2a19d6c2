import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describe, it } from 'node:test';
import { EARLIER, STATES } from './states.ts';

describe('The released states', () => {
  it('are all listed', () => {
    const folders = readdirSync(EARLIER).filter((name) => /^[0-9a-f]{8}$/.test(name));
    assert.deepEqual(folders.sort(), STATES.toSorted());
  });
});
