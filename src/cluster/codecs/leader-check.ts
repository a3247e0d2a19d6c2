// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Sent by a leader, and returned by each member that still follows it */
export class LeaderCheckEncoder {
  static readonly BLOCK_LENGTH = 20;
  static readonly TEMPLATE_ID = 30014;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): LeaderCheckEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 20;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): LeaderCheckEncoder {
    header.wrap(buffer, offset).blockLength(20).templateId(30014).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(value: number): LeaderCheckEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** A small number */
  round(value: number): LeaderCheckEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Member id of the sender */
  memberId(value: number): LeaderCheckEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }
}

/** Sent by a leader, and returned by each member that still follows it */
export class LeaderCheckDecoder {
  static readonly BLOCK_LENGTH = 20;
  static readonly TEMPLATE_ID = 30014;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): LeaderCheckDecoder {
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
    return header.templateId() === 30014 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** A small number */
  round(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Member id of the sender */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
  }
}
