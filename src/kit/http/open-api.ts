import type { AnyService, Service } from '../definition/mod.ts';
import { MAX_KEY_LENGTH } from '../encoding/mod.ts';
import { inputSchemaOf, type Schema } from './input-schema.ts';

const SCHEMAS = '#/components/schemas';

const json = (schema: Schema) => ({ 'application/json': { schema } });
const response = (name: string) => ({ $ref: `#/components/responses/${name}` });
const rejection = { $ref: `${SCHEMAS}/Rejection` };
const callError = { $ref: `${SCHEMAS}/CallError` };

const DESCRIPTION =
  'Values that JSON does not have are objects with one key: `{"$bigint":"5"}`, `{"$date":"2026-01-31T18:00:00.000Z"}`, ' +
  '`{"$bytes":"AQI="}`, `{"$map":[["a",1]]}`, `{"$set":[1]}`, `{"$undefined":true}`, and `{"$number":"1e+300"}` for NaN, -0 ' +
  'and numbers beyond 2^53 - 1. An ordinary key that begins with `$` gets a second one.';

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
 * Describes the gateway of a service as a document of OpenAPI 3.1. Inputs are described by validators that implement Standard
 * JSON Schema. Results and messages are not, because their types do not exist when the program runs.
 *
 * @param url where the gateway is: an address, or a path on the server of the document
 */
export function openApi(service: Service, url = ''): Record<string, unknown> {
  const { name, version, commands, queries, topics } = service as AnyService;
  const paths: Record<string, unknown> = {};
  const schemas: Record<string, Schema> = { ...ERROR_SCHEMAS };
  for (const [kind, handlers] of Object.entries({ commands, queries })) {
    for (const [call, handler] of Object.entries(handlers)) {
      // Names of components may have only a few kinds of characters.
      const input = `${call.replace(/\W/g, (character) => `-${character.charCodeAt(0)}-`)}Input`;
      schemas[input] = inputSchemaOf(handler, `${SCHEMAS}/${input}`);
      paths[`/${encodeURIComponent(call)}`] = { post: callOperation(kind, call, input) };
    }
  }
  for (const topic of Object.keys(topics)) {
    paths[`/topics/${encodeURIComponent(topic)}`] = { get: topicOperation(topic) };
  }
  return {
    openapi: '3.1.0',
    info: { title: name, version: String(version), description: DESCRIPTION },
    servers: [{ url: url || '/' }],
    paths,
    components: { schemas, responses: RESPONSES },
  };
}

function callOperation(kind: string, name: string, input: string): object {
  return {
    operationId: name,
    tags: [kind],
    parameters: kind === 'commands' ? [IDEMPOTENCY_KEY] : [],
    requestBody: { description: 'An empty body stands for undefined.', content: json({ $ref: `${SCHEMAS}/${input}` }) },
    responses: {
      200: response('Result'),
      204: response('NoResult'),
      409: response('Rejected'),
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
    schema: { type: 'integer', minimum: 0 },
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
          'Server-sent events: one without a name for each message, `start` at the beginning, `gap` for missed messages.',
        content: { 'text/event-stream': { schema: { type: 'string' } } },
      },
      503: response('Unavailable'),
      default: response('Failed'),
    },
  };
}
