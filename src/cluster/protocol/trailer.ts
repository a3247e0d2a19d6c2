import type { AtomicBuffer } from '../../agrona/internal.ts';

/*
 * A trailer adds text to one of upstream's messages. Java and earlier releases ignore what follows a message.
 *
 *     +---------+------------+----------------------+--------------+
 *     | message | UTF-8 text | text length, 4 bytes | tag, 4 bytes |
 *     +---------+------------+----------------------+--------------+
 */

/** Negative and not ASCII, unlike the ids, positions and endpoints with which messages end. */
const TAG = 0x9d1d_e7a1 | 0;
const FOOTER_LENGTH = 8;
const MAX_TEXT_LENGTH = 32 * 1024;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Appends a trailer to the message at the start of a buffer. Returns the length of both. */
export function putTrailer(buffer: AtomicBuffer, length: number, text: string): number {
  const bytes = encoder.encode(text);
  const end = length + bytes.length;
  buffer.u8.set(bytes, length);
  buffer.view.setInt32(end, bytes.length, true);
  buffer.view.setInt32(end + 4, TAG, true);
  return end + FOOTER_LENGTH;
}

/** Returns undefined if the message has no trailer. */
export function readTrailer(
  { u8, view }: Pick<AtomicBuffer, 'u8' | 'view'>,
  offset: number,
  length: number,
): string | undefined {
  const end = offset + length - FOOTER_LENGTH;
  if (end < offset || view.getInt32(end + 4, true) !== TAG) {
    return undefined;
  }
  const textLength = view.getUint32(end, true);
  return textLength > Math.min(MAX_TEXT_LENGTH, end - offset)
    ? undefined
    : decoder.decode(u8.slice(end - textLength, end));
}
