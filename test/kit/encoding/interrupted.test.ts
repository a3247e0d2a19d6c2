import assert from 'node:assert/strict';
import { it } from 'node:test';
import { encodeListHead, encodePairInto } from '../../../src/kit/encoding/mod.ts';
import { runWithin } from '../../../src/threads/interruptible.ts';

/** Returns where in its buffer an encoding begins, and the length of that buffer. */
function buffer(): { readonly start: number; readonly length: number } {
  let used = { start: -1, length: -1 };
  const add = (source: Uint8Array, start: number) => {
    used = { start, length: source.length };
  };
  encodePairInto({ add }, 0, 'short', 'value');
  return used;
}

it('The memory for a long result is released after its encoding was interrupted', () => {
  const result = {
    rows: new Uint8Array(5_000_000),
    get sum() {
      for (;;) {
        // It never ends.
      }
    },
  };
  for (let i = 0; i < 3; i++) {
    assert.equal(
      runWithin(200, () => encodePairInto({ add() {} }, 0, result, 'result')),
      false,
    );
  }
  assert(buffer().length > 15_000_000);
  // The results of the next calls are sent.
  assert.deepEqual(encodeListHead(2), Uint8Array.of(0x82));
  assert.deepEqual(buffer(), { start: 0, length: 4096 });
});
