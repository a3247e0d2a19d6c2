import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { generateTypeScript, parseSchema, SbeError } from '../../src/sbe/mod.ts';
import { schemaText } from './refused-schemas.ts';

const refusal = (text: string, include?: (path: string) => string): string => {
  try {
    generateTypeScript(parseSchema(text, include));
  } catch (error) {
    assert.ok(error instanceof SbeError, String((error as Error).stack));
    assert.match(error.message, /^(?:[\w./-]+, )?line \d+: /);
    return error.message;
  }
  return '';
};
const repeat = (count: number, text: (index: number) => string) =>
  Array.from({ length: count }, (_, i) => text(i)).join('');

describe('a malicious schema', () => {
  // A minute is far longer than any of these tests takes, and far less than the time without the limits.
  const soon = { timeout: 60_000 };

  it('cannot include files endlessly', soon, () => {
    let included = 0;
    const include = (path: string) => {
      included++;
      return `<types>${repeat(path.length < 4 ? 60 : 0, (index) => `<include href="${path}${index}"/>`)}</types>`;
    };
    assert.match(refusal('<messageSchema><include href="a"/></messageSchema>', include), /more than 100 files/);
    assert.equal(included, 100);
  });

  it('cannot nest includes or types too deeply', soon, () => {
    const include = (path: string) => `${'<a>'.repeat(60)}<include href="${path}a"/>${'</a>'.repeat(60)}`;
    assert.match(refusal('<messageSchema><include href="a"/></messageSchema>', include), /nested more than 64 deep/);
    const composites = repeat(9000, (i) => `<composite name="c${i}"><ref name="r" type="c${i + 1}"/></composite>`);
    assert.match(refusal(schemaText(composites)), /refer to each other more than 64 levels deep/);
    const enums = repeat(9000, (i) => `<enum name="e${i}" encodingType="e${i + 1}"/>`);
    assert.match(refusal(schemaText(enums)), /refer to each other more than 64 levels deep/);
  });

  it('cannot nest composites endlessly', soon, () => {
    const types = repeat(20, (depth) => {
      const members = repeat(10, (index) => `<ref name="m${index}" type="c${depth + 1}"/>`);
      return `<composite name="c${depth}">${members}</composite>`;
    });
    assert.match(refusal(schemaText(`${types}<composite name="c20"/>`)), /may have 10000 members/);
  });

  it('cannot have a block whose length exceeds the range of offsets', soon, () => {
    const types = '<type name="t" primitiveType="int64" length="2147483647"/>';
    const message = '<message name="M" id="1"><field name="a" id="1" type="t"/></message>';
    assert.match(refusal(schemaText(types, message)), /'a' ends at 17179869176/);
  });

  for (const [what, text, message] of [
    ['attributes of one tag', `<a${repeat(300_000, (i) => ` a${i}=""`)}/>`, /too many attributes/],
    ['references', `<a>${'&#65;'.repeat(800_000)}</a>`, /root of a schema must be <messageSchema>/],
    ['open brackets', '<'.repeat(2_000_000), /cannot read/],
    ['blanks in a tag', `<a${' '.repeat(2_000_000)}`, /cannot read/],
    ['a tag that does not end', `<a${' '.repeat(2_000_000)}x`, /cannot read/],
    ['a comment that does not end', `<!--${'-'.repeat(2_000_000)}`, /cannot read/],
    ['more elements than schemas have', schemaText('', '<message/>'.repeat(200_000)), /more than 100000 elements/],
    ['elements inside of each other', '<a>'.repeat(200_000), /nested more than 64 deep/],
    ['more text than schemas have', ' '.repeat(5_000_000), /more than 4194304 characters/],
    [
      'groups inside of each other',
      schemaText(
        '',
        repeat(70, () => '<group name="g" id="1">'),
      ),
      /nested more than 64/,
    ],
  ] as const) {
    it(`is rejected quickly: ${what}`, soon, () => {
      assert.match(refusal(text), message);
    });
  }

  it('is either rejected with a line or accepted, wherever it is damaged', async () => {
    const whole = readFileSync(new URL('../../../test/sbe/schemas/car.xml', import.meta.url), 'utf8');
    const values = [...whole.matchAll(/"[^"]*"|>[^<]+</g)].map(
      (match) => [match.index + 1, match[0].length - 2] as const,
    );
    const damage = fc.oneof(
      fc.record({ at: fc.nat(whole.length), length: fc.nat(30), text: fc.string({ maxLength: 5 }) }),
      fc
        .record({
          value: fc.constantFrom(...values),
          text: fc.constantFrom(
            '',
            '0',
            '-1',
            '1e9',
            '99999999999',
            'toString',
            '__proto__',
            'Engine',
            'Car',
            'constant',
            'a.b',
          ),
        })
        .map(({ value: [at, length], text }) => ({ at, length, text })),
    );
    await fc.assert(
      fc.property(fc.array(damage, { minLength: 1, maxLength: 2 }), (all) => {
        refusal(
          all.reduce((text, { at, length, text: new_ }) => text.slice(0, at) + new_ + text.slice(at + length), whole),
        );
      }),
      { numRuns: 300 },
    );
  });
});
