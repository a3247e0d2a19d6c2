// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** From the service of the leader: from here on, this version of the service applies the entries of the log */
export class UseVersionEncoder {
  static readonly BLOCK_LENGTH = 12;
  static readonly TEMPLATE_ID = 14;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): UseVersionEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 12;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): UseVersionEncoder {
    header.wrap(buffer, offset).blockLength(12).templateId(14).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Position of the PrepareVersion that this ends */
  preparedAt(value: number): UseVersionEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** 0 if the leader could not migrate the state: the old version continues */
  serviceVersion(value: number): UseVersionEncoder {
    this.buffer.view.setInt32(this.offset + 8, value, true);
    return this;
  }
}

/** From the service of the leader: from here on, this version of the service applies the entries of the log */
export class UseVersionDecoder {
  static readonly BLOCK_LENGTH = 12;
  static readonly TEMPLATE_ID = 14;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): UseVersionDecoder {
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
    return header.templateId() === 14 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Position of the PrepareVersion that this ends */
  preparedAt(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** 0 if the leader could not migrate the state: the old version continues */
  serviceVersion(): number {
    return this.buffer.view.getInt32(this.offset + 8, true);
  }
}
