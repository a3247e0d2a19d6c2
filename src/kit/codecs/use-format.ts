// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, putBytes, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** From the service of the leader: from here on, the entries of the log are applied by the rules of this format */
export class UseFormatEncoder {
  static readonly BLOCK_LENGTH = 4;
  static readonly TEMPLATE_ID = 11;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): UseFormatEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 4;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): UseFormatEncoder {
    header.wrap(buffer, offset).blockLength(4).templateId(11).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  format(value: number): UseFormatEncoder {
    this.buffer.view.setInt32(this.offset, value, true);
    return this;
  }

  /** The time zone of the cluster, or in formats 8 and 9 [zone, true] if the log keeps its strictness. Absent before format 6 */
  putPayload(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): UseFormatEncoder {
    checkCount('length of payload', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }
}

/** From the service of the leader: from here on, the entries of the log are applied by the rules of this format */
export class UseFormatDecoder {
  static readonly BLOCK_LENGTH = 4;
  static readonly TEMPLATE_ID = 11;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): UseFormatDecoder {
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
    return header.templateId() === 11 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  format(): number {
    return this.buffer.view.getInt32(this.offset, true);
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
