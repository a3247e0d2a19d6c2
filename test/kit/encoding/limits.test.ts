import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runInNewContext } from 'node:vm';
import { hashOfKey } from '../../../src/kit/encoding/collisions.ts';
import {
  arrayIndexIn,
  checkEncoded,
  decode,
  decodeList,
  difference,
  encode,
  encodeList,
  isKeyedName,
  roughLength,
  rulesOfFormat,
  show,
} from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';

const bytesOf = (hex: string) => Uint8Array.from(Buffer.from(hex, 'hex'));
const hexOf = (value: unknown) => Buffer.from(encode(value)).toString('hex');
const range = (length: number) => Array.from({ length }, (_, index) => index);
const MALFORMED = { code: 'MALFORMED_DATA' };
const NOT_PLAIN = { code: 'NOT_PLAIN_DATA' };

/** Values on both sides of each change of form, with their bytes according to RFC 8949. */
const FORMS: ReadonlyArray<readonly [value: unknown, hex: string]> = [
  [23, '17'],
  [24, '1818'],
  [255, '18ff'],
  [256, '190100'],
  [65_535, '19ffff'],
  [65_536, '1a00010000'],
  [2 ** 32 - 1, '1affffffff'],
  [2 ** 32, '1b0000000100000000'],
  [2 ** 53 - 1, '1b001fffffffffffff'],
  [2 ** 53, 'fb4340000000000000'],
  [-1, '20'],
  [1 - 2 ** 53, '3b001ffffffffffffe'],
  [-0, 'fb8000000000000000'],
  [0.1, 'fb3fb999999999999a'],
  [new DataView(bytesOf('fff8000000000001').buffer).getFloat64(0), 'fb7ff8000000000000'],
  [0n, 'c240'],
  [-1n, 'c340'],
  [2n ** 32n, 'c2450100000000'],
  [2n ** 63n, 'c2488000000000000000'],
  [-1n - 2n ** 64n, 'c349010000000000000000'],
  ['a'.repeat(23), `77${'61'.repeat(23)}`],
  ['a'.repeat(24), `7818${'61'.repeat(24)}`],
  ['a'.repeat(49), `7831${'61'.repeat(49)}`],
  ['\x7f', '617f'],
  ['\x80', '62c280'],
  ['\ufeff', '63efbbbf'],
  ['\ud800\x7f\x80\u07ff\u0800\uffff\u{10000}\u{10ffff}', 'd9011156eda0807fc280dfbfe0a080efbfbff0908080f48fbfbf'],
  [new Date(1500), 'c1fb3ff8000000000000'],
  [Uint8Array.of(1), '4101'],
  [[false, true, null, undefined], '84f4f5f6f7'],
  [{ 0: 1, 9: 2, '': 3 }, 'a36130016139026003'],
  [{ '': 0 }, 'a16000'],
  [{ '\ud800': 0 }, 'a1d9011143eda08000'],
  [new Set([1, 2]), 'd90102820102'],
  [new Map([[1, 2]]), 'd90103a10102'],
];

