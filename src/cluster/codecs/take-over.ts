// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** The leader steps down at the end of its log, and names its successor */
export class TakeOverEncoder {
  static readonly BLOCK_LENGTH = 24;
  static readonly TEMPLATE_ID = 30003;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): TakeOverEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 24;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): TakeOverEncoder {
    header.wrap(buffer, offset).blockLength(24).templateId(30003).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(value: number): TakeOverEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** End of the log of the leader, which is committed */
  logPosition(value: number): TakeOverEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  leaderMemberId(value: number): TakeOverEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }

  /** -1 when the others choose */
  successorMemberId(value: number): TakeOverEncoder {
    this.buffer.view.setInt32(this.offset + 20, value, true);
    return this;
  }
}

/** The leader steps down at the end of its log, and names its successor */
export class TakeOverDecoder {
  static readonly BLOCK_LENGTH = 24;
  static readonly TEMPLATE_ID = 30003;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): TakeOverDecoder {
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
    return header.templateId() === 30003 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** End of the log of the leader, which is committed */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  leaderMemberId(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
  }

  /** -1 when the others choose */
  successorMemberId(): number {
    return this.buffer.view.getInt32(this.offset + 20, true);
  }
}
