import type { AtomicBuffer } from '../agrona/internal.ts';
import { checkRange } from './frame-writer.ts';

/**
 * The parts of one message in order, and the position up to which they were copied. One object is reused for all
 * offers.
 */
export class MessageParts {
  /** The length of all parts together, in bytes. */
  length = 0;
  private readonly buffers: AtomicBuffer[] = [];
  private readonly offsets: number[] = [];
  private readonly lengths: number[] = [];
  private count = 0;
  private next = 0;

  reset(): void {
    this.length = 0;
    this.count = 0;
    this.next = 0;
  }

  /** @throws AeronError OUT_OF_BOUNDS when the part is outside of its buffer. */
  add(buffer: AtomicBuffer, offset: number, length: number): void {
    checkRange(buffer, offset, length);
    const i = this.count++;
    this.buffers[i] = buffer;
    this.offsets[i] = offset;
    this.lengths[i] = length;
    this.length += length;
  }

  /** Copies the next `length` bytes of the message, which must have as many left. */
  copyTo(target: AtomicBuffer, targetOffset: number, length: number): void {
    let remaining = length;
    let offset = targetOffset;
    while (remaining > 0) {
      const i = this.next;
      const available = this.lengths[i]!;
      const step = Math.min(remaining, available);
      target.putBytesUnchecked(offset, this.buffers[i]!, this.offsets[i]!, step);
      this.offsets[i] = this.offsets[i]! + step;
      this.lengths[i] = available - step;
      if (step === available) {
        this.next++;
      }
      offset += step;
      remaining -= step;
    }
  }
}
