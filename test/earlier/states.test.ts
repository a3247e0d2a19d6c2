import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describe, it } from 'node:test';
import { duplicates, EARLIER, STATES } from './states.ts';

describe('The released states', () => {
  it('are all listed', () => {
    const folders = readdirSync(EARLIER).filter((name) => /^[0-9a-f]{8}$/.test(name));
    assert.deepEqual(folders.sort(), STATES.toSorted());
  });

  it('store each program and deployment file once', () => {
    const paths = duplicates().map(({ state, path }) => `${state}/${path}`);
    assert.deepEqual(paths, [], `run node build/test/earlier/share-main.js for ${paths.join(', ')}`);
  });
});