describe('encoded data at its limits', () => {
  it('has the shortest form, and is refused when any of it is missing', () => {
    for (const [value, hex] of FORMS) {
      const bytes = bytesOf(hex);
      checkEncoded(bytes);
      assert.deepEqual([hexOf(value), decode(bytes)], [hex, value]);
      for (const length of range(bytes.length)) {
        assert.throws(() => decode(bytes.subarray(0, length)), MALFORMED, hex);
        assert.throws(() => checkEncoded(bytes.subarray(0, length)), MALFORMED, hex);
      }
    }
  });

  it('is refused in any other form, also by the check of a snapshot', () => {
    const numbers = [
      '1817',
      '1900ff',
      '1a0000ffff',
      '1b00000000ffffffff',
      '1b0020000000000000',
      '3b001fffffffffffff',
      '1c0000000100000000',
      'c24100',
      'fb3ff0000000000000',
      'fb7ff8000000000001',
      'fbfff8000000000000',
    ];
    const keys = [
      'a2616100613000',
      'a2616100613900',
      'a2613100613000',
      'a2613100613100',
      'a3613000616100613100',
      'a10000',
      'd9010281fb8000000000000000',
    ];
    for (const hex of [...numbers, ...keys, 'd9010380', 'd90102a0', 'c260', 'c440', 'c160']) {
      assert.throws(() => decode(bytesOf(hex)), MALFORMED, hex);
      assert.throws(() => checkEncoded(bytesOf(hex)), MALFORMED, hex);
    }
    for (const hex of ['6180', 'a2616100616100', 'd901114161', 'd9011144f08da080', 'd9011143ed2080']) {
      assert.throws(() => decode(bytesOf(hex)), MALFORMED, hex);
    }
  });

  it('has up to 256 levels of any kind, like the initial state', () => {
    const kinds: [(inner: unknown) => unknown, head: string][] = [
      [(inner) => [inner], '81'],
      [(inner) => ({ '': inner }), 'a160'],
      [(inner) => new Set([inner]), 'd9010281'],
      [(inner) => new Map([[0, inner]]), 'd90103a100'],
    ];
    for (const [wrap, head] of kinds) {
      const deepest = range(256).reduce(wrap, 0);
      const hex = `${head.repeat(256)}00`;
      assert.deepEqual([hexOf(new TrackedState(deepest).raw), hexOf(decode(bytesOf(hex)))], [hex, hex]);
      assert.throws(() => encode(wrap(deepest)), NOT_PLAIN);
      assert.throws(() => new TrackedState(wrap(deepest)), NOT_PLAIN);
      assert.throws(() => decode(bytesOf(head + hex)), MALFORMED);
    }
  });

  it('has bigints of up to 8192 bytes', () => {
    const limit = 256n ** 8192n;
    assert.deepEqual(decode(encode([limit - 1n, -limit])), [limit - 1n, -limit]);
    for (const value of [limit, -limit - 1n]) {
      assert.throws(() => encode(value), NOT_PLAIN);
      assert.throws(() => new TrackedState([value]), NOT_PLAIN);
    }
    assert.throws(() => decode(bytesOf(`c2592001${'01'.repeat(8193)}`)), MALFORMED);
  });

  it('is complete wherever the buffer of the encoder has to grow', () => {
    // After a long value, the encoder returns to a buffer of 4 KiB.
    const long = new Uint8Array(2 ** 20 + 1);
    const fields = Object.fromEntries(range(24).map((key) => [key, null]));
    for (const value of [
      null,
      0.1,
      2 ** 40 + 1,
      2n ** 62n + 1n,
      2n ** 200n + 1n,
      'a'.repeat(40),
      '€'.repeat(60),
      fields,
    ]) {
      for (const spare of [-1, 0]) {
        const pair = [new Uint8Array(4096 - 4 - encode(value).length - spare), value];
        encode(long);
        assert.deepEqual(decode(encode(pair)), pair);
      }
    }
  });

  it('tells short texts apart that differ in one character, or only in their length', () => {
    const texts = range(14).flatMap((length) => [
      '\0'.repeat(length),
      ...range(length).flatMap((at) =>
        range(64).map((code) =>
          String.fromCharCode(code * 2)
            .padStart(at + 1, 'a')
            .padEnd(length, 'a'),
        ),
      ),
    ]);
    assert.deepEqual(decode(encode([texts, texts])), [texts, texts]);
  });

  it('keeps all other elements of a list with a malformed one, but only of a whole list', () => {
    const bad = bytesOf('6180');
    const values = [...FORMS.map(([value]) => value), 'a'.repeat(300)];
    const list = encodeList([bad, ...values.map((value) => encode(value)), bad]);
    assert.deepEqual(
      decodeList(list, (_error, element) => element),
      [bad, ...values, bad],
    );
    for (const hex of ['826180', '81618000', '816280', 'a16180']) {
      assert.throws(() => decodeList(bytesOf(hex), () => 0), MALFORMED, hex);
    }
  });

  it('has __proto__ as a key that can be changed and deleted like any other', () => {
    const object = JSON.parse('{"__proto__":1}');
    assert.deepEqual(Object.getOwnPropertyDescriptor(decode(encode(object)), '__proto__'), {
      value: 1,
      writable: true,
      enumerable: true,
      configurable: true,
    });
  });

  it('is the same for each kind of object of another realm', () => {
    const value = [{}, new Map([[1, 2]]), new Set([3]), new Date(4), Uint8Array.of(5)];
    assert.equal(
      hexOf(runInNewContext('[{}, new Map([[1, 2]]), new Set([3]), new Date(4), Uint8Array.of(5)]')),
      hexOf(value),
    );
  });
});

