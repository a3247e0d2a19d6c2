// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, getSafeInteger, getText, putBytes, putSafeInteger, putText, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Introduces a member of a cluster whose members change, with its latest list */
export class HelloEncoder {
  static readonly BLOCK_LENGTH = 40;
  static readonly TEMPLATE_ID = 30009;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): HelloEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 40;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): HelloEncoder {
    header.wrap(buffer, offset).blockLength(40).templateId(30009).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Term of the list */
  leadershipTermId(value: number): HelloEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Position of the list */
  logPosition(value: number): HelloEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Random number that all lists of members of one cluster share; 0 for none */
  origin(value: number): HelloEncoder {
    putSafeInteger(this.buffer.view, this.offset + 16, value, true);
    return this;
  }

  kind(value: T.HelloKind): HelloEncoder {
    this.buffer.view.setInt32(this.offset + 24, value, true);
    return this;
  }

  /** Member id of the sender */
  memberId(value: number): HelloEncoder {
    this.buffer.view.setInt32(this.offset + 28, value, true);
    return this;
  }

  receiverMemberId(value: number): HelloEncoder {
    this.buffer.view.setInt32(this.offset + 32, value, true);
    return this;
  }

  /** Whether the list is committed */
  isCommitted(value: T.BooleanType): HelloEncoder {
    this.buffer.view.setInt32(this.offset + 36, value, true);
    return this;
  }

  /** Endpoints of the sender */
  putEndpoints(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): HelloEncoder {
    checkCount('length of endpoints', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }

  /** Endpoints of the sender */
  endpoints(text: string): HelloEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 4, text);
    checkCount('length of endpoints', length, 1073741824);
    this.buffer.view.setUint32(start, length, true);
    this.limit = start + 4 + length;
    return this;
  }

  /** As the option clusterMembers; empty without a list */
  putMembers(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): HelloEncoder {
    checkCount('length of members', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }

  /** As the option clusterMembers; empty without a list */
  members(text: string): HelloEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 4, text);
    checkCount('length of members', length, 1073741824);
    this.buffer.view.setUint32(start, length, true);
    this.limit = start + 4 + length;
    return this;
  }
}

/** Introduces a member of a cluster whose members change, with its latest list */
export class HelloDecoder {
  static readonly BLOCK_LENGTH = 40;
  static readonly TEMPLATE_ID = 30009;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): HelloDecoder {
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
    return header.templateId() === 30009 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Term of the list */
  leadershipTermId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Position of the list */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Random number that all lists of members of one cluster share; 0 for none */
  origin(): number {
    return getSafeInteger(this.buffer.view, this.offset + 16, true);
  }

  kind(): T.HelloKind {
    return this.buffer.view.getInt32(this.offset + 24, true) as T.HelloKind;
  }

  /** Member id of the sender */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 28, true);
  }

  receiverMemberId(): number {
    return this.buffer.view.getInt32(this.offset + 32, true);
  }

  /** Whether the list is committed */
  isCommitted(): T.BooleanType {
    return this.buffer.view.getInt32(this.offset + 36, true) as T.BooleanType;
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

  /** Endpoints of the sender */
  endpoints(): string {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }

  /** Length of the data in bytes. Does not move past it. */
  membersLength(): number {
    return this.buffer.view.getUint32(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getMembers(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipMembers(): number {
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit += 4 + length;
    return length;
  }

  /** As the option clusterMembers; empty without a list */
  members(): string {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }
}
