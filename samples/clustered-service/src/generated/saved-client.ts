// Generated from its schema by `aeron sbe`; changes belong there.
import { checkCount, getBytes, putBytes, type SbeBuffer } from 'aeron-ts/sbe';
import * as T from './types.ts';

/** The last trade of a client. */
export class SavedClientEncoder {
  static readonly BLOCK_LENGTH = 24;
  static readonly TEMPLATE_ID = 202;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): SavedClientEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 24;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): SavedClientEncoder {
    header.wrap(buffer, offset).blockLength(24).templateId(202).schemaId(1000).version(0);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  clientId(value: bigint): SavedClientEncoder {
    this.buffer.view.setBigInt64(this.offset, value, true);
    return this;
  }

  requestId(value: bigint): SavedClientEncoder {
    this.buffer.view.setBigInt64(this.offset + 8, value, true);
    return this;
  }

  /** In cluster time. */
  expiresAt(value: bigint): SavedClientEncoder {
    this.buffer.view.setBigInt64(this.offset + 16, value, true);
    return this;
  }

  putReply(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): SavedClientEncoder {
    checkCount('length of reply', length, 65534);
    const start = this.limit;
    this.buffer.view.setUint16(start, length, true);
    putBytes(this.buffer, start + 2, source, sourceOffset, length);
    this.limit = start + 2 + length;
    return this;
  }
}

/** The last trade of a client. */
export class SavedClientDecoder {
  static readonly BLOCK_LENGTH = 24;
  static readonly TEMPLATE_ID = 202;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): SavedClientDecoder {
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
    return header.templateId() === 202 && header.schemaId() === 1000;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  clientId(): bigint {
    return this.buffer.view.getBigInt64(this.offset, true);
  }

  requestId(): bigint {
    return this.buffer.view.getBigInt64(this.offset + 8, true);
  }

  /** In cluster time. */
  expiresAt(): bigint {
    return this.buffer.view.getBigInt64(this.offset + 16, true);
  }

  /** Length of the data in bytes. Does not move past it. */
  replyLength(): number {
    return this.buffer.view.getUint16(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getReply(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 2;
    const length = this.buffer.view.getUint16(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipReply(): number {
    const length = this.buffer.view.getUint16(this.limit, true);
    this.limit += 2 + length;
    return length;
  }
}
