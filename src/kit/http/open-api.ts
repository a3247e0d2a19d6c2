import {
  type AnyHandler,
  type AnyService,
  accessOf,
  type Service,
  type Topic,
  type Validator,
} from '../definition/mod.ts';
import { MAX_KEY_LENGTH } from '../encoding/mod.ts';
import { Components, componentName, SCHEMAS } from './json-schema.ts';
import { type JsonForm, OPENAPI_TYPE } from './plain-json.ts';
import type { Schema } from './portable-schema.ts';
import { isNothing, keepsUndefined } from './zod-schema.ts';

const response = (name: string) => ({ $ref: `#/components/responses/${name}` });
const rejection = { $ref: `${SCHEMAS}/Rejection` };
const callError = { $ref: `${SCHEMAS}/CallError` };

const TAGS =
  'Values that JSON does not have are objects with one key: `{"$bigint":"5"}`, `{"$date":"2026-01-31T18:00:00.000Z"}`, ' +
  '`{"$bytes":"AQI="}`, `{"$map":[["a",1]]}`, `{"$set":[1]}`, `{"$undefined":true}`, and `{"$number":"1e+300"}` for NaN, -0 ' +
  'and numbers beyond 2^53 - 1. An ordinary key that begins with `$` gets a second one.';

const DESCRIPTIONS: Readonly<Record<JsonForm, string>> = {
  tagged: `${TAGS} Send \`Accept: ${OPENAPI_TYPE}\`, so that responses omit undefined properties and have no tags for finite numbers.`,
  plain:
    `In requests: ${TAGS} Responses are plain JSON: bigints, dates and bytes (base64) are strings, a Set is an array, a Map ` +
    'is an object, and undefined properties are omitted.',
};

const ERROR_SCHEMAS: Readonly<Record<string, Schema>> = {
  Rejection: { type: 'object', properties: { code: { type: 'string' }, details: {} }, required: ['code'] },
  CallError: {
    type: 'object',
    properties: {
      code: { type: 'string' },
      message: { type: 'string' },
      outcome: { type: 'string', enum: ['not applied', 'unknown'] },
      expiresAt: { description: 'When the token expired, in ms since 1970.', type: 'number', format: 'double' },
    },
    required: ['code', 'message', 'outcome'],
  },
};

const IDEMPOTENCY_KEY = {
  name: 'Idempotency-Key',
  in: 'header',
  description: 'Calls with the same key are applied once, and get the same answer. Use a new UUID for each new call.',
  schema: { type: 'string', minLength: 1, maxLength: MAX_KEY_LENGTH },
};

const BEARER = { type: 'http', scheme: 'bearer', description: 'The token of a user, for the gateway to authenticate.' };
const RESULT = 'The result of the handler.';
const REJECTED = 'The service has rejected the call, and changed nothing.';

/** What the operations of one document share. */
interface Shared {
  readonly components: Components;
  readonly form: JsonForm;
  /** Describes a response in JSON. */
  answer(description: string, schema: Schema): object;
}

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
  return documentOf(service, url, form, form);
}

/** @param defaultForm what the gateway writes unless a request asks for `form` */
export function documentOf(
  service: Service,
  url: string,
  form: JsonForm,
  defaultForm: JsonForm,
): Record<string, unknown> {
  const { name, version, commands, queries, topics } = service as AnyService;
  const plainType = defaultForm === 'plain' ? 'application/json' : 'application/json; json=plain';
  // All responses have the same type, because generated clients build one Accept header from them.
  const type = form === 'plain' ? plainType : OPENAPI_TYPE;
  const shared: Shared = {
    components: new Components(),
    form,
    answer: (description, schema) => ({ description, content: { [type]: { schema } } }),
  };
  const paths: Record<string, unknown> = {};
  for (const [kind, handlers] of Object.entries({ commands, queries })) {
    for (const [call, handler] of Object.entries(handlers).filter(isDescribed)) {
      paths[`/${encodeURIComponent(call)}`] = {
        post: { ...callOperation(kind, call, handler, shared), ...securityOf(handler) },
      };
    }
  }
  for (const [topic, declared] of Object.entries(topics).filter(isDescribed)) {
    paths[`/topics/${encodeURIComponent(topic)}`] = { get: { ...topicOperation(topic), ...securityOf(declared) } };
  }
  return {
    openapi: '3.1.0',
    info: { title: name, version: String(version), description: DESCRIPTIONS[form] },
    servers: [{ url: url || '/' }],
    // A gateway may ask for a login even where the service does not.
    security: [{}, { bearer: [] }],
    paths,
    components: {
      schemas: { ...ERROR_SCHEMAS, ...shared.components.schemas },
      responses: commonResponses(shared),
      securitySchemes: { bearer: BEARER },
    },
  };
}

