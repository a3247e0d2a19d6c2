import type { AtomicBuffer } from '../../../../src/agrona/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../../../src/protocol/internal.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import { InvariantError } from '../../../../src/simulation/invariant-error.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/** One message of a recording. Its content is derived from its number. */
interface RecordedMessage {
  readonly endPosition: number;
  readonly length: number;
  readonly number: number;
  readonly isZeros: boolean;
}

/**
 * The expected contents of a recording: everything that was sent, up to its end, which must not be before the
 * acknowledged position.
 */
export class RecordedTruth {
  readonly recordingId: number;
  startPosition: number;
  /** Everything before this position was acknowledged. */
  acknowledged = 0;
  /** The stop position that the archive reported last. */
  stopPosition: number;
  /** The position at which the recording was truncated; -1 if it has the end of its stream. */
  cutPosition = -1;
  /** Whether its files may contain data after its end, because a fault has interrupted a task. The next stream removes it. */
  hasLeftovers = false;
  /** Its texts in the catalog; undefined until they are looked up. */
  description: string | undefined;
  /** Position after the padding that was written because a message did not fit into its term. */
  private paddedPosition = 0;
  private messages: RecordedMessage[] = [];
  private nextNumber = 0;

  constructor(recordingId: number, startPosition = 0) {
    this.recordingId = recordingId;
    this.startPosition = startPosition;
    this.stopPosition = startPosition;
  }

  /** Position after the last message that was sent. */
  get sentPosition(): number {
    return this.messages.at(-1)?.endPosition ?? this.startPosition;
  }

  get count(): number {
    return this.messages.length;
  }

  /** The positions after each of its messages. */
  get endPositions(): readonly number[] {
    return this.messages.map(({ endPosition }) => endPosition);
  }

  /** Writes the next message to a buffer. */
  fill(buffer: AtomicBuffer, length: number, isZeros: boolean): void {
    for (let i = 0; i < length; i++) {
      buffer.putInt8(i, isZeros ? 0 : byteOf(this.nextNumber, i));
    }
  }

  /** Adds a message that was sent. */
  add(endPosition: number, length: number, isZeros: boolean): void {
    this.messages.push({ endPosition, length, number: this.nextNumber++, isZeros });
  }

  /** Updates the position of the publication when no message was sent. */
  padTo(position: number): void {
    this.paddedPosition = Math.max(this.paddedPosition, position);
  }

  /** Prepares for another stream that extends the recording. */
  continue(): void {
    this.cutPosition = -1;
    this.hasLeftovers = false;
  }

  acknowledge(position: number): void {
    this.acknowledged = Math.max(this.acknowledged, position);
  }

  /** The position of a byte in an acknowledged message, often the last one; undefined when there is none. */
  findAcknowledgedByte(draw: Draw): number | undefined {
    const acknowledged = this.messages.filter(({ endPosition }) => endPosition <= this.acknowledged);
    if (acknowledged.length === 0) {
      return undefined;
    }
    const { endPosition, length } = draw.chance(0.5) ? acknowledged.at(-1)! : draw.pick(acknowledged);
    return endPosition - FrameDescriptor.alignFrameLength(HEADER_LENGTH + length) + HEADER_LENGTH;
  }

  /** Checks a stop position that the archive reports. Messages after it were lost, and are no longer expected. */
  endAt(position: number): void {
    if (position < this.acknowledged) {
      this.fail(`ends at ${position}, although ${this.acknowledged} was acknowledged`);
    }
    if (position > Math.max(this.sentPosition, this.paddedPosition, this.stopPosition)) {
      this.fail(`ends at ${position}, although only ${this.sentPosition} was sent`);
    }
    this.stopPosition = position;
    this.paddedPosition = position;
    this.messages = this.messages.filter(({ endPosition }) => endPosition <= position);
  }

  /** Removes everything before the new start position. */
  startAt(position: number): void {
    this.startPosition = position;
    this.messages = this.messages.filter(({ endPosition }) => endPosition > position);
  }

  /** Removes everything after the new end, including acknowledged data. */
  truncateAt(position: number): void {
    this.acknowledged = Math.min(this.acknowledged, position);
    this.endAt(position);
    this.cutPosition = position;
  }

  /** Creates a copy of the expected contents for another recording. */
  copyOf(recordingId: number): RecordedTruth {
    const copy = new RecordedTruth(recordingId, this.startPosition);
    copy.stopPosition = this.stopPosition;
    copy.acknowledged = this.stopPosition;
    copy.messages = [...this.messages];
    copy.nextNumber = this.nextNumber;
    return copy;
  }

  /** Moves the contents of an adjacent recording into this one. */
  takeOver(other: RecordedTruth): void {
    this.messages = [...this.messages, ...other.messages].sort((a, b) => a.endPosition - b.endPosition);
    this.startPosition = Math.min(this.startPosition, other.startPosition);
    this.stopPosition = Math.max(this.stopPosition, other.stopPosition);
    this.acknowledged = this.stopPosition;
    this.cutPosition = this.stopPosition;
    other.acknowledged = 0;
    other.endAt(other.startPosition);
  }

  /** Checks that the n-th message has the expected content. */
  check(n: number, buffer: AtomicBuffer, offset: number, length: number, endPosition: number): void {
    const message = this.messages[n];
    if (message === undefined) {
      this.fail(`replays a message to ${endPosition} that is not in it`);
    }
    if (message.endPosition !== endPosition || message.length !== length) {
      this.fail(`replays ${length} bytes to ${endPosition} instead of ${message.length} to ${message.endPosition}`);
    }
    for (let i = 0; i < length; i++) {
      if (buffer.getInt8(offset + i) !== (message.isZeros ? 0 : byteOf(message.number, i))) {
        this.fail(`replays a message to ${endPosition} that is altered at its byte ${i}`);
      }
    }
  }

  fail(what: string): never {
    throw new InvariantError(`recording ${this.recordingId} ${what}`);
  }
}

/** Returns the content of a byte, which is never 0, so that a lost sector is detected. */
function byteOf(number: number, index: number): number {
  return ((number * 31 + index * 7) % 255) - 128 || 127;
}
