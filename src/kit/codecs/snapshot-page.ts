// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, putBytes, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** A piece of a page of a table. Bytes that no piece covers are zeros */
export class SnapshotPageEncoder {
  static readonly BLOCK_LENGTH = 8;
  static readonly TEMPLATE_ID = 23;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): SnapshotPageEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 8;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): SnapshotPageEncoder {
    header.wrap(buffer, offset).blockLength(8).templateId(23).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  pageLength(value: number): SnapshotPageEncoder {
    this.buffer.view.setUint32(this.offset, value, true);
    return this;
  }

  /** 0 begins the next page */
  pageOffset(value: number): SnapshotPageEncoder {
    this.buffer.view.setUint32(this.offset + 4, value, true);
    return this;
  }

  putPayload(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): SnapshotPageEncoder {
    checkCount('length of payload', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }
}

/** A piece of a page of a table. Bytes that no piece covers are zeros */
export class SnapshotPageDecoder {
  static readonly BLOCK_LENGTH = 8;
  static readonly TEMPLATE_ID = 23;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): SnapshotPageDecoder {
    this.buffer = buffer;
    this.offset = offset;
    this.actingBlockLength = actingBlockLength;
    this.actingVersion = actingVersion;
    this.limit = offset + actingBlockLength;
    return this;
  }

  /** Reads the message header at `offset`, and wraps the message after it. Returns false for another template. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderDecoder): boolean {
    header.wrap(buffer, offset);
    this.wrap(buffer, offset + T.MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
    return header.templateId() === 23 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  pageLength(): number {
    return this.buffer.view.getUint32(this.offset, true);
  }

  /** 0 begins the next page */
  pageOffset(): number {
    return this.buffer.view.getUint32(this.offset + 4, true);
  }

  /** Length of the data in bytes. Does not move past it. */
  payloadLength(): number {
    return this.buffer.view.getUint32(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getPayload(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipPayload(): number {
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit += 4 + length;
    return length;
  }
}