function isDescribed([name, guarded]: readonly [string, AnyHandler | Topic]): boolean {
  return !name.startsWith('aeron:') && accessOf(guarded) !== 'server';
}

function securityOf(guarded: AnyHandler | Topic): object {
  const access = accessOf(guarded);
  return access === 'user' || access === 'authenticated' ? { security: [{ bearer: [] }] } : {};
}

function commonResponses({ answer }: Shared): object {
  return {
    Result: answer(RESULT, {}),
    NoResult: { description: 'The handler has returned nothing.' },
    Rejected: answer(REJECTED, rejection),
    Invalid: answer('The validator has refused the input, or the idempotency key was used for another call.', {
      anyOf: [rejection, callError],
    }),
    Unavailable: {
      ...answer(
        'There is no answer now, and a command may have been applied. Repeat it with the same idempotency key.',
        callError,
      ),
      headers: { 'Retry-After': { description: 'Seconds to wait.', schema: { type: 'integer', format: 'int32' } } },
    },
    Failed: answer('The request was refused, or the handler has failed. Nothing was applied.', callError),
  };
}

function callOperation(kind: string, name: string, handler: AnyHandler, shared: Shared): object {
  const { components, form, answer } = shared;
  const { input, output, rejections = {} } = typeof handler === 'function' ? {} : handler;
  const prefix = componentName(name);
  return {
    operationId: name,
    tags: [kind],
    parameters: kind === 'commands' ? [IDEMPOTENCY_KEY] : [],
    ...(!isNothing(input) && { requestBody: requestBody(`${prefix}Input`, input, components) }),
    responses: {
      ...(!isNothing(output) && {
        200: output
          ? answer(RESULT, components.describe(`${prefix}Output`, output, 'output', form))
          : response('Result'),
      }),
      ...((output === undefined || keepsUndefined(output)) && { 204: response('NoResult') }),
      409: rejected(`${prefix}Rejection`, rejections, shared),
      422: response('Invalid'),
      503: response('Unavailable'),
      default: response('Failed'),
    },
  };
}

function requestBody(name: string, input: Validator | undefined, components: Components): object {
  const json = (schema: Schema) => ({ 'application/json': { schema } });
  if (input === undefined) {
    const schema = components.share(name, { description: 'The handler has no validator that describes its input.' });
    return { description: 'An empty body stands for undefined.', content: json(schema) };
  }
  const described = components.describe(name, input, 'input', 'tagged');
  // Go and Java clients send a body that they know to be a string without quotes. This says the same, and they write JSON.
  const schema = components.isText(described) ? { description: 'A string.', not: { not: described } } : described;
  // Even if the validator accepts undefined, because Go and Java clients send null for a body that was left out.
  return { required: true, content: json(schema) };
}

function rejected(prefix: string, declared: Readonly<Record<string, Validator>>, shared: Shared): object {
  const { components, form, answer } = shared;
  const codes = Object.keys(declared);
  if (codes.length === 0) {
    return response('Rejected');
  }
  const withCode = (code: Schema, details: Schema) => ({
    type: 'object',
    properties: { code: { type: 'string', ...code }, details },
    required: ['code'],
  });
  const known = Object.entries(declared).map(([code, details]) =>
    withCode({ const: code }, components.describe(`${prefix}.${componentName(code)}`, details, 'output', form)),
  );
  // Tables have rejections of their own, and a handler may throw any.
  return answer(REJECTED, { anyOf: [...known, withCode({ not: { enum: codes } }, {})] });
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
