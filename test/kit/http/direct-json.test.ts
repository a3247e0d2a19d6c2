import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { receive, type ServiceMessages } from '../../../src/kit/client/messages.ts';
import { MessageHeaderEncoder, ResultsEncoder } from '../../../src/kit/codecs/mod.ts';
import { encode, JsonText } from '../../../src/kit/encoding/mod.ts';
import { JSON_WRITERS } from '../../../src/kit/http/plain-json.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';
import { plainValue } from '../encoding/plain-values.ts';

const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);

const text = fc.string({ unit: fc.constantFrom(...'aaaabbbb !#[]/"\\\n\0\x1f\x7f\x80é\u2028\ufeff😀'), maxLength: 30 });
const key = fc.oneof(
  { arbitrary: fc.constantFrom('a', 'b', 'c', 'customer', 'customes', '', '__proto__', 'toJSON', 'a$'), weight: 20 },
  { arbitrary: text, weight: 5 },
  fc.constantFrom('$', '$date', '0', '1', '9', '10', '1.5', '4294967295', '\ud800'),
);
const edge = fc
  .tuple(
    fc.constantFrom(0, 10, 24, 2 ** 8, 2 ** 16, 1e9, 2 ** 31, 2 ** 32, 1e15, 2 ** 53),
    fc.integer({ min: -2, max: 1 }),
  )
  .chain(([base, offset]) => fc.constantFrom(base + offset, -base - offset));
/** Mostly what JSON has, because a single other value makes a whole result fall back. */
const { value: result } = fc.letrec<{ value: unknown; part: unknown }>((tie) => ({
  value: fc.oneof(
    fc.array(tie('part'), { maxLength: 4 }),
    fc.array(fc.tuple(key, tie('part')), { maxLength: 4 }).map(Object.fromEntries),
  ),
  part: fc.oneof(
    { maxDepth: 3 },
    { arbitrary: fc.oneof(text, edge, fc.maxSafeInteger(), fc.constantFrom(null, true, false, 0.1)), weight: 12 },
    { arbitrary: tie('value'), weight: 6 },
    fc.double(),
    plainValue,
  ),
}));

/** Returns what a gateway would send for each outcome of a message, and how many results it has not decoded. */
function answers(payload: Uint8Array, acceptsJson: (sequence: number) => boolean) {
  const { buffer, limit } = new ResultsEncoder()
    .wrapAndApplyHeader(sbeBuffer(new Uint8Array(payload.length + 64)), 0, new MessageHeaderEncoder())
    .firstSequence(1)
    .putPayload(payload);
  const texts: unknown[] = [];
  let directCount = 0;
  const onResults: ServiceMessages['onResults'] = (_client, _first, outcomes) =>
    outcomes.forEach(([code, value, ...rest], index) => {
      directCount += value instanceof JsonText ? 1 : 0;
      assert(!(value instanceof JsonText) || acceptsJson(index + 1));
      texts.push(
        code,
        rest,
        value instanceof Error ? value.message : [JSON_WRITERS.tagged(value), JSON_WRITERS.plain(value)],
      );
    });
  try {
    receive(buffer.u8.subarray(0, limit), { onResults, acceptsJson } as ServiceMessages);
  } catch (error) {
    assert(!(error instanceof assert.AssertionError), error as Error);
    texts.push(String(error));
  }
  return { texts, directCount };
}

/** Returns the number of results that were not decoded. */
function compare(payload: Uint8Array, acceptsJson = (_sequence: number) => true): number {
  const { texts, directCount } = answers(payload, acceptsJson);
  assert.deepEqual(texts, answers(payload, () => false).texts);
  return directCount;
}

describe('a result that a gateway does not decode', () => {
  it('has the same JSON as a decoded one, in both forms', async () => {
    const outcome = fc.oneof(
      { arbitrary: fc.tuple(fc.constant(0), result), weight: 8 },
      fc.tuple(fc.nat(3), plainValue),
      fc.tuple(fc.constant(0), result, fc.constantFrom(7, { call: 'id' })),
    );
    let directCount = 0;
    const property = fc.property(fc.array(outcome, { maxLength: 4 }), (outcomes) => {
      directCount += compare(encode(outcomes), (sequence) => sequence !== 3);
    });
    await fc.assert(property, { seed: SEED, numRuns: 1500 });
    assert(directCount > 1000, `only ${directCount} results were converted`);
  });

  it('is refused if a decoded one is', async () => {
    const bytes = [
      0, 1, 0x17, 0x18, 0x19, 0x1b, 0x1f, 0x31, 0x3b, 0x61, 0x62, 0x78, 0x80, 0xa1, 0xc1, 0xed, 0xf7, 0xf9, 0xfa, 0xfb,
    ];
    const property = fc.property(result, fc.nat(), (value, place) => {
      const payload = encode([
        [0, value],
        [0, ['next']],
      ]);
      compare(payload.subarray(0, place % payload.length));
      for (const byte of bytes) {
        compare(payload.with((place + byte) % payload.length, byte));
      }
    });
    await fc.assert(property, { seed: SEED, numRuns: 200 });
  });

  it('is decoded if its encoding is not the only one of its value', () => {
    const values = [
      ...[
        'a2616101616102',
        'a2613201613101',
        'a2616101613101',
        'a10101',
        'a178016101',
        '811801',
        '81190001',
        '811a0000ffff',
      ],
      ...['811b00000000ffffffff', '811b0020000000000000', '813b001fffffffffffff', '81f93e00', '81fa3fc00000', '811c'],
      ...['81fb3ff0000000000000', '81fb7ff8000000000001', '8163eda080', '8261c361a9', '9f01ff', '9b0000000100000000'],
    ];
    for (const hex of values) {
      assert.equal(compare(Buffer.from(`818200${hex}`, 'hex')), 0, hex);
    }
  });

  it('may be deep, wide or long', () => {
    const nested = (depth: number): unknown => (depth === 0 ? 1 : [{ a: nested(depth - 1) }]);
    const wide = (length: number) => Object.fromEntries(Array.from({ length }, (_, i) => [`key${i}`, { a: i }]));
    const long = (length: number) => [Array.from({ length }, () => -(2 ** 52)), '\0'.repeat(10_000)];
    const isDirect = (value: unknown) => compare(encode([[0, value]])) === 1;
    assert.deepEqual([nested(16), wide(64), long(50_000)].map(isDirect), [true, true, true]);
    assert.deepEqual([nested(17), wide(65), long(57_000), long(59_000)].map(isDirect), [false, false, false, false]);
  });
});
