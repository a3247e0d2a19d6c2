// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Tells another member what the clock of this one says */
export class MemberClockEncoder {
  static readonly BLOCK_LENGTH = 20;
  static readonly TEMPLATE_ID = 30001;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): MemberClockEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 20;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): MemberClockEncoder {
    header.wrap(buffer, offset).blockLength(20).templateId(30001).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Member id of the sender */
  memberId(value: number): MemberClockEncoder {
    this.buffer.view.setInt32(this.offset, value, true);
    return this;
  }

  /** Milliseconds since 1970 */
  epochMs(value: number): MemberClockEncoder {
    putSafeInteger(this.buffer.view, this.offset + 4, value, true);
    return this;
  }

  /** The time against which the sender measures jumps; 0 for none. Earlier releases send a shorter block without it */
  trustedMs(value: number): MemberClockEncoder {
    putSafeInteger(this.buffer.view, this.offset + 12, value, true);
    return this;
  }
}

/** Tells another member what the clock of this one says */
export class MemberClockDecoder {
  static readonly BLOCK_LENGTH = 20;
  static readonly TEMPLATE_ID = 30001;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): MemberClockDecoder {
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
    return header.templateId() === 30001 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Member id of the sender */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset, true);
  }

  /** Milliseconds since 1970 */
  epochMs(): number {
    return getSafeInteger(this.buffer.view, this.offset + 4, true);
  }

  /** The time against which the sender measures jumps; 0 for none. Earlier releases send a shorter block without it */
  trustedMs(): number {
    return getSafeInteger(this.buffer.view, this.offset + 12, true);
  }
}
