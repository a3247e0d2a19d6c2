import { OutcomeCode } from './call-batch.ts';
import { decode } from './decode.ts';
import { ARRAY, BYTES, MAP, TAG, TEXT } from './format.ts';
import { JsonWriter } from './json-writer.ts';

let jsonWriter: JsonWriter | undefined;

/**
 * Decodes an array whose elements are independent of each other, such as the results of several calls. A malformed
 * element does not prevent the others from being decoded.
 *
 * @param unreadable creates the replacement for a malformed element
 * @throws AeronError MALFORMED_DATA if the data is not an array
 */
export function decodeList(data: Uint8Array, unreadable: (error: unknown, element: Uint8Array) => unknown): unknown[] {
  try {
    return decode(data) as unknown[];
  } catch (error) {
    return elementsOf(data, error).map((element) => {
      try {
        return decode(element);
      } catch (reason) {
        return unreadable(reason, element);
      }
    });
  }
}

/**
 * Decodes the outcomes of calls. A result that is an array or an object becomes a `JsonText` if its caller accepts that, and
 * `JsonWriter` can convert it. Returns undefined if any of the data is malformed: use `decodeList` then.
 */
export function decodeOutcomesAsJson(data: Uint8Array, acceptsJson: (index: number) => boolean): unknown[] | undefined {
  jsonWriter ??= new JsonWriter();
  const view = new DataView(data.buffer, data.byteOffset, data.length);
  const head = headAt(data, 0);
  const outcomes: unknown[] = [];
  let position = head.end;
  while (outcomes.length < head.value && position < data.length) {
    const isConvertible = isCompoundResult(data, position) && acceptsJson(outcomes.length);
    const json = isConvertible ? jsonWriter.convert(view, position + 2) : undefined;
    const end = json === undefined ? endOfItem(data, position) : jsonWriter.end;
    try {
      outcomes.push(json === undefined ? decode(data.subarray(position, end)) : [OutcomeCode.RESULT, json]);
    } catch {
      return undefined;
    }
    position = end;
  }
  return head.major === ARRAY && outcomes.length === head.value && position === data.length ? outcomes : undefined;
}

/** Whether an outcome is `[RESULT, array or object]`. Other results are cheaper to decode than to convert. */
function isCompoundResult(data: Uint8Array, start: number): boolean {
  const major = data[start + 2]! & 0xe0;
  return data[start] === (ARRAY | 2) && data[start + 1] === OutcomeCode.RESULT && (major === ARRAY || major === MAP);
}

/**
 * Splits an encoded array into its encoded elements.
 * @throws `error` if there are other bytes
 */
function elementsOf(data: Uint8Array, error: unknown): Uint8Array[] {
  const head = headAt(data, 0);
  const elements: Uint8Array[] = [];
  let position = head.end;
  for (let i = 0; i < head.value && position < data.length; i++) {
    const end = endOfItem(data, position);
    elements.push(data.subarray(position, end));
    position = end;
  }
  if (head.major !== ARRAY || elements.length !== head.value || position !== data.length) {
    throw error;
  }
  return elements;
}

/** Returns the end of the item that begins at `start`; beyond the data if the item is truncated. */
function endOfItem(data: Uint8Array, start: number): number {
  let position = start;
  for (let items = 1; items > 0 && position < data.length; items--) {
    const { major, value, end } = headAt(data, position);
    position = major === BYTES || major === TEXT ? end + value : end;
    items += major === TAG ? 1 : major === ARRAY ? value : major === MAP ? 2 * value : 0;
  }
  return position;
}

/** Reads the major type of an item, and its number or length. */
function headAt(data: Uint8Array, position: number): { major: number; value: number; end: number } {
  const head = data[position]!;
  const size = head & 0x1f;
  const length = size < 24 ? 0 : 2 ** (size - 24);
  let value = size < 24 ? size : 0;
  for (let i = 1; i <= length; i++) {
    value = value * 256 + (data[position + i] ?? 0);
  }
  return { major: head & 0xe0, value, end: position + 1 + length };
}
