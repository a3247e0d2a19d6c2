import { AeronError, AtomicBuffer } from '../../../agrona/internal.ts';
import { FrameDescriptor } from '../../../protocol/internal.ts';
import { SbeError } from '../../../sbe/mod.ts';
import { RecordingDescriptorDecoder, RecordingDescriptorHeaderDecoder, RecordingState } from '../../codecs/mod.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { readInteger, type WireInteger } from '../wire-integer.ts';

/** Length of the header before a descriptor, in bytes. */
export const DESCRIPTOR_HEADER_LENGTH = RecordingDescriptorHeaderDecoder.BLOCK_LENGTH;

/** The start position of an erased recording, in bytes of the header that upstream leaves unused; otherwise 0. */
export const ERASED_POSITION_OFFSET = 16;

const CORRELATION_ID_OFFSET = 8;
const EMPTY = AtomicBuffer.allocate(0);

/**
 * One entry of the catalog, read in place. `Catalog.wrap` and `Catalog.forEach` move the same instance from entry to
 * entry; it is valid until the catalog changes.
 *
 *     offset              offset + 32                                           offset + frameLength
 *     | length state crc  | descriptor: 80 bytes, channels, source | padding    |
 */
export class CatalogEntry {
  /** The image of the whole catalog. */
  buffer: AtomicBuffer = EMPTY;
  offset = 0;
  /** Length of header, descriptor and padding, in bytes. */
  frameLength = 0;
  readonly header = new RecordingDescriptorHeaderDecoder();
  /** Positioned at the first of its texts; `rewind` returns it there. */
  readonly descriptor = new RecordingDescriptorDecoder();

  wrap(buffer: AtomicBuffer, offset: number, frameLength: number): this {
    this.buffer = buffer;
    this.offset = offset;
    this.frameLength = frameLength;
    this.header.wrap(
      buffer,
      offset,
      RecordingDescriptorHeaderDecoder.BLOCK_LENGTH,
      RecordingDescriptorHeaderDecoder.SCHEMA_VERSION,
    );
    return this.rewind();
  }

  /** Positions the descriptor at the first of its texts again. */
  rewind(): this {
    this.descriptor.wrap(
      this.buffer,
      this.offset + DESCRIPTOR_HEADER_LENGTH,
      RecordingDescriptorDecoder.BLOCK_LENGTH,
      RecordingDescriptorDecoder.SCHEMA_VERSION,
    );
    return this;
  }

  get recordingId(): number {
    return this.read(() => this.descriptor.recordingId());
  }

  /** Correlation id of the request that last extended the recording: any 64 bits that a client has chosen. */
  get correlationId(): WireInteger {
    return readInteger(this.buffer, this.offset + DESCRIPTOR_HEADER_LENGTH + CORRELATION_ID_OFFSET);
  }

  get isValid(): boolean {
    return this.header.state() === RecordingState.VALID;
  }

  /** Whether the recording was purged. */
  get isDeleted(): boolean {
    return this.header.state() === RecordingState.DELETED;
  }

  /** Length of the descriptor with its padding, in bytes, as stored in the header. */
  get descriptorLength(): number {
    return this.header.length();
  }

  /** Undefined unless the recording was erased up to its start. Upstream's archive may have moved the start since. */
  get erasedPosition(): number | undefined {
    const position = Number(readInteger(this.buffer, this.offset + ERASED_POSITION_OFFSET));
    const gap =
      position > 0 && position % FrameDescriptor.FRAME_ALIGNMENT === 0
        ? position - this.descriptor.startPosition()
        : -1;
    return gap >= 0 && gap < this.descriptor.segmentFileLength() ? position : undefined;
  }

  /** A copy of the descriptor's numbers. */
  summary(): RecordingSummary {
    const { descriptor } = this;
    return this.read(() => {
      const segmentFileLength = descriptor.segmentFileLength();
      const termBufferLength = descriptor.termBufferLength();
      if (!(termBufferLength > 0 && segmentFileLength >= termBufferLength)) {
        const lengths = `segmentFileLength=${segmentFileLength} and termBufferLength=${termBufferLength}`;
        throw new SbeError('SBE_RANGE', `a recording cannot have ${lengths}`);
      }
      const { erasedPosition } = this;
      return {
        recordingId: descriptor.recordingId(),
        startPosition: erasedPosition ?? descriptor.startPosition(),
        ...(erasedPosition !== undefined && { storedStartPosition: descriptor.startPosition() }),
        stopPosition: descriptor.stopPosition(),
        initialTermId: descriptor.initialTermId(),
        segmentFileLength,
        termBufferLength,
        mtuLength: descriptor.mtuLength(),
        streamId: descriptor.streamId(),
        sessionId: descriptor.sessionId(),
      };
    });
  }

  strippedChannel(): string {
    return this.read(() => this.rewind().descriptor.strippedChannel());
  }

  originalChannel(): string {
    return this.read(() => {
      const { descriptor } = this.rewind();
      descriptor.skipStrippedChannel();
      return descriptor.originalChannel();
    });
  }

  sourceIdentity(): string {
    return this.read(() => {
      const { descriptor } = this.rewind();
      descriptor.skipStrippedChannel();
      descriptor.skipOriginalChannel();
      return descriptor.sourceIdentity();
    });
  }

  /** A text with a damaged length would fail every client that lists the recording. @throws AeronError INVALID_CATALOG */
  checkTexts(): void {
    this.sourceIdentity();
    this.read(() => {
      if (this.descriptor.limit > this.offset + this.frameLength) {
        throw new SbeError('SBE_RANGE', 'its texts extend beyond it');
      }
    });
    this.rewind();
  }

  /** Calls `decode`, which may fail on a damaged descriptor. @throws AeronError INVALID_CATALOG */
  read<T>(decode: () => T): T {
    try {
      return decode();
    } catch (cause) {
      if (!(cause instanceof SbeError)) {
        throw cause;
      }
      throw new AeronError(
        'INVALID_CATALOG',
        `archive.catalog is damaged in the entry at offset ${this.offset}: ${cause.message}; restore it from a backup`,
        { cause },
      );
    }
  }
}
