import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import vm from 'node:vm';
import * as cborg from 'cborg';
import { bigIntDecoder, bigNegIntDecoder } from 'cborg/taglib';
import * as fc from 'fast-check';
import { checkEncoded, decode, encode, hashOf } from '../../../src/kit/encoding/mod.ts';
import { AeronError } from '../../../src/platform/mod.ts';
import { plainValue } from './plain-values.ts';

const fromHex = (text: string) => decode(Buffer.from(text.replaceAll(' ', ''), 'hex'));

const refuses = (value: unknown, message: RegExp) =>
  assert.throws(() => encode(value), { code: 'NOT_PLAIN_DATA', message });

describe('encoding of plain data', () => {
  it('returns every value unchanged', async () => {
    await fc.assert(
      fc.property(plainValue, (value) => {
        const bytes = encode(value);
        checkEncoded(bytes);
        const again = decode(bytes);
        assert.deepStrictEqual(again, value);
        // Equal bytes show that the order of keys is the same, which deepStrictEqual does not look at.
        assert.deepEqual(encode(again), bytes);
      }),
      { numRuns: 1000 },
    );
  });

  it('returns arrays of any length', () => {
    const long = Array.from({ length: 100_000 }, (_, index) => index);
    assert.deepEqual(decode(encode([[], [1], long])), [[], [1], long]);
  });

  it('returns objects with any number of properties', () => {
    for (const length of [23, 24, 255, 256, 65_535, 65_536]) {
      const wide = Object.fromEntries(Array.from({ length }, (_, index) => [`k${index}`, index]));
      assert.deepEqual(decode(encode([1, wide, 2])), [1, wide, 2]);
    }
  });

  it('caches short texts correctly, whatever bytes follow them', async () => {
    const unit = fc.constantFrom('\0', 'a', 'b', 'é');
    await fc.assert(
      fc.property(fc.array(fc.string({ unit, maxLength: 13 })), (texts) => {
        assert.deepEqual(decode(encode(texts)), texts);
        assert.deepEqual(
          texts.map((text) => decode(encode(text))),
          texts,
        );
      }),
    );
  });

  it('returns 64-bit bigints, and those just beyond', () => {
    for (let bits = 1n; bits < 70n; bits++) {
      const values = [2n ** bits - 1n, 2n ** bits, -(2n ** bits), -(2n ** bits) - 1n];
      assert.deepEqual(decode(encode(values)), values);
      assert.equal(encode(2n ** bits).length, 2 + Math.ceil(Number(bits + 1n) / 8));
      assert.equal(new Set(values.map((value) => hashOf(value, 7))).size, values.length);
    }
  });

  it('writes CBOR that another implementation can read', async () => {
    // cborg returns one and the same object for all empty byte strings, which would be one key.
    const keyOf = (key: unknown) => (key instanceof Uint8Array ? key.slice() : key);
    const twoEmptyKeys = new Map([
      [new Uint8Array(0), 1],
      [new Uint8Array(0), 2],
    ]);
    const tags = {
      1: (read: () => unknown) => decode(Buffer.concat([Buffer.of(0xc1), encode(read())])),
      2: bigIntDecoder,
      3: bigNegIntDecoder,
      258: (read: () => unknown) => new Set((read() as unknown[]).map(keyOf)),
      259: (read: cborg.TagDecodeControl) => new Map(read.entries().map(([key, value]) => [keyOf(key), value])),
      273: (read: () => unknown) => decode(Buffer.concat([Buffer.from('d90111', 'hex'), cborg.encode(read())])),
    };
    await fc.assert(
      fc.property(plainValue, (value) => {
        assert.deepStrictEqual(cborg.decode(encode(value), { strict: true, tags }), value);
      }),
      { numRuns: 1000, examples: [[twoEmptyKeys], [new Set(twoEmptyKeys.keys())]] },
    );
  });

  it('always has the same bytes', () => {
    const formats: ReadonlyArray<readonly [value: unknown, bytes: string]> = [
      [
        ['deposit', { account: 'ada', amount: 5n }],
        '82 676465706f736974 a2 676163636f756e74 63616461 66616d6f756e74 c24105',
      ],
      [[23, 24, 255, 256, 65536, 2 ** 32], '86 17 1818 18ff 190100 1a00010000 1b0000000100000000'],
      [[-1, -0, Number.NaN, 1.5], '84 20 fb8000000000000000 fb7ff8000000000000 fb3ff8000000000000'],
      [[0n, -1n, 2n ** 32n], '83 c240 c340 c2450100000000'],
      [[new Date(1500), new Set([1]), new Map([[1, 'é']])], '83 c1fb3ff8000000000000 d901028101 d90103a10162c3a9'],
      [[null, undefined, true, false, Uint8Array.of(7)], '85 f6 f7 f5 f4 4107'],
      ['\ud83d', 'd9011143eda0bd'],
    ];
    for (const [value, bytes] of formats) {
      assert.equal(Buffer.from(encode(value)).toString('hex'), bytes.replaceAll(' ', ''));
    }
  });

  it('keeps the order of keys, and treats __proto__ as an ordinary key', () => {
    const value = fromHex('a3 6162 01 695f5f70726f746f5f5f a16178 02 6161 03') as Record<string, unknown>;
    assert.deepEqual(Object.keys(value), ['b', '__proto__', 'a']);
    assert.equal(Object.getPrototypeOf(value), Object.prototype);
    assert.equal(value['x'], undefined);
  });

  it('copies an object that occurs twice, and evaluates getters', () => {
    const shared = { x: 1 };
    const value = {
      a: shared,
      b: shared,
      get c() {
        return decode(encode('from a getter'));
      },
    };
    const again = decode(encode(value)) as typeof value;
    assert.deepEqual(again, { a: { x: 1 }, b: { x: 1 }, c: 'from a getter' });
    assert.notEqual(again.a, again.b);
  });

  it('accepts a Buffer, objects without a prototype and those of another realm', () => {
    assert.deepStrictEqual(decode(encode(Buffer.from('ab'))), Uint8Array.of(97, 98));
    assert.deepStrictEqual(decode(encode(Object.assign(Object.create(null), { a: 1 }))), { a: 1 });
    const foreign = vm.runInNewContext('({ a: [new Map([[1, new Set([2])]]), new Date(0), new Uint8Array(1)] })');
    const expected = { a: [new Map([[1, new Set([2])]]), new Date(0), new Uint8Array(1)] };
    assert.deepStrictEqual(decode(encode(foreign)), expected);
  });

  it('reports the path to a value that is not plain data, and what to do', () => {
    class Owner {}
    const state = { accounts: new Map([['ada', { 'last name': [new Owner()] }]]) };
    refuses(state, /^value\.accounts\.get\('ada'\)\['last name'\]\[0\] is an instance of Owner; use a plain object/);
    refuses([Math.max], /^value\[0\] is a function/);
    refuses({ s: Symbol('s') }, /^value\.s is a symbol/);
    refuses(new Set([1, new WeakMap()]), /^value\.keys\(\)\[1\] is an instance of WeakMap/);
    refuses([1].values().take(1), /^value is an iterator; call toArray\(\) on it/);
    refuses(new (class Cache extends Map {})(), /^value is an instance of Cache/);
    refuses(Promise.resolve(), /^value is a Promise; await it/);
    refuses([1].concat(new Array(1)), /^value\[1\] is a hole in an array/);
    refuses(/x/, /^value is an instance of RegExp/);
    refuses(1n << 65536n, /^value is a bigint of more than 8192 bytes/);
  });

  it('refuses circular references, and data that grows without end', () => {
    const circle: Record<string, unknown> = {};
    circle['self'] = { circle };
    refuses(circle, /is nested more than 256 levels deep, or contains itself/);
    let nested: unknown = [];
    for (let depth = 1; depth < 256; depth++) {
      nested = [nested];
    }
    assert.deepEqual(decode(encode(nested)), nested);
    refuses([nested], /nested more than 256/);
    assert.deepEqual(decode(encode(1)), 1, 'an error leaves nothing in the buffer');
  });
});

