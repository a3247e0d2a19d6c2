// Generated from its schema by `aeron sbe`; changes belong there.
import { checkCount, getBytes, getText, putBytes, putFixedText, type SbeBuffer } from 'aeron-ts/sbe';
import * as T from './types.ts';

export class SavedPositionEncoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 201;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): SavedPositionEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 16;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): SavedPositionEncoder {
    header.wrap(buffer, offset).blockLength(16).templateId(201).schemaId(1000).version(0);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  static readonly SYMBOL_LENGTH = 8;

  symbolAt(index: number, value: number): SavedPositionEncoder {
    checkCount('index of symbol', index, 7);
    this.buffer.view.setUint8(this.offset + index * 1, value);
    return this;
  }

  putSymbol(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): SavedPositionEncoder {
    checkCount('length of symbol', length, 8);
    putBytes(this.buffer, this.offset, source, sourceOffset, length);
    this.buffer.u8.fill(0, this.offset + length, this.offset + 8);
    return this;
  }

  symbol(text: string): SavedPositionEncoder {
    putFixedText(this.buffer, this.offset, 8, text, 'US-ASCII');
    return this;
  }

  quantity(value: bigint): SavedPositionEncoder {
    this.buffer.view.setBigInt64(this.offset + 8, value, true);
    return this;
  }
}

export class SavedPositionDecoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 201;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): SavedPositionDecoder {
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
    return header.templateId() === 201 && header.schemaId() === 1000;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  static readonly SYMBOL_LENGTH = 8;

  symbolAt(index: number): number {
    checkCount('index of symbol', index, 7);
    return this.buffer.view.getUint8(this.offset + index * 1);
  }

  /** Copies the bytes and returns their number. */
  getSymbol(target: Uint8Array, targetOffset = 0): number {
    return getBytes(this.buffer, this.offset, target, targetOffset, 8);
  }

  symbol(): string {
    return getText(this.buffer, this.offset, 8, true, 'US-ASCII');
  }

  quantity(): bigint {
    return this.buffer.view.getBigInt64(this.offset + 8, true);
  }
}
