// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, getText, putBytes, putText, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Tells the consensus module why a service cannot serve */
export class ServiceHealthEncoder {
  static readonly BLOCK_LENGTH = 4;
  static readonly TEMPLATE_ID = 30017;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): ServiceHealthEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 4;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): ServiceHealthEncoder {
    header.wrap(buffer, offset).blockLength(4).templateId(30017).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  serviceId(value: number): ServiceHealthEncoder {
    this.buffer.view.setInt32(this.offset, value, true);
    return this;
  }

  /** Empty when it can serve again */
  putReason(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): ServiceHealthEncoder {
    checkCount('length of reason', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }

  /** Empty when it can serve again */
  reason(text: string): ServiceHealthEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 4, text);
    checkCount('length of reason', length, 1073741824);
    this.buffer.view.setUint32(start, length, true);
    this.limit = start + 4 + length;
    return this;
  }
}

/** Tells the consensus module why a service cannot serve */
export class ServiceHealthDecoder {
  static readonly BLOCK_LENGTH = 4;
  static readonly TEMPLATE_ID = 30017;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): ServiceHealthDecoder {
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
    return header.templateId() === 30017 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  serviceId(): number {
    return this.buffer.view.getInt32(this.offset, true);
  }

  /** Length of the data in bytes. Does not move past it. */
  reasonLength(): number {
    return this.buffer.view.getUint32(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getReason(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipReason(): number {
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit += 4 + length;
    return length;
  }

  /** Empty when it can serve again */
  reason(): string {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }
}
