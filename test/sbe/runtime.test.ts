import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  checkCount,
  GroupSizeEncodingDecoder,
  GroupSizeEncodingEncoder,
  getBytes,
  getSafeInteger,
  getText,
  isMalformed,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  putBytes,
  putSafeInteger,
  putText,
  SbeError,
  sbeBuffer,
} from '../../src/sbe/mod.ts';

const RANGE = { code: 'SBE_RANGE' };
const bufferOf = (...bytes: number[]) => sbeBuffer(Uint8Array.from(bytes));

describe('the functions that flyweights use', () => {
  for (const length of [3, 100]) {
    it(`copy ${length} bytes up to the ends of both buffers, and not beyond`, () => {
      const source = Uint8Array.from({ length: length + 1 }, (_, i) => i + 1);
      const buffer = sbeBuffer(new Uint8Array(length + 2));
      putBytes(buffer, 2, source, 1, length);
      assert.deepEqual([...buffer.u8], [0, 0, ...source.subarray(1)]);
      for (const [to, from] of [
        [3, 1],
        [2, 2],
        [2, -1],
      ] as const) {
        assert.throws(() => putBytes(buffer, to, source, from, length), RANGE);
      }
      const target = new Uint8Array(length + 2).fill(9);
      assert.equal(getBytes(buffer, 2, target, 1, length), length);
      assert.deepEqual([...target], [9, ...source.subarray(1), 9]);
      assert.equal(getBytes(buffer, 2, target, length, length), 2);
      assert.throws(() => getBytes(buffer, 3, target, 0, length), RANGE);
      assert.throws(() => getBytes(buffer, 0, target, length + 3, length), RANGE);
    });
  }

  it('end a fixed text at its first character 0, and not at a zero byte within a character', () => {
    assert.equal(getText(bufferOf(9, 0, 0x61, 1, 0, 0, 0, 0, 0x62), 1, 8, true, 'UTF-16BE'), 'aĀ');
    assert.equal(getText(bufferOf(0x61, 0, 0x62), 0, 3, false), 'a\0b');
  });

  it('take a byte order mark for one only in UTF-16', () => {
    assert.equal(getText(bufferOf(0xef, 0xbb, 0xbf), 0, 3, false), '\ufeff');
    assert.equal(getText(bufferOf(0xfe, 0xff), 0, 2, false, 'UTF-16BE'), '\ufeff');
    assert.equal(getText(bufferOf(0xfe, 0xff), 0, 2, false, 'UTF-16'), '');
    assert.equal(getText(bufferOf(0xfe), 0, 1, false, 'UTF-16'), '\ufffd');
  });

  it('write the last character of an encoding, and reject the next', () => {
    for (const [encoding, last] of [
      ['US-ASCII', 0x7f],
      ['ISO-8859-1', 0xff],
    ] as const) {
      assert.equal(putText(bufferOf(0), 0, String.fromCharCode(last), encoding), 1);
      assert.throws(() => putText(bufferOf(0), 0, String.fromCharCode(last + 1), encoding), RANGE);
    }
  });

  it('read and write safe integers in both byte orders', () => {
    const { view } = sbeBuffer(new Uint8Array(16));
    for (const littleEndian of [true, false]) {
      for (const value of [Number.MIN_SAFE_INTEGER, -1, 2 ** 32, Number.MAX_SAFE_INTEGER]) {
        putSafeInteger(view, 4, value, littleEndian);
        assert.deepEqual(
          [view.getBigInt64(4, littleEndian), getSafeInteger(view, 4, littleEndian)],
          [BigInt(value), value],
        );
      }
    }
  });

  it('reject counts that are negative, fractions or too large', () => {
    for (const count of [-1, 0.5, 3]) {
      assert.throws(() => checkCount('entries', count, 2), RANGE);
    }
    assert.deepEqual([new SbeError('SBE_RANGE', ''), new RangeError(), new TypeError()].map(isMalformed), [
      true,
      true,
      false,
    ]);
  });

  it('lay out the standard headers in little-endian order', () => {
    const buffer = sbeBuffer(new Uint8Array(13));
    new MessageHeaderEncoder().wrap(buffer, 1).blockLength(1).templateId(2).schemaId(3).version(4);
    new GroupSizeEncodingEncoder().wrap(buffer, 9).blockLength(5).numInGroup(6);
    assert.deepEqual([...buffer.u8], [0, 1, 0, 2, 0, 3, 0, 4, 0, 5, 0, 6, 0]);
    const header = new MessageHeaderDecoder().wrap(buffer, 1);
    const size = new GroupSizeEncodingDecoder().wrap(buffer, 9);
    assert.deepEqual(
      [
        header.blockLength(),
        header.templateId(),
        header.schemaId(),
        header.version(),
        size.blockLength(),
        size.numInGroup(),
      ],
      [1, 2, 3, 4, 5, 6],
    );
    assert.deepEqual(
      [MessageHeaderEncoder, MessageHeaderDecoder, GroupSizeEncodingEncoder, GroupSizeEncodingDecoder].map(
        (each) => each.ENCODED_LENGTH,
      ),
      [8, 8, 4, 4],
    );
  });
});
