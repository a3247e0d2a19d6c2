import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { crc32 as zlibCrc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { AtomicBuffer, crc32, crc32c, newChecksum } from '../../src/agrona/internal.ts';
import { throwsCode } from '../archive/server/throws-code.ts';

/** Bit by bit, as the definition has it. */
function slowCrc(polynomial: number, bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) {
      crc = (crc & 1) === 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
    }
  }
  return ~crc;
}

const slice = fc.record({
  bytes: fc.uint8Array({ maxLength: 300 }),
  offset: fc.integer({ min: 0, max: 40 }),
});

const within = ({ bytes, offset }: { bytes: Uint8Array; offset: number }) => {
  const buffer = AtomicBuffer.allocate(offset + bytes.length + 8);
  buffer.putBytes(offset, bytes, 0, bytes.length);
  return buffer;
};

describe('checksums', () => {
  it('have the published values of the test vectors', () => {
    const digits = AtomicBuffer.copyOf(new TextEncoder().encode('123456789'));
    assert.equal(crc32().compute(digits, 0, 9) >>> 0, 0xcbf4_3926);
    assert.equal(crc32c().compute(digits, 0, 9) >>> 0, 0xe306_9283);
    assert.equal(crc32().compute(digits, 0, 0), 0);
    const zeros = AtomicBuffer.allocate(32);
    assert.equal(crc32c().compute(zeros, 0, 32) >>> 0, 0x8a91_36aa);
  });

  it('equal a bit-by-bit calculation at any offset and length', async () => {
    await fc.assert(
      fc.property(slice, (given) => {
        const buffer = within(given);
        const { bytes, offset } = given;
        assert.equal(crc32().compute(buffer, offset, bytes.length), slowCrc(0xedb8_8320, bytes));
        assert.equal(crc32().compute(buffer, offset, bytes.length) >>> 0, zlibCrc32(bytes));
        assert.equal(crc32c().compute(buffer, offset, bytes.length), slowCrc(0x82f6_3b78, bytes));
      }),
    );
  });

  it('continue from the checksum of earlier bytes', async () => {
    await fc.assert(
      fc.property(slice, fc.nat(), (given, split) => {
        const buffer = within(given);
        const { bytes, offset } = given;
        const first = split % (bytes.length + 1);
        const previous = crc32c().compute(buffer, offset, first);
        const whole = crc32c().compute(buffer, offset, bytes.length);
        assert.equal(crc32c().compute(buffer, offset + first, bytes.length - first, previous), whole);
      }),
    );
  });

  it('are the same for long ranges, which the runtime computes', () => {
    const bytes = Uint8Array.from({ length: 10_000 }, (_, i) => (i * i) >> 3);
    const buffer = within({ bytes, offset: 3 });
    for (const [checksum, polynomial] of [
      [crc32(), 0xedb8_8320],
      [crc32c(), 0x82f6_3b78],
    ] as const) {
      for (const first of [0, 1, 2, 3, 4095, 4096, 9999]) {
        const previous = checksum.compute(buffer, 3, first);
        assert.equal(checksum.compute(buffer, 3 + first, bytes.length - first, previous), slowCrc(polynomial, bytes));
      }
    }
  });

  it('refuse ranges beyond the buffer', () => {
    throwsCode(() => crc32().compute(AtomicBuffer.allocate(16), 8, 16), 'OUT_OF_BOUNDS');
  });

  it('have the names that upstream accepts, and no others', () => {
    for (const name of ['CRC-32', 'io.aeron.archive.checksum.Crc32', 'org.agrona.checksum.Crc32']) {
      assert.equal(newChecksum(name), crc32());
    }
    for (const name of ['CRC-32C', 'io.aeron.archive.checksum.Crc32c', ' org.agrona.checksum.Crc32c ']) {
      assert.equal(newChecksum(name), crc32c());
    }
    throwsCode(() => newChecksum('MD5'), 'CONFIGURATION');
  });
});
