import { encodeListHead } from './encode.ts';

const LENGTH_OF_LENGTH = 4;

/**
 * Writes an array as the payload of a message, in place of `putPayload`, which would need it as a copy. The buffer must have room.
 * @param message an encoder whose next field is the payload
 * @param parts together the `count` encoded elements
 * @returns the end of the message
 */
export function putList(
  message: { readonly buffer: { readonly u8: Uint8Array; readonly view: DataView }; readonly limit: number },
  count: number,
  parts: readonly Uint8Array[],
): number {
  const { u8, view } = message.buffer;
  const start = message.limit + LENGTH_OF_LENGTH;
  const head = encodeListHead(count);
  u8.set(head, start);
  let end = start + head.length;
  for (const part of parts) {
    u8.set(part, end);
    end += part.length;
  }
  view.setUint32(message.limit, end - start, true);
  return end;
}
