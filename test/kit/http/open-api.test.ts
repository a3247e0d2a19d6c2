import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Validator } from '@seriousme/openapi-schema-validator';
import { z } from 'zod';
import { openApi, toJson } from '../../../src/kit/http/mod.ts';
import { JSON_WRITERS } from '../../../src/kit/http/plain-json.ts';
import { defineService, topic } from '../../../src/kit/mod.ts';

const order = z.object({
  amount: z.bigint(),
  until: z.date().optional(),
  tags: z.set(z.string()),
  prices: z.map(z.string(), z.number()),
  $id: z.string().max(5),
});
const tree = z.object({
  get children() {
    return z.array(tree);
  },
});
const other = { version: 1, vendor: 'other', validate: (value: unknown) => ({ value }) } as const;
const unable = { ...other, jsonSchema: { input: () => assert.fail('no way') } };

const service = defineService({
  name: 'orders',
  version: 2,
  state: () => ({}),
  commands: { place: { input: order, handle() {} }, 'plant/é': { input: tree, handle() {} }, reset() {} },
  queries: {
    find: { input: { '~standard': other }, handle() {} },
    count: { input: { '~standard': unable }, handle() {} },
  },
  topics: { placed: topic() },
});

interface Description {
  readonly paths: Record<string, { post: { parameters: Array<{ name: string }> } }>;
  readonly components: { readonly schemas: Record<string, Record<string, unknown>> };
}

describe('the OpenAPI document of a service', () => {
  const document = JSON.parse(JSON.stringify(openApi(service, '/api')));
  const { paths, components } = document as Description;

  it('is valid OpenAPI 3.1, with a path for each command, query and topic', async () => {
    assert.deepEqual(await new Validator().validate(structuredClone(document)), { valid: true });
    assert.deepEqual(Object.keys(paths), ['/place', '/plant%2F%C3%A9', '/reset', '/find', '/count', '/topics/placed']);
    assert.deepEqual(
      ['/place', '/find'].map((path) => paths[path]!.post.parameters[0]?.name),
      ['Idempotency-Key', undefined],
    );
  });

  it('describes inputs as they are written in a request', () => {
    const described = z.fromJSONSchema(components.schemas['placeInput']!);
    const input = { amount: 5n, until: new Date(0), tags: new Set(['a']), prices: new Map([['a', 1]]), $id: 'a' };
    const accepts = (value: unknown) => described.safeParse(JSON.parse(toJson(value))).success;
    assert.equal(accepts(input), true);
    for (const wrong of [{ amount: 5 }, { until: 'now' }, { tags: [] }, { prices: {} }, { $id: 'too long' }]) {
      assert.equal(accepts({ ...input, ...wrong }), false, Object.keys(wrong)[0]);
    }
    assert.match(
      JSON.stringify(components.schemas['plant-47--233-Input']),
      /"\$ref":"#\/components\/schemas\/plant-47--233-Input"/,
    );
  });

  it('describes results and rejections in the form of JSON that the gateway writes', async () => {
    const result = { amount: 5n, until: new Date(0), tags: new Set(['a']), prices: new Map([['a', 1]]), $key: 'a' };
    const output = order.omit({ $id: true }).extend({ $key: z.string() });
    const get = { input: z.string(), output, rejections: { 'TOO LOW': z.bigint() }, handle: () => result };
    const described = defineService({ name: 'orders', state: () => ({}), commands: { get } });
    for (const json of ['tagged', 'plain'] as const) {
      const validator = new Validator();
      assert.deepEqual(await validator.validate(structuredClone(openApi(described, '', { json }))), { valid: true });
      const { responses } = JSON.parse(JSON.stringify(validator.resolveRefs())).paths['/get'].post;
      const accepts = (status: number, value: unknown) =>
        z
          .fromJSONSchema(responses[status].content['application/json'].schema)
          .safeParse(JSON.parse(JSON_WRITERS[json](value))).success;
      assert.deepEqual([accepts(200, result), accepts(200, { ...result, amount: 5 })], [true, false]);
      assert.deepEqual(
        [5n, 5].map((details) => accepts(409, { code: 'TOO LOW', details })),
        [true, false],
      );
    }
  });

  it('says why it cannot describe an input', () => {
    assert.match(String(components.schemas['resetInput']!['description']), /has no validator/);
    assert.match(String(components.schemas['findInput']!['description']), /does not implement Standard JSON Schema/);
    assert.match(String(components.schemas['countInput']!['description']), /cannot describe its input: no way/);
  });
});
