// Generated from its schema by `aeron sbe`; changes belong there.
import { checkCount, getBytes, getText, putBytes, putText, type SbeBuffer } from 'aeron-ts/sbe';
import * as T from './types.ts';

export class RejectedEncoder {
  static readonly BLOCK_LENGTH = 8;
  static readonly TEMPLATE_ID = 102;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): RejectedEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 8;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): RejectedEncoder {
    header.wrap(buffer, offset).blockLength(8).templateId(102).schemaId(1000).version(0);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** The null value. */
  static readonly REQUEST_ID_NULL = -9223372036854775808n;

  /** Null if the request could not be read. */
  requestId(value: bigint): RejectedEncoder {
    this.buffer.view.setBigInt64(this.offset, value, true);
    return this;
  }

  /** For programs, such as position-limit. */
  putReason(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): RejectedEncoder {
    checkCount('length of reason', length, 65534);
    const start = this.limit;
    this.buffer.view.setUint16(start, length, true);
    putBytes(this.buffer, start + 2, source, sourceOffset, length);
    this.limit = start + 2 + length;
    return this;
  }

  /** For programs, such as position-limit. */
  reason(text: string): RejectedEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 2, text);
    checkCount('length of reason', length, 65534);
    this.buffer.view.setUint16(start, length, true);
    this.limit = start + 2 + length;
    return this;
  }

  /** For people. */
  putText(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): RejectedEncoder {
    checkCount('length of text', length, 65534);
    const start = this.limit;
    this.buffer.view.setUint16(start, length, true);
    putBytes(this.buffer, start + 2, source, sourceOffset, length);
    this.limit = start + 2 + length;
    return this;
  }

  /** For people. */
  text(text: string): RejectedEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 2, text);
    checkCount('length of text', length, 65534);
    this.buffer.view.setUint16(start, length, true);
    this.limit = start + 2 + length;
    return this;
  }
}

export class RejectedDecoder {
  static readonly BLOCK_LENGTH = 8;
  static readonly TEMPLATE_ID = 102;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): RejectedDecoder {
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
    return header.templateId() === 102 && header.schemaId() === 1000;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** The null value. */
  static readonly REQUEST_ID_NULL = -9223372036854775808n;

  /** Null if the request could not be read. */
  requestId(): bigint {
    return this.buffer.view.getBigInt64(this.offset, true);
  }

  /** Length of the data in bytes. Does not move past it. */
  reasonLength(): number {
    return this.buffer.view.getUint16(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getReason(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 2;
    const length = this.buffer.view.getUint16(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipReason(): number {
    const length = this.buffer.view.getUint16(this.limit, true);
    this.limit += 2 + length;
    return length;
  }

  /** For programs, such as position-limit. */
  reason(): string {
    const start = this.limit + 2;
    const length = this.buffer.view.getUint16(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }

  /** Length of the data in bytes. Does not move past it. */
  textLength(): number {
    return this.buffer.view.getUint16(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getText(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 2;
    const length = this.buffer.view.getUint16(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipText(): number {
    const length = this.buffer.view.getUint16(this.limit, true);
    this.limit += 2 + length;
    return length;
  }

  /** For people. */
  text(): string {
    const start = this.limit + 2;
    const length = this.buffer.view.getUint16(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }
}
