import type { AtomicBuffer } from '../../agrona/internal.ts';
import { CURRENT_VERSION, encodeHeader, frameLength, HDR_TYPE_EXT, headerType, version } from './header-flyweight.ts';

/*
 * A part of a datagram that is too long for its path. It is an extension of aeron-ts, and only sent to receivers that have answered
 * a probe with `RttMeasurementFlyweight.PROBE_FLAG`.
 *
 *      0        1        2        3        4        5        6        7        8
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *    0 |     frame length, with header     |version | flags  |   type: 0xffff  |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *    8 |        id of the datagram         | offset within it|   its length    |
 *      +--------+--------+--------+--------+--------+--------+--------+--------+
 *   16 |  bytes of the datagram ...
 */
export const HEADER_LENGTH = 16;
const ID_FIELD_OFFSET = 8;
const START_FIELD_OFFSET = 12;
const TOTAL_LENGTH_FIELD_OFFSET = 14;

export function id(buffer: AtomicBuffer, offset: number): number {
  return buffer.getInt32(offset + ID_FIELD_OFFSET);
}

export function start(buffer: AtomicBuffer, offset: number): number {
  return buffer.getUint16(offset + START_FIELD_OFFSET);
}

export function totalLength(buffer: AtomicBuffer, offset: number): number {
  return buffer.getUint16(offset + TOTAL_LENGTH_FIELD_OFFSET);
}

/** Whether a datagram of `length` bytes is a well-formed piece. */
export function isPiece(buffer: AtomicBuffer, offset: number, length: number): boolean {
  return (
    length > HEADER_LENGTH &&
    headerType(buffer, offset) === HDR_TYPE_EXT &&
    version(buffer, offset) === CURRENT_VERSION &&
    frameLength(buffer, offset) === length &&
    start(buffer, offset) + length - HEADER_LENGTH <= totalLength(buffer, offset)
  );
}

/** Writes the header of a piece with `length` bytes of a datagram. */
export function encode(
  buffer: AtomicBuffer,
  offset: number,
  id: number,
  start: number,
  length: number,
  totalLength: number,
): void {
  encodeHeader(buffer, offset, HEADER_LENGTH + length, 0, HDR_TYPE_EXT);
  buffer.putInt32(offset + ID_FIELD_OFFSET, id);
  buffer.putInt32(offset + START_FIELD_OFFSET, start | (totalLength << 16));
}
