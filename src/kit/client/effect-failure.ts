import { type Duration, durationMs } from '../definition/mod.ts';
import { type AttemptEnd, MAX_EFFECT_ERROR_LENGTH } from '../encoding/mod.ts';

type Failure = Extract<AttemptEnd, { error: string }>;
type RetryHint = Pick<Failure, 'retryAfterMs' | 'retryAtMs'>;

/** The maximum number of nested errors that are read. */
const MAX_PARTS = 8;
/** Only these fields are quoted. Others may hold the request with its secrets, and the text is stored in the log. */
const MESSAGE_FIELDS = ['message', 'error_description', 'detail', 'title', 'reason', 'statusText'];
const CODE_FIELDS = ['code', 'statusCode', 'status'];

/** Describes whatever the function of an effect has thrown. Never throws. */
export function describeFailure(thrown: unknown): Omit<Failure, 'next'> {
  try {
    const parts = unwrap(thrown);
    const text = parts.map(textOf).reduce((all, each) => (all.includes(each) ? all : `${all}${all && ': '}${each}`));
    const error = (text || `an error without a message, with the fields [${Object.keys(Object(thrown)).join(', ')}]`)
      .slice(0, MAX_EFFECT_ERROR_LENGTH)
      .replace(/\p{Surrogate}/gu, '\ufffd');
    return { error, ...parts.map(retryHintOf).find((hint) => hint !== undefined) };
  } catch {
    return { error: 'the function threw a value that cannot be converted to text' };
  }
}

/** Returns an error and those within it. That of `fetch` says only 'fetch failed', and an AggregateError may say nothing. */
function unwrap(thrown: unknown): unknown[] {
  const parts = new Set([thrown]);
  for (const part of parts) {
    const { cause, error, errors = part } = Object(part);
    for (const inner of [cause, error, ...(Array.isArray(errors) ? errors.slice(0, MAX_PARTS) : [])]) {
      if (inner && parts.size < MAX_PARTS) {
        parts.add(inner);
      }
    }
  }
  return [...parts];
}

function textOf(part: unknown): string {
  if (typeof part !== 'object' || part === null) {
    return String(part);
  }
  const first = (fields: readonly string[]): unknown =>
    fields.map((field) => Reflect.get(part, field)).find((it) => it && ['string', 'number'].includes(typeof it));
  const [code, message] = [first(CODE_FIELDS), first(MESSAGE_FIELDS)];
  if (part instanceof Error) {
    return String(message ?? code ?? part.name);
  }
  const custom = Array.isArray(part) || typeof part.toString !== 'function' ? '' : String(part);
  return [code, message ?? custom.replace(/^\[object .*/, '')].filter(Boolean).join(' ');
}

function retryHintOf(part: unknown): RetryHint | undefined {
  const { retryAfter, response, headers = response?.headers } = Object(part);
  const header = typeof headers?.get === 'function' ? headers.get('retry-after') : headers?.['retry-after'];
  return parseRetryAfter(String(header)) ?? parseRetryAfter(retryAfter);
}

/** Accepts both forms of the header, a Date and a Duration. */
function parseRetryAfter(value: unknown): RetryHint | undefined {
  if (value instanceof Date || (typeof value === 'string' && value.endsWith(' GMT'))) {
    const retryAtMs = new Date(value).getTime();
    return Number.isNaN(retryAtMs) ? undefined : { retryAtMs };
  }
  try {
    const isSeconds = typeof value === 'string' && /^[\d.]+$/.test(value);
    return { retryAfterMs: durationMs((isSeconds ? `${value}s` : value) as Duration) };
  } catch {
    return undefined; // The normal backoff applies.
  }
}
