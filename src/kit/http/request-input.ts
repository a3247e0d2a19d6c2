import { AeronError } from '../../platform/mod.ts';
import { type CallSignal, parseCursor } from '../definition/mod.ts';
import { Collisions, show } from '../encoding/mod.ts';
import { isOrdinary, notApplied, untagged } from '../wire/mod.ts';
import type { Incoming } from './exchange.ts';
import type { Slot } from './waiting-calls.ts';

/** The maximum depth of arrays and objects in a request. With the call around it, an input stays within that of the encoding. */
const MAX_DEPTH = 200;
/** Estimates of the heap that parsed JSON needs, in bytes: for an object, an array or a key, and for each further element. */
const OBJECT_LENGTH = 128;
const ELEMENT_LENGTH = 24;

const decoder = new TextDecoder('utf-8', { fatal: true });
const EMPTY = new Uint8Array(0);

/**
 * Parses the input of a call, which is undefined if the body is empty.
 * @param slot if the parsed input will have to wait, it is charged with its estimated size in the heap
 * @throws CallError GATEWAY_BUSY, INVALID_JSON, UNSUPPORTED_MEDIA_TYPE
 */
export function inputOf(request: Incoming, bytes: Uint8Array, slot: Pick<Slot, 'hold'> | undefined): unknown {
  if (bytes.length === 0) {
    return undefined;
  }
  const encoding = request.header('content-encoding') ?? '';
  // Some clients send the character set in this header.
  if (!/^(identity|utf-?8)?$/i.test(encoding)) {
    throw notApplied(
      'UNSUPPORTED_MEDIA_TYPE',
      `Content-Encoding is '${encoding.slice(0, 100)}'; send the body uncompressed`,
    );
  }
  const type = request.header('content-type') ?? '';
  if (!/^application\/json\s*(;|$)/i.test(type)) {
    throw notApplied('UNSUPPORTED_MEDIA_TYPE', `Content-Type is '${type.slice(0, 100)}'; send application/json`);
  }
  let text: string;
  let json: unknown;
  try {
    text = decoder.decode(bytes);
    json = JSON.parse(text);
  } catch (error) {
    throw notApplied('INVALID_JSON', `the body is not JSON in UTF-8: ${(error as Error).message}`);
  }
  return checkedInput(text, json, (heapLength) => slot?.hold(bytes.length + heapLength));
}

/**
 * Converts the parsed input of a request.
 * @param text the JSON that contains the input
 * @param hold gets the estimated size in the heap first, and may throw
 * @throws CallError INVALID_JSON
 */
export function checkedInput(text: string, json: unknown, hold: (heapLength: number) => void): unknown {
  hold(2 * text.length + checkStructure(text));
  return isOrdinary(json) ? json : untagged(json, 'input', checkKeys);
}

/**
 * Checks the position after which a reader wants to continue.
 * @throws CallError INVALID_REQUEST
 */
export function startOf(after: unknown): number | string | undefined {
  if (after === undefined || after === null) {
    return undefined;
  }
  const text = typeof after === 'object' ? 'an object' : String(after);
  const cursor = parseCursor(text);
  if (cursor !== undefined) {
    return cursor.timeline === undefined ? cursor.number : text;
  }
  throw notApplied(
    'INVALID_REQUEST',
    `Last-Event-ID or after is '${text.slice(0, 100)}'; use the id of the last event that you have, or 0 for all`,
  );
}

/** @throws CallError GATEWAY_BUSY, INVALID_REQUEST, MESSAGE_TOO_LONG; the reason of the signal */
export async function bodyOf(
  request: Incoming,
  maxLength: number,
  slot: Slot,
  signal: CallSignal,
): Promise<Uint8Array> {
  const checkLength = (length: number) => {
    if (length > maxLength) {
      throw notApplied(
        'MESSAGE_TOO_LONG',
        `the body has ${length} bytes or more, and maxBodyLength of the gateway is ${maxLength}; send it in parts`,
      );
    }
  };
  signal.throwIfAborted();
  const declared = Number(request.header('content-length'));
  checkLength(declared);
  let bytes: Uint8Array = EMPTY;
  let length = 0;
  const take = (chunk: Uint8Array) => {
    checkLength(length + chunk.length);
    // A body in one chunk needs no copy, unless it would retain a larger buffer.
    if (length === 0 && chunk.length === declared && chunk.buffer.byteLength === declared) {
      slot.hold(declared);
      bytes = chunk;
      length = declared;
      return;
    }
    // A list of chunks would need much more memory than their bytes, if each has only one.
    if (length + chunk.length > bytes.length) {
      const capacity = Math.min(2 * length + chunk.length, maxLength);
      slot.hold(capacity);
      const larger = new Uint8Array(capacity);
      larger.set(bytes);
      bytes = larger;
    }
    bytes.set(chunk, length);
    length += chunk.length;
  };
  try {
    if (!(await request.read(take, signal))) {
      throw notApplied('INVALID_REQUEST', 'the connection has ended before the body; send the request again');
    }
    slot.hold(length);
    return length === bytes.length ? bytes : bytes.subarray(0, length);
  } finally {
    // The server's request retains `take`.
    bytes = EMPTY;
  }
}

/**
 * Refuses what `JSON.parse` accepts: deep nesting, and duplicate keys, of which a proxy may have checked the first while the
 * service would get the last. Returns an estimate of the heap that objects and elements need.
 * @param text valid JSON
 */
function checkStructure(text: string): number {
  /** The keys of each object that is open; undefined for an array. */
  const open: Array<Set<string> | undefined> = [];
  let [start, end] = [0, 0];
  let heapLength = 0;
  for (let i = 0; i < text.length; i++) {
    const character = text[i];
    if (character === '"') {
      for (start = i++; text[i] !== '"'; i++) {
        i += text[i] === '\\' ? 1 : 0;
      }
      end = i + 1;
    } else if (character === ':') {
      const raw = text.slice(start + 1, end - 1);
      const key = raw.includes('\\') ? (JSON.parse(`"${raw}"`) as string) : raw;
      const keys = open.at(-1)!;
      if (keys.has(key)) {
        throw notApplied(
          'INVALID_JSON',
          `an object has the key ${JSON.stringify(key.slice(0, 100))} twice; remove one`,
        );
      }
      keys.add(key);
      heapLength += OBJECT_LENGTH;
    } else if (character === ',') {
      heapLength += ELEMENT_LENGTH;
    } else if (character === '}' || character === ']') {
      open.pop();
      heapLength += OBJECT_LENGTH;
    } else if (
      (character === '{' || character === '[') &&
      open.push(character === '{' ? new Set() : undefined) > MAX_DEPTH
    ) {
      throw notApplied('INVALID_JSON', `the body is nested more than ${MAX_DEPTH} levels deep; flatten it`);
    }
  }
  return heapLength;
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

/**
 * Returns the deadline that a request or a frame states, in milliseconds.
 * @throws CallError INVALID_REQUEST
 */
export function deadlineOf(stated: unknown): number | undefined {
  if (stated === undefined) {
    return undefined;
  }
  if (typeof stated === 'object' || !/^\d{1,16}$/.test(String(stated))) {
    throw notApplied(
      'INVALID_REQUEST',
      `the deadline ${show(stated)} is invalid; use a whole number of milliseconds, such as 500`,
    );
  }
  return Number(stated);
}
