import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { bytesOf } from '../../src/client/message-bytes.ts';

describe('the bytes of a string that is sent', () => {
  it('are its whole UTF-8, and stay so while it waits in a queue', () => {
    const texts = [0, 1, 32, 1000, 2730, 2731, 5462, 20_000].flatMap((count) =>
      ['a', 'é', '€', '😀', '\ud800', '語'].map((character) => character.repeat(count)),
    );
    assert.deepEqual(
      texts.map(bytesOf),
      texts.map((text) => new TextEncoder().encode(text)),
    );
  });
});
