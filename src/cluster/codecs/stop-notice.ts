// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Arranges the snapshot before a member stops; repeated until it has */
export class StopNoticeEncoder {
  static readonly BLOCK_LENGTH = 24;
  static readonly TEMPLATE_ID = 30020;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): StopNoticeEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 24;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): StopNoticeEncoder {
    header.wrap(buffer, offset).blockLength(24).templateId(30020).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(value: number): StopNoticeEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** From a leader: where the receiver needs a snapshot, or -1. From a follower: its last one */
  logPosition(value: number): StopNoticeEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Member id of the sender */
  memberId(value: number): StopNoticeEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }

  /** Whether the sender stops */
  isStopping(value: T.BooleanType): StopNoticeEncoder {
    this.buffer.view.setInt32(this.offset + 20, value, true);
    return this;
  }
}

/** Arranges the snapshot before a member stops; repeated until it has */
export class StopNoticeDecoder {
  static readonly BLOCK_LENGTH = 24;
  static readonly TEMPLATE_ID = 30020;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): StopNoticeDecoder {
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
    return header.templateId() === 30020 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** From a leader: where the receiver needs a snapshot, or -1. From a follower: its last one */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Member id of the sender */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
  }

  /** Whether the sender stops */
  isStopping(): T.BooleanType {
    return this.buffer.view.getInt32(this.offset + 20, true) as T.BooleanType;
  }
}
