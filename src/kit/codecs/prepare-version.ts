// Generated from its schema by `npm run generate`; changes belong there.
import type { SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** From the service of the leader, since log format 4: all migrate a copy of the state to this version, and apply neither calls nor timers until UseVersion */
export class PrepareVersionEncoder {
  static readonly BLOCK_LENGTH = 4;
  static readonly TEMPLATE_ID = 13;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): PrepareVersionEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 4;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): PrepareVersionEncoder {
    header.wrap(buffer, offset).blockLength(4).templateId(13).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  serviceVersion(value: number): PrepareVersionEncoder {
    this.buffer.view.setInt32(this.offset, value, true);
    return this;
  }
}

/** From the service of the leader, since log format 4: all migrate a copy of the state to this version, and apply neither calls nor timers until UseVersion */
export class PrepareVersionDecoder {
  static readonly BLOCK_LENGTH = 4;
  static readonly TEMPLATE_ID = 13;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): PrepareVersionDecoder {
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
    return header.templateId() === 13 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  serviceVersion(): number {
    return this.buffer.view.getInt32(this.offset, true);
  }
}
