// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** The leader no longer has the log that a member needs: it has to copy a snapshot */
export class LogPurgedEncoder {
  static readonly BLOCK_LENGTH = 36;
  static readonly TEMPLATE_ID = 30002;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): LogPurgedEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 36;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): LogPurgedEncoder {
    header.wrap(buffer, offset).blockLength(36).templateId(30002).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Term of the leader */
  leadershipTermId(value: number): LogPurgedEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** End of the log of the leader */
  logPosition(value: number): LogPurgedEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Start of the log of the leader */
  logStartPosition(value: number): LogPurgedEncoder {
    putSafeInteger(this.buffer.view, this.offset + 16, value, true);
    return this;
  }

  /** End of the log that the receiver has reported */
  followerLogPosition(value: number): LogPurgedEncoder {
    putSafeInteger(this.buffer.view, this.offset + 24, value, true);
    return this;
  }

  leaderMemberId(value: number): LogPurgedEncoder {
    this.buffer.view.setInt32(this.offset + 32, value, true);
    return this;
  }
}

/** The leader no longer has the log that a member needs: it has to copy a snapshot */
export class LogPurgedDecoder {
  static readonly BLOCK_LENGTH = 36;
  static readonly TEMPLATE_ID = 30002;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): LogPurgedDecoder {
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
    return header.templateId() === 30002 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Term of the leader */
  leadershipTermId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** End of the log of the leader */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Start of the log of the leader */
  logStartPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 16, true);
  }

  /** End of the log that the receiver has reported */
  followerLogPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 24, true);
  }

  leaderMemberId(): number {
    return this.buffer.view.getInt32(this.offset + 32, true);
  }
}
