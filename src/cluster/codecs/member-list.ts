// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, getSafeInteger, getText, putBytes, putSafeInteger, putText, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** The members from this entry of the log on; also part of snapshots */
export class MemberListEncoder {
  static readonly BLOCK_LENGTH = 32;
  static readonly TEMPLATE_ID = 30008;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): MemberListEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 32;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): MemberListEncoder {
    header.wrap(buffer, offset).blockLength(32).templateId(30008).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(value: number): MemberListEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** End of the entry */
  logPosition(value: number): MemberListEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Epoch time in the cluster's time unit */
  timestamp(value: bigint): MemberListEncoder {
    this.buffer.view.setBigInt64(this.offset + 16, value, true);
    return this;
  }

  /** Random number that all lists of members of one cluster share; 0 for none */
  origin(value: number): MemberListEncoder {
    putSafeInteger(this.buffer.view, this.offset + 24, value, true);
    return this;
  }

  /** As the option clusterMembers, without repeated hosts */
  putMembers(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): MemberListEncoder {
    checkCount('length of members', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }

  /** As the option clusterMembers, without repeated hosts */
  members(text: string): MemberListEncoder {
    const start = this.limit;
    const length = putText(this.buffer, start + 4, text);
    checkCount('length of members', length, 1073741824);
    this.buffer.view.setUint32(start, length, true);
    this.limit = start + 4 + length;
    return this;
  }
}

/** The members from this entry of the log on; also part of snapshots */
export class MemberListDecoder {
  static readonly BLOCK_LENGTH = 32;
  static readonly TEMPLATE_ID = 30008;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): MemberListDecoder {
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
    return header.templateId() === 30008 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** End of the entry */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Epoch time in the cluster's time unit */
  timestamp(): bigint {
    return this.buffer.view.getBigInt64(this.offset + 16, true);
  }

  /** Random number that all lists of members of one cluster share; 0 for none */
  origin(): number {
    return getSafeInteger(this.buffer.view, this.offset + 24, true);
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

  /** As the option clusterMembers, without repeated hosts */
  members(): string {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getText(this.buffer, start, length, false);
  }
}
