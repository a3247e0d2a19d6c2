/* SHA-256 (FIPS 180-4) for short texts. The state machine has no `Platform`, and also runs in browsers. @noble/hashes takes twice as long. */

const PRIMES: number[] = [];
for (let n = 2; PRIMES.length < 64; n++) {
  if (PRIMES.every((prime) => n % prime !== 0)) {
    PRIMES.push(n);
  }
}
/** The first 32 bits after the point of these roots. */
const INITIAL = Int32Array.from(PRIMES.slice(0, 8), (prime) => rootBits(prime, 2n));
const ROUNDS = Int32Array.from(PRIMES, (prime) => rootBits(prime, 3n));

const words = new Int32Array(64);
const digest = new Int32Array(8);

/** Returns the SHA-256 of a key in UTF-16BE, as eight words. The next call overwrites them. */
export function keyDigest(key: string): Int32Array {
  digest.set(INITIAL);
  // In code units: the key, one for the end mark, and four for the length.
  const end = key.length + 5;
  for (let start = 0; start < end; start += 32) {
    for (let i = 0; i < 16; i++) {
      words[i] = (unitAt(key, start + 2 * i) << 16) | unitAt(key, start + 2 * i + 1);
    }
    if (start + 32 >= end) {
      words[15] = 16 * key.length;
    }
    addBlock();
  }
  return digest;
}

/** Uses integers, because `Math.cbrt` may differ between engines. */
function rootBits(value: number, degree: bigint): number {
  let root = 0n;
  for (let bit = 1n << 35n; bit > 0n; bit >>= 1n) {
    root += (root + bit) ** degree <= BigInt(value) << (32n * degree) ? bit : 0n;
  }
  return Number(root);
}

function unitAt(key: string, index: number): number {
  return index < key.length ? key.charCodeAt(index) : index === key.length ? 0x8000 : 0;
}

function addBlock(): void {
  for (let i = 16; i < 64; i++) {
    const x = words[i - 15]!;
    const y = words[i - 2]!;
    words[i] =
      words[i - 16]! +
      words[i - 7]! +
      (rotate(x, 7) ^ rotate(x, 18) ^ (x >>> 3)) +
      (rotate(y, 17) ^ rotate(y, 19) ^ (y >>> 10));
  }
  let a = digest[0]!;
  let b = digest[1]!;
  let c = digest[2]!;
  let d = digest[3]!;
  let e = digest[4]!;
  let f = digest[5]!;
  let g = digest[6]!;
  let h = digest[7]!;
  for (let i = 0; i < 64; i++) {
    const first =
      (h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + ROUNDS[i]! + words[i]!) | 0;
    const second = ((rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c))) | 0;
    h = g;
    g = f;
    f = e;
    e = (d + first) | 0;
    d = c;
    c = b;
    b = a;
    a = (first + second) | 0;
  }
  digest[0]! += a;
  digest[1]! += b;
  digest[2]! += c;
  digest[3]! += d;
  digest[4]! += e;
  digest[5]! += f;
  digest[6]! += g;
  digest[7]! += h;
}

function rotate(word: number, bits: number): number {
  return (word >>> bits) | (word << (32 - bits));
}
