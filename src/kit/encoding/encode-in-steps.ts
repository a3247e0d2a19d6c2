import { encodeListHead, encodeState } from './encode.ts';

const ELEMENTS_PER_STEP = 500;

/**
 * Gives the bytes of `encodeState`, for an object with a long array. The other fields are encoded before this returns, so they
 * may change afterwards. The generator encodes the array, and yields 1 after each short step.
 *
 * @param object must have fewer than 24 fields, so that its head is one byte
 * @param field names an array that does not change
 * @param check gets each part as an encoded value
 */
export function encodeInSteps<Field extends string>(
  object: Readonly<Record<Field, readonly unknown[]>>,
  field: Field,
  check: (part: Uint8Array) => void,
): Generator<number, Uint8Array> {
  const entries = Object.entries(object);
  const at = entries.findIndex(([name]) => name === field);
  const before = encodeState(Object.fromEntries([...entries.slice(0, at), [field, []]]));
  const after = encodeState(Object.fromEntries(entries.slice(at + 1)));
  check(before);
  check(after);
  before[0]! += entries.length - at - 1;
  return withList(before.subarray(0, -1), object[field], after.subarray(1), check);
}

function* withList(
  before: Uint8Array,
  list: readonly unknown[],
  after: Uint8Array,
  check: (part: Uint8Array) => void,
): Generator<number, Uint8Array> {
  const parts = [before, encodeListHead(list.length)];
  for (let start = 0; start < list.length; start += ELEMENTS_PER_STEP) {
    const elements = list.slice(start, start + ELEMENTS_PER_STEP);
    const part = encodeState(elements);
    check(part);
    parts.push(part.subarray(encodeListHead(elements.length).length));
    yield 1;
  }
  parts.push(after);
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  parts.reduce((offset, part) => {
    bytes.set(part, offset);
    return offset + part.length;
  }, 0);
  return bytes;
}
