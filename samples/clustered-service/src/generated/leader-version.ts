// Generated from its schema by `aeron sbe`; changes belong there.
import type { SbeBuffer } from 'aeron-ts/sbe';
import * as T from './types.ts';

export class LeaderVersionEncoder {
  static readonly BLOCK_LENGTH = 2;
  static readonly TEMPLATE_ID = 200;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): LeaderVersionEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 2;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): LeaderVersionEncoder {
    header.wrap(buffer, offset).blockLength(2).templateId(200).schemaId(1000).version(0);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  schemaVersion(value: number): LeaderVersionEncoder {
    this.buffer.view.setUint16(this.offset, value, true);
    return this;
  }
}

export class LeaderVersionDecoder {
  static readonly BLOCK_LENGTH = 2;
  static readonly TEMPLATE_ID = 200;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): LeaderVersionDecoder {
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
    return header.templateId() === 200 && header.schemaId() === 1000;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  schemaVersion(): number {
    return this.buffer.view.getUint16(this.offset, true);
  }
}
