// Generated from its schema by `aeron sbe`; changes belong there.
import { checkCount, getBytes, getText, putBytes, putFixedText, type SbeBuffer } from 'aeron-ts/sbe';
import * as T from './types.ts';

/** Changes a position. A client sends one trade at a time. */
export class TradeEncoder {
  static readonly BLOCK_LENGTH = 33;
  static readonly TEMPLATE_ID = 1;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): TradeEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 33;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): TradeEncoder {
    header.wrap(buffer, offset).blockLength(33).templateId(1).schemaId(1000).version(0);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Random, and the same in all sessions of a client. */
  clientId(value: bigint): TradeEncoder {
    this.buffer.view.setBigInt64(this.offset, value, true);
    return this;
  }

  /** Rises with each request, and stays the same when it is resent. */
  requestId(value: bigint): TradeEncoder {
    this.buffer.view.setBigInt64(this.offset + 8, value, true);
    return this;
  }

  static readonly SYMBOL_LENGTH = 8;

  symbolAt(index: number, value: number): TradeEncoder {
    checkCount('index of symbol', index, 7);
    this.buffer.view.setUint8(this.offset + 16 + index * 1, value);
    return this;
  }

  putSymbol(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): TradeEncoder {
    checkCount('length of symbol', length, 8);
    putBytes(this.buffer, this.offset + 16, source, sourceOffset, length);
    this.buffer.u8.fill(0, this.offset + 16 + length, this.offset + 16 + 8);
    return this;
  }

  symbol(text: string): TradeEncoder {
    putFixedText(this.buffer, this.offset + 16, 8, text, 'US-ASCII');
    return this;
  }

  quantity(value: bigint): TradeEncoder {
    this.buffer.view.setBigInt64(this.offset + 24, value, true);
    return this;
  }

  side(value: T.Side): TradeEncoder {
    this.buffer.view.setUint8(this.offset + 32, value);
    return this;
  }
}

/** Changes a position. A client sends one trade at a time. */
export class TradeDecoder {
  static readonly BLOCK_LENGTH = 33;
  static readonly TEMPLATE_ID = 1;
  static readonly SCHEMA_ID = 1000;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): TradeDecoder {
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
    return header.templateId() === 1 && header.schemaId() === 1000;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Random, and the same in all sessions of a client. */
  clientId(): bigint {
    return this.buffer.view.getBigInt64(this.offset, true);
  }

  /** Rises with each request, and stays the same when it is resent. */
  requestId(): bigint {
    return this.buffer.view.getBigInt64(this.offset + 8, true);
  }

  static readonly SYMBOL_LENGTH = 8;

  symbolAt(index: number): number {
    checkCount('index of symbol', index, 7);
    return this.buffer.view.getUint8(this.offset + 16 + index * 1);
  }

  /** Copies the bytes and returns their number. */
  getSymbol(target: Uint8Array, targetOffset = 0): number {
    return getBytes(this.buffer, this.offset + 16, target, targetOffset, 8);
  }

  symbol(): string {
    return getText(this.buffer, this.offset + 16, 8, true, 'US-ASCII');
  }

  quantity(): bigint {
    return this.buffer.view.getBigInt64(this.offset + 24, true);
  }

  side(): T.Side {
    return this.buffer.view.getUint8(this.offset + 32) as T.Side;
  }
}
