import { AeronError } from '../../platform/mod.ts';
import { Collisions } from '../encoding/mod.ts';
import { untagged } from './json.ts';
import { notApplied } from './not-applied.ts';

/** The maximum depth of arrays and objects in a request. With the call around it, an input stays within that of the encoding. */
const MAX_DEPTH = 200;

/**
 * Reads the input of a call from the body of a request; undefined if that is empty.
 * @throws CallError INVALID_JSON, INVALID_REQUEST, MESSAGE_TOO_LONG, UNSUPPORTED_MEDIA_TYPE; the reason of the signal
 */
export async function inputOf(request: Request, maxBodyLength: number, signal: AbortSignal): Promise<unknown> {
  const bytes = await bodyOf(request, maxBodyLength, signal);
  if (bytes.length === 0) {
    return undefined;
  }
  const type = request.headers.get('Content-Type') ?? '';
  if (!/^application\/json\s*(;|$)/i.test(type)) {
    throw notApplied('UNSUPPORTED_MEDIA_TYPE', `Content-Type is '${type.slice(0, 100)}'; send application/json`);
  }
  let text: string;
  let json: unknown;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    json = JSON.parse(text);
  } catch (error) {
    throw notApplied('INVALID_JSON', `the body is not JSON in UTF-8: ${(error as Error).message}`);
  }
  checkStructure(text);
  return untagged(json, 'input', checkKeys);
}

async function bodyOf({ body, headers }: Request, maxLength: number, signal: AbortSignal): Promise<Uint8Array> {
  const checkLength = (length: number) => {
    if (length > maxLength) {
      throw notApplied(
        'MESSAGE_TOO_LONG',
        `the body has ${length} bytes or more, and maxBodyLength of the gateway is ${maxLength}; send it in parts`,
      );
    }
  };
  checkLength(Number(headers.get('Content-Length')));
  let bytes = new Uint8Array(0);
  if (body === null) {
    return bytes;
  }
  let length = 0;
  const reader: ReadableStreamDefaultReader<Uint8Array> = body.getReader();
  const cancel = () => void reader.cancel().catch(() => {});
  signal.addEventListener('abort', cancel);
  try {
    for (;;) {
      const { value } = await reader.read().catch(() => {
        throw notApplied('INVALID_REQUEST', 'the connection has ended before the body; send the request again');
      });
      signal.throwIfAborted();
      if (value === undefined) {
        return bytes.subarray(0, length);
      }
      checkLength(length + value.length);
      // A list of chunks would need much more memory than their bytes, if each has only one.
      if (length + value.length > bytes.length) {
        const larger = new Uint8Array(2 * length + value.length);
        larger.set(bytes);
        bytes = larger;
      }
      bytes.set(value, length);
      length += value.length;
    }
  } finally {
    signal.removeEventListener('abort', cancel);
    cancel();
  }
}

/**
 * Refuses what `JSON.parse` accepts: deep nesting, and duplicate keys, of which a proxy may have checked the first while the
 * service would get the last.
 * @param text valid JSON
 */
function checkStructure(text: string): void {
  /** The keys of each object that is open; undefined for an array. */
  const open: Array<Set<string> | undefined> = [];
  let [start, end] = [0, 0];
  for (let i = 0; i < text.length; i++) {
    const character = text[i];
    if (character === '"') {
      for (start = i++; text[i] !== '"'; i++) {
        i += text[i] === '\\' ? 1 : 0;
      }
      end = i + 1;
    } else if (character === ':') {
      const key = JSON.parse(text.slice(start, end)) as string;
      const keys = open.at(-1)!;
      if (keys.has(key)) {
        throw notApplied(
          'INVALID_JSON',
          `an object has the key ${JSON.stringify(key.slice(0, 100))} twice; remove one`,
        );
      }
      keys.add(key);
    } else if (character === '}' || character === ']') {
      open.pop();
    } else if (
      (character === '{' || character === '[') &&
      open.push(character === '{' ? new Set() : undefined) > MAX_DEPTH
    ) {
      throw notApplied('INVALID_JSON', `the body is nested more than ${MAX_DEPTH} levels deep; flatten it`);
    }
  }
}

/** The service would refuse such keys too, but together with the calls of other users in the same message. */
function checkKeys(keys: readonly unknown[]): void {
  const collisions = Collisions.of(keys.length);
  try {
    for (const key of keys) {
      collisions?.add(key);
    }
  } catch (error) {
    throw AeronError.is(error) ? notApplied('INVALID_JSON', error.message) : error;
  }
}
