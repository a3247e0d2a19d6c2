import { CallError, Rejection } from '../definition/mod.ts';
import { errorValue, UNAVAILABLE_CODES } from '../wire/mod.ts';
import type { Reply } from './exchange.ts';
import { JSON_WRITERS, OPENAPI_TYPE, type ReplyForm } from './plain-json.ts';

/** No cache may keep an answer, and no browser may take users' text in it for a page. */
export const COMMON_HEADERS = { 'Cache-Control': 'no-store', 'X-Content-Type-Options': 'nosniff' } as const;

/** The status of a call that was not applied, by its code. Any other is a fault of the service: 500. */
const STATUS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    400: ['INVALID_IDEMPOTENCY_KEY', 'INVALID_JSON', 'INVALID_REQUEST'],
    401: ['UNAUTHENTICATED'],
    403: ['FORBIDDEN_CALL', 'FORBIDDEN_ORIGIN', 'INVALID_USER'],
    404: ['UNKNOWN_CALL', 'UNKNOWN_TOPIC'],
    405: ['WRONG_METHOD'],
    413: ['MESSAGE_TOO_LONG', 'TOO_MANY_SUBSCRIPTIONS'],
    415: ['UNSUPPORTED_MEDIA_TYPE'],
    422: ['IDEMPOTENCY_KEY_REUSED'],
    503: UNAVAILABLE_CODES,
  }).flatMap(([status, codes]) => codes.map((code) => [code, Number(status)] as const)),
);

const JSON_HEADERS = { ...COMMON_HEADERS, 'Content-Type': 'application/json' };
const HEADERS_BY_STATUS: Readonly<Record<number, Reply['headers']>> = {
  401: { ...JSON_HEADERS, 'WWW-Authenticate': 'Bearer' },
  503: { ...JSON_HEADERS, 'Retry-After': '1' },
};

export const NO_CONTENT: Reply = { status: 204, headers: COMMON_HEADERS };

export function jsonReply(status: number, body: string): Reply {
  return { status, headers: HEADERS_BY_STATUS[status] ?? JSON_HEADERS, body };
}

/** Gives a reply in JSON the media type under which the OpenAPI document describes it. */
export function withOpenApiType(reply: Reply): Reply {
  return reply.headers['Content-Type'] === JSON_HEADERS['Content-Type']
    ? { ...reply, headers: { ...reply.headers, 'Content-Type': OPENAPI_TYPE } }
    : reply;
}

export function resultReply(result: unknown, form: ReplyForm): Reply {
  return result === undefined ? NO_CONTENT : jsonReply(200, JSON_WRITERS[form](result));
}

/** @throws the error, unless it is a Rejection or a CallError */
export function errorReply(error: unknown, form: ReplyForm = 'tagged'): Reply {
  if (Rejection.is(error)) {
    const { code, details } = error;
    return jsonReply(
      code === 'INVALID_INPUT' ? 422 : 409,
      JSON_WRITERS[form](details === undefined ? { code } : { code, details }),
    );
  }
  if (!(error instanceof CallError)) {
    throw error;
  }
  const { code, outcome } = error;
  // The client gives a cause when it cannot encode the input. With the same code, the service reports a faulty handler.
  const isBadInput = code === 'NOT_PLAIN_DATA' && error.cause !== undefined;
  const status = outcome === 'unknown' ? 503 : isBadInput ? 400 : (STATUS.get(code) ?? 500);
  return jsonReply(status, JSON.stringify(errorValue(error)));
}
