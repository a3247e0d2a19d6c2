// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Tells another member how far the services of this one lag */
export class MemberBacklogEncoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 30022;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): MemberBacklogEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 16;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): MemberBacklogEncoder {
    header.wrap(buffer, offset).blockLength(16).templateId(30022).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Position of its slowest service */
  servicePosition(value: number): MemberBacklogEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Member id of the sender */
  memberId(value: number): MemberBacklogEncoder {
    this.buffer.view.setInt32(this.offset + 8, value, true);
    return this;
  }

  /** Time that its services need for the committed log */
  backlogMs(value: number): MemberBacklogEncoder {
    this.buffer.view.setInt32(this.offset + 12, value, true);
    return this;
  }
}

/** Tells another member how far the services of this one lag */
export class MemberBacklogDecoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 30022;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): MemberBacklogDecoder {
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
    return header.templateId() === 30022 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Position of its slowest service */
  servicePosition(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Member id of the sender */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 8, true);
  }

  /** Time that its services need for the committed log */
  backlogMs(): number {
    return this.buffer.view.getInt32(this.offset + 12, true);
  }
}
