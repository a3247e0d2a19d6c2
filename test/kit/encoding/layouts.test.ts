import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { decode, encode, hashOf, hashOfFields, Layout } from '../../../src/kit/encoding/mod.ts';
import { plainValue } from './plain-values.ts';

/** More than a layout needs to be compiled. */
const OFTEN = 300;
const often = <T>(value: T) => Array.from({ length: OFTEN }, () => value);
const ODD_NAMES = [
  '__proto__',
  'constructor',
  '',
  '"',
  '\\',
  '\u2028',
  '\ud800',
  '": globalThis.isRun = 1, "',
  '7',
  '1.5',
];
const name = fc.oneof(fc.constantFrom('a', 'b', 'c'), fc.constantFrom(...ODD_NAMES), fc.string({ maxLength: 70 }));
const record = fc.array(fc.tuple(name, plainValue), { maxLength: 6 }).map((entries) => Object.fromEntries(entries));

describe('Objects with the same names', () => {
  it('are decoded alike the first time and later, whatever their names', async () => {
    await fc.assert(
      fc.property(record, record, (one, other) => {
        const bytes = encode([...often(one), other, one]);
        const all = decode(bytes) as object[];
        assert.deepStrictEqual([all[0], ...all.slice(-3)], [one, one, other, one]);
        assert.deepEqual(encode(all), bytes);
        assert.notEqual(all.at(-1), all.at(-3));
      }),
      { seed: 1, numRuns: 100 },
    );
    assert(!('isRun' in globalThis));
  });

  it('cannot be told from literals', () => {
    const [literal, made] = [{ id: 1 }, (decode(encode(often({ id: 1 }))) as object[]).at(-1)!].map((object) => {
      try {
        return Object.assign(Object.freeze(object), { id: 2 });
      } catch (error) {
        return [String(error), inspect(object), structuredClone(object), Object.getPrototypeOf(object)];
      }
    });
    assert.deepStrictEqual(made, literal);
  });

  it('keep their texts of each length, with or without ASCII', () => {
    for (let length = 0; length < 52; length++) {
      const texts = Array.from({ length: OFTEN }, (_, i) => String(i).padStart(length, 'abcdefg'));
      const others = Array.from({ length }, (_, i) => `${'x'.repeat(i)}é`.padEnd(length - 1, 'y'));
      assert.deepEqual(decode(encode([texts, others])), [texts, others]);
    }
  });

  it('are still refused with a repeated or misplaced key, or if they are cut', () => {
    decode(encode(often({ a: 1, b: 2 })));
    for (const [hex, message] of [
      ['81a2616101616102', /repeats a key before byte 7 of 8/],
      ['81a3616101616202616103', /repeats a key before byte 10 of 11/],
      ['81a2616101613002', /impossible order before byte 7 of 8/],
      ['81a2616119010061', /announces more than there is after byte 8 of 8/],
    ] as const) {
      assert.throws(() => decode(Buffer.from(hex, 'hex')), { code: 'MALFORMED_DATA', message });
    }
  });

  it('have the hash of the object that they make', async () => {
    await fc.assert(
      fc.property(record, (object) => {
        assert.equal(hashOfFields(new Layout(Object.keys(object)), Object.values(object), 5), hashOf(object, 5));
      }),
      { seed: 2 },
    );
  });

  it('need no code generation, and take no memory for each new name', () => {
    const program = `import { decode, encode } from '${new URL('../../../src/kit/encoding/mod.js', import.meta.url)}';
      const same = decode(encode(Array.from({ length: ${OFTEN} }, (_, id) => ({ id }))));
      for (let i = 0; i < 200_000; i++) decode(encode({ ['name' + i]: 1 }));
      console.log(JSON.stringify(same.at(-1)));`;
    const flags = ['--disallow-code-generation-from-strings', '--max-old-space-size=32', '--input-type=module'];
    assert.equal(String(execFileSync(process.execPath, [...flags, '-e', program])), `{"id":${OFTEN - 1}}\n`);
  });
});