describe('decoding of untrusted bytes', () => {
  it('refuses everything that encode would not write', () => {
    const cases: ReadonlyArray<readonly [what: string, bytes: string]> = [
      ['nothing', ''],
      ['trailing bytes', '01 01'],
      ['a number in more bytes than it needs', '1817'],
      ['a float that is an integer', 'fb3ff0000000000000'],
      ['a float of 16 bits', 'f93c00'],
      ['another NaN', 'fb7ff8000000000001'],
      ['an integer beyond the safe ones', '1b0020000000000000'],
      ['a text of unknown length', '7f 6161 ff'],
      ['a text that is cut short', '6361'],
      ['a text that is not UTF-8', '62c328'],
      ['an array without its elements', '82 01'],
      ['an array that announces 2 ** 32 elements', '9b0000000100000000 01'],
      ['bytes that announce 2 GiB', '5a80000000 01'],
      ['a key that is a number', 'a1 01 01'],
      ['a repeated key', 'a2 6161 01 6161 02'],
      ['a repeated __proto__', 'a2 695f5f70726f746f5f5f 01 695f5f70726f746f5f5f 02'],
      ['an index after another key', 'a2 6161 01 6130 02'],
      ['an index after an index and another key', 'a3 6130 01 6161 02 6131 03'],
      ['a repeated key of a Map', 'd90103 a2 01 01 01 02'],
      ['a repeated element of a Set', 'd90102 82 01 01'],
      ['an unknown tag', 'd82a 01'],
      ['a bigint with a leading zero', 'c2 420001'],
      ['a date that is text', 'c0 6161'],
      ['an impossible date', 'c1 1b001fffffffffffff'],
      ['an unpaired surrogate mark around ordinary text', 'd90111 4161'],
      ['a break', 'ff'],
    ];
    for (const [what, bytes] of cases) {
      assert.throws(() => fromHex(bytes), { code: 'MALFORMED_DATA' }, what);
    }
  });

  it('refuses deep nesting and huge bigints without decoding them', () => {
    // Not where the stack happens to end: all members have to decide alike.
    assert.ok(fromHex(`${'81'.repeat(256)}01`));
    assert.throws(() => fromHex(`${'81'.repeat(257)}01`), { code: 'MALFORMED_DATA', message: /nested too deeply/ });
    for (const [head, what] of [
      ['81', 'arrays'],
      ['a16161', 'objects'],
      ['d9010281', 'sets'],
      ['d90103a101', 'maps'],
      ['c1', 'dates'],
    ]) {
      assert.throws(() => fromHex(head!.repeat(1_000_000)), { code: 'MALFORMED_DATA' }, what);
    }
    assert.throws(() => fromHex(`c25a00100000${'ff'.repeat(1 << 20)}`), {
      code: 'MALFORMED_DATA',
      message: /a bigint of 1048576 bytes/,
    });
  });

  it('throws MALFORMED_DATA, or returns a value that encodes to the same bytes', async () => {
    const damaged = fc
      .tuple(plainValue, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 }))
      .map(([value, changes]) => {
        const bytes = encode(value);
        for (const [index, byte] of changes) {
          bytes[index % bytes.length] = byte;
        }
        return bytes;
      });
    let accepted = 0;
    await fc.assert(
      fc.property(fc.oneof(damaged, fc.uint8Array({ maxLength: 30 })), (bytes) => {
        let value: unknown;
        try {
          value = decode(bytes);
        } catch (error) {
          assert.ok(AeronError.is(error) && error.code === 'MALFORMED_DATA', String(error));
          return;
        }
        accepted++;
        checkEncoded(bytes);
        assert.deepEqual(encode(value), Uint8Array.from(bytes));
      }),
      { numRuns: 10_000 },
    );
    assert.ok(accepted > 500, `only ${accepted} were accepted`);
  });
});
