import {
  type AnyHandler,
  type AnyService,
  accessOf,
  type Service,
  type Topic,
  type Validator,
} from '../definition/mod.ts';
import { MAX_KEY_LENGTH } from '../encoding/mod.ts';
import { type Schema, schemaOf } from './json-schema.ts';
import type { JsonForm } from './plain-json.ts';

const SCHEMAS = '#/components/schemas';

const json = (schema: Schema) => ({ 'application/json': { schema } });
const response = (name: string) => ({ $ref: `#/components/responses/${name}` });
const rejection = { $ref: `${SCHEMAS}/Rejection` };
const callError = { $ref: `${SCHEMAS}/CallError` };

const DESCRIPTION =
  'Values that JSON does not have are objects with one key: `{"$bigint":"5"}`, `{"$date":"2026-01-31T18:00:00.000Z"}`, ' +
  '`{"$bytes":"AQI="}`, `{"$map":[["a",1]]}`, `{"$set":[1]}`, `{"$undefined":true}`, and `{"$number":"1e+300"}` for NaN, -0 ' +
  'and numbers beyond 2^53 - 1. An ordinary key that begins with `$` gets a second one.';

const PLAIN_DESCRIPTION =
  `In requests: ${DESCRIPTION} Responses are plain JSON: bigints, dates and bytes (base64) are strings, a Set is an array, a Map ` +
  'is an object, and undefined properties are omitted.';

const ERROR_SCHEMAS = {
  Rejection: { type: 'object', properties: { code: { type: 'string' }, details: {} }, required: ['code'] },
  CallError: {
    type: 'object',
    properties: {
      code: { type: 'string' },
      message: { type: 'string' },
      outcome: { enum: ['not applied', 'unknown'] },
    },
    required: ['code', 'message', 'outcome'],
  },
};

const RESPONSES = {
  Result: { description: 'The result of the handler.', content: json({}) },
  NoResult: { description: 'The handler has returned nothing.' },
  Rejected: { description: 'The service has rejected the call, and changed nothing.', content: json(rejection) },
  Invalid: {
    description: 'The validator has refused the input, or the idempotency key was used for another call.',
    content: json({ anyOf: [rejection, callError] }),
  },
  Unavailable: {
    description:
      'There is no answer now, and a command may have been applied. Repeat it with the same idempotency key.',
    headers: { 'Retry-After': { description: 'Seconds to wait.', schema: { type: 'integer' } } },
    content: json(callError),
  },
  Failed: {
    description: 'The request was refused, or the handler has failed. Nothing was applied.',
    content: json(callError),
  },
};

const IDEMPOTENCY_KEY = {
  name: 'Idempotency-Key',
  in: 'header',
  description: 'Calls with the same key are applied once, and get the same answer. Use a new UUID for each new call.',
  schema: { type: 'string', minLength: 1, maxLength: MAX_KEY_LENGTH },
};

/**
 * Describes the gateway of a service as a document of OpenAPI 3.1. Calls are described by the `input`, `output` and `rejections`
 * of their handlers, if these validators implement Standard JSON Schema.
 *
 * @param url where the gateway is: an address, or a path on the server of the document
 * @param options `json` is the gateway's option of that name
 */
export function openApi(
  service: Service,
  url = '',
  options: { readonly json?: JsonForm } = {},
): Record<string, unknown> {
  const form = options.json ?? 'tagged';
  const { name, version, commands, queries, topics } = service as AnyService;
  const paths: Record<string, unknown> = {};
  const schemas: Record<string, Schema> = { ...ERROR_SCHEMAS };
  for (const [kind, handlers] of Object.entries({ commands, queries })) {
    for (const [call, handler] of Object.entries(handlers).filter(isDescribed)) {
      paths[`/${encodeURIComponent(call)}`] = {
        post: callOperation(kind, call, addSchemas(schemas, call, handler, form)),
      };
    }
  }
  for (const [topic] of Object.entries(topics).filter(isDescribed)) {
    paths[`/topics/${encodeURIComponent(topic)}`] = { get: topicOperation(topic) };
  }
  return {
    openapi: '3.1.0',
    info: { title: name, version: String(version), description: form === 'plain' ? PLAIN_DESCRIPTION : DESCRIPTION },
    servers: [{ url: url || '/' }],
    paths,
    components: { schemas, responses: RESPONSES },
  };
}

function isDescribed([name, guarded]: readonly [string, AnyHandler | Topic]): boolean {
  return !name.startsWith('aeron:') && accessOf(guarded) !== 'server';
}

/** The schemas of a call, which refer to the components of the document. */
interface CallSchemas {
  readonly input: Schema;
  readonly output: Schema | undefined;
  readonly rejections: readonly Schema[];
}

function addSchemas(schemas: Record<string, Schema>, call: string, handler: AnyHandler, form: JsonForm): CallSchemas {
  const add = (suffix: string, validator: Validator | undefined, side: 'input' | 'output') => {
    const name = componentName(call) + suffix;
    const $ref = `${SCHEMAS}/${name}`;
    schemas[name] =
      validator === undefined
        ? { description: 'The handler has no validator that describes its input.' }
        : schemaOf(validator, side, side === 'input' ? 'tagged' : form, $ref);
    return { $ref };
  };
  const checked = typeof handler === 'function' ? undefined : handler;
  return {
    input: add('Input', checked?.input, 'input'),
    output: checked?.output && add('Output', checked.output, 'output'),
    rejections: Object.entries(checked?.rejections ?? {}).map(([code, details]) => ({
      type: 'object',
      properties: {
        code: { type: 'string', const: code },
        details: add(`Rejection.${componentName(code)}`, details, 'output'),
      },
      required: ['code'],
    })),
  };
}

/** Names of components may have only a few kinds of characters. */
function componentName(text: string): string {
  return text.replace(/\W/g, (character) => `-${character.charCodeAt(0)}-`);
}

function callOperation(kind: string, name: string, { input, output, rejections }: CallSchemas): object {
  return {
    operationId: name,
    tags: [kind],
    parameters: kind === 'commands' ? [IDEMPOTENCY_KEY] : [],
    requestBody: { description: 'An empty body stands for undefined.', content: json(input) },
    responses: {
      200: output === undefined ? response('Result') : { ...RESPONSES.Result, content: json(output) },
      204: response('NoResult'),
      409:
        rejections.length === 0
          ? response('Rejected')
          : { ...RESPONSES.Rejected, content: json({ oneOf: rejections }) },
      422: response('Invalid'),
      503: response('Unavailable'),
      default: response('Failed'),
    },
  };
}

function topicOperation(name: string): object {
  const after = {
    description:
      'The id of the last event that the reader has; 0 for the whole history. By default, only new messages are sent.',
    schema: { type: 'string' },
  };
  return {
    operationId: `follow.${name}`,
    tags: ['topics'],
    parameters: [
      { name: 'Last-Event-ID', in: 'header', ...after },
      { name: 'after', in: 'query', ...after },
    ],
    responses: {
      200: {
        description:
          'Server-sent events: one without a name for each message, `start` at the beginning, `cursor` after withheld messages, `gap` for missed messages, `reset` after a restore.',
        content: { 'text/event-stream': { schema: { type: 'string' } } },
      },
      503: response('Unavailable'),
      default: response('Failed'),
    },
  };
}
