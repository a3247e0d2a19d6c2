import { AeronError } from '../../platform/mod.ts';
import type { AtomicBuffer } from './atomic-buffer.ts';

/*
 * The layout of a message in a ring buffer or a broadcast buffer, as Agrona's two `RecordDescriptor`s define it.
 * Records start at multiples of 8.
 *
 *      0                   1                   2                   3
 *      0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *     +-+-------------------------------------------------------------+
 *     |R|     Length, this header included; negative while written    |
 *     +-+-------------------------------------------------------------+
 *     |                  Message type id; -1 is padding               |
 *     +---------------------------------------------------------------+
 *     |                            Message                          ...
 */

export const TYPE_OFFSET = 4;
export const HEADER_LENGTH = 8;
export const ALIGNMENT = 8;

/** The type id of padding. */
export const PADDING_MSG_TYPE_ID = -1;

/** Checks a type id. @throws AeronError INVALID_MESSAGE_TYPE when it is less than 1 */
export function checkTypeId(msgTypeId: number): void {
  if (msgTypeId < 1) {
    throw new AeronError('INVALID_MESSAGE_TYPE', `a message type id must be at least 1, not ${msgTypeId}`);
  }
}

/** Checks the length of a message. @throws AeronError MESSAGE_TOO_LONG, or OUT_OF_RANGE when it is negative */
export function checkMessageLength(length: number, maximum: number): void {
  if (length > maximum) {
    throw new AeronError(
      'MESSAGE_TOO_LONG',
      `a message of ${length} bytes exceeds the maximum of ${maximum} for a buffer of this length`,
    );
  }
  if (length < 0) {
    throw new AeronError('OUT_OF_RANGE', `the length of a message must be 0 or more, not ${length}`);
  }
}

/**
 * Checks the source of a message before its record is claimed: an unfinished record would block the readers.
 * @throws AeronError OUT_OF_BOUNDS
 */
export function checkSource(source: AtomicBuffer | Uint8Array, offset: number, length: number): void {
  const available = source instanceof Uint8Array ? source.length : source.capacity;
  if (offset < 0 || offset + length > available) {
    throw new AeronError(
      'OUT_OF_BOUNDS',
      `${length} bytes from offset ${offset} exceed the source of ${available} bytes`,
    );
  }
}
