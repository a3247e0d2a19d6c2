import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { z } from 'zod';
import { handler, toJson } from '../../../src/kit/http/mod.ts';
import { defineService, Rejection } from '../../../src/kit/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { Contract } from './contract.ts';

/** A schema, and the values that a handler with that `output` may return. */
interface Shape {
  readonly schema: z.ZodType;
  readonly values: fc.Arbitrary<unknown>;
}

const shape = (schema: z.ZodType, values: fc.Arbitrary<unknown>): Shape => ({ schema, values });
const few = { maxLength: 3 };
const keys = fc.constantFrom('a', 'type', '$ref', '$undefined', '$$', '1');
const entriesOf = (values: fc.Arbitrary<unknown>) => fc.array(fc.tuple(keys, values), few);

const SCALARS: readonly Shape[] = [
  shape(z.string(), fc.string(few)),
  shape(z.number(), fc.constantFrom(-0, 0.1, 123_456_789, 2 ** 53, -1e300)),
  shape(z.int(), fc.constantFrom(-0, 1_800_000_000_000, Number.MIN_SAFE_INTEGER)),
  shape(z.boolean(), fc.boolean()),
  shape(z.bigint(), fc.bigInt()),
  shape(z.literal(5n), fc.constant(5n)),
  shape(z.enum(['a', 'b']), fc.constantFrom('a', 'b')),
  shape(z.date(), fc.date({ min: new Date(0), max: new Date(4e12), noInvalidDate: true })),
  shape(z.instanceof(Uint8Array), fc.uint8Array(few)),
  shape(z.unknown(), fc.constantFrom(undefined, Number.NaN, { a: undefined })),
  shape(z.void(), fc.constant(undefined)),
];

const WRAPPERS: ReadonlyArray<(a: Shape, b: Shape, key: string) => Shape> = [
  (a) => shape(a.schema.optional(), fc.oneof(a.values, fc.constant(undefined))),
  (a) => shape(a.schema.nullable().describe('A text'), fc.oneof(a.values, fc.constant(null))),
  (a) => shape(z.array(a.schema), fc.array(a.values, few)),
  (a, b) => shape(z.tuple([a.schema, b.schema]), fc.tuple(a.values, b.values)),
  (a, b) => shape(z.union([a.schema, b.schema]), fc.oneof(a.values, b.values)),
  (a, b, key) =>
    shape(
      z.object({ [key]: a.schema, b: b.schema.optional() }),
      fc.record({ [key]: a.values, b: fc.oneof(b.values, fc.constant(undefined)), stripped: fc.constant(1) }),
    ),
  (a) => shape(z.record(z.string().max(10), a.schema), entriesOf(a.values).map(Object.fromEntries)),
  (a, _b, key) => shape(z.record(z.enum([key]), a.schema), fc.record({ [key]: a.values })),
  (a) =>
    shape(
      z.set(a.schema),
      fc.array(a.values, few).map((members) => new Set(members)),
    ),
  (a, b) =>
    shape(
      z.map(a.schema, b.schema),
      fc.array(fc.tuple(a.values, b.values), few).map((entries) => new Map(entries)),
    ),
  (a) => {
    const tree: z.ZodType = z.object({ leaf: a.schema, rest: z.lazy(() => z.array(tree)) });
    return shape(
      z.array(tree),
      a.values.map((leaf) => [{ leaf, rest: [{ leaf, rest: [] }] }]),
    );
  },
];

function shapesOf(depth: number): fc.Arbitrary<Shape> {
  const scalars = fc.constantFrom(...SCALARS);
  if (depth === 0) {
    return scalars;
  }
  const inner = fc.oneof(scalars, shapesOf(depth - 1));
  return fc.tuple(fc.constantFrom(...WRAPPERS), inner, inner, keys).map(([wrap, a, b, key]) => wrap(a, b, key));
}

function serviceWith(schema: z.ZodType) {
  const input = z.object({ value: z.unknown(), code: z.string().optional() });
  return defineService({
    name: 'mirror',
    state: () => ({}),
    commands: {},
    queries: {
      reflect: {
        input,
        output: schema,
        rejections: { DECLARED: schema },
        handle(_state, { value, code }) {
          if (code !== undefined) throw new Rejection(code, value);
          return value;
        },
      },
    },
  });
}

describe('a client that follows the OpenAPI document', () => {
  it('gets responses that fit it, for any schema and any value of that schema', async () => {
    const cluster = new SimulatedService(serviceWith(z.unknown()), { seed: 1, memberCount: 1 });
    const client = await cluster.connect();
    const statuses = new Set<number>();
    const cases = shapesOf(3).chain(({ schema, values }) => fc.tuple(fc.constant(schema), values));
    const forms = fc.constantFrom('tagged', 'plain');
    const codes = fc.constantFrom(undefined, undefined, undefined, 'DECLARED', 'UNDECLARED', 404);
    const property = fc.asyncProperty(cases, forms, codes, async ([schema, value], json, code) => {
      assert(schema.safeParse(value).success);
      const gateway = handler(client, { service: serviceWith(schema), json, deadline: '1h' });
      const contract = new Contract(await (await gateway(new Request('http://localhost/openapi.json'))).json());
      const headers = { 'Content-Type': 'application/json', Accept: contract.accept('/reflect') };
      const request = new Request('http://localhost/reflect', {
        method: 'POST',
        headers,
        body: toJson({ value, code }),
      });
      const response = await cluster.settled(gateway(request));
      statuses.add(response.status);
      assert.equal(response.headers.get('Content-Type'), response.status === 204 ? null : headers.Accept);
      await contract.assertFits('/reflect', response);
    });
    await fc.assert(property, { numRuns: Number(process.env['PROPERTY_RUNS'] ?? 200) });
    assert.deepEqual([...statuses].sort(), [200, 204, 409, 422]);
  });
});
