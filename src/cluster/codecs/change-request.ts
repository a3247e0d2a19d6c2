// Generated from its schema by `npm run generate`; changes belong there.
import type { SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Asks a leader for a change; repeated until that has ended */
export class ChangeRequestEncoder {
  static readonly BLOCK_LENGTH = 16;
  static readonly TEMPLATE_ID = 30006;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): ChangeRequestEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 16;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): ChangeRequestEncoder {
    header.wrap(buffer, offset).blockLength(16).templateId(30006).schemaId(111).version(17);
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
}

/** Asks a leader for a change; repeated until that has ended */
export class ChangeRequestDecoder {
  static readonly BLOCK_LENGTH = 16;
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
}
