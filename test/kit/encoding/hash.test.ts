import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { decode, encode, hashOf } from '../../../src/kit/encoding/mod.ts';
import { plainValue } from './plain-values.ts';

describe('the hash of plain data', () => {
  it('is equal for values with the same encoding, and for no others', async () => {
    await fc.assert(
      fc.property(plainValue, plainValue, fc.integer(), (a, b, seed) => {
        const bytes = encode(a);
        assert.equal(hashOf(decode(bytes), seed), hashOf(a, seed));
        const isSame = Buffer.compare(bytes, encode(b)) === 0;
        assert.equal(hashOf(a, seed) === hashOf(b, seed), isSame);
      }),
    );
  });

  it('is the same on every machine', () => {
    const value = { a: [1, -0.5, 2n ** 70n, 'ü'], b: new Map([[new Date(5), new Set([null, undefined, true])]]) };
    assert.equal(hashOf(value, 7), 624579651);
  });

  it('of each kind of value is that of earlier releases, whose members compare it with ours', () => {
    const values = [
      false,
      0,
      -0,
      Number.NaN,
      -(2n ** 63n),
      2n ** 63n,
      'abcd',
      'abcde',
      Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11),
    ];
    assert.deepEqual(
      values.map((value) => hashOf(value, 7)),
      [-284849547, -1971496278, 1123685078, -674287017, -1166016588, 256304581, -507378204, -213588162, -1443509784],
    );
  });
});
