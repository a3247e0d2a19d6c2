import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Validator } from '@seriousme/openapi-schema-validator';
import { type } from 'arktype';
import { z } from 'zod';
import { openApi, toJson } from '../../../src/kit/http/mod.ts';
import { JSON_WRITERS } from '../../../src/kit/http/plain-json.ts';
import { defineService, type Validator as Standard, topic } from '../../../src/kit/mod.ts';
import { Contract } from './contract.ts';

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
    const input = { amount: 5n, until: new Date(0), tags: new Set(['a']), prices: new Map([['a', 1]]), $id: 'a' };
    const accepts = (value: unknown) => new Contract(document).acceptsInput('/place', JSON.parse(toJson(value)));
    assert.equal(accepts(input), true);
    for (const wrong of [
      { amount: 5 },
      { until: 'now' },
      { tags: [] },
      { tags: new Set([1]) },
      { prices: {} },
      { prices: new Map([['a', 'b']]) },
      { $id: 'too long' },
    ]) {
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
      const contract = new Contract(openApi(described, '', { json }));
      assert.deepEqual(await new Validator().validate(openApi(described, '', { json })), { valid: true });
      const accepts = (status: number, value: unknown) =>
        contract.problemOf('/get', status, JSON_WRITERS[json](value)) === undefined;
      assert.deepEqual([accepts(200, result), accepts(200, { ...result, amount: 5 })], [true, false]);
      assert.deepEqual(
        [5n, 5].map((details) => accepts(409, { code: 'TOO LOW', details })),
        [true, false],
      );
    }
  });

  const contractOf = (input: Standard, output: Standard = z.void()) =>
    new Contract(
      openApi(defineService({ name: 'one', state: () => ({}), commands: { call: { input, output, handle() {} } } })),
    );
  const inputOf = (input: Standard) => contractOf(input).document.components.schemas['callInput']!;

  it('gives every number a format that holds it, with any library', () => {
    const formats = (input: Standard) => JSON.stringify(inputOf(input)).match(/(?<="format":")\w+/g);
    const int = z.int().min(0);
    const nested = z.tuple([
      z.number().nullable(),
      z.record(z.string(), z.int()),
      int.max(2 ** 31 - 1),
      int.max(2 ** 31),
    ]);
    assert.deepEqual(formats(nested), ['double', 'int64', 'int32', 'int64']);
    assert.deepEqual(formats(type({ a: 'number', b: 'number.integer[]', c: '1 | 2' })), ['double', 'int64', 'double']);
    assert.deepEqual(formats(z.number().meta({ format: 'float' })), ['float']);
    assert.deepEqual(inputOf(z.object({ type: z.string() }).default({ type: 'number' }))['default'], {
      type: 'number',
    });
  });

  it('gives every array items, including the pairs of a Map', () => {
    const items: unknown[] = [];
    for (const input of [z.map(z.string(), z.set(z.number())), z.tuple([z.string()]), type('unknown[]')]) {
      JSON.stringify(contractOf(input).document, (_key, value) => {
        value?.type === 'array' && items.push(typeof value.items);
        return value;
      });
    }
    assert.deepEqual(items, Array(5).fill('object'));
    assert.equal(contractOf(z.tuple([z.string()])).acceptsInput('/call', ['a', 'b']), false);
  });

  it('describes a Map that contains itself, and refers only to whole components', () => {
    const folder: z.ZodType = z.object({ trees: z.array(tree), folders: z.lazy(() => z.map(z.string(), folder)) });
    const contract = contractOf(folder);
    const within = (inner: unknown) => ({ trees: [], folders: { $map: [['a', inner]] } });
    const leaf = { trees: [{ children: [] }], folders: { $map: [] } };
    assert.deepEqual(
      [leaf, 1].map((inner) => contract.acceptsInput('/call', within(within(inner)))),
      [true, false],
    );
    assert.doesNotMatch(JSON.stringify(contract.document), /\$defs/);
  });

  it('keeps read-only properties in requests, and has no default that a request could not send', () => {
    const input = z.object({ ids: z.array(z.string()).readonly(), since: z.date().default(new Date(0)) });
    assert.doesNotMatch(JSON.stringify(inputOf(input)), /readOnly|default/);
  });

  it('requires a body if the handler takes an input, so that no client sends null in its place', () => {
    const bodyOf = (input: Standard) => contractOf(input).document.paths['/call']!.post.requestBody;
    const inputs = [z.object({}), z.object({}).default({}), z.number().optional()];
    assert.deepEqual(
      inputs.map((input) => bodyOf(input)?.required),
      [true, true, true],
    );
    assert.equal(bodyOf(z.void()), undefined);
  });

  it('describes a bare string so that generated clients write it as JSON', () => {
    const isHidden = (input: Standard) => /"not"/.test(JSON.stringify(contractOf(input).document.paths));
    const text = z.string().max(2);
    const strings = [text, text.nullable(), z.string().nullish(), text.meta({ id: 'Seat' }), type('string')];
    assert.deepEqual(strings.map(isHidden), [true, true, true, true, true]);
    assert.deepEqual([z.enum(['a', 'b']), z.array(text), z.union([text, z.number()])].map(isHidden), [
      false,
      false,
      false,
    ]);
    assert.deepEqual(
      ['A1', 'A10', 1].map((json) => contractOf(text).acceptsInput('/call', json)),
      [true, false, false],
    );
  });

  it('lists the statuses 200 and 204 only if the output allows them', () => {
    const successes = (output: Standard) =>
      Object.keys(contractOf(z.void(), output).document.paths['/call']!.post.responses).filter((key) => key[0] === '2');
    assert.deepEqual([z.number(), z.number().optional(), z.void()].map(successes), [['200'], ['200', '204'], ['204']]);
  });

  it('requires a bearer token for the calls of users, and allows one for the others', () => {
    const commands = { hold: { access: 'user', handle() {} }, look: { access: 'anyone', handle() {} } } as const;
    const { document } = new Contract(openApi(defineService({ name: 'one', state: () => ({}), commands })));
    const { type, scheme } = document.components.securitySchemes['bearer']!;
    assert.deepEqual([type, scheme], ['http', 'bearer']);
    assert.deepEqual(
      ['/hold', '/look'].map((path) => document.paths[path]!.post.security ?? document.security),
      [[{ bearer: [] }], [{}, { bearer: [] }]],
    );
  });

  it('says why it cannot describe an input', () => {
    assert.match(String(components.schemas['resetInput']!['description']), /has no validator/);
    assert.match(String(components.schemas['findInput']!['description']), /does not implement Standard JSON Schema/);
    assert.match(String(components.schemas['countInput']!['description']), /cannot describe its input: no way/);
  });
});
