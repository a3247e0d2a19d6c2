import type { AtomicBuffer } from '../../../agrona/internal.ts';

/** Odd factors make each step of a lane reversible, so a change of any word changes the result of its lane. */
const [FACTOR_A, FACTOR_B, FACTOR_C, FACTOR_D] = [0x9e37_79b1, 0x85eb_ca6b, 0xc2b2_ae35, 0x27d4_eb2f] as const;

/**
 * A 32-bit hash by which frames are recognised as those that were written. Adding them in several pieces gives the same
 * result. The four lanes are independent of each other and take two words in each step, which makes it several times as
 * fast as a CRC here; that matters because all recorded data is hashed. Only the segment notes and sums of this archive
 * use it.
 */
export class BlockHash {
  private a = 0;
  private b = 1;
  private c = 2;
  private d = 3;

  /** Starts again, with no frames. */
  reset(): void {
    this.a = 0;
    this.b = 1;
    this.c = 2;
    this.d = 3;
  }

  /** Adds `length` bytes, a multiple of 32, from `offset`, a multiple of 4. */
  add(buffer: AtomicBuffer, offset: number, length: number): void {
    buffer.boundsCheck(offset, length);
    const words = buffer.i32;
    const end = (offset + length) >>> 2;
    let { a, b, c, d } = this;
    for (let i = offset >>> 2; i < end; i += 8) {
      a = Math.imul(a ^ words[i]!, FACTOR_A) + words[i + 1]!;
      b = Math.imul(b ^ words[i + 2]!, FACTOR_B) + words[i + 3]!;
      c = Math.imul(c ^ words[i + 4]!, FACTOR_C) + words[i + 5]!;
      d = Math.imul(d ^ words[i + 6]!, FACTOR_D) + words[i + 7]!;
      a ^= a >>> 15;
      b ^= b >>> 15;
      c ^= c >>> 15;
      d ^= d >>> 15;
    }
    this.a = a;
    this.b = b;
    this.c = c;
    this.d = d;
  }

  get lanes(): readonly [number, number, number, number] {
    return [this.a, this.b, this.c, this.d];
  }

  get value(): number {
    return Math.imul(Math.imul(Math.imul(this.a, FACTOR_B) ^ this.b, FACTOR_C) ^ this.c, FACTOR_D) ^ this.d;
  }
}

const hash = new BlockHash();

/** The hash of a single block. */
export function hashBlock(buffer: AtomicBuffer, offset: number, length: number): number {
  hash.reset();
  hash.add(buffer, offset, length);
  return hash.value;
}

/**
 * Returns the offsets of the bytes in which one flipped bit explains why a block does not have the expected hash. For each lane, it
 * goes backwards from the actual and from the expected result, and looks for a step at which one bit of a word makes up the difference.
 */
export function findFlippedBits(block: AtomicBuffer, expected: number): number[] {
  hashBlock(block, 0, block.capacity);
  const [a, b, c, d] = hash.lanes;
  const ab = Math.imul(a, FACTOR_B) ^ b;
  const abc = Math.imul(ab, FACTOR_C) ^ c;
  const expectedAbc = Math.imul(expected ^ d, inverseOf(FACTOR_D));
  const expectedAb = Math.imul(expectedAbc ^ c, inverseOf(FACTOR_C));
  const lanes = [
    [FACTOR_A, a, Math.imul(expectedAb ^ b, inverseOf(FACTOR_B))],
    [FACTOR_B, b, b ^ ab ^ expectedAb],
    [FACTOR_C, c, c ^ abc ^ expectedAbc],
    [FACTOR_D, d, d ^ hash.value ^ expected],
  ] as const;
  const offsets: number[] = [];
  const check = (index: number, difference: number): void => {
    if (difference !== 0 && (difference & (difference - 1)) === 0) {
      offsets.push(4 * index + ((31 - Math.clz32(difference)) >> 3));
    }
  };
  for (let [lane, [factor, actual, wanted]] of lanes.entries()) {
    const inverse = inverseOf(factor);
    for (let i = (block.capacity >> 2) - 8 + 2 * lane; i >= 0; i -= 8) {
      const [first, second] = [block.i32[i]!, block.i32[i + 1]!];
      actual ^= (actual >>> 15) ^ (actual >>> 30);
      wanted ^= (wanted >>> 15) ^ (wanted >>> 30);
      check(i + 1, second ^ (second + wanted - actual));
      actual = Math.imul(actual - second, inverse) ^ first;
      wanted = Math.imul(wanted - second, inverse) ^ first;
      check(i, actual ^ wanted);
    }
  }
  return offsets;
}

/** The inverse of an odd factor modulo 2 ** 32, by Newton's method. */
function inverseOf(factor: number): number {
  let inverse = factor;
  for (let i = 0; i < 4; i++) {
    inverse = Math.imul(inverse, 2 - Math.imul(factor, inverse));
  }
  return inverse;
}
