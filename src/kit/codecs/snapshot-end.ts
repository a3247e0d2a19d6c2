// Generated from its schema by `npm run generate`; changes belong there.
import type { SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** The last message of a snapshot */
export class SnapshotEndEncoder {
  static readonly BLOCK_LENGTH = 4;
  static readonly TEMPLATE_ID = 22;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): SnapshotEndEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 4;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): SnapshotEndEncoder {
    header.wrap(buffer, offset).blockLength(4).templateId(22).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** CRC-32C of the bytes in all chunks, and of all SnapshotPage messages */
  checksum(value: number): SnapshotEndEncoder {
    this.buffer.view.setUint32(this.offset, value, true);
    return this;
  }
}

/** The last message of a snapshot */
export class SnapshotEndDecoder {
  static readonly BLOCK_LENGTH = 4;
  static readonly TEMPLATE_ID = 22;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): SnapshotEndDecoder {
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
    return header.templateId() === 22 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** CRC-32C of the bytes in all chunks, and of all SnapshotPage messages */
  checksum(): number {
    return this.buffer.view.getUint32(this.offset, true);
  }
}
