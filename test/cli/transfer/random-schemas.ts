import * as fc from 'fast-check';
import { z } from 'zod';

/** A schema, and values that it keeps unchanged. */
export interface Field {
  readonly schema: z.ZodType;
  readonly values: fc.Arbitrary<unknown>;
}

const WORDS = [
  '007',
  '42',
  '1.5',
  '1,5',
  '1,234',
  't',
  'null',
  'NULL',
  'false',
  '31/01/2026',
  '2026-01-31',
  '{a}',
  '{}',
  '[1e300]',
  '\\x00',
  'NaN',
  'é',
];
const text = fc.string({ unit: fc.constantFrom(...WORDS, ...'=-\'"\r\n ,;$'), maxLength: 3 });
const number = fc
  .oneof(fc.integer({ min: -2, max: 2000 }), fc.double({ noNaN: true, noDefaultInfinity: true }))
  .map((it) => it + 0);
const date = fc.date({ min: new Date('1000-01-01'), max: new Date('9000-01-01'), noInvalidDate: true });
const bigint = fc.oneof(fc.bigInt(-2n, 2n), fc.bigInt());

const SCALARS: readonly Field[] = [
  { schema: z.string(), values: text },
  { schema: z.coerce.string(), values: text },
  { schema: z.string().trim(), values: text.map((it) => it.trim()) },
  { schema: z.number(), values: number },
  { schema: z.coerce.number(), values: number },
  { schema: z.number().catch(0), values: number },
  { schema: z.bigint(), values: bigint },
  { schema: z.boolean(), values: fc.boolean() },
  { schema: z.coerce.boolean(), values: fc.boolean() },
  { schema: z.date(), values: date },
  { schema: z.coerce.date(), values: date },
  { schema: z.instanceof(Uint8Array), values: fc.uint8Array({ maxLength: 3 }) },
];

/** Only an export can spell these so that they have one meaning. */
const OPEN: readonly Field[] = [
  { schema: z.union([z.number(), z.string()]), values: fc.oneof(number, text) },
  { schema: z.union([z.string(), z.date(), z.bigint()]), values: fc.oneof(text, date, bigint) },
  { schema: z.unknown(), values: fc.oneof(text, number, date, fc.array(text), fc.constant({ $ref: -0 })) },
  {
    schema: z.map(z.string(), z.set(z.date())),
    values: fc.tuple(text, date).map(([key, it]) => new Map([[key, new Set([it])]])),
  },
];

/** Generates the schemas of tables whose key is 'id'. Its values are left to the test. */
export function tables(isExport: boolean): fc.Arbitrary<Field> {
  const fieldAt = (depth: number): fc.Arbitrary<Field> => {
    const scalar = fc.constantFrom(...SCALARS, ...(isExport ? OPEN : []));
    if (depth === 0) {
      return scalar;
    }
    const list = fieldAt(depth - 1).map(({ schema, values }) => ({
      schema: z.array(schema),
      values: fc.array(values, { maxLength: 2 }),
    }));
    return fc.oneof(scalar, scalar, scalar, list, objectAt(depth - 1, {}));
  };
  const objectAt = (depth: number, start: Record<string, z.ZodType>): fc.Arbitrary<Field> => {
    const field = fc
      .tuple(fieldAt(depth), fc.nat(6))
      .chain(([each, kind]) => each.values.map((fallback) => modified(each, kind, fallback)));
    const fields = fc.array(field, { minLength: 1, maxLength: 4 });
    const variants = fc.tuple(fields, fields).map((both) => {
      const [one, other] = both.map((each, i) => objectOf(each, start, `${i + 1}`));
      return { schema: z.union([one!.schema, other!.schema]), values: fc.oneof(one!.values, other!.values) };
    });
    const plain = fields.map((each) => objectOf(each, start));
    return fc.oneof(plain, plain, variants);
  };
  return objectAt(2, { id: z.string() });
}

function modified(field: Field, kind: number, fallback: unknown): Field {
  const { schema, values } = field;
  const nullable = fc.option(values, { freq: 3 });
  const kinds = [
    { schema: schema.nullable(), values: nullable },
    { schema: schema.nullable().default(fallback), values: nullable },
    { schema: schema.default(fallback), values },
    { schema: schema.optional(), values: fc.option(values, { freq: 3, nil: undefined }) },
  ];
  return kinds[kind] ?? field;
}

function objectOf(fields: readonly Field[], start: Record<string, z.ZodType>, kind?: string): Field {
  const all = kind === undefined ? fields : [{ schema: z.literal(kind), values: fc.constant(kind) }, ...fields];
  const named = <T>(parts: readonly T[]): Record<string, T> =>
    Object.fromEntries(parts.map((each, i) => [`f${i}`, each] as const).filter(([, each]) => each !== undefined));
  return {
    schema: z.object({ ...start, ...named(all.map(({ schema }) => schema)) }),
    values: fc.tuple(...all.map(({ values }) => values)).map(named),
  };
}
