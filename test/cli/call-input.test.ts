import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseCallInput } from '../../src/cli/call-input.ts';

describe('The input of `aeron call`', () => {
  it('is JSON with tags, and with bigint literals outside of strings', () => {
    assert.deepEqual(parseCallInput('{"a":-5n,"5n":"\\" 7n","b":{"$set":[1n]}}'), {
      a: -5n,
      '5n': '" 7n',
      b: new Set([1n]),
    });
  });

  it('is a string if it does not look like JSON', () => {
    assert.deepEqual(['ada', '12B', '12', '"12"', '12n', 'null'].map(parseCallInput), [
      'ada',
      '12B',
      12,
      '12',
      12n,
      null,
    ]);
  });

  it('is refused if it is broken JSON', () => {
    for (const text of ['{account:ada}', '[1.5n]', '"ada']) {
      assert.throws(() => parseCallInput(text), /is not valid JSON/);
    }
  });
});
