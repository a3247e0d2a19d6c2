import * as fc from 'fast-check';

/** Keys that mean something to the language, or that it puts in an order of its own. */
const key = fc.oneof(
  fc.constantFrom(
    '__proto__',
    'constructor',
    'toString',
    'length',
    '',
    '0',
    '7',
    '12',
    '01',
    '1.5',
    '101.25',
    '-0.5',
    '1e21',
    '4294967294',
    '4294967295',
  ),
  fc.string({ maxLength: 6 }),
);

const text = fc.oneof(
  fc.string({ maxLength: 60 }),
  fc.string({ unit: 'binary', maxLength: 60 }),
  // Also halves of surrogate pairs.
  fc.array(fc.integer({ min: 0, max: 0xffff }), { maxLength: 4 }).map((codes) => String.fromCharCode(...codes)),
);

const primitive = fc.oneof(
  fc.constantFrom(null, undefined, true, false, -0, Number.NaN, 2 ** 53, -(2 ** 53), Number.MIN_SAFE_INTEGER),
  fc.double(),
  fc.integer(),
  fc.maxSafeInteger(),
  fc.bigInt(),
  fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }),
  text,
);

// Without invalid dates: assert does not count two of them as equal in Node 20.
const date = fc.date({ noInvalidDate: true, min: new Date(-8.64e15), max: new Date(8.64e15) });
const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Uint8Array.from(array));

/** Any plain data. */
export const plainValue = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4, depthIdentifier: 'plain' },
    { arbitrary: primitive, weight: 5 },
    { arbitrary: date, weight: 1 },
    { arbitrary: bytes, weight: 1 },
    { arbitrary: fc.array(tie('value'), { maxLength: 5 }), weight: 2 },
    { arbitrary: fc.array(fc.tuple(key, tie('value')), { maxLength: 5 }).map(Object.fromEntries), weight: 2 },
    { arbitrary: fc.array(fc.tuple(tie('value'), tie('value')), { maxLength: 5 }).map((e) => new Map(e)), weight: 2 },
    { arbitrary: fc.array(tie('value'), { maxLength: 5 }).map((elements) => new Set(elements)), weight: 1 },
  ),
})).value;
