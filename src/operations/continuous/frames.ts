import { AtomicBuffer } from '../../agrona/internal.ts';
import type { RecordingWriter } from '../../archive/server/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../protocol/internal.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/** Copies a block of an image as a segment file has it: padding is a header followed by zeros. */
export function copyBlock(buffer: AtomicBuffer, offset: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  bytes.set(
    buffer.u8.subarray(offset, offset + (FrameDescriptor.isPaddingFrame(buffer, offset) ? HEADER_LENGTH : length)),
  );
  return bytes;
}

/** Visits the frames of a block of an image, unless it is padding. */
export function forEachFrame(
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  onFrame: (frameOffset: number, frameLength: number) => void,
): void {
  for (let at = offset; at < offset + length && !FrameDescriptor.isPaddingFrame(buffer, at);) {
    const frameLength = FrameDescriptor.frameLength(buffer, at);
    onFrame(at, frameLength);
    at += FrameDescriptor.alignFrameLength(frameLength);
  }
}

/** Records a stream of frames that arrives in pieces of any length. */
export class FrameSink {
  readonly writer: RecordingWriter;
  readonly #termLength: number;
  #buffer = AtomicBuffer.allocate(1 << 20);
  #length = 0;

  constructor(writer: RecordingWriter, termLength: number) {
    this.writer = writer;
    this.#termLength = termLength;
  }

  /** The position of the next byte. */
  get position(): number {
    return this.writer.position + this.#length;
  }

  /** @throws AeronError DAMAGED_OBJECT if the bytes are not frames; STORAGE_SPACE */
  write(bytes: Uint8Array): void {
    if (this.#length + bytes.length > this.#buffer.capacity) {
      const larger = AtomicBuffer.allocate(2 ** Math.ceil(Math.log2(this.#length + bytes.length)));
      larger.u8.set(this.#buffer.u8);
      this.#buffer = larger;
    }
    this.#buffer.u8.set(bytes, this.#length);
    this.#length += bytes.length;
    let offset = 0;
    for (let end = this.#blockEnd(0); end > offset; end = this.#blockEnd(offset)) {
      this.writer.onBlock(this.#buffer, offset, end - offset);
      offset = end;
    }
    this.#buffer.u8.copyWithin(0, offset, this.#length);
    this.#length -= offset;
  }

  /** A block lies in one term, and is either data frames or one padding frame. */
  #blockEnd(offset: number): number {
    const termEnd = offset + this.#termLength - (this.writer.position % this.#termLength);
    let end = offset;
    while (end + HEADER_LENGTH <= Math.min(termEnd, this.#length)) {
      const next = end + FrameDescriptor.alignFrameLength(FrameDescriptor.frameLength(this.#buffer, end));
      if (next <= end || next > termEnd) {
        throw new AeronError('DAMAGED_OBJECT', `there is no frame at position ${this.writer.position + end - offset}`);
      }
      if (next > this.#length) {
        break;
      }
      if (FrameDescriptor.isPaddingFrame(this.#buffer, end)) {
        return end === offset ? next : end;
      }
      end = next;
    }
    return end;
  }
}
