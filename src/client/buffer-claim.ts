import { AeronError, AtomicBuffer } from '../agrona/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../protocol/internal.ts';

const HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
const NOTHING = AtomicBuffer.allocate(0);

/**
 * A range of a publication's log that `tryClaim` has claimed. Write the message there, then call `commit`, or `abort`:
 * until then, subscribers receive nothing that comes after it. If neither is called, the driver unblocks the log after
 * `publicationUnblockTimeoutNs`. One object can be used for all claims.
 *
 *     if (publication.tryClaim(8, claim) > 0) {
 *       claim.buffer.putInt64(claim.offset, 42);
 *       claim.commit();
 *     }
 */
export class BufferClaim {
  /** The term that contains the claim. Only the `length` bytes from `offset` may be written. */
  buffer: AtomicBuffer = NOTHING;
  /** The offset of the payload in `buffer`, in bytes. */
  offset = 0;
  /** The length of the payload, in bytes. */
  length = 0;
  /** @internal Sends a claim that is not in a term. Set it after `wrap`. */
  onCommit: (() => void) | undefined = undefined;
  private frameOffset = 0;
  private isOpen = false;

  /** Opens the claim; called by the publication. */
  wrap(termBuffer: AtomicBuffer, termOffset: number, frameLength: number): void {
    this.buffer = termBuffer;
    this.frameOffset = termOffset;
    this.offset = termOffset + HEADER_LENGTH;
    this.length = frameLength - HEADER_LENGTH;
    this.isOpen = true;
    this.onCommit = undefined;
  }

  get flags(): number {
    return FrameDescriptor.frameFlags(this.buffer, this.frameOffset);
  }

  /**
   * Flags of the frame; `FrameDescriptor.UNFRAGMENTED` by default. A publisher that claims fragments sets them itself.
   */
  set flags(flags: number) {
    this.checkOpen();
    FrameDescriptor.putFrameFlags(this.buffer, this.frameOffset, flags);
  }

  get headerType(): number {
    return FrameDescriptor.frameType(this.buffer, this.frameOffset);
  }

  set headerType(type: number) {
    this.checkOpen();
    FrameDescriptor.putFrameType(this.buffer, this.frameOffset, type);
  }

  get reservedValue(): bigint {
    return DataHeaderFlyweight.reservedValue(this.buffer, this.frameOffset);
  }

  set reservedValue(value: bigint) {
    this.checkOpen();
    DataHeaderFlyweight.putReservedValue(this.buffer, this.frameOffset, value);
  }

  /** Copies into the payload, `offset` bytes from its beginning. @throws AeronError OUT_OF_BOUNDS beyond the claim. */
  putBytes(offset: number, source: AtomicBuffer | Uint8Array, sourceOffset: number, length: number): void {
    this.checkOpen();
    if (offset < 0 || length < 0 || offset + length > this.length) {
      throw new AeronError(
        'OUT_OF_BOUNDS',
        `${length} bytes from offset ${offset} exceed the claimed ${this.length} bytes`,
      );
    }
    this.buffer.putBytes(this.offset + offset, source, sourceOffset, length);
  }

  /**
   * Publishes the message.
   * @throws AeronError CLAIM_NOT_OPEN when it was already committed or aborted, or its publication is unmapped.
   */
  commit(): void {
    this.checkOpen();
    this.isOpen = false;
    FrameDescriptor.frameLengthRelease(this.buffer, this.frameOffset, this.length + HEADER_LENGTH);
    this.onCommit?.();
  }

  /** Turns the claim into padding, which no subscriber sees. @throws AeronError CLAIM_NOT_OPEN */
  abort(): void {
    this.checkOpen();
    this.isOpen = false;
    FrameDescriptor.putFrameType(this.buffer, this.frameOffset, HeaderFlyweight.HDR_TYPE_PAD);
    FrameDescriptor.frameLengthRelease(this.buffer, this.frameOffset, this.length + HEADER_LENGTH);
  }

  private checkOpen(): void {
    if (!this.isOpen || this.buffer.capacity === 0) {
      throw new AeronError(
        'CLAIM_NOT_OPEN',
        'the claim was committed or aborted already, or its publication was closed; claim again',
      );
    }
  }
}