describe('the rules by which all members judge plain data', () => {
  it('take those keys for indexes that the language does, and fractions too in format 1', () => {
    const keys = ['0', '9', '4294967294', '4294967295', '01', '-1', '', '1.5', '1.234567891'];
    assert.deepEqual(keys.map(arrayIndexIn(rulesOfFormat(2))), [0, 9, 4_294_967_294, -1, -1, -1, -1, -1, -1]);
    assert.deepEqual(keys.map(arrayIndexIn(rulesOfFormat(1))), [0, 9, 4_294_967_294, -1, -1, -1, -1, 1.5, -1]);
  });

  it('count 9 bytes for a number or a container, and 3 more than its characters for a text', () => {
    const values = [
      null,
      true,
      'ab',
      2n ** 63n - 1n,
      2n ** 63n,
      new Date(0),
      new Uint8Array(5),
      [1],
      new Set([1]),
      { ab: 1 },
      new Map([['ab', 1]]),
    ];
    assert.deepEqual(values.map(roughLength), [1, 9, 5, 9, 17, 9, 14, 18, 18, 23, 23]);
  });

  it('allow 32 keys with one hash in a collection of 64 or more, by the hash functions of Thomas Wang', () => {
    const sent = (size: number, alike: number) => () =>
      decode(encode(new Set(range(size).map((n) => (n < alike ? BigInt(n) << 64n : `${n}`)))), true);
    assert.doesNotThrow(sent(63, 63));
    assert.doesNotThrow(sent(64, 32));
    assert.throws(sent(64, 33), MALFORMED);
    const keys = [123_456_790, -7, 1.5, -5n, 0xfedc_ba98_7654_3210n, 0x1_fedc_ba98_7654_3210n, 0x0123_4567_89ab_cdefn];
    assert.deepEqual(
      keys.map((key) => hashOfKey(key) >>> 0),
      [0x7b4576e, 0x5d703dd6, 0xd87956ca, 0x6a96ca97, 0xa51c6974, 0xa51c6974, 0xadfaddd7],
    );
  });

  it('have a bucket for every two keys, rounded up to a power of two', () => {
    const keys = range(4000).filter((key) => hashOfKey(key) % 32 === 0);
    assert.throws(() => decode(encode(new Set([...keys.slice(0, 33), ...range(31).map(String)])), true), MALFORMED);
    assert.doesNotThrow(() => decode(encode(new Set([...keys.slice(0, 33), ...range(32).map(String)])), true));
  });

  it('accept idempotency keys of 1 to 255 characters', () => {
    const heads = [
      ['a', 'k'],
      ['a', 'k'.repeat(255)],
      ['a', 'k'.repeat(256)],
      ['a', ''],
      ['a', [1]],
      [1, 'k'],
      ['a', 'k', 1],
      'ak',
    ];
    assert.deepEqual(heads.filter(isKeyedName), heads.slice(0, 2));
  });
});

describe('plain data in the message of an error', () => {
  it('is one line of up to 160 characters', () => {
    const value = {
      a: [null, 1n, 'b'],
      c: new Map([[1, new Set([2])]]),
      d: Uint8Array.of(3),
      e: new Date(0),
      f: new Date(Number.NaN),
    };
    assert.equal(
      show(value),
      "{a: [null, 1n, 'b'], c: Map {1 => Set [2]}, d: Uint8Array [3], e: 1970-01-01T00:00:00.000Z, f: an invalid date}",
    );
    assert.deepEqual(
      [158, 159].map((length) => show('x'.repeat(length)).replace(/x{158}/, '')),
      ["''", "'x..."],
    );
  });

  it('is the first place at which two values differ', () => {
    const state = (last: unknown) => ({ same: 1, map: new Map([['a', [1, last]]]) });
    assert.deepEqual(
      [[1], null, new Set([1]), [1, 2]].map((last) => difference(state(last), state([1]), 's')),
      [
        undefined,
        "s.map.get('a')[1] is null instead of [1]",
        "s.map.get('a')[1] is Set [1] instead of [1]",
        "s.map.get('a')[1][1] is 2 instead of undefined",
      ],
    );
  });
});

describe('a date without a number', () => {
  it('is refused with a message that does not depend on the size of the stack', () => {
    for (const [hex, message] of [
      ['c1c100', /impossible date before byte 3 of 3/],
      ['c1c1f6', /impossible date before byte 3 of 3/],
      ['c1c180', /nested too deeply at byte 3 of 3/],
      [`${'c1'.repeat(100_000)}00`, /impossible date before byte 100001 of/],
      ['c1', /cannot be read at byte 1 of 1/],
      ['c1c1', /cannot be read at byte 2 of 2/],
    ] as const) {
      assert.throws(() => decode(bytesOf(hex)), { ...MALFORMED, message });
    }
  });
});
