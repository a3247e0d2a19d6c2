import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { staleFiles } from '../../scripts/generate/generate.ts';

describe('The reference pages and the codecs', () => {
  it('have the options, defaults, error codes, metrics and messages that the code declares', () => {
    assert.deepEqual(staleFiles(), [], 'if the change is intended, run `npm run generate`');
  });
});
