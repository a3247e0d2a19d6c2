import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { readBytes, readLooseInteger } from '../../../src/cluster/consensus/member/wire.ts';

describe('the fields of a message from a peer', () => {
  it('are exact up to the greatest safe integer, and equal to no safe integer beyond it', () => {
    const buffer = AtomicBuffer.allocate(16);
    const read = (value: bigint) => {
      buffer.view.setBigInt64(8, value, true);
      return readLooseInteger(buffer, 8);
    };
    const exact = [0, -1, 2 ** 31, 2 ** 32 + 5, -(2 ** 40), Number.MAX_SAFE_INTEGER];
    assert.deepEqual(exact.map(BigInt).map(read), exact);
    assert(![2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n)].map(read).some(Number.isSafeInteger));
  });

  it('have at most 64 KiB of variable data', () => {
    assert.equal(readBytes(65_536, (target) => target.fill(7).length).at(-1), 7);
    assert.throws(() => readBytes(65_537, () => 0), { code: 'MALFORMED_MESSAGE' });
  });
});
