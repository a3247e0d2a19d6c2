import { CallError, Rejection } from '../definition/mod.ts';
import { toJson } from './json.ts';

/** No cache may keep an answer, and no browser may take users' text in it for a page. */
export const COMMON_HEADERS = { 'Cache-Control': 'no-store', 'X-Content-Type-Options': 'nosniff' } as const;

/** The status of a call that was not applied, by its code. Any other is a fault of the service: 500. */
const STATUS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    400: ['INVALID_IDEMPOTENCY_KEY', 'INVALID_JSON', 'INVALID_REQUEST'],
    403: ['FORBIDDEN_CALL', 'FORBIDDEN_ORIGIN'],
    404: ['UNKNOWN_CALL', 'UNKNOWN_TOPIC'],
    405: ['WRONG_METHOD'],
    413: ['MESSAGE_TOO_LONG'],
    415: ['UNSUPPORTED_MEDIA_TYPE'],
    422: ['IDEMPOTENCY_KEY_REUSED'],
    503: [
      ...['CALL_TIMEOUT', 'CANCELLED', 'CLOSED', 'GATEWAY_BUSY', 'KEYS_UNAVAILABLE'],
      ...['MEMORY_FULL', 'NOT_ACTIVE_YET', 'STORAGE_SPACE', 'TOO_MANY_KEYS'],
    ],
  }).flatMap(([status, codes]) => codes.map((code) => [code, Number(status)] as const)),
);

export function jsonResponse(status: number, json: string, headers: Readonly<Record<string, string>> = {}): Response {
  return new Response(json, { status, headers: { ...COMMON_HEADERS, 'Content-Type': 'application/json', ...headers } });
}

export function resultResponse(result: unknown): Response {
  return result === undefined
    ? new Response(null, { status: 204, headers: COMMON_HEADERS })
    : jsonResponse(200, toJson(result));
}

/** @throws the error, unless it is a Rejection or a CallError */
export function errorResponse(error: unknown, headers: Readonly<Record<string, string>> = {}): Response {
  if (Rejection.is(error)) {
    const { code, details } = error;
    return jsonResponse(
      code === 'INVALID_INPUT' ? 422 : 409,
      toJson(details === undefined ? { code } : { code, details }),
    );
  }
  if (!(error instanceof CallError)) {
    throw error;
  }
  const { code, message, outcome } = error;
  // The client gives a cause when it cannot encode the input. With the same code, the service reports a faulty handler.
  const isBadInput = code === 'NOT_PLAIN_DATA' && error.cause !== undefined;
  const status = outcome === 'unknown' ? 503 : isBadInput ? 400 : (STATUS.get(code) ?? 500);
  return jsonResponse(status, toJson({ code, message, outcome }), status === 503 ? { 'Retry-After': '1' } : headers);
}
