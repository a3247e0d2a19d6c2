// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** From the service of the leader, since format 5: old topic messages and stored results are dropped */
export class ExpireDataEncoder {
  static readonly BLOCK_LENGTH = 8;
  static readonly TEMPLATE_ID = 60;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): ExpireDataEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 8;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): ExpireDataEncoder {
    header.wrap(buffer, offset).blockLength(8).templateId(60).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Number of bytes */
  maxAgeMs(value: number): ExpireDataEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }
}

/** From the service of the leader, since format 5: old topic messages and stored results are dropped */
export class ExpireDataDecoder {
  static readonly BLOCK_LENGTH = 8;
  static readonly TEMPLATE_ID = 60;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): ExpireDataDecoder {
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
    return header.templateId() === 60 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Number of bytes */
  maxAgeMs(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }
}
