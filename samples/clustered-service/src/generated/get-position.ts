// Generated from its schema by `aeron sbe`; changes belong there.
import { checkCount, getBytes, getText, putBytes, putFixedText, type SbeBuffer } from 'aeron-ts/sbe';
import * as T from './types.ts';

export class GetPositionEncoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 2;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): GetPositionEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 16;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): GetPositionEncoder {
    header.wrap(buffer, offset).blockLength(16).templateId(2).schemaId(1000).version(0);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  requestId(value: bigint): GetPositionEncoder {
    this.buffer.view.setBigInt64(this.offset, value, true);
    return this;
  }

  static readonly SYMBOL_LENGTH = 8;

  symbolAt(index: number, value: number): GetPositionEncoder {
    checkCount('index of symbol', index, 7);
    this.buffer.view.setUint8(this.offset + 8 + index * 1, value);
    return this;
  }

  putSymbol(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): GetPositionEncoder {
    checkCount('length of symbol', length, 8);
    putBytes(this.buffer, this.offset + 8, source, sourceOffset, length);
    this.buffer.u8.fill(0, this.offset + 8 + length, this.offset + 8 + 8);
    return this;
  }

  symbol(text: string): GetPositionEncoder {
    putFixedText(this.buffer, this.offset + 8, 8, text, 'US-ASCII');
    return this;
  }
}

export class GetPositionDecoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 2;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): GetPositionDecoder {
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
    return header.templateId() === 2 && header.schemaId() === 1000;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  requestId(): bigint {
    return this.buffer.view.getBigInt64(this.offset, true);
  }

  static readonly SYMBOL_LENGTH = 8;

  symbolAt(index: number): number {
    checkCount('index of symbol', index, 7);
    return this.buffer.view.getUint8(this.offset + 8 + index * 1);
  }

  /** Copies the bytes and returns their number. */
  getSymbol(target: Uint8Array, targetOffset = 0): number {
    return getBytes(this.buffer, this.offset + 8, target, targetOffset, 8);
  }

  symbol(): string {
    return getText(this.buffer, this.offset + 8, 8, true, 'US-ASCII');
  }
}
