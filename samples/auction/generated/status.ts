// Generated from its schema by `aeron sbe`; changes belong there.
import { checkCount, getBytes, getText, putBytes, putFixedText, type SbeBuffer } from 'aeron-ts/sbe';
import * as T from './types.ts';

export class StatusEncoder {
  static readonly BLOCK_LENGTH = 21;
  static readonly TEMPLATE_ID = 2;
  static readonly SCHEMA_ID = 1;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): StatusEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 21;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): StatusEncoder {
    header.wrap(buffer, offset).blockLength(21).templateId(2).schemaId(1).version(0);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  static readonly BIDDER_LENGTH = 16;

  bidderAt(index: number, value: number): StatusEncoder {
    checkCount('index of bidder', index, 15);
    this.buffer.view.setUint8(this.offset + index * 1, value);
    return this;
  }

  putBidder(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): StatusEncoder {
    checkCount('length of bidder', length, 16);
    putBytes(this.buffer, this.offset, source, sourceOffset, length);
    this.buffer.u8.fill(0, this.offset + length, this.offset + 16);
    return this;
  }

  bidder(text: string): StatusEncoder {
    putFixedText(this.buffer, this.offset, 16, text);
    return this;
  }

  price(value: number): StatusEncoder {
    this.buffer.view.setUint32(this.offset + 16, value, true);
    return this;
  }

  phase(value: T.Phase): StatusEncoder {
    this.buffer.view.setUint8(this.offset + 20, value);
    return this;
  }
}

export class StatusDecoder {
  static readonly BLOCK_LENGTH = 21;
  static readonly TEMPLATE_ID = 2;
  static readonly SCHEMA_ID = 1;
  static readonly SCHEMA_VERSION = 0;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): StatusDecoder {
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
    return header.templateId() === 2 && header.schemaId() === 1;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  static readonly BIDDER_LENGTH = 16;

  bidderAt(index: number): number {
    checkCount('index of bidder', index, 15);
    return this.buffer.view.getUint8(this.offset + index * 1);
  }

  /** Copies the bytes and returns their number. */
  getBidder(target: Uint8Array, targetOffset = 0): number {
    return getBytes(this.buffer, this.offset, target, targetOffset, 16);
  }

  bidder(): string {
    return getText(this.buffer, this.offset, 16, true);
  }

  price(): number {
    return this.buffer.view.getUint32(this.offset + 16, true);
  }

  phase(): T.Phase {
    return this.buffer.view.getUint8(this.offset + 20) as T.Phase;
  }
}
