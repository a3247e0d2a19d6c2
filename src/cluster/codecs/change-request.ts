// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, getText, putBytes, putText, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Asks a leader for a change; repeated until that has ended */
export class ChangeRequestEncoder {
  static readonly BLOCK_LENGTH = 20;
  static readonly TEMPLATE_ID = 30006;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): ChangeRequestEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 20;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): ChangeRequestEncoder {
    header.wrap(buffer, offset).blockLength(20).templateId(30006).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** The same in all repetitions */
  correlationId(value: bigint): ChangeRequestEncoder {
    this.buffer.view.setBigInt64(this.offset, value, true);
    return this;
  }

  kind(value: T.ChangeKind): ChangeRequestEncoder {
    this.buffer.view.setInt32(this.offset + 8, value, true);
    return this;
  }

  /** The member that it concerns; -1 for any */
  memberId(value: number): ChangeRequestEncoder {
    this.buffer.view.setInt32(this.offset + 12, value, true);
    return this;
  }

  responseStreamId(value: number): ChangeRequestEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }

  /** Empty on the control channel of a member */
  putResponseChannel(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): ChangeRequestEncoder {
    checkCount('length of responseChannel', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }

  /** Empty on the control channel of a member */
  responseChannel(text: string): ChangeRequestEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 4, text);
    checkCount('length of responseChannel', length, 1073741824);
    this.buffer.view.setUint32(start, length, true);
    this.limit = start + 4 + length;
    return this;
  }

  putEncodedCredentials(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): ChangeRequestEncoder {
    checkCount('length of encodedCredentials', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }

  /** Endpoints of a member that is to be added */
  putEndpoints(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): ChangeRequestEncoder {
    checkCount('length of endpoints', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }

  /** Endpoints of a member that is to be added */
  endpoints(text: string): ChangeRequestEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 4, text);
    checkCount('length of endpoints', length, 1073741824);
    this.buffer.view.setUint32(start, length, true);
    this.limit = start + 4 + length;
    return this;
  }
}

/** Asks a leader for a change; repeated until that has ended */
export class ChangeRequestDecoder {
  static readonly BLOCK_LENGTH = 20;
  static readonly TEMPLATE_ID = 30006;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): ChangeRequestDecoder {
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
    return header.templateId() === 30006 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** The same in all repetitions */
  correlationId(): bigint {
    return this.buffer.view.getBigInt64(this.offset, true);
  }

  kind(): T.ChangeKind {
    return this.buffer.view.getInt32(this.offset + 8, true) as T.ChangeKind;
  }

  /** The member that it concerns; -1 for any */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 12, true);
  }

  responseStreamId(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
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

  /** Empty on the control channel of a member */
  responseChannel(): string {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }

  /** Length of the data in bytes. Does not move past it. */
  encodedCredentialsLength(): number {
    return this.buffer.view.getUint32(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getEncodedCredentials(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipEncodedCredentials(): number {
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit += 4 + length;
    return length;
  }

  /** Length of the data in bytes. Does not move past it. */
  endpointsLength(): number {
    return this.buffer.view.getUint32(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getEndpoints(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipEndpoints(): number {
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit += 4 + length;
    return length;
  }

  /** Endpoints of a member that is to be added */
  endpoints(): string {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }
}
