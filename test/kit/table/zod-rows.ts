import * as fc from 'fast-check';
import { z } from 'zod';
import * as mini from 'zod/mini';

/** A schema, with values at and around its limits. Most of them are valid, so that whole rows often are. */
interface Field {
  readonly schema: z.ZodType;
  readonly value: fc.Arbitrary<unknown>;
}

const ODD = [
  undefined,
  null,
  Number.NaN,
  Infinity,
  -0,
  1.5,
  2 ** 53,
  '',
  ' a',
  '\ud800',
  true,
  1n,
  [],
  {},
  new Date(0),
];
const NUMBERS = [-1, -0, 0, 0.5, 1, 2, 3, 300, 2 ** 40, 2 ** 53];
const TEXTS = ['', 'a', ' a', 'ab', 'abc', '😀', '😀😀', 'é'.repeat(30), 'a@b.org'];

function fieldOf(schema: z.core.$ZodType, candidates: readonly unknown[]): Field {
  const valid = candidates.filter((value) => z.safeParse(schema, value).success);
  const value = fc.oneof(
    { arbitrary: fc.constantFrom(...valid), weight: 8 },
    { arbitrary: fc.constantFrom(...candidates), weight: 3 },
    { arbitrary: fc.constantFrom(...ODD), weight: 1 },
  );
  return { schema: schema as z.ZodType, value };
}

const [number, text] = [z.number(), z.string()];
const LEAVES: readonly Field[] = [
  ...[
    number,
    z.int(),
    number.int().positive(),
    number.min(0).max(2),
    number.gt(0).lt(2),
    z.int32(),
    number.multipleOf(2),
  ]
    .concat(z.coerce.number() as never, mini.number().check(mini.gte(1)) as never)
    .map((schema) => fieldOf(schema, NUMBERS)),
  ...[text, text.min(2), text.max(2), text.length(2), text.regex(/^a/), text.regex(/b/g), z.email(), text.trim()]
    .concat(text.refine((value) => value !== 'a'))
    .map((schema) => fieldOf(schema, TEXTS)),
  fieldOf(
    text.transform((value) => `${value}!`),
    TEXTS,
  ),
  fieldOf(text.catch('caught'), TEXTS),
  fieldOf(z.enum(['a', 'ab']), TEXTS),
  fieldOf(z.enum({ 0: 'a', a: 0 }), ['a', 0]),
  fieldOf(z.literal([0, 'a']), [0, -0, 'a', 'b']),
  fieldOf(z.bigint().min(1n), [0n, 1n, 2n ** 70n]),
  fieldOf(z.boolean(), [true, false, 0]),
  fieldOf(z.date(), [new Date(5), 5]),
  fieldOf(z.unknown(), ODD),
];

const wrapped = ({ schema, value }: Field): fc.Arbitrary<Field> =>
  fc.constantFrom(
    { schema: z.optional(schema), value: fc.option(value, { nil: undefined }) },
    { schema: z.exactOptional(schema), value: fc.option(value, { nil: undefined }) },
    { schema: z.nullable(schema), value: fc.option(value) },
    { schema: z._default(schema, 1), value: fc.option(value, { nil: undefined }) },
    { schema: z.optional(z._default(schema, 1)), value: fc.option(value, { nil: undefined }) },
    { schema: z.array(schema).min(1).max(2), value: fc.array(value, { maxLength: 3 }) },
    { schema: z.object({ x: schema, y: number.optional() }), value: objectOf({ x: value, y: fc.constant(1) }) },
  );
const leaf = fc.constantFrom(...LEAVES);
const field = fc.oneof(leaf, leaf, leaf.chain(wrapped), leaf.chain(wrapped).chain(wrapped));

/** Sometimes in another order, with another field, or without one. */
function objectOf(values: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<Record<string, unknown>> {
  return fc.tuple(fc.record(values), fc.noBias(fc.nat(11))).map(([record, kind]) => {
    const entries = Object.entries(record).filter(([, value]) => value !== undefined || kind % 2 === 0);
    return Object.fromEntries(
      [entries.toReversed(), [...entries, ['other', 1]], entries.slice(0, -1)][kind] ?? entries,
    );
  });
}

type Row = { id: number };

/** Generates the schema of a table with rows and changes, which may be invalid. */
export const zodRows: fc.Arbitrary<{
  readonly schema: z.ZodType<Row, Row>;
  readonly stored: readonly Row[];
  readonly inserted: readonly Row[];
  readonly changes: readonly object[];
}> = fc.tuple(field, field, fc.constantFrom(z.object, z.strictObject, z.looseObject)).chain(([a, b, object]) => {
  const rowsFrom = (first: number) =>
    fc
      .array(objectOf({ a: a.value, b: b.value }), { minLength: 3, maxLength: 3 })
      .map((all) => all.map((row, i) => ({ id: first + i, ...row })));
  const change = fc.oneof(fc.record({ a: a.value }), fc.record({ b: b.value }), objectOf({ a: a.value, b: b.value }));
  return fc.record({
    schema: fc.constant((object as typeof z.object)({ id: number, a: a.schema, b: b.schema }) as z.ZodType<Row, Row>),
    stored: rowsFrom(0),
    inserted: rowsFrom(3),
    changes: fc.array(change, { minLength: 6, maxLength: 6 }),
  });
});
