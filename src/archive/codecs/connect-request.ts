// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, getSafeInteger, getText, putBytes, putSafeInteger, putText, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Opens a control session without credentials; sent by the Go port */
export class ConnectRequestEncoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 2;
  static readonly SCHEMA_ID = 101;
  static readonly SCHEMA_VERSION = 14;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): ConnectRequestEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 16;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): ConnectRequestEncoder {
    header.wrap(buffer, offset).blockLength(16).templateId(2).schemaId(101).version(14);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id that relates a response to its request, chosen by the client */
  correlationId(value: number): ConnectRequestEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Stream id for responses */
  responseStreamId(value: number): ConnectRequestEncoder {
    this.buffer.view.setInt32(this.offset + 8, value, true);
    return this;
  }

  /** The null value. */
  static readonly VERSION_NULL = 0;

  /** Protocol version of the client */
  version(value: number): ConnectRequestEncoder {
    this.buffer.view.setInt32(this.offset + 12, value, true);
    return this;
  }

  /** Channel for responses */
  putResponseChannel(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): ConnectRequestEncoder {
    checkCount('length of responseChannel', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }

  /** Channel for responses */
  responseChannel(text: string): ConnectRequestEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 4, text);
    checkCount('length of responseChannel', length, 1073741824);
    this.buffer.view.setUint32(start, length, true);
    this.limit = start + 4 + length;
    return this;
  }
}

/** Opens a control session without credentials; sent by the Go port */
export class ConnectRequestDecoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 2;
  static readonly SCHEMA_ID = 101;
  static readonly SCHEMA_VERSION = 14;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): ConnectRequestDecoder {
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
    return header.templateId() === 2 && header.schemaId() === 101;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id that relates a response to its request, chosen by the client */
  correlationId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Stream id for responses */
  responseStreamId(): number {
    return this.buffer.view.getInt32(this.offset + 8, true);
  }

  /** The null value. */
  static readonly VERSION_NULL = 0;

  /** Protocol version of the client */
  version(): number {
    if (this.actingVersion < 2) {
      return ConnectRequestDecoder.VERSION_NULL;
    }
    return this.buffer.view.getInt32(this.offset + 12, true);
  }

  /** Length of the data in bytes. Does not move past it. */
  responseChannelLength(): number {
    return this.buffer.view.getUint32(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getResponseChannel(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipResponseChannel(): number {
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit += 4 + length;
    return length;
  }

  /** Channel for responses */
  responseChannel(): string {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }
}
