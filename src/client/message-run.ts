import { AtomicBuffer } from '../agrona/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../protocol/internal.ts';
import type { DirectBufferVector } from './frame-writer.ts';
import type { Publication } from './publication.ts';

/** An element of a linked list of messages. */
export interface LinkedMessage {
  readonly bytes: Uint8Array | undefined;
  readonly next: LinkedMessage | undefined;
}

/** Every publication accepts a run of this length, which is an eighth of the shortest term. */
const MAX_RUN_LENGTH = 8192;
const scratch = AtomicBuffer.allocate(MAX_RUN_LENGTH);

/**
 * Offers the unfragmented messages at the start of a list with one claim. The run stays within the window and the term, so
 * it causes the same back pressure and padding as separate offers. Returns the position after each message that was sent.
 */
export function offerRun(publication: Publication, first: LinkedMessage): number[] {
  const { availableWindow, maxPayloadLength, position, termBufferLength } = publication;
  const room = Math.min(MAX_RUN_LENGTH, availableWindow, termBufferLength - (position % termBufferLength));
  const run: DirectBufferVector[] = [];
  const ends: number[] = [];
  let offset = 0;
  for (let each: LinkedMessage | undefined = first; each?.bytes instanceof Uint8Array; each = each.next) {
    const { length } = each.bytes;
    const end = offset + FrameDescriptor.alignFrameLength(length + DataHeaderFlyweight.HEADER_LENGTH);
    if (length > maxPayloadLength || end > room) {
      break;
    }
    scratch.putBytes(offset, each.bytes, 0, length);
    run.push({ buffer: scratch, offset, length });
    ends.push(end);
    offset = end;
  }
  const result = publication.offerMany(run);
  return result < 0 ? [] : ends.map((end) => result - offset + end);
}
