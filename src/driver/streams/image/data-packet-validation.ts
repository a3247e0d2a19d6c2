import type { AtomicBuffer } from '../../../agrona/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../../../protocol/internal.ts';

/** The result of `validateDataPacket` for a datagram that must not be written to a term. */
export const INVALID_PACKET = -1;

const FRAME_ALIGNMENT_MASK = FrameDescriptor.FRAME_ALIGNMENT - 1;

/**
 * Checks the frames of a received datagram of data or padding. Each must match the term offset in its header, which is
 * a multiple of 32, and must lie within the term. Together they must fill the datagram exactly. Only the header of a
 * padding frame at the end is sent.
 *
 * The datagram has at least one header.
 *
 * Upstream: `PublicationImage.validatePacket`, which also accepts frames shorter than their header.
 *
 * @returns the bytes of the term that the datagram covers, 0 for a heartbeat, or `INVALID_PACKET`
 */
export function validateDataPacket(
  buffer: AtomicBuffer,
  packetOffset: number,
  length: number,
  termLength: number,
): number {
  const termOffset = DataHeaderFlyweight.termOffset(buffer, packetOffset);
  if (termOffset < 0 || termOffset >= termLength || !FrameDescriptor.isFrameAligned(termOffset)) {
    return INVALID_PACKET;
  }
  if (DataHeaderFlyweight.isHeartbeat(buffer, packetOffset, length)) {
    return 0;
  }
  const limit = length - DataHeaderFlyweight.HEADER_LENGTH;
  let offset = 0;
  let type = -1;
  do {
    const frameOffset = packetOffset + offset;
    const frameLength = buffer.getInt32(frameOffset);
    if (frameLength < DataHeaderFlyweight.HEADER_LENGTH || frameLength > termLength) {
      return INVALID_PACKET;
    }
    type = HeaderFlyweight.headerType(buffer, frameOffset);
    if (type !== HeaderFlyweight.HDR_TYPE_DATA && type !== HeaderFlyweight.HDR_TYPE_PAD) {
      return INVALID_PACKET;
    }
    if (DataHeaderFlyweight.termOffset(buffer, frameOffset) !== termOffset + offset) {
      return INVALID_PACKET;
    }
    offset += (frameLength + FRAME_ALIGNMENT_MASK) & ~FRAME_ALIGNMENT_MASK;
    if (termOffset + offset > termLength) {
      return INVALID_PACKET;
    }
  } while (offset <= limit);

  const isFilled = offset === length || (offset > length && type === HeaderFlyweight.HDR_TYPE_PAD);
  return isFilled ? offset : INVALID_PACKET;
}

/**
 * Writes the time of reception into the first fragment of each message of a valid datagram, `timestampOffset` bytes
 * after the start of the frame. Fragments that are too short are left unchanged.
 */
export function stampReceiveTime(
  buffer: AtomicBuffer,
  packetOffset: number,
  length: number,
  timestampOffset: number,
  epochNs: bigint,
): void {
  let offset = 0;
  while (offset < length) {
    const frameOffset = packetOffset + offset;
    const frameLength = buffer.getInt32(frameOffset);
    const isMessageBegin =
      HeaderFlyweight.headerType(buffer, frameOffset) === HeaderFlyweight.HDR_TYPE_DATA &&
      (HeaderFlyweight.flags(buffer, frameOffset) & DataHeaderFlyweight.BEGIN_FLAG) !== 0;
    if (isMessageBegin && timestampOffset + 8 <= frameLength) {
      buffer.putBigInt64(frameOffset + timestampOffset, epochNs);
    }
    offset += (frameLength + FRAME_ALIGNMENT_MASK) & ~FRAME_ALIGNMENT_MASK;
  }
}
