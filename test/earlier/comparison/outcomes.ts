import { createHash } from 'node:crypto';
import { inspect } from 'node:util';

/** The code of an error and of its causes. Messages may change. */
export function codeOf(error: unknown): string {
  const { code, name, cause } = Object(error);
  return `${code ?? name ?? typeof error}${cause === undefined ? '' : ` (${codeOf(cause)})`}`;
}

/** Describes a value completely: what is too long to read is hashed. */
export function show(value: unknown): string {
  const text = textOf(value);
  return text.length > 400 ? `${text.slice(0, 400)}… ${createHash('sha1').update(text).digest('hex')}` : text;
}

function textOf(value: unknown): string {
  if (value instanceof Uint8Array) {
    return `<${value.length > 64 ? createHash('sha1').update(value).digest('hex') : value.join(' ')}>`;
  }
  if (value instanceof Promise) {
    return 'a promise';
  }
  if (typeof Object(value).hasRef === 'function') {
    // Its ids and times differ between threads.
    return 'a timer';
  }
  return Array.isArray(value)
    ? `[${value.map(textOf).join(', ')}]`
    : inspect(value, {
        depth: null,
        maxArrayLength: null,
        maxStringLength: null,
        breakLength: Infinity,
        compact: true,
      });
}
